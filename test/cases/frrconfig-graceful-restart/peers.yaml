# The router keeps the routes while FRR restarts.
witness: bird
routers:
  a/10.2.2.254:
    asn: 64513
    sees: { asn: 64512, gracefulRestart: true }
    hears: []
