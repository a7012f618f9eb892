# The next hop of a session counts for all its routes of one family, those of Services included. A further object with another
# one is left out.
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
  dualStackAddressFamily: true
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: hop
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              nextHop:
                ipv4: 10.2.2.77
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: other-hop
  namespace: metallb-system
  creationTimestamp: "2026-01-03T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              nextHop:
                ipv4: 10.2.2.78
