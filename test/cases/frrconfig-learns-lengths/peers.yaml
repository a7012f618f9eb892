# One of four routes has a length that counts.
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
    announces: [198.18.0.0/16, 198.18.1.0/24, 198.18.2.0/26, 198.18.3.1/32]
    nodeLearns: [198.18.2.0/26]
