# The BGPPeer names a BFDProfile, and the FRRConfiguration has a profile with the same name and values.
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
  bfdProfile: fast
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: fast
  namespace: metallb-system
spec:
  receiveInterval: 100
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: copy
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    bfdProfiles:
      - name: fast
        receiveInterval: 100
      - name: own
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            bfdProfile: fast
          - address: 10.2.2.255
            asn: 64513
            bfdProfile: own
