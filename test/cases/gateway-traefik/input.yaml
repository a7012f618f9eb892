# Traefik creates no Service for a Gateway. The Service of its installation names the address for all Gateways and Ingresses.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: edge, namespace: metallb-system}
spec:
  addresses: [192.0.2.40-192.0.2.49]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: edge, namespace: metallb-system}
---
apiVersion: v1
kind: Service
metadata:
  name: traefik
  namespace: traefik
  annotations: {metallb.io/loadBalancerIPs: 192.0.2.42}
spec:
  type: LoadBalancer
  selector: {app.kubernetes.io/name: traefik}
  ports: [{name: web, port: 80, targetPort: 8000}, {name: websecure, port: 443, targetPort: 8443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: traefik-1
  namespace: traefik
  labels: {kubernetes.io/service-name: traefik}
addressType: IPv4
endpoints:
  - {addresses: [10.244.1.5], nodeName: n1}
