# One session without addresses carries both families.
network: unnumbered
witness: bird
routers:
  link/net0:
    asn: 64513
    sees: { asn: 64512 }
    hears:
      - prefix: 198.51.100.0/24
        nextHop: link-local
        asPath: [64512]
      - prefix: 2001:db8:7::/64
        nextHop: link-local
        asPath: [64512]
