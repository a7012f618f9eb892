# This ConfigMap configured MetalLB before 0.13. It has no effect, so the Service waits, and a warning says why.
apiVersion: v1
kind: ConfigMap
metadata: { name: config, namespace: metallb-system }
data:
  config: |
    address-pools:
      - name: office
        protocol: layer2
        addresses: [192.0.2.10-192.0.2.19]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
