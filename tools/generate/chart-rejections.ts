// Pure. The values of MetalLB's chart that have no meaning in Ferrule. The chart rejects them with a
// reason, because a user relies on a value that is ignored silently. The defaults of its versions 0.13
// to 0.16 pass.
import { CONFLICTS } from './chart-conflicts.ts'

export interface RejectedValue {
  readonly path: string
  /** Values that pass, in addition to null and the empty text. */
  readonly harmless: readonly unknown[]
  readonly why: string
}

/** Values that pass whatever they say. */
export const IGNORED_VALUES: Readonly<Record<string, string>> = {
  global: 'Helm passes these values from a parent chart.',
  'prometheus.rbacProxy': 'Without effect: controller and speaker check tokens themselves.',
  'speaker.frr.enabled': 'Without effect: FRR always speaks BGP.',
  'psp.create': 'Without effect: Kubernetes has no PodSecurityPolicy.',
}

const NAMES =
  "names are fixed: they equal those in MetalLB's manifests, so that a cluster can move node by node, and a cluster has one installation"
const ONE_MONITOR =
  'one ServiceMonitor covers controller and speakers; use prometheus.serviceMonitor.'
const ALERTS = 'the alerts have no settings; for other alerts create your own PrometheusRule'
const NO_CONTAINER =
  'there is no such container: the speaker itself configures FRR and serves its metrics'
const NO_STARTUP_PROBE = 'FRR has no startup probe; its liveness probe begins late enough'
const ENTRYPOINT = 'the image has an entrypoint; use extraArgs for flags'
const monitorOf = (component: string): RejectedValue[] =>
  ['additionalLabels', 'annotations', 'tlsConfig'].map((key) => ({
    path: `prometheus.serviceMonitor.${component}.${key}`,
    harmless: [key === 'tlsConfig' ? { insecureSkipVerify: true } : {}],
    why: `${ONE_MONITOR}${key}`,
  }))

const podMonitor: readonly RejectedValue[] = [
  { path: 'enabled', harmless: [false] },
  { path: 'additionalLabels', harmless: [{}] },
  { path: 'annotations', harmless: [{}] },
  { path: 'jobLabel', harmless: ['app.kubernetes.io/name'] },
  { path: 'interval', harmless: [] },
  { path: 'metricRelabelings', harmless: [[]] },
  { path: 'relabelings', harmless: [[]] },
  { path: 'tlsConfig', harmless: [{ insecureSkipVerify: true }] },
].map(({ path, harmless }) => ({
  path: `prometheus.podMonitor.${path}`,
  harmless,
  why: 'there is no PodMonitor; use prometheus.serviceMonitor.enabled',
}))

const WARNING = { severity: 'warning' }
/** Older charts call the highest severity `alert`. */
const HIGHEST = [{ severity: 'critical' }, { severity: 'alert' }]
const ALERT_VALUES: Readonly<Record<string, readonly unknown[]>> = {
  'staleConfig.enabled': [true],
  'staleConfig.labels': [WARNING],
  'configNotLoaded.enabled': [true],
  'configNotLoaded.labels': [WARNING],
  'addressPoolExhausted.enabled': [true],
  'addressPoolExhausted.labels': HIGHEST,
  'addressPoolExhausted.excludePools': [],
  'addressPoolUsage.enabled': [true],
  'addressPoolUsage.excludePools': [],
  'addressPoolUsage.thresholds': HIGHEST.map((labels) => [
    { labels: WARNING, percent: 75 },
    { labels: WARNING, percent: 85 },
    { labels, percent: 95 },
  ]),
  'bgpSessionDown.enabled': [true],
  'bgpSessionDown.labels': HIGHEST,
  extraAlerts: [[]],
}
const alerts = Object.entries(ALERT_VALUES).map(
  ([path, harmless]): RejectedValue => ({
    path: `prometheus.prometheusRule.${path}`,
    harmless,
    why: ALERTS,
  }),
)

/** Values of MetalLB 0.13 to 0.15 that have another name since 0.16. */
const renamed = (
  [
    ['controller.tlsMinVersion', 'tls.minVersion', 'VersionTLS12'],
    ['controller.tlsCipherSuites', 'tls.cipherSuites'],
    ['prometheus.controllerMetricsTLSSecret', 'tls.controllerMetricsTLSSecret'],
    ['prometheus.speakerMetricsTLSSecret', 'tls.speakerMetricsTLSSecret'],
    ['prometheus.secureMetricsPort', 'prometheus.metricsPort', 9120],
  ] as const
).map(([path, name, ...harmless]): RejectedValue => ({ path, harmless, why: `use ${name}` }))

const FRR_METRICS = 'the speaker serves the metrics of FRR, at prometheus.metricsPort'
const NO_FRR_K8S = 'there is no frr-k8s: each speaker runs its own FRR; use false'

const probesOf = (component: string): RejectedValue[] =>
  ['livenessProbe', 'readinessProbe'].map((probe) => ({
    path: `${component}.${probe}.successThreshold`,
    harmless: [1],
    why: 'the probe counts as passed after one answer',
  }))

export const REJECTED_VALUES: readonly RejectedValue[] = [
  {
    path: 'enabled',
    harmless: [true],
    why: 'only a parent chart can switch this chart off, with `condition: ferrule.enabled`',
  },
  { path: 'nameOverride', harmless: [], why: NAMES },
  { path: 'fullnameOverride', harmless: [], why: NAMES },
  {
    path: 'configInline',
    harmless: [{}],
    why: 'the configuration consists of objects: IPAddressPool, BGPPeer and others',
  },
  ...renamed,
  ...podMonitor,
  ...monitorOf('speaker'),
  ...monitorOf('controller'),
  {
    path: 'prometheus.serviceMonitor.jobLabel',
    harmless: ['app.kubernetes.io/name', 'component'],
    why: 'the alerts expect the jobs controller and speaker, which the label component yields',
  },
  ...alerts,
  {
    path: 'controller.enabled',
    harmless: [true],
    why: 'the controller is required: it assigns addresses, creates the memberlist key and converts old versions of objects',
  },
  { path: 'controller.command', harmless: [], why: ENTRYPOINT },
  { path: 'speaker.command', harmless: [], why: ENTRYPOINT },
  ...probesOf('controller'),
  ...probesOf('speaker'),
  { path: 'speaker.startupProbe.enabled', harmless: [true, false], why: NO_STARTUP_PROBE },
  { path: 'speaker.startupProbe.failureThreshold', harmless: [30], why: NO_STARTUP_PROBE },
  { path: 'speaker.startupProbe.periodSeconds', harmless: [5], why: NO_STARTUP_PROBE },
  {
    path: 'speaker.bgpDebounceTimeout',
    harmless: [],
    why: 'the speaker does not delay: it sends the first change to FRR at once, and all later ones together',
  },
  { path: 'speaker.frr.metricsPort', harmless: [7473, 9121], why: FRR_METRICS },
  { path: 'speaker.frr.secureMetricsPort', harmless: [9121], why: FRR_METRICS },
  { path: 'speaker.reloader.resources', harmless: [{}], why: NO_CONTAINER },
  { path: 'speaker.frrMetrics.resources', harmless: [{}], why: NO_CONTAINER },
  { path: 'speaker.initContainers.cpReloader.resources', harmless: [{}], why: NO_CONTAINER },
  { path: 'speaker.initContainers.cpMetrics.resources', harmless: [{}], why: NO_CONTAINER },
  { path: 'frrk8s.enabled', harmless: [false], why: NO_FRR_K8S },
  { path: 'frrk8s.external', harmless: [false], why: NO_FRR_K8S },
  {
    path: 'frrk8s.secretPassthrough',
    harmless: [false],
    why: 'the speaker reads the Secrets of BGP sessions itself',
  },
  {
    path: 'frr-k8s.prometheus.serviceMonitor.enabled',
    harmless: [false],
    why: 'there is no frr-k8s; use prometheus.serviceMonitor.enabled',
  },
]

/** A template that renders nothing. Helm fails with one message that lists every rejected value. */
export function renderRejections(): string {
  const rules = REJECTED_VALUES.map(({ path, harmless, why }) => {
    const passing = harmless.map((value) => goString(printSorted(value))).join(' ')
    return `  (list ${goString(path)} (list ${passing}) ${goString(why)})`
  })
  return `{{- /*
  Values of MetalLB's chart that Ferrule's chart rejects: the path, the values that pass, and the reason.
*/}}
{{- $rules := list
${rules.join('\n')}
}}
${REJECT}`
}

const goString = (text: string) => (text.includes('"') ? `\`${text}\`` : `"${text}"`)

/** Sorts keys like Helm's `toJson`, whose text the template compares with. */
function printSorted(value: unknown): string {
  return JSON.stringify(value, (_, child) =>
    typeof child === 'object' && child !== null && !Array.isArray(child)
      ? Object.fromEntries(Object.entries(child).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : child,
  )
}

const REJECT = `{{- $problems := list }}
{{- range $rules }}
  {{- $value := $.Values }}
  {{- range splitList "." (index . 0) }}
    {{- if kindIs "map" $value }}{{ $value = index $value . }}{{ else }}{{ $value = "" }}{{ end }}
  {{- end }}
  {{- if not (has (toJson $value) (concat (list "null" "\\"\\"") (index . 1))) }}
    {{- $problems = append $problems (printf "%s: %s" (index . 0) (index . 2)) }}
  {{- end }}
{{- end }}
{{- range $role := list "controller" "speaker" }}
  {{- $values := index $.Values $role }}
  {{- if regexMatch "(^|/)metallb/(controller|speaker)$" $values.image.repository }}
    {{- $problems = append $problems (printf "%s.image.repository: %s is MetalLB's image, not Ferrule's" $role $values.image.repository) }}
  {{- end }}
  {{- if ne (toJson ($values.readinessProbe.port | default $values.livenessProbe.port)) (toJson $values.livenessProbe.port) }}
    {{- $problems = append $problems (printf "%s.readinessProbe.port: both probes use one port; set livenessProbe.port" $role) }}
  {{- end }}
{{- end }}
${CONFLICTS}
{{- with $problems }}{{ fail (printf "\\n  %s\\n" (join "\\n  " (uniq .))) }}{{ end }}
`
