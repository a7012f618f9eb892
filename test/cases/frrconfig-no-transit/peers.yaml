# When the node has the prefix no more, the second router hears nothing: the node passes no learned route on.
witness: bird
routers:
  own/10.2.2.254:
    asn: 64513
    sees: { asn: 64512 }
    hears: []
    announces: [198.51.100.0/24, 203.0.113.0/24]
    nodeLearns: [198.51.100.0/24, 203.0.113.0/24]
  own/10.2.2.255:
    asn: 64514
    sees: { asn: 64512 }
    hears:
      - prefix: 198.51.100.0/24
        nextHop: node4
        asPath: [64512]
    announces: ['2001:db8:77::/64']
