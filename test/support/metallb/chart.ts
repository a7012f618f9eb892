// A Helm chart that installs MetalLB in native mode, made of the objects that this project has written. It has the
// names, labels, selectors and permissions that MetalLB's chart gives a release `metallb`, and its CRDs are templates
// too. It knows only the values below, with the defaults of MetalLB's chart.
import { stringify } from 'yaml'
import { METALLB_NAMESPACE, type MetallbObject } from './installation.ts'
import { metallbObjects } from './manifest.ts'
import { METALLB, versionOf } from './programs.ts'

const VERSION = versionOf(METALLB)

const defaultsOf = (component: string) => ({
  logLevel: 'info',
  image: { repository: `quay.io/metallb/${component}`, tag: null },
  tolerations: [],
})

const VALUES = {
  loadBalancerClass: '',
  prometheus: { metricsPort: 9120 },
  controller: defaultsOf('controller'),
  speaker: { ...defaultsOf('speaker'), frr: { enabled: false } },
  frrk8s: { enabled: true },
  crds: { validationFailurePolicy: 'Fail' },
}

const ONLY_NATIVE = `{{ if or .Values.frrk8s.enabled .Values.speaker.frr.enabled }}
{{ fail "this chart has only the native mode: set frrk8s.enabled to false" }}
{{ end }}
`

/** The files of the chart, by their paths. */
export function metallbChart(): Record<string, string> {
  const chart = {
    apiVersion: 'v2',
    name: 'metallb',
    version: VERSION.slice(1),
    appVersion: VERSION,
  }
  const objects = metallbObjects('native').filter(({ kind }) => kind !== 'Namespace')
  return {
    'Chart.yaml': stringify(chart),
    'values.yaml': stringify(VALUES),
    'templates/mode.yaml': ONLY_NATIVE,
    'templates/objects.yaml': objects.map(inChart).map(templateOf).join('---\n'),
  }
}

const SELECTOR = {
  'app.kubernetes.io/name': 'metallb',
  'app.kubernetes.io/instance': '{{ .Release.Name }}',
}
const LABELS = {
  ...SELECTOR,
  'helm.sh/chart': 'metallb-{{ .Chart.Version }}',
  'app.kubernetes.io/version': '{{ .Chart.AppVersion }}',
  'app.kubernetes.io/managed-by': '{{ .Release.Service }}',
}
const selectorOf = (component: string) => ({
  ...SELECTOR,
  'app.kubernetes.io/component': component,
})

/** The name in the chart for a name in the manifests. */
const renamed = (name: string): string =>
  name
    .replace(/^(?:controller|speaker|pod-lister|memberlist)$/, 'metallb-$&')
    .replace(`${METALLB_NAMESPACE}:`, 'metallb:')

function inChart(original: MetallbObject): MetallbObject {
  if (original.kind === 'CustomResourceDefinition') {
    return { ...original, metadata: { name: original.metadata.name } }
  }
  const { name } = original.metadata
  const metadata = { ...original.metadata, name: renamed(name), labels: LABELS }
  const object: MetallbObject = { ...structuredClone(original), metadata }
  for (const rule of object.rules ?? []) rule.resourceNames &&= rule.resourceNames.map(renamed)
  if (object.kind === 'ClusterRole') object.rules.push(...REVIEWS)
  if (object.roleRef) {
    for (const one of [object.roleRef, ...object.subjects]) one.name = renamed(one.name)
  }
  for (const webhook of object.webhooks ?? [])
    webhook.failurePolicy = '{{ .Values.crds.validationFailurePolicy }}'
  if (object.kind === 'Service') object.spec.selector = selectorOf('controller')
  return object.spec?.template ? workloadOf(object, name) : object
}

/** Both programs ask the API server who may read their metrics. */
const REVIEWS = [
  { apiGroups: ['authentication.k8s.io'], resources: ['tokenreviews'], verbs: ['create'] },
  { apiGroups: ['authorization.k8s.io'], resources: ['subjectaccessreviews'], verbs: ['create'] },
]

function workloadOf(object: MetallbObject, component: string): MetallbObject {
  const values = `.Values.${component}`
  const selector = selectorOf(component)
  const pod = object.spec.template.spec
  const [container] = pod.containers
  container.image = `{{ ${values}.image.repository }}:{{ ${values}.image.tag | default .Chart.AppVersion }}`
  container.args = [
    '--port={{ .Values.prometheus.metricsPort }}',
    `--log-level={{ ${values}.logLevel }}`,
    '{{ with .Values.loadBalancerClass }}--lb-class={{ . }}',
  ]
  for (const variable of container.env) {
    if (variable.name === 'METALLB_ML_LABELS') {
      variable.value = 'app.kubernetes.io/name=metallb,app.kubernetes.io/component=speaker'
    }
    variable.value &&= renamed(variable.value)
  }
  for (const { secret } of pod.volumes) if (secret) secret.secretName = renamed(secret.secretName)
  pod.serviceAccountName = renamed(pod.serviceAccountName)
  pod.terminationGracePeriodSeconds = 0
  pod.tolerations = [...(pod.tolerations ?? []), `{{ range ${values}.tolerations }}{{ toJson . }}`]
  delete pod.shareProcessNamespace
  const strategy = object.kind === 'DaemonSet' ? 'updateStrategy' : 'strategy'
  return {
    ...object,
    metadata: { ...object.metadata, labels: { ...LABELS, ...selector } },
    spec: {
      [strategy]: { type: 'RollingUpdate' },
      selector: { matchLabels: selector },
      template: { metadata: { labels: selector }, spec: pod },
    },
  }
}

/** An item of a list that begins with `with` or `range` becomes a block of the template. */
const templateOf = (object: MetallbObject): string =>
  stringify(object, { aliasDuplicateObjects: false, lineWidth: 0 })
    .replaceAll(`namespace: ${METALLB_NAMESPACE}`, 'namespace: {{ .Release.Namespace }}')
    .replace(/^( *- )"(\{\{ (?:with|range) .*?\}\})(.*)"$/gm, '$2\n$1$3\n{{ end }}')
