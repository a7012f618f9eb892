# expect: BGPPeer metallb-system/wrong spec.fromNode.peerAddress not-one-source
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: wrong
  namespace: metallb-system
spec:
  myASN: 64513
  peerASN: 64512
  fromNode:
    peerAddress:
      label: example.com/router
      defaultGateway: { family: IPv4 }
