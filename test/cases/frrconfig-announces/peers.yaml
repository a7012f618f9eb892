# Each router hears the prefixes that it may hear.
witness: bird
routers:
  nets/10.2.2.254:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 198.51.100.0/24
        nextHop: node4
        asPath: [64512]
      - prefix: 203.0.113.0/24
        nextHop: node4
        asPath: [64512]
  nets/10.2.2.255:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 203.0.113.0/24
        nextHop: node4
        asPath: [64512]
