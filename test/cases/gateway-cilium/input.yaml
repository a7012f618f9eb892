# Cilium names the address in an annotation for its own allocator, which Ferrule ignores, so the Gateway also passes on Ferrule's.
# The Service has no selector, and its one endpoint is on no node.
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
  name: cilium-gateway-public
  namespace: shop
  labels: {io.cilium.gateway/owning-gateway: public}
  annotations:
    io.cilium/lb-ipam-ips: 192.0.2.42
    metallb.io/loadBalancerIPs: 192.0.2.42
spec:
  type: LoadBalancer
  ports: [{name: port-80, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: cilium-gateway-public-1
  namespace: shop
  labels: {kubernetes.io/service-name: cilium-gateway-public}
addressType: IPv4
endpoints:
  - {addresses: [192.192.192.192]}
