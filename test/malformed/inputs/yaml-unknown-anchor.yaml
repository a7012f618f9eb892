# expect: File /inputs/yaml-unknown-anchor.yaml line 7, column 14 syntax
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: wrong
spec:
  addresses: *ranges
