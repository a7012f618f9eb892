# A drained node keeps its routes, and makes them worse than those of any node. n2 prepends twice, so n1 does five times.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: pool
  namespace: metallb-system
spec:
  addresses: [172.16.1.0/24]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: near
  namespace: metallb-system
spec:
  nodeSelectors: [{ matchLabels: { rack: a } }]
  localPref: 200
  communities: ["100:1"]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: far
  namespace: metallb-system
spec:
  nodeSelectors: [{ matchLabels: { rack: b } }]
  asPathPrepend: 2
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: { rack: a, ferrule.dev/drain: "" }
---
apiVersion: v1
kind: Node
metadata:
  name: n2
  labels: { rack: b }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: external
  namespace: metallb-system
spec:
  myASN: 100
  peerASN: 200
  peerAddress: 10.2.2.254
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: internal
  namespace: metallb-system
spec:
  myASN: 100
  peerASN: 100
  peerAddress: 10.2.2.255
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
