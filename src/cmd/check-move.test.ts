// The remarks of `ferrule check` about the workloads of MetalLB. test/kube/check-move.test.ts has the cluster and its permissions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse, stringify } from 'yaml'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { runCommand } from '../../test/support/harness/run-command.ts'
import { metallbController, metallbSpeaker } from '../../test/support/metallb/workloads.ts'
import { read } from '../../test/support/repository/source.ts'
import { decideMove } from '../inspect/move/move.ts'
import { type MoveRemark, remarksOnMetallb } from '../inspect/move/move-remarks.ts'
import { workloadIn } from '../inspect/move/workload.ts'
import { readBaseWithoutCrds } from '../operator/base.ts'
import { buildObjects } from '../operator/objects.ts'
import { InstallSettings } from '../operator/settings.ts'
import { ferruleDefaults } from './check.ts'

const HOME = 'metallb-system'
const DEFAULTS = await ferruleDefaults()
const BASE = readBaseWithoutCrds()

interface Edit {
  readonly namespace?: string
  readonly args?: readonly string[]
  /** A text is the value, and null removes the variable. */
  readonly env?: Readonly<Record<string, string | object | null>>
  readonly container?: object
  readonly pod?: object
  readonly labels?: object
  readonly metadata?: object
}

function edited(make: typeof metallbController | typeof metallbSpeaker, edit: Edit): object {
  const { namespace = HOME, args = [], env = {} } = edit
  const object = make(namespace)
  const { metadata, spec } = object.spec.template
  const own = spec.containers[0] as { args: string[]; env: { name: string }[] }
  const variables = [
    ...own.env.filter(({ name }) => !(name in env)),
    ...Object.entries(env).flatMap(([name, value]) =>
      value === null ? [] : { name, [typeof value === 'string' ? 'value' : 'valueFrom']: value },
    ),
  ]
  const containers = [{ ...own, args: [...own.args, ...args], env: variables, ...edit.container }]
  const template = {
    metadata: { labels: edit.labels ?? metadata.labels },
    spec: { ...spec, containers, ...edit.pod },
  }
  const named = { ...object.metadata, ...edit.metadata }
  return { ...object, metadata: named, spec: { ...object.spec, template } }
}
const speaker = (edit: Edit = {}): object => edited(metallbSpeaker, edit)
const controller = (edit: Edit = {}): object => edited(metallbController, edit)
const ferrule = (values: object = {}): object[] => buildObjects(BASE, InstallSettings.parse(values))

function moveOf(objects: readonly object[], asked = HOME) {
  const workloads = objects.flatMap((object) => workloadIn(object, HOME) ?? [])
  return decideMove({ workloads, isComplete: true }, asked)
}
const remarksOf = (objects: readonly object[], hasPeers = false): MoveRemark[] =>
  remarksOnMetallb(moveOf(objects), DEFAULTS, hasPeers)
const settingsOf = (objects: readonly object[]): MoveRemark[] =>
  remarksOf(objects).filter(({ setting }) => setting)
const valuesOf = (objects: readonly object[]): Record<string, unknown> =>
  Object.fromEntries(
    settingsOf(objects).map(({ setting, path }) => {
      assert.ok(setting && 'manifests' in setting, `${path} cannot be carried over`)
      const { chart = { path: 'namespace', value: setting.manifests.value } } = setting
      return [chart.path, chart.value]
    }),
  )

function nested(values: Readonly<Record<string, unknown>>): object {
  const tree: Record<string, unknown> = {}
  for (const [path, value] of Object.entries(values)) {
    const keys = path.split('.')
    const last = keys.pop()!
    keys.reduce((at, key) => (at[key] ??= {}) as typeof tree, tree)[last] = value
  }
  return tree
}

const EDGE = { key: 'example.com/edge', operator: 'Exists' }
const { tolerations: CONTROL_PLANE, volumes: VOLUMES } = metallbSpeaker(HOME).spec.template.spec
const RACK = { matchExpressions: [{ key: 'rack', operator: 'Exists' }] }
const AFFINITY = {
  nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [RACK] } },
}
const KEEP_OFF = parse(read('manifests/overlays/beside-metallb/keep-off.yaml')).spec.template.spec
const secretVolume = (name: string, secretName: string) => ({ name, secret: { secretName } })
const OWNER = { ownerReferences: [{ kind: 'MetalLB' }] }

for (const [name, object, values] of [
  ['the speaker of the manifests', speaker(), {}],
  ['the controller of the manifests', controller(), {}],
  ['the class', controller({ args: ['--lb-class=a.io/b'] }), { loadBalancerClass: 'a.io/b' }],
  [
    'a flag in two words',
    speaker({ args: ['-lb-class', 'speaker'] }),
    { loadBalancerClass: 'speaker' },
  ],
  [
    'a flag from a variable',
    speaker({ args: ['--lb-class=$(GOCLASS)'], env: { GOCLASS: 'a' } }),
    { loadBalancerClass: 'a' },
  ],
  ['a switch', speaker({ args: ['--ignore-exclude-lb'] }), { 'speaker.ignoreExcludeLB': true }],
  ['defaults', speaker({ args: ['--ignore-exclude-lb=false', '--lb-class=', '--port=7472'] }), {}],
  ['flags without effect', speaker({ args: ['--pprof-bind-address=:6060'] }), {}],
  [
    'the last of two flags',
    controller({ args: ['--log-level=debug'] }),
    { 'controller.logLevel': 'debug' },
  ],
  [
    'a number',
    speaker({ args: ['--gratuitous-arp-interval=5'] }),
    { 'speaker.gratuitousARPInterval': 5 },
  ],
  ['the namespace', speaker({ namespace: 'lb' }), { namespace: 'lb' }],
  [
    'the namespace of frr-k8s',
    speaker({ env: { FRRK8S_NAMESPACE: 'frr' } }),
    { 'frrk8s.namespace': 'frr' },
  ],
  ['frr-k8s in the same namespace', speaker({ env: { FRRK8S_NAMESPACE: HOME } }), {}],
  ['the port of HTTPS', controller({ args: ['--port=9000'] }), { 'prometheus.metricsPort': 9000 }],
  [
    'the plain port of a release before 0.16',
    controller({ args: ['--port=9000'], container: { ports: [{ name: 'monitoring' }] } }),
    { 'prometheus.plainMetricsPort': 9000 },
  ],
  [
    'the certificate of the metrics',
    controller({
      args: ['--metrics-cert-dir=/certs'],
      container: { volumeMounts: [{ name: 'certs', mountPath: '/certs' }] },
      pod: { volumes: [secretVolume('certs', 'mine')] },
    }),
    { 'tls.controllerMetricsTLSSecret': 'mine' },
  ],
  [
    'flags without a value in the chart',
    controller({ args: ['--disable-cert-rotation=true'], env: { KUBERNETES_SERVICE_HOST: 'api' } }),
    { 'controller.extraArgs': ['--kubernetes-host=api', '--disable-cert-rotation'] },
  ],
  [
    'no webhook',
    controller({ args: ['--webhook-mode=disabled'] }),
    { 'controller.webhookMode': 'disabled' },
  ],
  [
    'the webhook of the operator',
    controller({ args: ['--webhook-mode=disabled'], metadata: OWNER }),
    {},
  ],
  [
    'tolerations',
    speaker({ pod: { tolerations: [...CONTROL_PLANE, EDGE] } }),
    { 'speaker.tolerations': [EDGE] },
  ],
  [
    'a toleration of everything',
    speaker({ pod: { tolerations: [{ operator: 'Exists' }] } }),
    { 'speaker.tolerations': [{ operator: 'Exists' }] },
  ],
  ['no tolerations', speaker({ pod: { tolerations: null } }), { 'speaker.tolerateMaster': false }],
  [
    'the placement',
    controller({
      pod: {
        tolerations: CONTROL_PLANE,
        nodeSelector: { 'kubernetes.io/os': 'linux', rack: 'a' },
        affinity: AFFINITY,
        priorityClassName: 'high',
        runtimeClassName: 'crun',
        imagePullSecrets: [{ name: 'mirror' }],
      },
    }),
    {
      'controller.tolerations': CONTROL_PLANE,
      'controller.nodeSelector': { rack: 'a' },
      'controller.affinity': AFFINITY,
      'controller.priorityClassName': 'high',
      'controller.runtimeClassName': 'crun',
      imagePullSecrets: [{ name: 'mirror' }],
    },
  ],
  [
    'the priority that Ferrule has',
    speaker({ pod: { priorityClassName: 'system-node-critical' } }),
    {},
  ],
  ['the patch of the guide', speaker({ pod: KEEP_OFF }), {}],
  [
    'the gossip of a chart',
    speaker({
      labels: { name: 'lb' },
      env: {
        METALLB_ML_LABELS: 'name=lb',
        METALLB_ML_BIND_PORT: '7000',
        METALLB_ML_BIND_ADDR: '::',
      },
      pod: { volumes: [secretVolume('memberlist', 'lb-memberlist'), ...VOLUMES.slice(1)] },
    }),
    {
      'speaker.memberlist.mlLabels': 'app=metallb,component=speaker;name=lb',
      'speaker.memberlist.mlBindPort': 7000,
      'speaker.memberlist.mlBindAddrOverride': '::',
      'speaker.secretName': 'lb-memberlist',
    },
  ],
  [
    'no gossip',
    speaker({ env: { METALLB_ML_BIND_ADDR: null } }),
    { 'speaker.memberlist.enabled': false },
  ],
  [
    'no excluded interfaces',
    speaker({ container: { volumeMounts: [] } }),
    { 'speaker.excludeInterfaces.enabled': false },
  ],
  [
    '0.13 by its tag',
    speaker({ container: { image: 'mirror:5000/a:v0.13.12', volumeMounts: [] } }),
    { 'speaker.extraArgs': ['--ml-key-bytes=16'] },
  ],
  [
    '0.13 by its key',
    speaker({
      container: { image: 'a@sha256:00' },
      env: { METALLB_ML_SECRET_KEY: { secretKeyRef: { name: 'key' } } },
    }),
    { 'speaker.extraArgs': ['--ml-key-bytes=16'], 'speaker.secretName': 'key' },
  ],
] as const) {
  test(`the printed values make a Ferrule that lacks nothing: ${name}`, () => {
    assert.equal(moveOf([object]).metallb.length, 1)
    assert.deepEqual(valuesOf([object]), values)
    assert.ok(remarksOf([object]).every(({ severity }) => severity === 'note'))
    assert.deepEqual(valuesOf([object, ...ferrule()]), values)
    assert.deepEqual(valuesOf([object, ...ferrule(nested(values))]), {})
  })
}

test('a mixed cluster gets warnings of the settings that Ferrule lacks, and notes where it does not run yet', () => {
  const edit = { args: ['--lb-class=a', '--log-level=debug'] }
  const own = ferrule({ loadBalancerClass: 'a', speaker: { enabled: false } })
  assert.deepEqual(
    settingsOf([controller(edit), speaker(edit), ...own]).map(
      ({ name, path, severity }) => `${name} ${path} ${severity}`,
    ),
    ['controller --log-level warning', 'speaker --log-level note', 'speaker --lb-class note'],
  )
})

test('a setting that cannot be carried over is named without its value', () => {
  const object = speaker({
    args: ['--ml-secret-key=hunter2', '--log-level=hunter2', '--lb-class=$(UNSET)'],
    env: { HTTPS_PROXY: 'http://a:hunter2@proxy', GOMAXPROCS: '1' },
    container: { envFrom: [{ configMapRef: { name: 'a' } }] },
  })
  assert.deepEqual(
    settingsOf([object]).map(({ setting }) => setting),
    [
      { name: 'HTTPS_PROXY', because: 'notInFerrule' },
      { name: '--log-level', because: 'valueRejected' },
      { name: '--ml-secret-key', because: 'notInFerrule' },
      { name: '--lb-class', because: 'valueUnknown' },
      { name: 'envFrom', because: 'valueUnknown' },
    ],
  )
  assert.doesNotMatch(JSON.stringify(remarksOf([object])), /hunter2/)
})

test('the advice for manifests names the fields that must fit a flag', () => {
  const [remark] = settingsOf([speaker({ args: ['--health-probe-port=1000'] })])
  assert.match(
    remark!.message,
    /add --health-probe-port=1000 to args, and adapt startupProbe, livenessProbe, readinessProbe$/,
  )
})

test('frr-k8s matters only with BGPPeers', () => {
  const object = speaker({ env: { METALLB_BGP_TYPE: 'frr-k8s' } })
  const isNamed = (some: object, hasPeers: boolean) =>
    remarksOf([some], hasPeers).some(({ code }) => code === 'metallb-frr-k8s')
  assert.deepEqual(
    [isNamed(object, true), isNamed(object, false), isNamed(speaker(), true)],
    [true, false, false],
  )
})

const BARE = { labels: {}, container: { image: 'mirror/a:1', env: [] } }
const FERRULE = { args: ['speaker', '--port=9120'] }
for (const [name, object, expected] of [
  ['by its variables', speaker({ labels: {}, container: { image: 'mirror/a:1' } }), 'MetalLB'],
  [
    'by its image',
    controller({ labels: {}, container: { image: 'a/mirrored-metallb-controller', env: [] } }),
    'MetalLB',
  ],
  [
    'by its label',
    controller({ ...BARE, labels: { 'app.kubernetes.io/name': 'metallb' } }),
    'MetalLB',
  ],
  ['with a longer name', speaker({ container: { name: 'metallb-speaker' } }), 'MetalLB'],
  ['with a command', speaker({ container: { command: ['speaker'] } }), 'MetalLB'],
  ['with a field of the future', speaker({ pod: { tolerations: [{ new: 1 }] } }), 'MetalLB'],
  ['Ferrule with all names of MetalLB', speaker({ container: FERRULE }), 'Ferrule'],
  [
    'Ferrule with a command',
    speaker({ container: { command: ['node', '/a/main.js', 'speaker'] } }),
    'Ferrule',
  ],
  ['another controller', controller(BARE), undefined],
  ['the DaemonSet of frr-k8s', speaker({ container: { name: 'controller' } }), undefined],
  ['a webhook alone', controller({ args: ['--webhook-mode=onlywebhook'] }), undefined],
] as const) {
  test(`a workload is recognised: ${name}`, () => {
    const workload = workloadIn(object, HOME)
    assert.equal(workload && (workload.isFerrule ? 'Ferrule' : 'MetalLB'), expected)
  })
}

const IN_LB = speaker({ namespace: 'lb', args: ['--lb-class=a'] })
for (const [name, objects, asked, expected] of [
  ['the only MetalLB', [IN_LB], HOME, ['lb', 'a', 0]],
  ['the namespace of the user', [IN_LB], 'mine', ['mine', 'a', 0]],
  ['two, one in the namespace', [IN_LB, speaker()], HOME, [HOME, undefined, 1]],
  ['two elsewhere', [IN_LB, speaker({ namespace: 'b' })], HOME, [HOME, undefined, 2]],
  ['one of two by its namespace', [IN_LB, speaker()], 'lb', ['lb', 'a', 1]],
  ['a Ferrule that has lost the namespace', [IN_LB, ...ferrule()], HOME, [HOME, 'a', 0]],
  [
    'a Ferrule of its own',
    [IN_LB, ...ferrule({ loadBalancerClass: 'b' })],
    HOME,
    [HOME, undefined, 1],
  ],
] as const) {
  test(`namespace, class and other installations: ${name}`, () => {
    const { namespace, flags, others } = moveOf(objects, asked)
    assert.deepEqual([namespace, flags.lbClass, others.length], expected)
  })
}

test('files are judged with the flags of their MetalLB, unless the user gives others', async () => {
  const items = [speaker({ namespace: 'lb', args: ['--lb-class=a', '--ignore-exclude-lb'] })]
  using folder = temporaryFolder({
    'metallb.yaml': stringify({ apiVersion: 'v1', kind: 'List', items }),
    'pool.yaml':
      '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: p, namespace: lb}, spec: {addresses: [192.0.2.1/32], autoAssign: false}}\n',
    'node.yaml':
      '{apiVersion: v1, kind: Node, metadata: {name: n, labels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}}}\n',
    'web.yaml': serviceYaml('web').replace('type: LoadBalancer', '$&\n  loadBalancerClass: a'),
  })
  const check = async (...flags: string[]): Promise<MoveRemark[]> => {
    const args = ['--objects', folder.dir, '--json', ...flags]
    const { exitCode, stdout } = await runCommand('check', ...args)
    assert.equal(exitCode, 0)
    return JSON.parse(stdout)
  }
  const [plain, all, other] = await Promise.all([
    check(),
    check('--notes'),
    check('--strict', '--lb-class=b'),
  ])
  assert.deepEqual([plain, other], [[], []])
  assert.deepEqual(
    all.filter(({ severity }) => severity === 'warning').map(({ name, code }) => [name, code]),
    [['web', 'no-address']],
  )
  assert.deepEqual(all.find(({ path }) => path === '--lb-class')?.setting, {
    name: '--lb-class',
    chart: { path: 'loadBalancerClass', value: 'a' },
    manifests: { action: 'add', field: 'args', value: '--lb-class=a' },
  })
})
