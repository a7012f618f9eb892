# The Service goes to the BGPPeer alone.
with: one-service
witness: bird
routers:
  other/10.2.2.255:
    asn: 64513
    sees: { asn: 64512 }
    hears: []
  router:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 172.16.1.80/32
        nextHop: node4
        asPath: [64512]
        communities: ['64512:80']
