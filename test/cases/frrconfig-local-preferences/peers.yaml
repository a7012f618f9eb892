# The router keeps the preference of the older object.
witness: bird
routers:
  a/10.2.2.254:
    asn: 64512
    sees: { asn: 64512 }
    hears:
      - prefix: 203.0.113.0/24
        nextHop: node4
        asPath: []
        localPref: 100
