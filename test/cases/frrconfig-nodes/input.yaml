# The object selects nodes by label, and this node has another one.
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
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: { rack: b }
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: rack-a
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.2.2.255
            asn: 64513
  nodeSelector:
    matchLabels: { rack: a }
