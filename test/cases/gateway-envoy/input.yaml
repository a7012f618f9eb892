# Envoy Gateway puts the Gateway's address into externalIPs, in a Service of its own namespace. The pool accepts that as a request.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: edge, namespace: metallb-system}
spec:
  addresses: [192.0.2.40-192.0.2.49]
  acceptExternalIPs: true
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: edge, namespace: metallb-system}
---
apiVersion: v1
kind: Service
metadata:
  name: envoy-shop-public-1a2b3c4d
  namespace: envoy-gateway-system
  labels:
    gateway.envoyproxy.io/owning-gateway-name: public
    gateway.envoyproxy.io/owning-gateway-namespace: shop
spec:
  type: LoadBalancer
  externalIPs: [192.0.2.42]
  externalTrafficPolicy: Local
  selector: {gateway.envoyproxy.io/owning-gateway-name: public}
  ports: [{name: http-80, port: 80, targetPort: 10080}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: envoy-shop-public-1a2b3c4d-1
  namespace: envoy-gateway-system
  labels: {kubernetes.io/service-name: envoy-shop-public-1a2b3c4d}
addressType: IPv4
endpoints:
  - {addresses: [10.244.1.5], nodeName: n1}
