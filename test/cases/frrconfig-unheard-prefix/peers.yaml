# The router gets one of the three prefixes.
witness: bird
routers:
  own/10.2.2.254:
    asn: 64512
    sees: { asn: 64512 }
    hears:
      - prefix: 203.0.113.0/24
        nextHop: node4
        asPath: []
        localPref: 0
