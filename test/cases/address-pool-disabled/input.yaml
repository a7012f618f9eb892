# "old" keeps its address of the disabled pool, and its route. "new" waits.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec:
  addresses: [192.0.2.0/29]
  disabled: true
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
apiVersion: v1
kind: Service
metadata: { name: new, namespace: default }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: old, namespace: default, annotations: { metallb.io/ip-allocated-from-pool: pool } }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
status: { loadBalancer: { ingress: [{ ip: 192.0.2.3 }] } }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: old, namespace: default, labels: { kubernetes.io/service-name: old } }
addressType: IPv4
endpoints: [{ addresses: [10.244.1.5], nodeName: n1 }]
