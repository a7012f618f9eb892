# `mode: all` means the prefixes of this object. Those of another FRRConfiguration go only where that one says.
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
        prefixes:
          - 198.51.100.0/24
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              allowed:
                mode: all
          - address: 10.2.2.255
            asn: 64513
            toAdvertise:
              allowed:
                mode: all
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
        prefixes:
          - 203.0.113.0/24
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              allowed:
                prefixes: [203.0.113.0/24]
