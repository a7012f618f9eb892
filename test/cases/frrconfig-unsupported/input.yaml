# The field `evpn` and the family `evpn` are not supported. Everything else counts. A neighbor without `unicast` has its session,
# for raw text, and neither gets nor gives unicast routes.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: evpn
  namespace: metallb-system
  creationTimestamp: "2026-01-02T00:00:00Z"
spec:
  bgp:
    routers:
      - asn: 64512
        evpn: { advertiseVNIs: All }
        prefixes: [198.51.100.0/24]
        neighbors:
          - address: 10.2.2.254
            asn: 64513
            addressFamilies: [unicast, evpn]
          - address: 10.2.2.255
            asn: 64513
            addressFamilies: [evpn]
            toAdvertise: { allowed: { mode: all } }
            toReceive: { allowed: { mode: all } }
