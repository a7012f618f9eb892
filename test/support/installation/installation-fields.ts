// Every field of the MetalLB object and its effect on the objects that the operator creates. Tests
// compare this table with the operator's output, and with a real API server.

export interface InstallationField {
  readonly field: string
  /** An example value. */
  readonly spec: Readonly<Record<string, unknown>>
  /** The values that the example sets in the created objects. Empty if the field has no effect. */
  readonly shows: readonly Shown[]
  /** The text that a status condition shows when the field has no effect. */
  readonly note?: string
}

export interface Shown {
  readonly object: string
  readonly path: readonly (string | number)[]
  readonly value: unknown
}

const SPEAKER = 'DaemonSet/speaker'
const CONTROLLER = 'Deployment/controller'
const POD = ['spec', 'template', 'spec']

const onNodes = {
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 50, preference: { matchExpressions: [{ key: 'rack', operator: 'Exists' }] } },
    ],
  },
}
const resources = { limits: { memory: '300Mi' }, requests: { cpu: '25m', memory: '100Mi' } }
const taint = { key: 'Example', operator: 'Exists', effect: 'NoExecute' }
const builtIn = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'].map(
  (key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }),
)

const shown = (object: string, path: readonly (string | number)[], value: unknown): Shown => ({
  object,
  value,
  path: [...POD, ...path],
})

function componentFields(config: string, object: string, container: number): InstallationField[] {
  const [, name] = object.split('/')
  const one = (field: string, value: unknown, path: readonly (string | number)[]) => ({
    field: `${config}.${field}`,
    spec: { [config]: { [field]: value } },
    shows: [shown(object, path, value)],
  })
  const annotations = { 'example.org/team': 'network' }
  const forKubectl = { 'kubectl.kubernetes.io/default-container': 'speaker' }
  const annotated = {
    ...(name === 'speaker' ? forKubectl : {}),
    'prometheus.io/port': '7472',
    'prometheus.io/scrape': 'true',
    ...annotations,
  }
  return [
    one('priorityClassName', 'high-priority', ['priorityClassName']),
    one('runtimeClassName', 'sandboxed', ['runtimeClassName']),
    one('affinity', onNodes, ['affinity']),
    {
      ...one('annotations', annotations, []),
      shows: [{ object, path: ['spec', 'template', 'metadata', 'annotations'], value: annotated }],
    },
    one('resources', resources, [...['containers', container, 'resources']]),
  ]
}

const os = { 'kubernetes.io/os': 'linux' }

export const INSTALLATION_FIELDS: readonly InstallationField[] = [
  {
    field: 'nodeSelector',
    spec: { nodeSelector: { rack: 'left' } },
    shows: [shown(SPEAKER, ['nodeSelector'], { ...os, rack: 'left' })],
  },
  {
    field: 'speakerTolerations',
    spec: { speakerTolerations: [taint] },
    shows: [shown(SPEAKER, ['tolerations'], [...builtIn, taint])],
  },
  {
    field: 'controllerNodeSelector',
    spec: { controllerNodeSelector: { rack: 'right' } },
    shows: [shown(CONTROLLER, ['nodeSelector'], { ...os, rack: 'right' })],
  },
  {
    field: 'controllerTolerations',
    spec: { controllerTolerations: [taint] },
    shows: [shown(CONTROLLER, ['tolerations'], [taint])],
  },
  ...componentFields('controllerConfig', CONTROLLER, 0),
  ...componentFields('speakerConfig', SPEAKER, 0),
  {
    field: 'loadBalancerClass',
    spec: { loadBalancerClass: 'example.org/metallb' },
    shows: [CONTROLLER, SPEAKER].map((object) =>
      shown(object, ['containers', 0, 'args', -1], '--lb-class=example.org/metallb'),
    ),
  },
  {
    field: 'logLevel',
    spec: { logLevel: 'debug' },
    shows: [],
  },
  {
    field: 'bgpBackend',
    spec: { bgpBackend: 'native' },
    shows: [],
    note: 'bgpBackend native (FRR speaks BGP)',
  },
  {
    field: 'frrk8sConfig.alwaysBlock',
    spec: { frrk8sConfig: { alwaysBlock: ['192.0.2.0/24', '10.96.0.0/12'] } },
    shows: [
      shown(SPEAKER, ['containers', 0, 'args', -1], '--always-block=192.0.2.0/24,10.96.0.0/12'),
    ],
  },
  {
    field: 'frrk8sConfig.namespace',
    spec: { frrk8sConfig: { namespace: 'frr-k8s-system' } },
    shows: [CONTROLLER, SPEAKER].map((object) =>
      shown(object, ['containers', 0, 'env', -1], {
        name: 'FRRK8S_NAMESPACE',
        value: 'frr-k8s-system',
      }),
    ),
  },
  {
    field: 'frrk8sConfig.secretPassthrough',
    spec: { frrk8sConfig: { secretPassthrough: true } },
    shows: [],
    note: 'frrk8sConfig.secretPassthrough (no frr-k8s is asked)',
  },
  {
    field: 'image',
    spec: { image: 'registry.example/speaker' },
    shows: [],
    note: 'image (the operator knows its images)',
  },
  {
    field: 'gracePeriodMs',
    spec: { gracePeriodMs: 0 },
    shows: [CONTROLLER, SPEAKER].map((object) =>
      shown(object, ['containers', 0, 'args', -1], '--grace-period-ms=0'),
    ),
  },
  {
    field: 'ignoreFRRConfigurations',
    spec: { ignoreFRRConfigurations: true },
    shows: [CONTROLLER, SPEAKER].map((object) =>
      shown(object, ['containers', 0, 'args', -1], '--ignore-frr-configurations'),
    ),
  },
  {
    field: 'layer2Only',
    spec: { layer2Only: true },
    shows: [
      ...[CONTROLLER, SPEAKER].map((object) =>
        shown(object, ['containers', 0, 'args', -1], '--layer2-only'),
      ),
      shown(SPEAKER, ['containers', -1, 'name'], 'speaker'),
    ],
  },
  {
    field: 'speakerGratuitousARPInterval',
    spec: { speakerGratuitousARPInterval: '1m0.5s' },
    shows: [shown(SPEAKER, ['containers', 0, 'args', -1], '--gratuitous-arp-interval=61')],
  },
  {
    field: 'speakerL2SkipProbe',
    spec: { speakerL2SkipProbe: true },
    shows: [shown(SPEAKER, ['containers', 0, 'args', -1], '--l2-skip-probe')],
  },
  {
    field: 'speakerDrainOn',
    spec: { speakerDrainOn: ['cordon', 'taint:example.com/going'] },
    shows: [
      shown(SPEAKER, ['containers', 0, 'args', -1], '--drain-on=cordon,taint:example.com/going'),
    ],
  },
  {
    field: 'speakerHandover',
    spec: { speakerHandover: '10m' },
    shows: [
      shown(SPEAKER, ['containers', 0, 'args', -1], '--handover=600s'),
      shown(SPEAKER, ['containers', 0, 'securityContext', 'capabilities', 'add', -1], 'NET_ADMIN'),
    ],
  },
  {
    field: 'speakerHealthGate',
    spec: { speakerHealthGate: true },
    shows: [shown(SPEAKER, ['containers', 0, 'args', -1], '--health-gate')],
  },
  {
    field: 'speakerAnswerPing',
    spec: { speakerAnswerPing: true },
    shows: [
      shown(SPEAKER, ['containers', 0, 'args', -1], '--answer-ping'),
      shown(SPEAKER, ['containers', 0, 'securityContext', 'capabilities', 'add', -1], 'NET_ADMIN'),
    ],
  },
  {
    field: 'controllerServiceConditions',
    spec: { controllerServiceConditions: true },
    shows: [shown(CONTROLLER, ['containers', 0, 'args', -1], '--service-conditions')],
  },
  {
    field: 'speakerStateVolume',
    spec: { speakerStateVolume: 'emptyDir' },
    shows: [shown(SPEAKER, ['containers', 0, 'args', -1], '--health-probe-port=17472')],
  },
]

/** The value at a path. The index -1 means the last item of a list. */
export function valueAt(object: unknown, path: readonly (string | number)[]): unknown {
  return path.reduce<unknown>((value, step) => {
    if (Array.isArray(value) && typeof step === 'number') return value.at(step)
    return (value as Record<string, unknown> | undefined)?.[step]
  }, object)
}
