# "web" gets its reserved address. "asker" may not have it, and "other" gets the first one without a reservation.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec:
  addresses: [192.0.2.0/29]
  reservations:
    - { addresses: [192.0.2.5], namespace: default, serviceName: web }
    - addresses: [192.0.2.0]
      namespace: edge
      serviceSelector: { matchLabels: { app: gateway } }
---
apiVersion: v1
kind: Service
metadata: { name: asker, namespace: default, annotations: { metallb.io/loadBalancerIPs: 192.0.2.5 } }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: other, namespace: default }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { type: LoadBalancer, clusterIPs: [10.96.0.10], ports: [{ port: 80 }] }
