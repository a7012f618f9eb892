# n1 is preferred, and avoided for all three causes of --drain-on. It gives "web" to n2, and keeps "only-here", whose Pod it has.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: pool
  namespace: metallb-system
spec:
  addresses: [192.0.2.0/24]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: lan
  namespace: metallb-system
spec:
  preferredNodeSelectors:
    - weight: 100
      preference: { matchLabels: { edge: "yes" } }
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: { edge: "yes" }
spec:
  unschedulable: true
  taints: [{ key: example.com/going, effect: NoSchedule }]
status:
  conditions: [{ type: DrainInProgress, status: "True" }]
---
apiVersion: v1
kind: Node
metadata:
  name: n2
spec:
  taints: [{ key: example.com/other, effect: NoSchedule }]
status:
  conditions: [{ type: MaintenancePlanned, status: "True" }, { type: Drained, status: "False" }]
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 192.0.2.2
spec:
  type: LoadBalancer
  externalTrafficPolicy: Cluster
  clusterIPs: [10.96.0.10]
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: web
  namespace: default
  labels:
    kubernetes.io/service-name: web
addressType: IPv4
endpoints:
  - addresses: [10.244.1.5]
    nodeName: n1
---
apiVersion: v1
kind: Service
metadata:
  name: only-here
  namespace: default
  annotations:
    metallb.io/loadBalancerIPs: 192.0.2.3
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  clusterIPs: [10.96.0.10]
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: only-here
  namespace: default
  labels:
    kubernetes.io/service-name: only-here
addressType: IPv4
endpoints:
  - addresses: [10.244.1.5]
    nodeName: n1
