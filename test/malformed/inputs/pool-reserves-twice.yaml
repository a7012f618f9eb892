# expect: IPAddressPool metallb-system/wrong spec.reservations[1].addresses[0] invalid-reservation
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: wrong
  namespace: metallb-system
spec:
  addresses:
    - 198.51.100.0/24
  reservations:
    - addresses: [198.51.100.1]
      namespace: shop
      serviceName: web-0
    - addresses: [198.51.100.1]
      namespace: shop
      serviceName: web-0
