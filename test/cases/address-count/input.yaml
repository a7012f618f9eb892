# "video" gets three addresses. n1 announces all over BGP, and answers for one on layer 2. The pool does not allow "greedy".
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec:
  addresses: [192.0.2.0/28]
  maxAddressesPerService: 3
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec:
  myASN: 64513
  peerASN: 64512
  peerAddress: 10.0.0.1
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all, namespace: metallb-system }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: lan, namespace: metallb-system }
---
apiVersion: v1
kind: Node
metadata: { name: n1 }
---
apiVersion: v1
kind: Node
metadata: { name: n2 }
---
apiVersion: v1
kind: Node
metadata: { name: n3 }
---
apiVersion: v1
kind: Service
metadata: { name: greedy, namespace: default, annotations: { ferrule.dev/address-count: "4" } }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: video, namespace: default, annotations: { ferrule.dev/address-count: "3" } }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: video, namespace: default, labels: { kubernetes.io/service-name: video } }
addressType: IPv4
endpoints: [{ addresses: [10.244.1.5], nodeName: n1 }]
