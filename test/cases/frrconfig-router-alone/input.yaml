# A router without neighbors has its usual lines and its prefixes, so that a neighbor in raw text gets them.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: own
  namespace: metallb-system
spec:
  bgp:
    routers:
      - asn: 64512
        id: 192.0.2.7
        prefixes: [198.51.100.0/24]
      - asn: 64512
        vrf: red
  raw:
    rawConfig: |
      router bgp 64512
       neighbor 10.2.2.254 remote-as 64513
       address-family ipv4 unicast
        neighbor 10.2.2.254 activate
       exit-address-family
      exit
