# The blocked range and a part of it are refused. A wider route is learned, and the node prefers its own ones to it.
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
    announces: [10.96.0.0/12, 10.100.1.0/24, 10.0.0.0/8, 203.0.113.0/24]
    nodeLearns: [10.0.0.0/8, 203.0.113.0/24]
