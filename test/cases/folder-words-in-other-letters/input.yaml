# An API server refuses `tcp`, `local` and `Loadbalancer`. Ferrule warns, and reads them as they were meant: the two
# Services of port 53 do not share an address, and n1 announces nothing for the one whose only Pod is on n2.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: office, namespace: metallb-system }
spec: { addresses: [192.0.2.0/28] }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all, namespace: metallb-system }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: 198.51.100.1 }
---
apiVersion: v1
kind: Service
metadata: { name: inside, namespace: names, annotations: { metallb.io/allow-shared-ip: names } }
spec: { type: LoadBalancer, ports: [{ port: 53, protocol: tcp }] }
---
apiVersion: v1
kind: Service
metadata: { name: outside, namespace: names, annotations: { metallb.io/allow-shared-ip: names } }
spec: { type: LoadBalancer, ports: [{ port: 53, protocol: TCP }] }
---
apiVersion: v1
kind: Service
metadata: { name: local, namespace: web }
spec: { type: Loadbalancer, externalTrafficPolicy: local, ports: [{ port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: local-1, namespace: web, labels: { kubernetes.io/service-name: local } }
addressType: IPv4
endpoints: [{ addresses: [10.244.2.2], nodeName: n2 }]
