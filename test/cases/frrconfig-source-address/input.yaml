# The BGPPeer is for all nodes. A FRRConfiguration gives one node the address from which it calls.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
  creationTimestamp: "2026-01-01T00:00:00Z"
spec:
  myASN: 64512
  peerASN: 64513
  peerAddress: 10.1.1.1
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: { kubernetes.io/hostname: n1 }
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: source
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - address: 10.1.1.1
            asn: 64513
            sourceaddress: 10.1.1.254
  nodeSelector:
    matchLabels: { kubernetes.io/hostname: n1 }
