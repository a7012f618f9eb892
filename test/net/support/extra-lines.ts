// Lines that users of MetalLB and FRR append to frr.conf, in the spelling in which people write them: with defaults,
// masks, abbreviations and lists without numbers.

/** For a node with AS number 64512 and the neighbor 192.0.2.1. */
export const EXTRA_LINES = `
ip prefix-list from-dc seq 10 permit 10.0.0.0/8 le 24 ge 16
ip prefix-list from-dc permit 192.168.7.9/24
ip prefix-list from-dc deny any
ipv6 prefix-list from-dc permit FD00::/8 le 128
access-list hosts permit host 10.0.0.9
bgp as-path access-list customers permit ^65001_
bgp community-list standard blue permit 65001:20 65001:3
bgp community-list expanded green permit 6500[12]:.*
bgp large-community-list standard big permit 1:2:30
route-map 192.0.2.1-in permit 5
 description routes of the data centre
 match ip address prefix-list from-dc
 set local-preference 200
 set community 65001:20 65001:3 no-export
route-map 192.0.2.1-in permit 7
 match ipv6 address prefix-list from-dc
 set ip next-hop 192.0.2.9
 on-match next
route-map 192.0.2.1-in permit 9
 match as-path customers
 match community blue
 set as-path prepend 64512 64512
 set weight 5
 continue 20
route-map late deny 10
router bgp 64512
 no synchronization
 no auto-summary
 bgp always-compare-med
 bgp bestpath as-path multipath-relax
 bgp bestpath compare-routerid
 bgp bestpath med missing-as-worst confed
 bgp cluster-id 7
 bgp default local-preference 150
 bgp deterministic-med
 bgp graceful-restart
 bgp graceful-restart restart-time 30
 bgp graceful-restart stalepath-time 200
 bgp listen limit 50
 no bgp fast-external-failover
 no bgp suppress-duplicates
 timers bgp 30 60
 update-delay 10 10
 neighbor racks peer-group
 neighbor racks remote-as external
 neighbor racks bfd
 bgp listen range 10.7.0.9/16 peer-group racks
 neighbor racks timers 3 9
 neighbor 10.0.0.2 peer-group racks
 neighbor 10.0.0.3 remote-as 64512
 neighbor 10.0.0.3 update-source 192.0.2.11
 neighbor 10.0.0.3 passive
 neighbor FD00:0::3 remote-as 64513
 neighbor FD00:0::3 description The Spare Router
 neighbor FD00:0::3 ttl-security hops 1
 neighbor 192.0.2.1 advertisement-interval 0
 neighbor 192.0.2.1 bfd check-control-plane-failure
 neighbor 192.0.2.1 timers delayopen 5
 neighbor 192.0.2.1 capability dynamic
 neighbor 192.0.2.1 capability extended-nexthop
 neigh 192.0.2.1 solo
 neigh 10.0.0.3 shut
 network 10.8.0.0 mask 255.255.0.0
 redistribute connected route-map late metric 5
 !
 address-family ipv4 unicast
  aggregate-address 10.9.0.0 255.255.0.0 summary-only as-set
  distance bgp 20 200 200
  maximum-paths 4
  maximum-paths ibgp 4
  neighbor 192.0.2.1 allowas-in
  neighbor 192.0.2.1 as-override
  neighbor 192.0.2.1 attribute-unchanged med as-path
  neighbor 192.0.2.1 default-originate
  neighbor 192.0.2.1 filter-list customers in
  neighbor 192.0.2.1 maximum-prefix 100 80 restart 5
  neighbor 192.0.2.1 next-hop-self force
  neighbor 192.0.2.1 prefix-list from-dc in
  neighbor 192.0.2.1 remove-private-AS all
  neighbor 192.0.2.1 soft-reconfiguration inbound
  neighbor 192.0.2.1 weight 10
  no neighbor 192.0.2.1 send-community extended
  neighbor racks activate
  neighbor 10.0.0.3 activate
  neighbor 10.0.0.3 route-reflector-client
  network 10.8.1.9/24
 exit-address-family
 !
 addr ipv6 uni
  neigh fd00::3 act
  neigh fd00::3 allowas-in origin
  netw FD08::/16
 exit-address-family
bfd
 peer 10.0.0.3
  detect-multiplier 5
  echo-mode
 peer 10.0.0.4 multihop local-address 192.0.2.11
  minimum-ttl 200
  no shutdown
`

/** Other values for some of these settings. FRR adds several of them to those it has, instead of replacing them. */
export const OTHER_VALUES = `
bgp community-list standard blue permit 65001:4
router bgp 64512
 bgp bestpath med confed
 bgp bestpath as-path multipath-relax as-set
 bgp graceful-restart restart-time 40
 timers bgp 10 90
 neighbor 10.0.0.3 remote-as 64512
 neighbor 10.0.0.3 shutdown message back on Monday
 neighbor 192.0.2.1 bfd
 neighbor 192.0.2.1 timers 2 7
 address-family ipv4 unicast
  neighbor 192.0.2.1 allowas-in 2
  neighbor 192.0.2.1 attribute-unchanged
  neighbor 192.0.2.1 addpath-tx-bestpath-per-AS
  neighbor 192.0.2.1 capability orf prefix-list both
  neighbor 192.0.2.1 default-originate route-map late
  neighbor 192.0.2.1 maximum-prefix 100 warning-only
  neighbor 192.0.2.1 next-hop-self
  neighbor 192.0.2.1 remove-private-AS
bfd
 peer 10.0.0.3
  detect-multiplier 3
  echo transmit-interval 70
`
