# Only a real router checks TCP MD5: without the password there is no session.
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
    nodeLearns: [198.51.100.0/24]
