# Two FRRConfigurations have the same neighbour, and one of them asks for graceful restart. The session has it.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: a
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: b
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            enableGracefulRestart: true
