# expect: IPAddressPool metallb-system/wrong spec.retainFor invalid-duration
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: wrong
  namespace: metallb-system
spec:
  addresses:
    - 198.51.100.0/24
  retainFor: 7d
