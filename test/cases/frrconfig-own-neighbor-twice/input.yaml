# One FRRConfiguration lists a neighbour twice with two AS numbers. It is refused by itself, and the BGPPeer goes on.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
  creationTimestamp: "2026-01-01T00:00:00Z"
spec:
  myASN: 64512
  peerASN: 64513
  peerAddress: 10.2.2.254
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: twice
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.255
            asn: 100
          - address: 10.2.2.255
            asn: 300
