# A neighbour whose Secret is missing waits for it. The others of the object are served.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: two
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            passwordSecret: { name: later }
          - address: 10.2.2.255
            asn: 64513
