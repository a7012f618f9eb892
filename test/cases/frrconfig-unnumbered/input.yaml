# A FRRConfiguration opens an unnumbered session, and takes the AS number from the neighbour.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: link
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        prefixes:
          - 198.51.100.0/24
          - 2001:db8:7::/64
        neighbors:
          - interface: net0
            dynamicASN: external
            toAdvertise:
              allowed:
                mode: all
