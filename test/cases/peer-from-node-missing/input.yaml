# The only node has no label with the address, and the peer has no fallback. So no router gets the route.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor, namespace: metallb-system }
spec:
  myASN: 64512
  peerASN: 65001
  fromNode:
    peerAddress: { label: example.com/router }
---
apiVersion: v1
kind: Node
metadata: { name: n1 }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec:
  addresses: [172.16.1.0/24]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all, namespace: metallb-system }
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.10
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  selector: { app: web }
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: web-x7k2m
  namespace: default
  labels:
    kubernetes.io/service-name: web
addressType: IPv4
endpoints:
  - addresses: [10.244.1.5]
    nodeName: n1
    conditions: { ready: true }
