import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject } from '../../test/support/api-server/fake-api-server.ts'
import { servingCluster } from '../../test/support/api-server/serving-cluster.ts'
import { NAMESPACE, raw } from '../../test/support/objects/build.ts'
import {
  ALLOCATED_FROM_POOL,
  ALLOW_SERVICE_LOSS,
  CHANGE,
  SERVICE_NAME_LABEL,
} from '../api/annotations.ts'
import type { RawObject } from '../api/kinds.ts'
import type { OwnKind } from '../config/objects.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { openLog } from '../program/log.ts'
import { reviewWrite } from '../webhook/review.ts'
import { LossReview } from './loss-review.ts'

type Fields = Record<string, unknown>

async function openReview(more?: Parameters<typeof servingCluster>[0]) {
  const fake = await servingCluster(more)
  await fake.cluster.ready
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  snapshot.update(fake.cluster.takeChanges())
  const context = { ...snapshot.admissionContext(), world: snapshot.world(0) }
  const losses = new LossReview({ client: fake.client, log: openLog('none') })
  const stored = (kind: OwnKind, name: string) => fake.server.get(fake.path(kind, name))!
  async function send(fields: { object?: Fields; oldObject?: Fields }, ageMs = () => 0) {
    const { kind, metadata } = (fields.object ?? fields.oldObject) as unknown as RawObject
    const request = {
      uid: '1',
      kind: { group: 'metallb.io', version: 'v1beta1', kind },
      name: metadata.name,
      namespace: NAMESPACE,
      operation: !fields.object ? 'DELETE' : fields.oldObject ? 'UPDATE' : 'CREATE',
      ...fields,
    }
    const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    const valid = reviewWrite(body, context)
    assert.ok('response' in valid && valid.response.allowed, JSON.stringify(valid))
    return (await losses.review(valid, { body, ageMs }, context)).response
  }
  /** Without a spec, the advertisement is deleted. */
  async function warningsOn(spec?: object, ageMs = () => 0): Promise<string> {
    const oldObject = stored('BGPAdvertisement', 'all')
    const answer = await send({ oldObject, ...(spec && { object: { ...oldObject, spec } }) }, ageMs)
    return answer.warnings?.filter((text) => /Service/.test(text)).join('\n') ?? ''
  }
  /** The pool `lan`, as stored or in another version. */
  function lan(spec: Fields = {}, annotations: Fields = {}) {
    const { metadata, ...pool } = stored('IPAddressPool', 'lan')
    return { ...pool, metadata: { ...metadata, annotations }, spec: { ...pool.spec!, ...spec } }
  }
  return { ...fake, stored, send, lan, warningsOn }
}

const on = (name: string) => ({ nodeSelectors: [{ matchLabels: { name } }] })

test('a warning knows the nodes of the Pods, which the controller does not watch', async () => {
  await using review = await openReview()
  assert.equal(await review.warningsOn(on('n1')), '')
  assert.match(
    await review.warningsOn(on('n2')),
    /^1 Service would lose the last BGP route, because .*Local.*: default\/web$/,
  )
})

test('a warning counts a sharer with the policy Cluster, as the speakers do', async () => {
  const only = (...values: string[]) => ({
    serviceSelectors: [{ matchExpressions: [{ key: 'name', operator: 'In', values }] }],
  })
  await using review = await openReview(({ put }) => {
    put('IPAddressPool', 'one', { spec: { addresses: ['203.0.113.1/32'], localSharing: true } })
    put('BGPAdvertisement', 'second', { spec: { ...on('n2'), ...only('c') } })
    const annotations = { [ALLOCATED_FROM_POOL]: 'one', 'metallb.io/allow-shared-ip': 'key' }
    const status = { loadBalancer: { ingress: [{ ip: '203.0.113.1' }] } }
    for (const [name, externalTrafficPolicy, nodeName, port] of [
      ['a', 'Local', 'n1', 80],
      ['b', 'Local', 'n2', 81],
      ['c', 'Cluster', 'n1', 82],
    ] as const) {
      const own = { externalTrafficPolicy, selector: { name }, ports: [{ port }] }
      const spec = { type: 'LoadBalancer', clusterIPs: ['10.96.0.2'], ...own }
      put('Service', name, { spec, status }, { annotations, labels: { name } })
      const endpoints = [{ addresses: ['10.1.0.2'], nodeName }]
      put('EndpointSlice', name, { endpoints }, { labels: { [SERVICE_NAME_LABEL]: name } })
    }
  })
  assert.match(await review.warningsOn(only('a', 'b')), /last BGP route, .*: default\/a$/m)
})

test('without the API server, a warning still has what the objects show', async () => {
  await using review = await openReview()
  review.server.intercept = (_asked, response) => {
    reject(response, 500, 'InternalError', 'down')
    return true
  }
  assert.match(await review.warningsOn(), /no advertisement.*: default\/web$/)
})

test('a write that a flood keeps from its prediction says so', async () => {
  await using review = await openReview()
  const all = await Promise.all(Array.from({ length: 65 }, () => review.warningsOn()))
  assert.match(all[0]!, /would lose/)
  assert.match(all.at(-1)!, /has not checked .* busy/)
})

test('a request that has waited too long gets its answer without a prediction', async () => {
  await using review = await openReview()
  assert.match(await review.warningsOn(undefined, () => 2_000), /has not checked .* busy/)
})

test('a prediction on a slow CPU gives up before the API server does', async () => {
  await using review = await openReview()
  let ageMs = 0
  const slowClock = () => (ageMs += 700)
  assert.match(await review.warningsOn(undefined, slowClock), /has not checked .* busy/)
})

test('while the API server hangs, a warning has what the objects show or says that it is missing', async () => {
  await using review = await openReview()
  review.server.intercept = () => true
  assert.match(await review.warningsOn(undefined, () => 1_990), /would lose/)
  assert.match(await review.warningsOn(on('n2'), () => 1_990), /has not checked/)
})

const MISTYPED = { addresses: ['198.51.10.0/24'] }

test('a mistyped range is rejected, also late, in a flood and without the API server', async () => {
  await using review = await openReview()
  review.server.intercept = () => true
  const write = { object: review.lan(MISTYPED), oldObject: review.lan() }
  const answers = Array.from({ length: 100 }, () => review.send(write, () => 4_000))
  for (const { status } of await Promise.all(answers)) {
    assert.equal(
      status?.message,
      '1 Service would lose an address: default/web. To confirm this one change, give the annotation ferrule.dev/change a new value in the same write',
    )
  }
})

test('only an annotation that is meant for this write confirms a loss', async () => {
  await using review = await openReview()
  const always = { [ALLOW_SERVICE_LOSS]: 'always' }
  for (const [before, now, isAllowed] of [
    [{}, { [CHANGE]: 'a' }, true],
    [{ [CHANGE]: 'a' }, { [CHANGE]: 'b' }, true],
    [{ [CHANGE]: 'a' }, { [CHANGE]: 'a' }, false],
    [{ [CHANGE]: 'a' }, {}, false],
    [{ [CHANGE]: 'pending' }, { [CHANGE]: 'pending' }, false],
    [{ [CHANGE]: 'pending' }, {}, true],
    [always, always, true],
    [always, {}, false],
    [{}, { [ALLOW_SERVICE_LOSS]: 'false' }, false],
  ] as const) {
    const write = { object: review.lan(MISTYPED, now), oldObject: review.lan({}, before) }
    const { allowed, warnings } = await review.send(write)
    assert.equal(allowed, isAllowed, JSON.stringify([before, now]))
    if (allowed) assert.match(String(warnings), /would lose an address .*: default\/web/)
  }
  assert.equal((await review.send({ oldObject: review.lan() })).allowed, true)
})

test('a write is compared with the stored pool, which the watch may not have brought yet', async () => {
  await using review = await openReview()
  const oldObject = review.lan(MISTYPED)
  for (const object of [review.lan({ ...MISTYPED, autoAssign: false }), review.lan()]) {
    assert.equal((await review.send({ object, oldObject })).allowed, true)
  }
})

const SHARED = { 'metallb.io/allow-shared-ip': 'key' }
const SECOND = { addresses: ['203.0.113.0/24'] }
const DUAL = { ipFamilyPolicy: 'RequireDualStack', clusterIPs: ['10.96.0.9', 'fd00::9'] }

interface Holder {
  readonly ips?: readonly string[]
  readonly spec?: Fields
  readonly annotations?: Fields
}

/** The pool `second` before and after an edit, and its Services. They lack the annotation that names their pool. */
const EDITS: Record<string, readonly [Fields, Fields, ...Holder[]]> = {
  avoidBuggyIPs: [{}, { avoidBuggyIPs: true }, { ips: ['203.0.113.255'] }],
  namespaces: [{}, { serviceAllocation: { namespaces: ['defualt'] } }, {}],
  serviceSelectors: [
    {},
    { serviceAllocation: { serviceSelectors: [{ matchLabels: { a: 'b' } }] } },
    {},
  ],
  extraClasses: [
    { extraClasses: ['edge'] },
    { extraClasses: ['egde'] },
    { spec: { loadBalancerClass: 'edge' } },
  ],
  acceptExternalIPs: [
    {},
    { acceptExternalIPs: true },
    { ips: ['198.51.100.77'], spec: { externalIPs: ['203.0.113.9'] } },
  ],
  localSharing: [
    { localSharing: true },
    {},
    { annotations: SHARED, spec: { externalTrafficPolicy: 'Local', selector: { app: 'a' } } },
    { annotations: SHARED, spec: { externalTrafficPolicy: 'Local', selector: { app: 'b' } } },
  ],
  'a second IP family': [
    {},
    { addresses: ['203.0.113.0/24', '2001:db8::/120'] },
    { ips: ['198.51.100.77'], spec: DUAL },
  ],
}

for (const [field, [before, after, ...holders]] of Object.entries(EDITS)) {
  test(`an edit that takes an address by ${field} is rejected`, async () => {
    await using review = await openReview(({ put }) => {
      put('IPAddressPool', 'second', { spec: { ...SECOND, ...before } })
      for (const [at, { ips = ['203.0.113.1'], spec, annotations }] of holders.entries()) {
        const usual = {
          type: 'LoadBalancer',
          clusterIPs: ['10.96.0.9'],
          ports: [{ port: 80 + at }],
        }
        const status = { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } }
        put('Service', `s${at}`, { spec: { ...usual, ...spec }, status }, { annotations })
      }
    })
    const oldObject = review.stored('IPAddressPool', 'second')
    const edit = (spec: Fields) => review.send({ oldObject, object: { ...oldObject, spec } })
    const { status } = await edit({ ...SECOND, ...after })
    assert.match(status?.message ?? '', /^1 Service would lose an address: default\/s\d\./)
    assert.equal((await edit({ ...SECOND, ...before, disabled: true })).allowed, true)
  })
}

test('an edit of nodeNetwork is rejected if the pool would follow it to another network', async () => {
  const on = (link: string) => ({ nodeNetwork: { hosts: ['0.0.0.8/29'], interface: link } })
  const networks = [
    { interface: 'eth0', network: '10.1.0.0/24' },
    { interface: 'eth1', network: '10.2.0.0/24' },
  ]
  await using review = await openReview(({ put }) => {
    const nodeNetworks = [{ family: 4, network: '10.1.0.0/24', interfaces: ['eth0'] }]
    put('IPAddressPool', 'home', { spec: on('eth0'), status: { nodeNetworks } })
    for (const node of ['n1', 'n2']) put('ConfigurationState', node, { status: { node, networks } })
    const status = { loadBalancer: { ingress: [{ ip: '10.1.0.8' }] } }
    put('Service', 'blog', { spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.9'] }, status })
  })
  const oldObject = review.stored('IPAddressPool', 'home')
  const edit = (link: string) =>
    review.send({ oldObject, object: { ...oldObject, spec: on(link) } })
  assert.match((await edit('eth1')).status?.message ?? '', /lose an address: default\/blog/)
  // No node has this interface, so the pool stays where it is.
  assert.equal((await edit('eht0')).allowed, true)

  // Without the reports, the webhook cannot foresee a move. It still sees a change of the hosts.
  review.server.intercept = ({ path }, response) => {
    if (!path.endsWith('/configurationstates')) return false
    reject(response, 500, 'InternalError', 'etcd is away')
    return true
  }
  assert.equal((await edit('eth1')).allowed, true)
  const spec = { nodeNetwork: { hosts: ['0.0.0.16/29'], interface: 'eth0' } }
  const { status } = await review.send({ oldObject, object: { ...oldObject, spec } })
  assert.match(status?.message ?? '', /lose an address: default\/blog/)
})

test('an edit of nodeNetwork is rejected if its new range attracts a Service by externalIPs', async () => {
  const spec = { addresses: ['10.9.0.0/29'], acceptExternalIPs: true }
  const networks = [{ interface: 'eth0', network: '10.1.0.0/24' }]
  await using review = await openReview(({ put }) => {
    put('IPAddressPool', 'home', { spec })
    for (const node of ['n1', 'n2']) put('ConfigurationState', node, { status: { node, networks } })
    put('Service', 'blog', {
      spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.9'], externalIPs: ['10.1.0.9'] },
      status: { loadBalancer: { ingress: [{ ip: '198.51.100.77' }] } },
    })
  })
  const oldObject = review.stored('IPAddressPool', 'home')
  const object = { ...oldObject, spec: { ...spec, nodeNetwork: { hosts: ['0.0.0.8/29'] } } }
  assert.match((await review.send({ object, oldObject })).status?.message ?? '', /default\/blog/)
})

test('an edit of a deprecated AddressPool is rejected, too', async () => {
  const spec = { protocol: 'layer2', ...SECOND }
  await using review = await openReview(({ put }) => {
    put('AddressPool', 'old', { spec })
    const status = { loadBalancer: { ingress: [{ ip: '203.0.113.1' }] } }
    put('Service', 'shop', { spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.9'] }, status })
  })
  const oldObject = review.stored('AddressPool', 'old')
  const object = { ...oldObject, spec: { ...spec, addresses: ['203.0.13.0/24'] } }
  assert.match((await review.send({ object, oldObject })).status?.message ?? '', /default\/shop/)
})

test('a sender that cannot read the stored object learns no name of a Service', async () => {
  await using review = await openReview()
  const guessed = (spec: object, meta = {}) => ({ ...raw('IPAddressPool', 'lan', { spec }, meta) })
  const present = { addresses: ['198.51.100.0/24'] }
  for (const write of [
    { oldObject: guessed(present) },
    { oldObject: guessed(present, { uid: 'guessed' }) },
    { oldObject: guessed(present, { uid: '' }), object: guessed(MISTYPED) },
    { object: guessed(MISTYPED) },
    { object: guessed(MISTYPED, { annotations: { [CHANGE]: 'a' } }) },
    { object: { ...raw('BGPAdvertisement', 'all', { spec: on('n2') }) } },
  ]) {
    const answer = JSON.stringify(await review.send(write))
    assert.match(answer, /1 Service would lose/)
    assert.doesNotMatch(answer, /default|web/)
  }
})
