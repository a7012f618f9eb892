# The session carries both families.
with: one-service
witness: bird
routers:
  router:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 172.16.1.80/32
        nextHop: node4
        asPath: [64512]
        communities: ['64512:80']
      - prefix: 2001:db8:100::80/128
        nextHop: node6
        asPath: [64512]
        communities: ['64512:80']
