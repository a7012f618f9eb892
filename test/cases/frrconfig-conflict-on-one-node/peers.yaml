# On this node the older object counts.
witness: bird
routers:
  left/10.2.2.254:
    asn: 64513
    sees: { asn: 64512 }
    hears: []
