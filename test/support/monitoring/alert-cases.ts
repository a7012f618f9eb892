// One case for each alert: series that fire it, the text it must show, and similar series that must
// not fire it. Values are one sample a minute in promtool's notation: `0x5` is six times 0, `0+1x5`
// counts from 0 to 5.

export interface AlertCase {
  readonly alert: string
  /** Names of series, with their values. */
  readonly fires: Readonly<Record<string, string>>
  /** The minute at which the alert must fire. */
  readonly after: number
  readonly labels?: Readonly<Record<string, string>>
  readonly says: RegExp
  readonly quiet: Readonly<Record<string, string>>
}

const pool = (what: string, name = 'p') => `metallb_allocator_${what}{pool="${name}"}`
const usage = (ipv4: number, ipv6 = 0) => ({
  [pool('ipv4_addresses_total')]: '100x9',
  [pool('ipv4_addresses_in_use_total')]: `${ipv4}x9`,
  [pool('ipv6_addresses_total')]: '1000x9',
  [pool('ipv6_addresses_in_use_total')]: `${ipv6}x9`,
})
const ofPool = { pool: 'p' }
const pod = '{pod="speaker-1"}'
const ofPod = { pod: 'speaker-1' }
const session = '{pod="speaker-1",peer="192.0.2.1:179",vrf="default"}'
const ofSession = { ...ofPod, peer: '192.0.2.1:179', vrf: 'default' }
const path = '{pod="speaker-1",peer="192.0.2.1",vrf="default"}'
const up = (name: string, job = 'speaker') =>
  `up{namespace="metallb-system",job="${job}",pod="${name}"}`
const condition = (type: string, status: string, reason: string) =>
  `ferrule_speaker_condition{pod="speaker-1",type="${type}",status="${status}",reason="${reason}"}`
const vip = (what: string, node: string) =>
  `ferrule_vip_${what}{instance="${node}",ip="192.0.2.10"}`
const oneHolder = { [vip('held_bool', 'n1')]: '1x9', [vip('held_bool', 'n2')]: '0x9' }

export const ALERT_CASES: readonly AlertCase[] = [
  {
    alert: 'MetalLBStaleConfig',
    fires: { [`metallb_k8s_client_config_stale_bool${pod}`]: '0 1x8' },
    after: 3,
    labels: ofPod,
    says: /^speaker-1 rejects an object/,
    quiet: { [`metallb_k8s_client_config_stale_bool${pod}`]: '0 1 0x8' },
  },
  {
    alert: 'MetalLBConfigNotLoaded',
    fires: { [`metallb_k8s_client_config_loaded_bool${pod}`]: '0x9' },
    after: 2,
    labels: ofPod,
    says: /^speaker-1 has been running for a minute without/,
    quiet: { [`metallb_k8s_client_config_loaded_bool${pod}`]: '0 1x8' },
  },
  {
    alert: 'MetalLBAddressPoolExhausted',
    fires: usage(100),
    after: 2,
    labels: ofPool,
    says: /of the pool p is in use/,
    quiet: usage(99, 999),
  },
  {
    alert: 'MetalLBAddressPoolExhausted',
    fires: usage(0, 1000),
    after: 2,
    labels: ofPool,
    says: /of the pool p is in use/,
    // A pool without IPv6 addresses has 0 of 0 in use, which is not exhaustion.
    quiet: { [pool('ipv6_addresses_total')]: '0x9', [pool('ipv6_addresses_in_use_total')]: '0x9' },
  },
  ...([75, 85, 95] as const).map((percent) => ({
    alert: `MetalLBAddressPoolUsage${percent}Percent`,
    fires: usage(percent + 1),
    after: 1,
    labels: ofPool,
    says: new RegExp(`^${percent + 1} % .* the pool p are in use`),
    quiet: usage(percent),
  })),
  {
    alert: 'MetalLBBGPSessionDown',
    fires: { [`metallb_bgp_session_up${session}`]: '1 0x8' },
    after: 3,
    labels: ofSession,
    says: /^speaker-1 has no BGP session with 192\.0\.2\.1:179/,
    quiet: { [`metallb_bgp_session_up${session}`]: '1 0 1x8' },
  },
  {
    alert: 'FerruleDown',
    fires: { [up('speaker-1')]: '1 0x8' },
    after: 4,
    says: /^speaker-1 \(speaker\) cannot be scraped/,
    labels: { ...ofPod, job: 'speaker', namespace: 'metallb-system' },
    quiet: { 'up{namespace="other",job="speaker"}': '0x9', [up('c', 'controller')]: '1x9' },
  },
  {
    alert: 'FerruleNoLeader',
    fires: { 'ferrule_leader_bool{pod="a"}': '1 0x8', 'ferrule_leader_bool{pod="b"}': '0x9' },
    after: 3,
    says: /^No controller assigns addresses/,
    quiet: { 'ferrule_leader_bool{pod="a"}': '1x9', 'ferrule_leader_bool{pod="b"}': '0x9' },
  },
  {
    alert: 'FerruleServicesPending',
    fires: { 'ferrule_services_pending{reason="noPoolFits"}': '3x9' },
    after: 6,
    labels: { reason: 'noPoolFits' },
    says: /^3 Services .*: noPoolFits\.$/,
    quiet: { 'ferrule_services_pending{reason="noPoolFits"}': '3x3 stale _x5' },
  },
  {
    alert: 'FerrulePassesFail',
    fires: { [`metallb_k8s_client_update_errors_total${pod}`]: '0+1x20' },
    after: 14,
    labels: ofPod,
    says: /^speaker-1 has failed/,
    quiet: { [`metallb_k8s_client_update_errors_total${pod}`]: '0 1x20' },
  },
  {
    alert: 'FerruleAPIServerUnreachable',
    fires: {
      'ferrule_api_requests_total{pod="c",method="GET",resource="nodes",code="error"}': '1+1x20',
    },
    after: 9,
    labels: { pod: 'c' },
    says: /^c gets no answer/,
    quiet: {
      'ferrule_api_requests_total{pod="c",method="GET",resource="nodes",code="409"}': '1+1x20',
    },
  },
  {
    alert: 'FerruleFRRRefuses',
    fires: { [`ferrule_frr_refused_bool${pod}`]: '1x9' },
    after: 2,
    labels: ofPod,
    says: /^FRR of speaker-1 rejects/,
    quiet: { [`ferrule_frr_refused_bool${pod}`]: '0x9' },
  },
  {
    alert: 'FerruleFRRSilent',
    fires: { 'ferrule_frr_silent_bool{pod="speaker-1",daemon="bgpd"}': '1x9' },
    after: 2,
    labels: { ...ofPod, daemon: 'bgpd' },
    says: /^bgpd beside speaker-1/,
    quiet: { 'ferrule_frr_silent_bool{pod="speaker-1",daemon="bgpd"}': '1 0x8' },
  },
  {
    alert: 'FerruleFRRChangedByHand',
    fires: { [`ferrule_frr_undone_lines_total${pod}`]: '0 0 4x20' },
    after: 3,
    labels: ofPod,
    says: /^FRR beside speaker-1 did not run/,
    quiet: { [`ferrule_frr_undone_lines_total${pod}`]: '4x20' },
  },
  {
    alert: 'FerruleNodeWithoutSessions',
    fires: {
      [`ferrule_bgp_sessions_wanted${pod}`]: '2x9',
      [`ferrule_bgp_sessions_established${pod}`]: '1 0x8',
    },
    after: 3,
    labels: ofPod,
    says: /^None of the BGP sessions of speaker-1 is up/,
    // A node without configured sessions must not fire the alert.
    quiet: {
      [`ferrule_bgp_sessions_wanted${pod}`]: '0x9',
      [`ferrule_bgp_sessions_established${pod}`]: '0x9',
    },
  },
  {
    alert: 'FerruleRoutesNotAnnounced',
    fires: {
      [`ferrule_bgp_wanted_prefixes${session}`]: '5x9',
      [`metallb_bgp_announced_prefixes_total${session}`]: '0x9',
      [`metallb_bgp_session_up${session}`]: '1x9',
    },
    after: 3,
    labels: ofSession,
    says: /announce 5 prefixes to 192\.0\.2\.1:179/,
    quiet: {
      [`ferrule_bgp_wanted_prefixes${session}`]: '5x9',
      [`metallb_bgp_announced_prefixes_total${session}`]: '0x9',
      [`metallb_bgp_session_up${session}`]: '0x9',
    },
  },
  {
    alert: 'FerruleRoutesNotPlanned',
    fires: { [`ferrule_bgp_unplanned_prefixes${session}`]: '2x9' },
    after: 3,
    labels: ofSession,
    says: /announces 2 prefixes to 192\.0\.2\.1:179/,
    quiet: { [`ferrule_bgp_unplanned_prefixes${session}`]: '0x9' },
  },
  {
    alert: 'FerruleBGPSessionFlapping',
    fires: { [`ferrule_bgp_session_dropped_total${session}`]: '0+1x20' },
    after: 10,
    labels: ofSession,
    says: /192\.0\.2\.1:179 went down\s+\d+ times/,
    quiet: { [`ferrule_bgp_session_dropped_total${session}`]: '7x4 8x20' },
  },
  {
    alert: 'FerruleBFDSessionDown',
    fires: { [`metallb_bfd_session_up${path}`]: '1 0x8' },
    after: 3,
    says: /from speaker-1 to 192\.0\.2\.1 \(VRF default\)/,
    labels: { ...ofPod, peer: '192.0.2.1', vrf: 'default' },
    quiet: { [`metallb_bfd_session_up${path}`]: '1x9' },
  },
  {
    alert: 'FerruleLayer2AddressConflict',
    fires: { 'ferrule_layer2_conflicts_total{pod="speaker-1",ip="192.0.2.9"}': '0 0 1x9' },
    after: 3,
    labels: { ...ofPod, ip: '192.0.2.9' },
    says: /answers for 192\.0\.2\.9/,
    quiet: { 'ferrule_layer2_conflicts_total{pod="speaker-1",ip="192.0.2.9"}': '1x9' },
  },
  {
    alert: 'FerruleLayer2Unanswered',
    fires: { 'ferrule_speaker_services{pod="speaker-1",decision="noWorkingInterface"}': '3x9' },
    after: 3,
    labels: {},
    says: /For 3 Services/,
    quiet: { 'ferrule_speaker_services{pod="speaker-1",decision="interfaceDown"}': '3x9' },
  },
  {
    alert: 'FerruleGossipIncomplete',
    fires: {
      'ferrule_gossip_members{pod="speaker-1",state="alive"}': '1x9',
      'ferrule_gossip_members{pod="speaker-1",state="dead"}': '1x9',
      [up('speaker-1')]: '1x9',
      [up('speaker-2')]: '1x9',
    },
    after: 6,
    labels: ofPod,
    says: /^speaker-1 sees 1 speakers,/,
    quiet: {
      'ferrule_gossip_members{pod="speaker-1",state="alive"}': '1x9',
      'ferrule_gossip_members{pod="speaker-1",state="suspect"}': '1x9',
      'ferrule_gossip_members{pod="vip-1",state="alive"}': '1x9',
      'ferrule_vip_healthy_bool{pod="vip-1"}': '1x9',
      [up('speaker-1')]: '1x9',
      [up('speaker-2')]: '1x9',
    },
  },
  {
    alert: 'FerruleNodeAvoided',
    fires: {
      [condition('TrafficDrained', 'False', 'Moving')]: '1x60 stale',
      [condition('TrafficDrained', 'True', 'Drained')]: '_x60 1x70',
    },
    after: 121,
    labels: ofPod,
    says: /node of speaker-1 has been drained or unhealthy/,
    quiet: {
      [condition('TrafficDrained', 'True', 'Drained')]: '1x60 stale',
      [condition('HandoverReady', 'True', 'Ready')]: '1x130',
    },
  },
  {
    alert: 'FerruleHandoverNotReady',
    fires: { [condition('HandoverReady', 'False', 'NoRules')]: '1x15' },
    after: 11,
    labels: ofPod,
    says: /^speaker-1 reports HandoverReady False/,
    quiet: {
      [condition('HandoverReady', 'Unknown', 'NoNeighbor')]: '1x15',
      [condition('TrafficDrained', 'False', 'Moving')]: '1x15',
    },
  },
  {
    alert: 'FerruleVIPNoStandby',
    fires: { ...oneHolder, [vip('standbys', 'n1')]: '0x9', [vip('standbys', 'n2')]: '1x9' },
    after: 6,
    labels: { ip: '192.0.2.10' },
    says: /could take 192\.0\.2\.10 over/,
    quiet: { ...oneHolder, [vip('standbys', 'n1')]: '1x9', [vip('standbys', 'n2')]: '0x9' },
  },
  {
    alert: 'FerruleVIPHolders',
    fires: { ...oneHolder, [vip('held_bool', 'n1')]: '0x9' },
    after: 3,
    labels: { ip: '192.0.2.10' },
    says: /^0 nodes hold 192\.0\.2\.10/,
    quiet: oneHolder,
  },
]
