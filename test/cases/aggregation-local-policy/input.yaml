# Two Services with policy Local are in one /24, and one of them has an endpoint on this node. This node
# announces the aggregate and a host route for it. The other Service's node sends the other host route.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: pool
  namespace: metallb-system
spec:
  addresses:
    - 172.16.1.0/24
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: advertisement
  namespace: metallb-system
spec:
  ipAddressPools: [pool]
  aggregationLength: 24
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
  name: web
  namespace: default
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10]
  externalTrafficPolicy: Local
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
---
apiVersion: v1
kind: Service
metadata:
  name: elsewhere
  namespace: default
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.11]
  externalTrafficPolicy: Local
  selector: { app: elsewhere }
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: elsewhere-x7k2m
  namespace: default
  labels:
    kubernetes.io/service-name: elsewhere
addressType: IPv4
endpoints:
  - addresses: [10.244.2.5]
    nodeName: n2
    conditions: { ready: true }
