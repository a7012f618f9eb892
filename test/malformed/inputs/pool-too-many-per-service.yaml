# expect: IPAddressPool metallb-system/wrong spec.maxAddressesPerService too-big
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: wrong
  namespace: metallb-system
spec:
  addresses:
    - 198.51.100.0/24
  maxAddressesPerService: 17
