# The other neighbour of the object has its session.
witness: bird
routers:
  two/10.2.2.255:
    asn: 64513
    sees: { asn: 64512 }
    hears: []
