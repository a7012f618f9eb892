routers:
  external:
    asn: 200
    sees: { asn: 100 }
    hears:
      - { prefix: 172.16.1.10/32, nextHop: node4, asPath: [100, 100, 100, 100, 100, 100], communities: ["100:1", "65535:0"] }
  internal:
    asn: 100
    sees: { asn: 100 }
    hears:
      - { prefix: 172.16.1.10/32, nextHop: node4, asPath: [], localPref: 0, communities: ["100:1", "65535:0"] }
