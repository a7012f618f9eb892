import assert from 'node:assert/strict'
import test from 'node:test'
import * as build from '../../test/support/objects/build.ts'
import type { AnyObject, RawObject } from '../api/kinds.ts'
import { OWN_KINDS, refOfKind } from '../config/objects.ts'
import { parseObject, refOf } from '../config/parse.ts'
import { refKey } from '../config/problem.ts'
import { RESOURCES } from '../kube/client/resources.ts'
import { KindCopy } from '../kube/cluster/kind-copy.ts'
import type { ObjectChange } from '../kube/source.ts'
import { WorldSnapshot } from './snapshot.ts'

const NAMESPACE = 'metallb-system'
const open = () => new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })

function change(apiVersion: string, kind: string, name: string, rest: object = {}): ObjectChange {
  const { metadata, ...others } = rest as { metadata?: object }
  const raw = { apiVersion, kind, metadata: { name, ...metadata }, ...others } as RawObject
  return { ref: refOf(raw, NAMESPACE), ...parseObject(raw, NAMESPACE) }
}
const gone = ({ ref }: ObjectChange): ObjectChange => ({ ref })

const service = (name: string, port = 80) =>
  change('v1', 'Service', name, { spec: { type: 'LoadBalancer', ports: [{ port }] }, status: {} })
const slice = (name: string, of: string) =>
  change('discovery.k8s.io/v1', 'EndpointSlice', name, {
    metadata: { labels: { 'kubernetes.io/service-name': of } },
  })
const node = (name: string, zone: string, ready = 'True') =>
  change('v1', 'Node', name, {
    metadata: { labels: { zone } },
    status: { conditions: [{ type: 'Ready', status: ready }] },
  })
const pool = (name: string, addresses: string) =>
  change('metallb.io/v1beta1', 'IPAddressPool', name, { spec: { addresses: [addresses] } })

test('a world has the latest version of each Service, sorted by key', () => {
  const snapshot = open()
  snapshot.update([service('b'), service('a')])
  snapshot.update([service('a', 81), service('c')])
  const { services } = snapshot.world(5)
  assert.deepEqual([...services.keys()], ['default/a', 'default/b', 'default/c'])
  assert.equal(services.get('default/a')?.spec.ports[0]?.port, 81)
  snapshot.update([gone(service('b'))])
  assert.deepEqual([...snapshot.world(6).services.keys()], ['default/a', 'default/c'])
  assert.equal(services.size, 3, 'an earlier world does not change')
})

test('a world groups EndpointSlices by the Service that their label names', () => {
  const snapshot = open()
  snapshot.update([slice('s2', 'a'), slice('s1', 'a'), slice('s3', 'b')])
  const names = () =>
    [...snapshot.world(0).slices].map(([key, list]) => [key, list.map((one) => one.metadata.name)])
  assert.deepEqual(names(), [
    ['default/a', ['s1', 's2']],
    ['default/b', ['s3']],
  ])
  snapshot.update([slice('s1', 'b'), gone(slice('s3', 'b'))])
  assert.deepEqual(names(), [
    ['default/a', ['s2']],
    ['default/b', ['s1']],
  ])
  snapshot.update([gone(slice('s1', 'b'))])
  assert.deepEqual(names(), [['default/a', ['s2']]])
})

test('a rejected Service keeps its last valid version, with a problem until it is fixed', () => {
  const snapshot = open()
  snapshot.update([service('a', 80)])
  snapshot.update([service('a', 0)])
  const world = snapshot.world(0)
  assert.equal(world.services.get('default/a')?.spec.ports[0]?.port, 80)
  assert.deepEqual(
    world.problems.map(({ name, path }) => `${name} ${path}`),
    ['a spec.ports[0].port'],
  )
  snapshot.update([service('a', 81)])
  assert.deepEqual(snapshot.world(0).problems, [])
  snapshot.update([service('a', 0)])
  snapshot.update([gone(service('a'))])
  assert.deepEqual(snapshot.world(0).problems, [])
  assert.equal(snapshot.world(0).services.size, 0)
})

test('a rejected pool keeps its last accepted version', () => {
  const snapshot = open()
  snapshot.update([pool('p', '10.0.0.0/24')])
  assert.equal(snapshot.world(0).config.pools[0]?.blocks[0]?.text, '10.0.0.0/24')
  snapshot.update([pool('p', 'nonsense')])
  const world = snapshot.world(0)
  assert.equal(world.config.pools[0]?.blocks[0]?.text, '10.0.0.0/24')
  assert.deepEqual(
    world.problems.map(({ code }) => code),
    ['invalid-range'],
  )
  snapshot.update([gone(pool('p', ''))])
  assert.deepEqual(snapshot.world(0).config.pools, [])
})

test('the configuration is resolved again only when an object that it depends on changes', () => {
  const snapshot = open()
  snapshot.update([pool('p', '10.0.0.0/24'), node('n', 'x'), service('a')])
  const { config } = snapshot.world(0)
  snapshot.update([service('a', 81), node('n', 'x', 'False'), slice('s', 'a')])
  const world = snapshot.world(0)
  assert.equal(world.config, config)
  assert.equal(world.nodes.get('n')?.status.conditions[0]?.status, 'False')
  snapshot.update([pool('q', '10.0.1.0/24')])
  assert.notEqual(snapshot.world(0).config, config)
})

test('problems of the source are listed with the others, until the source has none', () => {
  const snapshot = open()
  const file = { kind: 'File', namespace: '', name: 'x.yaml', path: '', code: 'syntax' }
  snapshot.update([service('a', 0)], [{ ...file, message: 'no' }])
  assert.deepEqual(
    snapshot.world(0).problems.map(({ kind }) => kind),
    ['File', 'Service'],
  )
  snapshot.update([], [])
  assert.deepEqual(
    snapshot.world(0).problems.map(({ kind }) => kind),
    ['Service'],
  )
})

test('a stored object whose file cannot be read stays until the file can be read', () => {
  const stored = [
    { apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata: { name: 'p' } },
  ].map((one) => ({ ...one, spec: { addresses: ['10.0.0.0/24'] } }))
  let isBroken = true
  const isUnread = () => isBroken
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '', stored, isUnread })
  const names = () => snapshot.world(0).config.pools.map(({ name }) => name)
  const file = { kind: 'File', namespace: '', name: 'p.yaml', path: '', code: 'syntax' }
  snapshot.update([], [{ ...file, message: 'no' }])
  assert.deepEqual(names(), ['p'])
  isBroken = false
  snapshot.update([], [])
  assert.deepEqual(names(), [])
})

test('problems stay the same objects while other objects change', () => {
  const snapshot = open()
  const ofSource = () => [{ ...service('a').ref, path: '', code: 'status-refused', message: 'no' }]
  const problemsAfter = (...changes: ObjectChange[]) => {
    snapshot.update(changes, ofSource())
    return snapshot.world(0).problems
  }
  problemsAfter(pool('all', '192.0.2.0/24'))
  const problems = problemsAfter(pool('all', 'wrong'), service('b', 0))
  assert.equal(problems.length, 3)
  assert.equal(problemsAfter(slice('a-1', 'a'), service('c')), problems)
  assert.equal(problemsAfter(service('b')).length, 2)
  assert.equal(problemsAfter(service('c', 0)).length, 3)
})

const written = (object: AnyObject): ObjectChange => ({
  ref: refOfKind(object, object.kind),
  object,
})
const [LOW, HIGH] = ['192.0.2.0/25', '192.0.2.128/25']
const oldPool = build.pool('old', [LOW])
const oldPeer = build.peer('old')
const oldAd = build.bgpAd('old', { localPref: 1 }, { created: 0 })
const otherAs = { bgp: { routers: [{ asn: 65000 }] } }
const oldPart = build.build('FRRConfiguration', 'old', { spec: otherAs })

for (const [title, deleted, later, inForce] of [
  ['a pool beside a new one', [oldPool], build.pool('new', [HIGH]), ['new', 'old']],
  ['a pool that is renamed', [oldPool], build.pool('new', [LOW]), ['new']],
  ['a pool whose addresses another one takes', [oldPool], build.pool('stays', [LOW]), []],
  [
    'a peer beside a new one',
    [oldPeer],
    build.peer('new', { peerAddress: '10.0.0.2' }),
    ['new', 'old'],
  ],
  ['a peer that is renamed', [oldPeer], build.peer('new'), ['new']],
  ['a FRRConfiguration that contradicts a new peer', [oldPart], build.peer('new'), ['new']],
  [
    'a Community that is renamed',
    [build.community('old', { a: '1:1' })],
    build.community('new', { a: '1:2' }),
    ['new'],
  ],
  [
    'a pool whose advertisement is replaced',
    [oldPool, oldAd],
    build.bgpAd('new', { localPref: 2, ipAddressPools: ['old'] }),
    ['new', 'old'],
  ],
] as const) {
  test(`a deleted object counts until it conflicts with another one: ${title}`, () => {
    const snapshot = open()
    const changes = deleted.map(written)
    snapshot.update([pool('stays', '10.0.0.0/24'), node('n', 'x'), ...changes])
    snapshot.world(0)
    snapshot.update([written(later)], [], new Set(changes.map(({ ref }) => refKey(ref))))
    const { accepted, config, problems, deletedPools } = snapshot.world(0)
    const names = OWN_KINDS.flatMap((kind) => [...accepted.objects[kind].keys()])
    assert.deepEqual(names.sort(), [...inForce, 'stays'])
    assert.deepEqual(problems, [])
    const hasOldPool = config.pools.some(({ name }) => name === 'old')
    assert.equal(hasOldPool, deleted[0] === oldPool && inForce.length === 2)
    assert.deepEqual([...deletedPools!], hasOldPool ? ['old'] : [])
  })
}

test('the deleted pools of a world stay the same set until one of them is back', () => {
  const snapshot = open()
  const deleted = () => new Set([refKey(written(oldPool).ref)])
  snapshot.update([written(oldPool)])
  const { config } = snapshot.world(0)
  snapshot.update([], [], deleted())
  const world = snapshot.world(0)
  assert.equal(world.config, config)
  assert.deepEqual(world.deletedPools, new Set(['old']))
  assert.deepEqual(snapshot.admissionContext().objects.IPAddressPool, [])
  snapshot.update([written(oldPeer)], [], deleted())
  assert.equal(snapshot.world(0).deletedPools, world.deletedPools)
  snapshot.update([written(oldPool)])
  assert.deepEqual(snapshot.world(0).deletedPools, new Set())
})

for (const name of ['twice', 'stays']) {
  test(`a pool that was rejected before takes no address of a deleted one: ${name}`, () => {
    const snapshot = open()
    const deleted = new Set([refKey(written(oldPool).ref)])
    const blocksAfter = (changes: ObjectChange[], keys?: Set<string>) => {
      snapshot.update(changes, [], keys)
      return snapshot.world(0).config.pools.map(({ name, blocks }) => `${name} ${blocks[0]?.text}`)
    }
    const before = blocksAfter([written(oldPool), pool('stays', HIGH)])
    assert.deepEqual(blocksAfter([pool(name, LOW)]), before)
    assert.deepEqual(blocksAfter([pool(name, LOW)], deleted), before)
    assert.ok(blocksAfter([pool(name, '192.0.2.0/26')], deleted).includes(`${name} 192.0.2.0/26`))
  })
}

test('--ignore-frr-configurations leaves the objects of frr-k8s out, also invalid ones', () => {
  const ofFrrK8s = (kind: string, name: string, spec: object) =>
    change('frrk8s.metallb.io/v1beta1', kind, name, { spec })
  const countedWith = (ignoreFrrConfigurations: boolean) => {
    const snapshot = new WorldSnapshot({
      namespace: NAMESPACE,
      lbClass: '',
      ignoreFrrConfigurations,
    })
    snapshot.update([
      ofFrrK8s('FRRConfiguration', 'valid', { bgp: { routers: [{ asn: 64512 }] } }),
      ofFrrK8s('FRRConfiguration', 'invalid', { bgp: 1 }),
      ofFrrK8s('FRRK8sConfiguration', 'config', { logLevel: 'debug' }),
    ])
    const { accepted, problems, installedLogLevel } = snapshot.world(0)
    return [accepted.objects.FRRConfiguration.size, problems.length, installedLogLevel]
  }
  assert.deepEqual(countedWith(false), [1, 1, 'debug'])
  assert.deepEqual(countedWith(true), [0, 0, undefined])
})

test('a namespace that cannot be read is a problem only while FRRConfigurations are in force', () => {
  const snapshot = open()
  const name = 'frrconfigurations in frr-k8s-system'
  const forbidden = { kind: 'API', namespace: '', name, path: '', code: 'forbidden', message: 'no' }
  const problemsAfter = (...changes: ObjectChange[]) => {
    snapshot.update(changes, [{ ...forbidden, severity: 'warning' }])
    return snapshot.world(0).problems
  }
  assert.deepEqual(problemsAfter(), [])
  const inForce = change('frrk8s.metallb.io/v1beta1', 'FRRConfiguration', 'a', { spec: {} })
  assert.deepEqual(problemsAfter(inForce), [forbidden])
})

test('a pool of the API server stays in force with an unknown field, and has a warning meanwhile', () => {
  const snapshot = open()
  const copy = new KindCopy(RESOURCES.IPAddressPool, NAMESPACE)
  for (const [version, fields] of [{ later: 1 }, {}].entries()) {
    const pool = build.raw('IPAddressPool', 'p', { spec: { addresses: ['::/64'], ...fields } })
    copy.put({ ...pool, metadata: { ...pool.metadata, resourceVersion: `${version + 1}` } })
    snapshot.update(copy.take())
    const { config, problems, objectWarnings = [], remarks } = snapshot.world(0)
    assert.deepEqual([config.pools.length, problems], [1, []])
    const paths = Object.keys(fields).map((field) => `spec.${field}`)
    for (const warnings of [
      objectWarnings,
      remarks!().filter(({ code }) => code === 'unknown-field'),
    ]) {
      assert.deepEqual(
        warnings.map(({ path }) => path),
        paths,
      )
    }
  }
})

test('a deleted pool gets no warning when its advertisement has gone before it', () => {
  const snapshot = open()
  const lan = pool('lan', LOW)
  const ad = change('metallb.io/v1beta1', 'L2Advertisement', 'other', {
    spec: { ipAddressPools: ['other'] },
  })
  const codes = () => snapshot.world(0).remarks!().map(({ code }) => code)
  snapshot.update([lan, pool('other', HIGH), ad])
  assert.deepEqual(codes(), ['not-announced'])
  snapshot.update([], [], new Set([refKey(lan.ref)]))
  assert.deepEqual(codes(), [])
})

test('the webhook does not see a deleted object whose last edit had a mistake', () => {
  const snapshot = open()
  const wrong = pool('lan', 'wrong')
  snapshot.update([wrong], [], new Set([refKey(wrong.ref)]))
  assert.deepEqual(snapshot.admissionContext().objects.rejected, [])
})

for (const [what, ofOld, ofNew] of [
  ['the new pool has the annotation', {}, { 'ferrule.dev/change': 'rename' }],
  ['the old pool is pending', { 'ferrule.dev/change': 'pending' }, {}],
] as const) {
  test(`a renamed pool takes over without a grace period if ${what}`, () => {
    const snapshot = open()
    const poolWith = (name: string, annotations: object) =>
      change('metallb.io/v1beta1', 'IPAddressPool', name, {
        metadata: { annotations },
        spec: { addresses: [LOW] },
      })
    const namesAfter = (changes: ObjectChange[], deleted?: Set<string>) => {
      snapshot.update(changes, [], deleted)
      return snapshot.world(0).config.pools.map(({ name }) => name)
    }
    const old = poolWith('old', ofOld)
    assert.deepEqual(namesAfter([old]), ['old'])
    assert.deepEqual(namesAfter([poolWith('new', ofNew)]), ['old'])
    assert.deepEqual(namesAfter([], new Set([refKey(old.ref)])), ['new'])
  })
}

test('no semicolon follows the question of a suggestion', () => {
  const snapshot = open()
  for (const bfdProfile of ['fast', 'fsat']) {
    const objects = [build.bfdProfile('fast'), build.peer('tor', { bfdProfile })]
    snapshot.update(objects.map(written))
    snapshot.world(0)
  }
  const [problem] = snapshot.world(0).problems
  assert.match(problem!.message, /did you mean "fast"\? The version accepted last stays in force$/)
  assert.match(problem!.fault!, /did you mean "fast"\?$/)
})
