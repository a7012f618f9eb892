// Pure. Renders docs/reference/metrics.md from the catalogue.
import * as catalogue from '../../src/metrics/catalogue.ts'

type MetricGroupName = keyof typeof catalogue
const GROUPS: Readonly<Record<MetricGroupName, Readonly<Record<string, catalogue.Metric>>>> =
  catalogue

export const ALL_METRICS = Object.values(GROUPS).flatMap((group) => Object.values(group))

const BOTH = 'Controller and speaker.'
const PASS =
  'In a reconciliation (`pass` in names and in the log), the process reads all objects, plans, and carries the plan out. A speaker reconciles BGP and layer 2 separately.'
const SPEAKER = 'Speaker.'
const COUNTED_BY_FRR = `${SPEAKER} FRR starts to count when it first knows the session. A session that FRR does not know has no series.`

/** In the order of the page. */
const SECTIONS: Readonly<Record<MetricGroupName, { title: string; about: string }>> = {
  SHARED_METRICS: { title: 'Configuration and reconciliations', about: `${BOTH} ${PASS}` },
  CONTROLLER_METRICS: { title: 'Addresses', about: 'The controller that leads.' },
  SPEAKER_METRICS: { title: 'Announcements', about: SPEAKER },
  BGP_METRICS: {
    title: 'BGP sessions',
    about: `${SPEAKER} One series for each session that the configuration asks for. The value of \`metallb_bgp_session_up\` is 0 also while FRR does not know the session or does not answer. \`peer\` is the address with the configured port, without brackets (\`192.0.2.1:179\`, \`fc00::4:179\`); for an unnumbered peer, the interface with the port (\`eth0:179\`). \`vrf\` is \`default\` for the main table.`,
  },
  BGP_MESSAGE_METRICS: { title: 'BGP messages', about: COUNTED_BY_FRR },
  BFD_METRICS: {
    title: 'BFD sessions',
    about: `${SPEAKER} One series for each session whose peer has a BFD profile. \`peer\` is its address; for an unnumbered peer, its interface, because the link-local address may change.`,
  },
  BFD_COUNTER_METRICS: { title: 'BFD packets and events', about: COUNTED_BY_FRR },
  SESSION_METRICS: { title: 'All sessions of a node', about: SPEAKER },
  LAYER2_METRICS: {
    title: 'Layer 2',
    about: `${SPEAKER} One series for each address that this node answers for. Counters start when the node answers for its first address.`,
  },
  TRAFFIC_METRICS: { title: 'Drain and hand-over', about: SPEAKER },
  GOSSIP_METRICS: { title: 'Gossip', about: `${SPEAKER} Absent if the speakers do not gossip.` },
  FRR_METRICS: { title: 'Changes of FRR', about: SPEAKER },
  VIP_METRICS: {
    title: 'Address of the API server',
    about:
      '[`ferrule vip`](../control-plane.md), which also has the metrics of the process, of layer 2 and of the gossip.',
  },
  API_METRICS: { title: 'API server', about: `${BOTH} Absent if objects come from files.` },
}

/** The chapter "MetalLB metrics for BGP and BFD" of OpenShift's documentation lists these metrics. */
const IN_OPENSHIFT: ReadonlySet<string> = new Set([
  'metallb_bfd_control_packet_input',
  'metallb_bfd_control_packet_output',
  'metallb_bfd_echo_packet_input',
  'metallb_bfd_echo_packet_output',
  'metallb_bfd_session_down_events',
  'metallb_bfd_session_up',
  'metallb_bfd_session_up_events',
  'metallb_bfd_zebra_notifications',
  'metallb_bgp_announced_prefixes_total',
  'metallb_bgp_session_up',
  'metallb_bgp_updates_total',
])

export function renderMetrics(): string {
  return [
    '# Metrics',
    '',
    'This page lists every metric with its labels. Each controller and speaker serves its metrics at `/metrics`, in the',
    'text format of Prometheus: on port 7472 to every client, with [aliases for names](../security.md#names-in-metrics), and on port 9120 to clients with a token ([ports](../security.md#ports)).',
    '`manifests/monitoring` has [alerts and a dashboard](../alerts.md).',
    '',
    'Metrics that begin with `metallb_` have the same meaning as in MetalLB. The speaker also serves the metrics of BGP and',
    'BFD sessions, for which MetalLB has the container `frr-metrics`. The last column says where else a metric is known: in',
    '*MetalLB*, and in *OpenShift* if the chapter "MetalLB metrics for BGP and BFD" of its documentation lists it.',
    '',
    ...Object.entries(SECTIONS).flatMap(([section, { title, about }]) => [
      `## ${title}`,
      '',
      about,
      '',
      '| name | type | labels | meaning | known from |',
      '|---|---|---|---|---|',
      ...Object.values(GROUPS[section as MetricGroupName]).map(rowOf),
      '',
    ]),
  ].join('\n')
}

function rowOf({ name, type, labels, help }: catalogue.Metric): string {
  const known = knownFrom(name)
  const cells = [`\`${name}\``, type, labels.map((label) => `\`${label}\``).join(', '), help, known]
  return `| ${cells.join(' | ')} |`
}

function knownFrom(name: string): string {
  if (IN_OPENSHIFT.has(name)) return 'MetalLB, OpenShift'
  if (name.startsWith('metallb_')) return 'MetalLB'
  return name.startsWith('process_') ? 'all Prometheus clients' : ''
}
