import assert from 'node:assert/strict'
import { test } from 'node:test'
import pino from 'pino'
import type { RawObject } from '../api/kinds.ts'
import { ApiError } from '../kube/client/api-error.ts'
import type { ApiRequest, Client } from '../kube/client/client.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import { describe } from '../net/describe.ts'
import { readBase } from './base.ts'
import type { OperatorEnvironment } from './installation.ts'
import type { KubeObject } from './kube-object.ts'
import { Operator } from './operator.ts'

const OWN = 'metallb-system'
const BASE = readBase()
const GIVEN: OperatorEnvironment = {
  namespace: OWN,
  controllerImage: 'a:1',
  speakerImage: 'a:1',
  frrImage: 'b:1',
  pullSecrets: [],
  memberlistPort: 7946,
  metricsPort: 9120,
  healthPort: 17472,
  olm: false,
  tlsMinVersion: '',
  tlsCipherSuites: '',
  tlsCurvePreferences: '',
}

type StoredObject = RawObject & {
  metadata: { generation?: number }
  spec?: unknown
  status?: { conditions?: ConditionLike[] }
}
interface ConditionLike {
  readonly type: string
  readonly status: string
  readonly reason: string
  readonly message: string
}

const answerWith = (status: number): ApiError =>
  new ApiError('request', { status, reason: 'Reason', detail: '', causes: [] })

/** A cluster that accepts every request but those that `reject` rejects. */
class Cluster {
  readonly objects = new Map<string, StoredObject>()
  readonly asked: ApiRequest[] = []
  readonly events: ObjectEvent[] = []
  readonly later: number[] = []
  leftMs = 1_000
  isOpenShift = false
  reject: (request: ApiRequest) => Error | undefined = () => undefined
  #version = 0

  readonly given = { ...GIVEN }
  readonly operator = new Operator({
    given: this.given,
    base: BASE,
    log: pino({ level: 'silent' }),
    copies: {
      all: (kind) => [...this.objects.values()].filter((one) => one.kind === kind),
      wrote: (object) => void this.objects.set(`${object.kind}/${object.metadata.name}`, object),
    },
    writing: {
      client: { request: async (request: ApiRequest) => this.#answer(request) } as Client,
      fence: { leftMs: () => this.leftMs },
    },
    record: (event) => this.events.push(event),
    later: (ms) => this.later.push(ms),
  })

  put(name: string, spec: object = {}): void {
    const metadata = { name, namespace: OWN, uid: 'u', generation: 1, resourceVersion: '1' }
    const object = { apiVersion: 'metallb.io/v1beta1', kind: 'MetalLB', metadata, spec }
    this.objects.set(`MetalLB/${name}`, object)
  }

  /** The requests of one pass. */
  async pass(): Promise<string[]> {
    this.asked.length = 0
    await this.operator.pass()
    return this.asked.map(
      ({ method = 'GET', path }) => `${method} ${path.split('/').slice(-2).join('/')}`,
    )
  }

  conditions(name = 'metallb'): Record<string, ConditionLike> {
    const { status } = this.objects.get(`MetalLB/${name}`)!
    return Object.fromEntries((status?.conditions ?? []).map((one) => [one.type, one]))
  }

  #answer(request: ApiRequest) {
    this.asked.push(request)
    const error = this.reject(request)
    if (error) throw error
    if (request.path.includes('openshift') && !this.isOpenShift) throw answerWith(404)
    const resourceVersion = `${++this.#version}`
    if (request.path.endsWith('/status')) {
      const [, name = ''] = /metallbs\/(.+)\/status$/.exec(request.path) ?? []
      const stored = this.objects.get(`MetalLB/${name}`)!
      return {
        ...stored,
        ...(request.body as object),
        metadata: { ...stored.metadata, resourceVersion },
      }
    }
    if (request.patch !== 'apply') return { metadata: { uid: 'n' } }
    const body = request.body as RawObject
    return { ...body, metadata: { ...body.metadata, resourceVersion, generation: 1 } }
  }
}

test('the first pass applies everything and reports the rollout; the second sends no request', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  const first = await cluster.pass()
  assert.equal(first.filter((one) => one.startsWith('PATCH')).length, 11)
  assert.ok(first.includes('PATCH daemonsets/speaker'))
  assert.equal(first.at(-1), 'PATCH metallb/status')
  const { Progressing } = cluster.conditions()
  assert.deepEqual([Progressing?.status, Progressing?.reason], ['True', 'RollingOut'])
  assert.deepEqual(await cluster.pass(), [])
  assert.deepEqual(
    cluster.events.map(({ reason }) => reason),
    ['Progressing'],
  )
})

test('a field of a later version does not stop the installation', async () => {
  const cluster = new Cluster()
  cluster.put('metallb', { later: 1 })
  assert.ok((await cluster.pass()).includes('PATCH daemonsets/speaker'))
})

const failing = (cluster: Cluster, expected: RegExp) =>
  assert.rejects(cluster.pass(), (error) => {
    assert.match(describe(error), expected)
    return true
  })

test('an operator that does not lead sends no request', async () => {
  const cluster = new Cluster()
  cluster.leftMs = 0
  cluster.put('metallb')
  assert.deepEqual(await cluster.pass(), [])
})

for (const [ports, message] of [
  [{ metricsPort: 7472 }, /^METRICS_PORT and the port of plain metrics are 7472/],
  [{ healthPort: 9443 }, /^OPERAND_LIVENESS_PORT and the port of the webhook are 9443/],
  [{ memberlistPort: 9120 }, /^METRICS_PORT and MEMBER_LIST_BIND_PORT are 9120/],
] as const) {
  test(`with ${JSON.stringify(ports)} the operator installs nothing, and names both ports`, async () => {
    const cluster = new Cluster()
    Object.assign(cluster.given, ports)
    cluster.put('metallb')
    assert.deepEqual(await cluster.pass(), ['PATCH metallb/status'])
    assert.match(cluster.conditions().Degraded?.message ?? '', message)
  })
}

test('a rejected object is named in the status, and the others are applied', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  const rejection = { status: 422, reason: 'Invalid', detail: 'no such field', causes: [] }
  cluster.reject = ({ path }) =>
    path.endsWith('/speaker') ? new ApiError('PATCH speaker', rejection) : undefined
  await failing(cluster, /cannot apply DaemonSet speaker: .* no such field/)
  assert.equal(cluster.objects.has('Deployment/controller'), true)
  const { Available, Degraded } = cluster.conditions()
  assert.deepEqual([Available?.status, Degraded?.reason], ['False', 'NotApplied'])
  assert.match(Degraded?.message ?? '', /^cannot apply DaemonSet speaker: /)
  cluster.reject = () => undefined
  assert.deepEqual(await cluster.pass(), ['PATCH daemonsets/speaker', 'PATCH metallb/status'])
  assert.equal(cluster.conditions().Degraded?.status, 'False')
})

test('a conflict while an installation is taken over is retried, and no status or event reports it', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  const managedFields = [
    { manager: 'kubectl', operation: 'Apply', apiVersion: 'apps/v1', fieldsV1: { 'f:spec': {} } },
  ]
  const metadata = {
    name: 'speaker',
    namespace: OWN,
    uid: 'd',
    resourceVersion: '7',
    managedFields,
  }
  const speaker = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata }
  cluster.objects.set('DaemonSet/speaker', speaker)
  const conflict = { status: 409, reason: 'Conflict', detail: 'it has been modified', causes: [] }
  cluster.reject = ({ patch }) =>
    patch === 'json' ? new ApiError('PATCH speaker', conflict) : undefined
  await cluster.pass()
  assert.equal(cluster.conditions().Degraded, undefined)
  assert.equal(cluster.later.length, 1)
  cluster.reject = () => undefined
  await cluster.pass()
  assert.equal(cluster.conditions().Progressing?.status, 'True')
  assert.deepEqual(
    cluster.events.map(({ reason }) => reason),
    ['Adopted', 'Progressing'],
  )
})

test('the status reports a missing permission only when it lasts: a server that has just started refuses everything', async (t) => {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const cluster = new Cluster()
  cluster.put('metallb')
  const rejection = { status: 403, reason: 'Forbidden', detail: 'not yet', causes: [] }
  cluster.reject = ({ patch }) =>
    patch === 'apply' ? new ApiError('PATCH speaker', rejection) : undefined
  for (const [at, expected] of [
    [0, undefined],
    [9_999, undefined],
    [10_000, 'NotApplied'],
  ] as const) {
    now = at
    await failing(cluster, /not yet/)
    assert.equal(cluster.conditions().Degraded?.reason, expected)
  }
})

test('the status reports a failure without an answer only after three passes', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  await cluster.pass()
  cluster.put('metallb', { loadBalancerClass: 'a' })
  cluster.reject = ({ path }) =>
    /controller$|speaker$/.test(path) ? new Error('no answer') : undefined
  for (const expected of ['False', 'False', 'True']) {
    await failing(cluster, /no answer/)
    assert.equal(cluster.conditions().Degraded?.status ?? 'False', expected)
  }
})

for (const [name, spec, reason, message] of [
  ['second', {}, 'IncorrectMetalLBResourceName', /^MetalLB "second" has no effect/],
  ['metallb', { logLevel: 'trace' }, 'InvalidSpec', /spec.logLevel: must be one of/],
  [
    'metallb',
    { bgpBackend: 'frr-k8s-external', frrk8sConfig: { namespace: 'frr' } },
    'BGPBackendNotServed',
    /Nothing was changed/,
  ],
] as const) {
  test(`the operator writes only a status: ${reason}`, async () => {
    const cluster = new Cluster()
    cluster.put(name, spec)
    assert.deepEqual(await cluster.pass(), [`PATCH ${name}/status`])
    const { Degraded } = cluster.conditions(name)
    assert.equal(Degraded?.reason, reason)
    assert.match(Degraded?.message ?? '', message)
    assert.deepEqual(await cluster.pass(), [])
    assert.deepEqual(
      cluster.events.map(({ type, reason }) => `${type} ${reason}`),
      ['Warning Degraded'],
    )
  })
}

test('an object that another program keeps changing is restored later, and an event names the program', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  await cluster.pass()
  const stored = cluster.objects.get('ConfigMap/frr-startup')!
  for (let round = 1; round <= 6; round++) {
    const metadata = { ...stored.metadata, managedFields: [{ manager: 'argocd' }] }
    cluster.objects.set('ConfigMap/frr-startup', { ...stored, metadata, data: {} } as StoredObject)
    const asked = await cluster.pass()
    assert.deepEqual(asked, round <= 5 ? ['PATCH configmaps/frr-startup'] : [])
  }
  assert.equal(cluster.later.length, 1)
  const { reason, message } = cluster.events.at(-1)!
  assert.equal(reason, 'Contested')
  assert.match(message, /^"argocd" keeps changing ConfigMap\/frr-startup; stop it/)
})

test('conditions that another program keeps changing are corrected later', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  await cluster.pass()
  for (let round = 1; round <= 6; round++) {
    cluster.put('metallb')
    assert.deepEqual(await cluster.pass(), round <= 5 ? ['PATCH metallb/status'] : [])
  }
  assert.equal(cluster.later.length, 1)
})

test('without a MetalLB object the webhooks are removed, and the Lease once no controller runs', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  await cluster.pass()
  cluster.objects.delete('MetalLB/metallb')
  const labels = { app: 'metallb', component: 'controller' }
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'controller-a', namespace: OWN, labels },
  }
  cluster.objects.set('Pod/controller-a', pod)
  const hooks = 'DELETE validatingwebhookconfigurations/metallb-webhook-configuration'
  assert.deepEqual(await cluster.pass(), [hooks])
  cluster.objects.delete('ValidatingWebhookConfiguration/metallb-webhook-configuration')
  cluster.objects.delete('Pod/controller-a')
  assert.deepEqual(await cluster.pass(), ['DELETE leases/controller'])
  assert.deepEqual(await cluster.pass(), [])
})

const CONSTRAINTS = 'securitycontextconstraints/ferrule-speaker'

function onOpenShift(spec: object = {}): Cluster {
  const cluster = new Cluster()
  cluster.isOpenShift = true
  cluster.put('metallb', spec)
  return cluster
}

test('on OpenShift, constraints come before the speakers, again with each new status, and go with them', async () => {
  const cluster = onOpenShift()
  const patches = (await cluster.pass()).filter((one) => one.startsWith('PATCH'))
  assert.equal(patches[0], `PATCH ${CONSTRAINTS}`)
  assert.deepEqual(await cluster.pass(), [])
  const speakers = cluster.objects.get('DaemonSet/speaker')!
  cluster.objects.set('DaemonSet/speaker', { ...speakers, status: {} })
  assert.ok((await cluster.pass()).includes(`PATCH ${CONSTRAINTS}`))
  cluster.objects.delete('MetalLB/metallb')
  assert.ok((await cluster.pass()).includes(`DELETE ${CONSTRAINTS}`))
})

for (const [speakerStateVolume, hostPath] of [
  ['hostPath', ['hostPath']],
  ['emptyDir', []],
] as const) {
  test(`the constraints allow only what a speaker with ${speakerStateVolume} needs`, async () => {
    const cluster = onOpenShift({ speakerStateVolume })
    await cluster.pass()
    const { body } = cluster.asked.find(({ path }) => path.endsWith(CONSTRAINTS))!
    const { users, volumes, allowHostDirVolumePlugin, allowedCapabilities } = body as KubeObject
    assert.deepEqual(
      [users, volumes, allowHostDirVolumePlugin, allowedCapabilities],
      [
        ['system:serviceaccount:metallb-system:speaker'],
        ['configMap', 'emptyDir', ...hostPath, 'projected', 'secret'],
        hostPath.length > 0,
        ['NET_ADMIN', 'NET_BIND_SERVICE', 'NET_RAW', 'SETGID', 'SETUID', 'SYS_ADMIN'],
      ],
    )
  })
}

for (const status of [403, 422]) {
  test(`the status names constraints that the API server rejects with ${status}, and the other objects are applied`, async (t) => {
    let now = 0
    t.mock.method(performance, 'now', () => now)
    const cluster = onOpenShift()
    cluster.reject = ({ path }) => (path.endsWith(CONSTRAINTS) ? answerWith(status) : undefined)
    for (now of [0, 10_000])
      await failing(cluster, /cannot apply SecurityContextConstraints ferrule-speaker/)
    assert.equal(cluster.conditions().Degraded?.reason, 'NotApplied')
    assert.ok(cluster.objects.has('DaemonSet/speaker'))
  })
}

function putFormerSpeakers(cluster: Cluster, speaker: object, secretName = 'memberlist'): void {
  const volumes = [{ name: 'memberlist', secret: { secretName } }]
  const spec = { template: { spec: { containers: [{ name: 'speaker', ...speaker }], volumes } } }
  const metadata = { name: 'speaker', namespace: OWN }
  cluster.objects.set('DaemonSet/speaker', {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata,
    spec,
  })
}

const EXTERNAL = { args: ['--frrk8s-namespace=openshift-frr-k8s'] }
const OTHER_PORT = { env: [{ name: 'METALLB_ML_BIND_PORT', value: '9122' }] }

for (const [speaker, spec, given, rejection] of [
  [EXTERNAL, {}, {}, /^BGPBackendNotServed: .* namespace openshift-frr-k8s would contend/],
  [EXTERNAL, { bgpBackend: 'frr' }, {}, undefined],
  [{ args: [`--frrk8s-namespace=${OWN}`] }, {}, {}, undefined],
  [OTHER_PORT, {}, {}, /^PortConflict: .* Set MEMBER_LIST_BIND_PORT to 9122/],
  [OTHER_PORT, {}, { memberlistPort: 9122 }, undefined],
] as const) {
  test(`MetalLB's speakers ${rejection ? 'stay' : 'are replaced'}: ${JSON.stringify([speaker, spec, given])}`, async () => {
    const cluster = new Cluster()
    Object.assign(cluster.given, given)
    cluster.put('metallb', spec)
    putFormerSpeakers(cluster, speaker)
    assert.equal((await cluster.pass()).includes('PATCH daemonsets/speaker'), !rejection)
    const { reason, message } = cluster.conditions().Degraded!
    assert.match(`${reason}: ${message}`, rejection ?? /^RollingOut/)
  })
}

test('no workload changes while the memberlist key cannot be copied', async () => {
  const cluster = new Cluster()
  cluster.put('metallb')
  putFormerSpeakers(cluster, {}, 'metallb-memberlist')
  cluster.reject = ({ path }) =>
    path.endsWith('/metallb-memberlist') ? new Error('no answer') : undefined
  await failing(cluster, /no answer/)
  assert.deepEqual(
    cluster.asked.filter(({ method }) => method === 'PATCH'),
    [],
  )
})

function besideFormerService(): Cluster {
  const cluster = new Cluster()
  const metadata = { name: 'metallb-operator-webhook-service', namespace: OWN }
  cluster.objects.set('Service/former', { apiVersion: 'v1', kind: 'Service', metadata })
  return cluster
}

test("the Service of MetalLB's operator goes, and a webhook stays that calls another Service", async () => {
  assert.deepEqual(await besideFormerService().pass(), [
    'GET validatingwebhookconfigurations/metallb-operator-webhook-configuration',
    'DELETE services/metallb-operator-webhook-service',
  ])
})

test("the Service of MetalLB's operator stays while its webhook may not be read", async () => {
  const cluster = besideFormerService()
  cluster.reject = ({ path }) => (path.endsWith('configuration') ? answerWith(403) : undefined)
  await assert.rejects(cluster.pass(), /cannot remove the webhook of Service/)
  assert.ok(cluster.asked.every(({ method }) => method !== 'DELETE'))
})
