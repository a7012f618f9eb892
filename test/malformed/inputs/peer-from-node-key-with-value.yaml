# expect: BGPPeer metallb-system/wrong spec.fromNode.peerAddress.label invalid-key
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
      label: router=192.168.1.2
