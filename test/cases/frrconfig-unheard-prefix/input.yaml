# The router originates all its prefixes, for raw text and for other VRFs. A listed neighbor gets only those that it is allowed.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: own
  namespace: metallb-system
spec:
  bgp:
    routers:
      - asn: 64512
        prefixes: [198.51.100.0/24, 203.0.113.0/24, "2001:db8:5::/64"]
        neighbors:
          - address: 10.2.2.254
            asn: 64512
            toAdvertise:
              allowed:
                prefixes: [203.0.113.0/24]
              # A route of last resort: without the line it would have the preference 100.
              withLocalPref:
                - localPref: 0
                  prefixes: [203.0.113.0/24]
