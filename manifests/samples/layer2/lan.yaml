# A Service on layer 2, for the lab "demo". The pool has free addresses of the nodes' own subnet. Only Services that
# name the pool get them.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: lan
  namespace: metallb-system
spec:
  addresses:
    - 192.0.2.64/27
  autoAssign: false
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: lan
  namespace: metallb-system
spec:
  ipAddressPools:
    - lan
---
apiVersion: v1
kind: Service
metadata:
  name: wiki
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 192.0.2.64
spec:
  type: LoadBalancer
  clusterIP: 10.96.0.81
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: wiki
  namespace: default
  labels:
    kubernetes.io/service-name: wiki
addressType: IPv4
ports:
  - port: 8080
endpoints:
  - addresses: [10.244.1.7]
    nodeName: n1
    conditions:
      ready: true
