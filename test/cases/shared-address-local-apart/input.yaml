# With localSharing, Services with policy Local and different Pods share an address. No node has Pods of both, so the node
# of the first Service announces it, and the second one has a reason.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: pool
  namespace: metallb-system
spec:
  addresses:
    - 172.16.1.0/24
  localSharing: true
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: advertisement
  namespace: metallb-system
spec:
  ipAddressPools: [pool]
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
spec:
  myASN: 100
  peerASN: 200
  peerAddress: 10.2.2.254
---
apiVersion: v1
kind: Service
metadata:
  name: a
  namespace: default
  annotations:
    metallb.io/allow-shared-ip: dns
    metallb.io/loadBalancerIPs: 172.16.1.53
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Local
  selector: { app: a }
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: a-x7k2m
  namespace: default
  labels:
    kubernetes.io/service-name: a
addressType: IPv4
endpoints:
  - addresses: [10.244.1.5]
    nodeName: n1
    conditions: { ready: true }
---
apiVersion: v1
kind: Service
metadata:
  name: b
  namespace: default
  annotations:
    metallb.io/allow-shared-ip: dns
    metallb.io/loadBalancerIPs: 172.16.1.53
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.11]
  externalTrafficPolicy: Local
  selector: { app: b }
  ports:
    - port: 443
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: b-x7k2m
  namespace: default
  labels:
    kubernetes.io/service-name: b
addressType: IPv4
endpoints:
  - addresses: [10.244.1.5]
    nodeName: n2
    conditions: { ready: true }
---
apiVersion: v1
kind: Node
metadata: {name: n1}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
