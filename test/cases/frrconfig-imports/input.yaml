# Two VRFs import each other. The neighbor gets a prefix of the other VRF, which only that one originates: FRR imports the
# route with its tag. No router is in the VRF green, so there is nothing to import from it.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: leak
  namespace: metallb-system
spec:
  bgp:
    routers:
      - asn: 64512
        imports: [{ vrf: red }, { vrf: green }]
        prefixes: [198.51.100.0/24]
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            toAdvertise:
              allowed:
                prefixes: [198.51.100.0/24, 203.0.113.0/24]
              withCommunity:
                - community: "64512:7"
                  prefixes: [203.0.113.0/24]
      - asn: 64512
        vrf: red
        imports: [{ vrf: default }]
        prefixes: [203.0.113.0/24]
