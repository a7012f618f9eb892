# The router gets the tunnel address, and no prefix of the VRF.
witness: bird
routers:
  fabric/10.2.2.254:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 100.64.0.1/32
        nextHop: node4
        asPath: [64512]
