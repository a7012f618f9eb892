# Each node fills its own values into the peers. A command does not know the default gateway, and prints a placeholder.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor, namespace: metallb-system }
spec:
  myASN: 64512
  dynamicASN: external
  fromNode:
    peerAddress:
      defaultGateway: { family: IPv4, interface: eth0 }
    myASN: { label: example.com/asn }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor-6, namespace: metallb-system }
spec:
  myASN: 64512
  dualStackAddressFamily: true
  fromNode:
    peerAddress: { annotation: example.com/router }
    sourceAddress: { annotation: example.com/source }
    peerASN: { label: example.com/router-asn }
    myASN: { label: example.com/asn }
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: { example.com/asn: "64601", example.com/router-asn: "65001" }
  annotations: { example.com/router: "2001:db8:1::1", example.com/source: "2001:db8:1::11" }
---
apiVersion: v1
kind: Node
metadata:
  name: n2
  labels: { example.com/asn: "64602" }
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
