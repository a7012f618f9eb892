# One advertisement names its pool, and one selects its pool by a label. No node answers for the address of the third pool.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: named, namespace: metallb-system}
spec: {addresses: [192.0.2.1/32]}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: labelled, namespace: metallb-system, labels: {zone: office}}
spec: {addresses: [192.0.2.2/32]}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: other, namespace: metallb-system}
spec: {addresses: [192.0.2.3/32]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: by-name, namespace: metallb-system}
spec: {ipAddressPools: [named]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: by-label, namespace: metallb-system}
spec: {ipAddressPoolSelectors: [{matchLabels: {zone: office}}]}
---
apiVersion: v1
kind: Node
metadata: {name: n1}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
---
apiVersion: v1
kind: Service
metadata: {name: named, namespace: default, annotations: {metallb.io/address-pool: named}}
spec: {type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: named-1, namespace: default, labels: {kubernetes.io/service-name: named}}
addressType: IPv4
endpoints: [{addresses: [10.244.1.5], nodeName: n1}]
---
apiVersion: v1
kind: Service
metadata: {name: labelled, namespace: default, annotations: {metallb.io/address-pool: labelled}}
spec: {type: LoadBalancer, clusterIPs: [10.96.0.11], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: labelled-1, namespace: default, labels: {kubernetes.io/service-name: labelled}}
addressType: IPv4
endpoints: [{addresses: [10.244.1.6], nodeName: n1}]
---
apiVersion: v1
kind: Service
metadata: {name: other, namespace: default, annotations: {metallb.io/address-pool: other}}
spec: {type: LoadBalancer, clusterIPs: [10.96.0.12], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: other-1, namespace: default, labels: {kubernetes.io/service-name: other}}
addressType: IPv4
endpoints: [{addresses: [10.244.1.7], nodeName: n1}]
