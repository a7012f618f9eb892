# A route for a part of the subnet would come before that of the interface.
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
    announces: [10.2.2.0/23, 10.2.2.128/25, 10.2.3.0/25, 10.0.0.0/8]
    nodeLearns: [10.0.0.0/8, 10.2.3.0/25]
