# One of two advertisements asks for weights, so only its peer gets them.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [172.16.1.0/24, "2001:db8:1::/64"], maxAddressesPerService: 2 }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: plain, namespace: metallb-system }
spec: { communities: ["100:1"] }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: weighted, namespace: metallb-system }
spec: { peers: [weighing], weightByEndpoints: true }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: weighing, namespace: metallb-system }
spec: { myASN: 100, peerASN: 200, peerAddress: 10.2.2.254, dualStackAddressFamily: true }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: other, namespace: metallb-system }
spec: { myASN: 100, peerASN: 200, peerAddress: 10.2.2.253 }
---
# Weight 3 for all four addresses: three slices list the same three ready Pods of n1.
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.10,172.16.1.11,2001:db8:1::10,2001:db8:1::11
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10, "fd00::10"]
  ipFamilyPolicy: RequireDualStack
  externalTrafficPolicy: Local
  selector: { app: web }
  ports: [{ port: 80 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: default, labels: { kubernetes.io/service-name: web } }
endpoints:
  - { addresses: [10.244.1.1], nodeName: n1 }
  - { addresses: [10.244.1.2], nodeName: n1 }
  - { addresses: [10.244.1.8], nodeName: n2 }
  - { addresses: [10.244.1.9], nodeName: n1, conditions: { ready: false, serving: true, terminating: true } }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-2, namespace: default, labels: { kubernetes.io/service-name: web } }
endpoints:
  - { addresses: [10.244.1.2], nodeName: n1 }
  - { addresses: [10.244.1.3], nodeName: n1 }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-3, namespace: default, labels: { kubernetes.io/service-name: web } }
endpoints:
  - { addresses: ["fd01::1"], nodeName: n1 }
  - { addresses: ["fd01::2"], nodeName: n1 }
  - { addresses: ["fd01::3"], nodeName: n1 }
---
# Weight 1: all Pods are terminating.
apiVersion: v1
kind: Service
metadata:
  name: ending
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.20
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Local
  selector: { app: ending }
  ports: [{ port: 80 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: ending-1, namespace: default, labels: { kubernetes.io/service-name: ending } }
endpoints:
  - { addresses: [10.244.1.1], nodeName: n1, conditions: { ready: false, serving: true, terminating: true } }
  - { addresses: [10.244.1.2], nodeName: n1, conditions: { ready: false, serving: true, terminating: true } }
---
# Weight 2: a shared address takes the highest count.
apiVersion: v1
kind: Service
metadata:
  name: imap
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.30
    metallb.io/allow-shared-ip: mail
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Local
  selector: { app: mail }
  ports: [{ port: 993 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: imap-1, namespace: default, labels: { kubernetes.io/service-name: imap } }
endpoints:
  - { addresses: [10.244.1.1], nodeName: n1 }
---
# The other Service at that address.
apiVersion: v1
kind: Service
metadata:
  name: smtp
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.30
    metallb.io/allow-shared-ip: mail
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Local
  selector: { app: mail }
  ports: [{ port: 25 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: smtp-1, namespace: default, labels: { kubernetes.io/service-name: smtp } }
endpoints:
  - { addresses: [10.244.1.1], nodeName: n1 }
  - { addresses: [10.244.1.2], nodeName: n1 }
---
# No weight with the policy Cluster.
apiVersion: v1
kind: Service
metadata:
  name: spread
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 172.16.1.40
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Cluster
  selector: { app: spread }
  ports: [{ port: 80 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: spread-1, namespace: default, labels: { kubernetes.io/service-name: spread } }
endpoints:
  - { addresses: [10.244.1.1], nodeName: n1 }
  - { addresses: [10.244.1.2], nodeName: n1 }
