# Istio puts the Gateway's only address into spec.loadBalancerIP, and adds a port for its health. The pool needs no setting.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: edge, namespace: metallb-system}
spec:
  addresses: [192.0.2.40-192.0.2.49]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: edge, namespace: metallb-system}
---
apiVersion: v1
kind: Service
metadata:
  name: public-istio
  namespace: shop
  labels: {gateway.networking.k8s.io/gateway-name: public}
spec:
  type: LoadBalancer
  loadBalancerIP: 192.0.2.42
  clusterIPs: [10.96.0.10]
  ipFamilyPolicy: PreferDualStack
  selector: {gateway.networking.k8s.io/gateway-name: public}
  ports: [{name: status-port, port: 15021}, {name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: public-istio-1
  namespace: shop
  labels: {kubernetes.io/service-name: public-istio}
addressType: IPv4
endpoints:
  - {addresses: [10.244.1.5], nodeName: n1}
