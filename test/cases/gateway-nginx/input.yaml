# NGINX Gateway Fabric gives the Service its own class, and writes the Gateway's address into the status. The pool lists the class, so
# the controller accepts that one address of a dual-stack Service, and writes only its annotation.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: edge, namespace: metallb-system}
spec:
  addresses: [192.0.2.40-192.0.2.49]
  extraClasses: [gateway.nginx.org/nginx-gateway-controller]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: edge, namespace: metallb-system}
---
apiVersion: v1
kind: Service
metadata:
  name: public-nginx
  namespace: shop
  labels: {gateway.networking.k8s.io/gateway-name: public}
  managedFields:
    - manager: gateway
      subresource: status
      fieldsV1: {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}
spec:
  type: LoadBalancer
  loadBalancerClass: gateway.nginx.org/nginx-gateway-controller
  clusterIPs: [10.96.0.10, "fd00:96::10"]
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  selector: {gateway.networking.k8s.io/gateway-name: public}
  ports: [{name: port-80, port: 80}]
status:
  loadBalancer:
    ingress: [{ip: 192.0.2.42}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: public-nginx-1
  namespace: shop
  labels: {kubernetes.io/service-name: public-nginx}
addressType: IPv4
endpoints:
  - {addresses: [10.244.1.5], nodeName: n1}
