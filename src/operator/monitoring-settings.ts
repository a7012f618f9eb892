// Pure. Settings of metrics: their ports, and the objects that the Prometheus operator reads.
import * as z from 'zod'
import {
  CONTAINER,
  type ComponentName,
  itemNamed,
  keepAt,
  mergeAt,
  POD_MONITOR_PERMISSIONS,
  POD_TEMPLATE,
  PROMETHEUS_PERMISSIONS,
  type Spot,
  setAt,
  spot,
  within,
} from './places.ts'
import { anyMap, anyMapList, labelMap, setting, settingGroup } from './setting.ts'

const COMPONENTS: readonly ComponentName[] = ['controller', 'speaker']
const MONITOR = spot('ServiceMonitor/metallb')
const ENDPOINT = within(MONITOR, 'spec', 'endpoints', itemNamed('metricshttps'))
const POD_MONITOR = spot('PodMonitor/metallb')
const POD_ENDPOINT = within(POD_MONITOR, 'spec', 'podMetricsEndpoints', itemNamed('monitoring'))
const RULE = spot('PrometheusRule/metallb')
const INGRESS_PORTS = within(
  spot('NetworkPolicy/controller'),
  ...['spec', 'ingress', itemNamed('*'), 'ports'],
)
const annotation = (component: ComponentName, name: string) =>
  within(POD_TEMPLATE[component], 'metadata', 'annotations', `prometheus.io/${name}`)
const number = (value: string) => Number(value)

/** The places that name a port, for both roles: flag, container and Service. */
const placesOfPort = (flag: string, name: string) =>
  COMPONENTS.map((component) => {
    const service = within(
      spot(`Service/${component}-monitor-service`),
      'spec',
      'ports',
      itemNamed(name),
    )
    return {
      flag: within(CONTAINER[component], 'args', itemNamed(flag)),
      container: within(CONTAINER[component], 'ports', itemNamed(name)),
      service,
    }
  })
const SECURE = placesOfPort('--port=', 'metricshttps')
const PLAIN = placesOfPort('--metrics-plain-port=', 'monitoring')

const editsOfPort = (flag: string, places: typeof SECURE) =>
  places.flatMap((at) => [
    setAt(at.flag, (value) => `${flag}${value}`),
    setAt(within(at.container, 'containerPort'), number),
    setAt(within(at.service, 'port'), number),
  ])

/** The settings that ServiceMonitor and PodMonitor share. */
function monitorSettings(monitor: Spot, endpoint: Spot) {
  const [kind] = monitor.object.split('/')
  return {
    additionalLabels: setting(labelMap, {
      about: `Labels by which Prometheus selects the ${kind}.`,
      initial: {},
      edits: [mergeAt(within(monitor, 'metadata', 'labels'))],
    }),
    annotations: setting(labelMap, {
      about: `Annotations of the ${kind}.`,
      initial: {},
      edits: [setAt(within(monitor, 'metadata', 'annotations'))],
    }),
    metricRelabelings: setting(anyMapList, {
      about: 'Relabelings of metrics, after the scrape.',
      initial: [],
      edits: [setAt(within(endpoint, 'metricRelabelings'))],
    }),
    relabelings: setting(anyMapList, {
      about: 'Relabelings of targets, before the scrape.',
      initial: [],
      edits: [setAt(within(endpoint, 'relabelings'))],
    }),
  }
}

const portOrNone = z.int().min(0).max(65535)

export const prometheusSettings = settingGroup({
  metricsPort: setting(portOrNone, {
    about: 'Port of the metrics over HTTPS. Clients need a token. 0 removes the port.',
    initial: 9120,
    edits: [
      ...editsOfPort('--port=', SECURE),
      ...SECURE.flatMap((at) => [keepAt(at.container), keepAt(at.service)]),
      keepAt(within(INGRESS_PORTS, itemNamed('metricshttps'))),
    ],
  }),
  plainMetricsPort: setting(portOrNone, {
    about:
      'Port of the metrics over HTTP, without a token. A new installation shows aliases for names there. 0 removes the port and the scrape annotations.',
    initial: 7472,
    edits: [
      ...editsOfPort('--metrics-plain-port=', PLAIN),
      ...COMPONENTS.map((component) => setAt(annotation(component, 'port'), (value) => value)),
      ...PLAIN.flatMap((at) => [keepAt(at.flag), keepAt(at.container), keepAt(at.service)]),
      keepAt(within(INGRESS_PORTS, itemNamed('monitoring'))),
      ...COMPONENTS.flatMap((component) =>
        ['scrape', 'port'].map((name) => keepAt(annotation(component, name))),
      ),
    ],
  }),
  scrapeAnnotations: setting(z.boolean(), {
    about: 'Annotate the Pods, so that a Prometheus without its operator finds them.',
    initial: true,
    edits: COMPONENTS.flatMap((component) =>
      ['scrape', 'port'].map((name) => keepAt(annotation(component, name))),
    ),
  }),
  rbacPrometheus: setting(z.boolean(), {
    about:
      'With a ServiceMonitor or PodMonitor: permit Prometheus to find the Pods and read their metrics.',
    initial: true,
    edits: [...PROMETHEUS_PERMISSIONS, ...POD_MONITOR_PERMISSIONS].map((at) => keepAt(at)),
  }),
  serviceAccount: setting(z.string(), {
    about: 'ServiceAccount of Prometheus.',
    initial: 'prometheus-k8s',
    edits: subject('name'),
  }),
  namespace: setting(z.string(), {
    about: 'Namespace of that ServiceAccount.',
    initial: 'monitoring',
    edits: subject('namespace'),
  }),
  serviceMonitor: settingGroup({
    enabled: setting(z.boolean(), {
      about: 'Install a ServiceMonitor. The cluster must have its CRD.',
      initial: false,
      edits: [MONITOR, ...PROMETHEUS_PERMISSIONS].map((at) => keepAt(at)),
    }),
    ...monitorSettings(MONITOR, ENDPOINT),
    interval: setting(z.string(), {
      about: 'Time between two scrapes.',
      initial: '30s',
      edits: [setAt(within(ENDPOINT, 'interval'))],
    }),
    tlsConfig: setting(anyMap, {
      about: 'How Prometheus verifies the certificate. Empty: not at all.',
      initial: {},
      edits: [setAt(within(ENDPOINT, 'tlsConfig'))],
    }),
  }),
  podMonitor: settingGroup({
    enabled: setting(z.boolean(), {
      about: 'Install a PodMonitor, which scrapes plainMetricsPort. The cluster must have its CRD.',
      initial: false,
      edits: [POD_MONITOR, ...POD_MONITOR_PERMISSIONS].map((at) => keepAt(at)),
    }),
    ...monitorSettings(POD_MONITOR, POD_ENDPOINT),
    interval: setting(z.string().nullable(), {
      about: 'Time between two scrapes. Empty: 30s.',
      initial: '',
      edits: [setAt(within(POD_ENDPOINT, 'interval'))],
    }),
  }),
  prometheusRule: settingGroup({
    enabled: setting(z.boolean(), {
      about: 'Install the alerts as a PrometheusRule. The cluster must have its CRD.',
      initial: false,
      edits: [keepAt(RULE)],
    }),
    additionalLabels: setting(labelMap, {
      about: 'Labels by which Prometheus selects the PrometheusRule.',
      initial: {},
      edits: [mergeAt(within(RULE, 'metadata', 'labels'))],
    }),
    annotations: setting(labelMap, {
      about: 'Annotations of the PrometheusRule.',
      initial: {},
      edits: [setAt(within(RULE, 'metadata', 'annotations'))],
    }),
  }),
})

function subject(key: 'name' | 'namespace') {
  return [...PROMETHEUS_PERMISSIONS, ...POD_MONITOR_PERMISSIONS]
    .filter(({ object }) => object.includes('Binding/'))
    .map((at) => setAt(within(at, 'subjects', itemNamed('ServiceAccount'), key)))
}
