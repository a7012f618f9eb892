# A node learns a prefix from one router, and announces the same prefix to another one because it is its own.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: own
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
            toReceive:
              allowed:
                mode: all
          - address: 10.2.2.255
            asn: 64514
            toAdvertise:
              allowed:
                mode: all
