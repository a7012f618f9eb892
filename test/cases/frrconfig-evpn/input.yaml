# EVPN as OVN-Kubernetes sets it up. A user writes the session, and a controller adds one object for each node: with the
# tunnel address of the node, a router without neighbors for each layer 3 network, and raw text for the VNIs.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: fabric
  namespace: metallb-system
spec:
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - { address: 10.2.2.254, asn: 64513 }
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: networks-of-n1
  namespace: metallb-system
spec:
  nodeSelector:
    matchLabels: { kubernetes.io/hostname: n1 }
  bgp:
    routers:
      - asn: 64512
        vrf: red
        prefixes: [10.128.1.0/24, "fd00:128:0:1::/64"]
      - asn: 64512
        prefixes: [100.64.0.1/32]
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              allowed: { mode: filtered, prefixes: [100.64.0.1/32] }
            toReceive:
              allowed:
                mode: filtered
                prefixes: [{ prefix: 100.64.0.0/24, ge: 32, le: 32 }]
  raw:
    priority: 10
    rawConfig: |
      router bgp 64512
       address-family ipv4 unicast
        neighbor 10.2.2.254 allowas-in origin
       exit-address-family
       address-family l2vpn evpn
        neighbor 10.2.2.254 activate
        neighbor 10.2.2.254 allowas-in origin
        advertise-all-vni
        vni 100
         route-target import 64512:100
         route-target export 64512:100
        exit-vni
        vni 200
         route-target import 64512:200
         route-target export 64512:200
        exit-vni
       exit-address-family
      exit
      !
      vrf red
       vni 300
      exit-vrf
      !
      router bgp 64512 vrf red
       address-family l2vpn evpn
        advertise ipv4 unicast
        advertise ipv6 unicast
        route-target import 64512:300
        route-target export 64512:300
       exit-address-family
      exit
      !
