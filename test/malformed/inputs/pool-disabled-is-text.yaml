# expect: IPAddressPool metallb-system/wrong spec.disabled wrong-type
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: wrong
  namespace: metallb-system
spec:
  addresses:
    - 198.51.100.0/24
  disabled: "yes"
