// Pure. The words of FRR's configuration that Ferrule knows to be harmless, by what follows them. `masks.ts` hides all others.
// Add a word only if no password or key can follow it.

const setOf = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/))

/** A name follows: of a neighbor, an interface, a list or a map. */
export const BEFORE_NAME = setOf(`
  access-list call community-list default-originate distribute-list domainname expanded extcommunity-list filter-list hostname
  interface large-community-list neighbor nexthop-vrf peer-group prefix-list profile route-map standard table-map unsuppress-map
  update-source version view vrf`)

/** One number may follow. */
export const BEFORE_NUMBER = setOf(`
  advertisement-interval allowas-in area bandwidth bgp coalesce-time connect continue delay-timer delayopen detect-multiplier
  ebgp-multihop ge goto hops ibgp le limit local-as local-preference maximum-paths maximum-prefix-out metric minimum-ttl port
  precision rd receive-interval remote-as restart restart-time route seq stalepath-time table tag tcp-mss transmit-interval
  update-delay vni weight write-quanta`)

/** Several numbers may follow, also with signs between them, as in communities and in patterns for AS paths. */
export const BEFORE_NUMBERS = setOf(`
  both community dampening deny distance exclude export import large-community maximum-prefix permit prepend rt soo timers`)

/** Only another of these words may follow, or an address. */
export const BEFORE_KEYWORD = setOf(`
  activate additive addpath-tx-all-paths addpath-tx-bestpath-per-AS address address-family advertise advertise-all-vni
  aggregate-address all always-compare-med any as-override as-path as-set attribute-unchanged bestpath bfd blackhole capability
  client-to-client cluster-id compare-routerid confed connected debug debugging default defaults datacenter deterministic-med
  disable-connected-check dynamic ebgp-requires-policy echo echo-mode egp emergencies enable end enforce-first-as errors events
  evpn exact-match exit exit-address-family exit-vni exit-vrf extcommunity extended extended-nexthop external force forwarding frr
  global graceful-restart graceful-restart-disable graceful-restart-helper graceful-shutdown hard-administrative-reset igp
  import-check in inbound incomplete informational integrated-vtysh-config internal ip ipv4 ipv4-unicast ipv6 ipv6-unicast isis
  keepalives kernel l2vpn large line listen local-address local-AS log log-neighbor-changes mask match med missing-as-worst
  multihop multipath-relax nd neighbor-events network next next-hop next-hop-self nexthop nht no no-advertise no-export no-prepend
  none notification notifications Null0 on-match origin ospf out passive passive-mode peer prefer-global preserve-fw-state
  protocol quit range record-priority redistribute reflection reject remove-private-AS replace-as replace-AS resolve-via-default
  rib route-reflector-client route-target router router-id send-community service set shutdown soft-reconfiguration src static
  stdout summary-only suppress-duplicates suppress-ra syslog timestamp traditional ttl-security unicast updates v6only vty
  warnings zebra Building configuration... Current configuration:`)

/** A password or key follows, so the rest of the line is hidden. */
export const BEFORE_SECRET = setOf(`
  area-password authentication authentication-key domain-password key key-string message-digest-key password`)

/** Free text follows, in which people note anything. It is hidden, too. */
export const BEFORE_TEXT = setOf('description message remark')
