import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  basicAuth,
  bfdProfile,
  bgpAd,
  build,
  community,
  configObjects,
  type Given,
  l2Ad,
  legacyPool,
  NAMESPACE,
  node,
  peer,
  pool,
  raw,
  secret,
  service,
  slice,
  world,
} from '../../test/support/objects/build.ts'
import type { KindName, RawObject } from '../api/kinds.ts'
import { resolveConfig } from '../config/resolve.ts'
import { NO_CLUSTER_FACTS } from '../reconciler/prediction/effects.ts'
import { runAtOnce } from '../tasks/steps.ts'
import { changeOfWorld, warningsOnLosses } from './losses.ts'
import {
  type AdmissionContext,
  type AdmissionResponse,
  reviewWrite,
  validWriteIn,
} from './review.ts'

type Fields = Record<string, unknown>
type Operation = 'CREATE' | 'UPDATE' | 'DELETE'

const contextOf = (...given: Given[]): AdmissionContext => ({ objects: configObjects(given) })

function asked(operation: Operation, object: RawObject, more: Fields = {}): Fields {
  const [group, version] = object.apiVersion.split('/')
  const body = operation === 'DELETE' ? { object: null, oldObject: object } : { object }
  return {
    uid: 'review-1',
    kind: { group, version, kind: object.kind },
    name: object.metadata.name,
    namespace: object.metadata.namespace ?? NAMESPACE,
    operation,
    ...body,
    ...more,
  }
}

const REVIEW = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' }

function answerTo(request: Fields, beside: AdmissionContext = contextOf()): AdmissionResponse {
  const answer = reviewWrite({ ...REVIEW, request }, beside)
  assert.ok('response' in answer, 'a review is answered')
  assert.equal(answer.response.uid, 'review-1')
  return answer.response
}

const written = (kind: KindName, name: string, spec: Fields, meta: Fields = {}) =>
  raw(kind, name, { spec }, { namespace: NAMESPACE, ...meta })

const create = (kind: KindName, spec: Fields, ...beside: Given[]) =>
  answerTo(asked('CREATE', written(kind, 'new', spec)), contextOf(...beside))

const update = (kind: KindName, name: string, spec: Fields, ...beside: Given[]) =>
  answerTo(asked('UPDATE', written(kind, name, spec)), contextOf(...beside))

const READER = { knowsStoredObject: true }
const ALLOWED = { uid: 'review-1', allowed: true }

function assertDenied(answer: AdmissionResponse, message: RegExp, code = 403) {
  assert.equal(answer.allowed, false)
  assert.equal(answer.status?.code, code)
  assert.equal(answer.status?.reason, code === 403 ? 'Forbidden' : 'BadRequest')
  assert.match(answer.status?.message ?? '', message)
}

const PEER = { myASN: 64500, peerASN: 64501, peerAddress: '10.0.0.9' }
const web = pool('web', ['192.0.2.0/24'])

for (const [what, kind, spec] of [
  ['IPAddressPool', 'IPAddressPool', { addresses: ['192.0.2.0/24'] }],
  ['AddressPool', 'AddressPool', { protocol: 'bgp', addresses: ['192.0.2.0/24'] }],
  ['BGPPeer', 'BGPPeer', PEER],
  ['BGPPeer with disableMP', 'BGPPeer', { ...PEER, disableMP: true }],
  ['BGPAdvertisement', 'BGPAdvertisement', {}],
  ['L2Advertisement', 'L2Advertisement', {}],
  ['Community', 'Community', { communities: [] }],
  ['BFDProfile', 'BFDProfile', {}],
] as const) {
  const object = written(kind, 'new', spec, { namespace: 'default' })
  test(`in another namespace, a user may change but not create ${what}`, () => {
    const sentence = 'resource must be created in metallb-system namespace'
    assertDenied(answerTo(asked('CREATE', object)), new RegExp(`^${sentence}$`))
    const updated = answerTo(asked('UPDATE', object))
    assert.equal(updated.allowed, true)
    assert.ok(updated.warnings?.includes(`${sentence}; here it has no effect`))
  })
  test(`in Ferrule's namespace, a user may create ${what}`, () => {
    assert.equal(answerTo(asked('CREATE', written(kind, 'new', spec))).allowed, true)
  })
}

test('FRRConfigurations of other namespaces are allowed as they are, because frr-k8s may read them', () => {
  const spec = { bgp: { routers: 'read by a later frr-k8s' } }
  const object = written('FRRConfiguration', 'new', spec, { namespace: 'frr-k8s-system' })
  const warnings = ['Ferrule reads FRRConfigurations in metallb-system only']
  assert.deepEqual(answerTo(asked('CREATE', object)), { ...ALLOWED, warnings })
})

for (const [what, answer, message] of [
  [
    'a pool that overlaps another',
    create('IPAddressPool', { addresses: ['192.0.2.128/25'] }, web),
    /^spec\.addresses\[0\]: CIDR "192\.0\.2\.128\/25" in pool "new" overlaps with already defined CIDR "192\.0\.2\.0\/24"/,
  ],
  [
    'an edit that makes two pools overlap',
    update(
      'IPAddressPool',
      'web',
      { addresses: ['192.0.2.0/24', '198.51.100.0/24'] },
      web,
      pool('office', ['198.51.100.0/25']),
    ),
    /^spec\.addresses\[1\]: .* overlaps with already defined CIDR "198\.51\.100\.0\/25" of pool "office"/,
  ],
  [
    'a legacy pool that overlaps a pool',
    create('AddressPool', { protocol: 'layer2', addresses: ['192.0.2.1-192.0.2.5'] }, web),
    /overlaps with already defined CIDR/,
  ],
  [
    'a legacy pool with the name of a pool',
    update(
      'AddressPool',
      'web',
      { protocol: 'layer2', addresses: ['203.0.113.0/24'] },
      web,
      node('n1'),
    ),
    /^metadata\.name: a pool named "web" already exists, as IPAddressPool/,
  ],
  [
    'a layer 2 pool with BGP advertisements',
    create('AddressPool', {
      protocol: 'layer2',
      addresses: ['203.0.113.0/24'],
      bgpAdvertisements: [{}],
    }),
    /^spec\.bgpAdvertisements: bgpAdvertisements need protocol bgp$/,
  ],
  [
    'a legacy pool of an unknown protocol',
    create('AddressPool', { protocol: 'ospf', addresses: ['203.0.113.0/24'] }),
    /^spec\.protocol: must be one of layer2, bgp, not "ospf"$/,
  ],
  [
    'an aggregation shorter than a pool',
    create('BGPAdvertisement', { aggregationLength: 20 }, web),
    /invalid aggregation length 20: prefix 24 in this pool is more specific than the aggregation length for addresses 192\.0\.2\.0\/24/,
  ],
  [
    'a pool too small for an existing advertisement',
    create(
      'IPAddressPool',
      { addresses: ['198.51.100.0/28'] },
      web,
      bgpAd('wide', { aggregationLength: 24 }),
    ),
    /invalid aggregation length 24: prefix 28 in this pool/,
  ],
  [
    'selectors beside an aggregation',
    create('BGPAdvertisement', {
      aggregationLength: 24,
      serviceSelectors: [{ matchLabels: { a: 'b' } }],
    }),
    /serviceSelectors and aggregationLength are mutually exclusive/,
  ],
  [
    'a peer with a bad address',
    create('BGPPeer', { ...PEER, peerAddress: 'router' }),
    /^spec\.peerAddress: invalid BGPPeer address: "router" is not an IP address$/,
  ],
  [
    'a second peer of one address on the same nodes',
    create('BGPPeer', { ...PEER, peerAddress: '10.0.0.1' }, peer('r1'), node('n1')),
    /^spec\.peerAddress: peer 10\.0\.0\.1 already exists on node n1: BGPPeer "r1"/,
  ],
  [
    'a second peer of one address, while a Secret is missing',
    create(
      'BGPPeer',
      { ...PEER, peerAddress: '10.0.0.1', passwordSecret: { name: 'later' } },
      peer('r1'),
    ),
    /^spec\.peerAddress: peer 10\.0\.0\.1 already exists/,
  ],
  [
    'another myASN',
    create('BGPPeer', { ...PEER, myASN: 64999 }, peer('r1')),
    /^spec\.myASN: myASN 64999 differs from 64500 of BGPPeer "r1"/,
  ],
  [
    'another router ID',
    create('BGPPeer', { ...PEER, routerID: '1.1.1.1' }, peer('r1')),
    /^spec\.routerID: routerID 1\.1\.1\.1 differs from \(not set\)/,
  ],
  [
    'a keepalive time longer than the hold time',
    create('BGPPeer', { ...PEER, holdTime: '9s', keepaliveTime: '10s' }),
    /^spec\.keepaliveTime: invalid keepalive time 10s: must not be longer than the hold time 9s$/,
  ],
  [
    'a standard community out of range',
    create('Community', { communities: [{ name: 'a', value: '65536:1' }] }),
    /invalid community value: invalid section/,
  ],
  [
    'a large community with another separator',
    create('Community', { communities: [{ name: 'a', value: 'big:1:2:3' }] }),
    /expected community to be of format large/,
  ],
  [
    'an alias twice in one object',
    create('Community', {
      communities: [
        { name: 'a', value: '1:1' },
        { name: 'a', value: '1:2' },
      ],
    }),
    /duplicate definition of community "a"/,
  ],
  [
    'an alias of another object',
    create(
      'Community',
      { communities: [{ name: 'a', value: '1:1' }] },
      community('c', { a: '1:2' }),
    ),
    /duplicate definition of community "a": Community "c" defines it already/,
  ],
  [
    'a community that no other object can correct',
    create('BGPAdvertisement', { communities: ['later', '70000:1'] }, web),
    /invalid community value: invalid section in "70000:1"/,
  ],
  [
    'echo mode turned on where IPv6 is announced',
    update(
      'BFDProfile',
      'fast',
      { echoMode: true },
      bfdProfile('fast'),
      peer('r1', { bfdProfile: 'fast' }),
      pool('six', ['2001:db8::/120']),
      bgpAd('all'),
    ),
    /^spec\.echoMode: BFD profile "fast" of BGPPeer "r1" uses echo mode/,
  ],
] as const) {
  test(`denied: ${what}`, () => assertDenied(answer, message))
}

for (const [what, answer] of [
  ['an unchanged object', update('IPAddressPool', 'web', { addresses: ['192.0.2.0/24'] }, web)],
  ['a pool beside others', create('IPAddressPool', { addresses: ['198.51.100.0/24'] }, web)],
  [
    'one address on other nodes',
    create(
      'BGPPeer',
      {
        ...PEER,
        peerAddress: '10.0.0.1',
        nodeSelectors: [{ matchLabels: { rack: '2' } }],
      },
      peer('r1', { nodeSelectors: [{ matchLabels: { rack: '1' } }] }),
      node('n1', { rack: '1' }),
      node('n2', { rack: '2' }),
    ),
  ],
  [
    'an edit of the object that defines the alias',
    update(
      'Community',
      'c',
      { communities: [{ name: 'a', value: '1:3' }] },
      community('c', { a: '1:2' }),
    ),
  ],
  ['an edit of a profile in use', update('BFDProfile', 'fast', {}, bfdProfile('fast'))],
  [
    'an edit beside another object with a problem',
    update(
      'L2Advertisement',
      'l2',
      { interfaces: ['eth0'] },
      l2Ad('l2'),
      web,
      pool('bad', ['192.0.2.0/25']),
    ),
  ],
  [
    'a legacy pool of BGP without advertisements',
    create(
      'L2Advertisement',
      {},
      legacyPool('old', { protocol: 'bgp', addresses: ['10.0.0.0/24'] }),
    ),
  ],
] as const) {
  test(`allowed: ${what}`, () => assert.deepEqual(answer, ALLOWED))
}

// A missing object may be created later, so the webhook warns and allows the write.
for (const [what, answer, warnings] of [
  [
    'a Secret',
    create('BGPPeer', { ...PEER, passwordSecret: { name: 'later' } }),
    [
      'spec.passwordSecret: Secret "later" with the key "password" does not exist in namespace metallb-system; create it',
    ],
  ],
  [
    'a key of a Secret',
    create(
      'BGPPeer',
      { ...PEER, passwordSecret: { name: 's' } },
      secret('s', { other: 'x' }, 'kubernetes.io/basic-auth'),
    ),
    ['spec.passwordSecret: Secret "s" has no key "password"'],
  ],
  [
    'a Secret of the right type',
    create('BGPPeer', { ...PEER, passwordSecret: { name: 's' } }, secret('s', { password: 'x' })),
    ['spec.passwordSecret: Secret "s" is of type "Opaque"; it must be kubernetes.io/basic-auth'],
  ],
  [
    'a BFD profile',
    create('BGPPeer', { ...PEER, bfdProfile: 'later' }),
    ['spec.bfdProfile: BFDProfile "later" does not exist in namespace metallb-system; create it'],
  ],
  [
    'an alias',
    create('BGPAdvertisement', { communities: ['later'] }),
    [
      'spec.communities[0]: invalid community format: "later" is neither a value nor the name of a known community; create a Community with this alias, or write A:B or large:A:B:C',
    ],
  ],
  [
    'an alias, in a legacy pool',
    create('AddressPool', {
      protocol: 'bgp',
      addresses: ['10.0.0.0/24'],
      bgpAdvertisements: [{ communities: ['1:1', 'later'] }],
    }),
    [
      'metallb.io v1beta1 AddressPool is deprecated, consider using IPAddressPool',
      'spec.bgpAdvertisements[0].communities[1]: invalid community format: "later" is neither a value nor the name of a known community; create a Community with this alias, or write A:B or large:A:B:C',
    ],
  ],
] as const) {
  test(`allowed with a warning: without ${what}`, () => {
    assert.deepEqual(answer, { ...ALLOWED, warnings })
  })
}

test('names that match nothing cause warnings, in a bounded number and length', () => {
  const { warnings, ...answer } = create('L2Advertisement', { ipAddressPools: ['wbe'] }, web)
  assert.deepEqual(answer, ALLOWED)
  assert.deepEqual(warnings, [
    'spec.ipAddressPools[0]: there is no pool "wbe"; did you mean "web"?',
  ])
  const many = Array.from({ length: 1000 }, (_, at) => `${'x'.repeat(300)}${at}`)
  const bounded = create('L2Advertisement', { ipAddressPools: many }, web).warnings!
  assert.equal(bounded.length, 20)
  assert.ok(bounded.every((text) => text.length <= 256))
})

test('a new pool may come before its advertisement', () => {
  const others = [web, l2Ad('web', { ipAddressPools: ['web'] })]
  assert.deepEqual(create('IPAddressPool', { addresses: ['198.51.100.0/24'] }, ...others), ALLOWED)
})

const DISABLE_MP = 'spec.disableMP is deprecated and has no effect; leave it out'

test('a deprecated field causes a warning, and all checks still run', () => {
  const spec = { ...PEER, disableMP: true }
  assert.deepEqual(create('BGPPeer', spec), { ...ALLOWED, warnings: [DISABLE_MP] })
  const wrong = create('BGPPeer', { ...spec, peerAddress: '10.0.0.1' }, peer('r1'))
  assertDenied(wrong, /already exists/)
  assert.deepEqual(wrong.warnings, [DISABLE_MP])
})

test('the warning about a deprecated version concerns the written version, not the converted one', () => {
  const object = written('BGPPeer', 'new', PEER)
  const requestKind = { group: 'metallb.io', version: 'v1beta1', kind: 'BGPPeer' }
  assert.deepEqual(answerTo(asked('CREATE', object, { requestKind })).warnings, [
    'v1beta1 is deprecated, please use v1beta2',
  ])
})

for (const [what, spec, message] of [
  [
    'a duration without a unit',
    { ...PEER, holdTime: '90' },
    /^spec\.holdTime: "90" is not a duration/,
  ],
  ['text for a number', { ...PEER, myASN: 'x' }, /^spec\.myASN: must be a number$/],
  ['a field that is required', { peerASN: 1 }, /^spec\.myASN: is required: a number/],
] as const) {
  test(`status 400 for ${what}`, () => assertDenied(create('BGPPeer', spec), message, 400))
}

test('a valid duration is allowed', () => {
  assert.deepEqual(create('BGPPeer', { ...PEER, holdTime: '90s' }), ALLOWED)
})

test('an update that changes neither spec nor labels is allowed, however wrong the object is', () => {
  const wrong = written('BGPPeer', 'r2', { ...PEER, peerAddress: '10.0.0.1' })
  const beside = contextOf(peer('r1'))
  const without = { ...wrong, metadata: { ...wrong.metadata, finalizers: [] } }
  const oldObject = { ...wrong, metadata: { ...wrong.metadata, finalizers: ['x'] } }
  assert.deepEqual(answerTo(asked('UPDATE', without, { oldObject }), beside), ALLOWED)
  const relabelled = { ...wrong, metadata: { ...wrong.metadata, labels: { a: 'b' } } }
  assertDenied(answerTo(asked('UPDATE', relabelled, { oldObject }), beside), /already exists/)
})

test('a new object is denied in favour of the one in service, even if its name and age come first', () => {
  const old = pool('zz', ['192.0.2.0/24'], { created: 100 })
  const objects = configObjects([old])
  const { accepted } = resolveConfig(objects)
  const object = written('IPAddressPool', 'aa', { addresses: ['192.0.2.0/24'] }, { created: 1 })
  assertDenied(answerTo(asked('CREATE', object), { objects, accepted }), /of pool "zz"/)
})

test('a user may correct an object that is already refused', () => {
  const bad = { kind: 'IPAddressPool', namespace: NAMESPACE, name: 'web' } as const
  const rejected = { ...bad, path: 'spec', code: 'wrong', message: 'wrong' }
  assert.deepEqual(
    update('IPAddressPool', 'web', { addresses: ['192.0.2.0/24'] }, rejected),
    ALLOWED,
  )
})

const remove = (name: string, namespace: string, ...beside: Given[]) =>
  answerTo(
    asked('DELETE', raw('BFDProfile', name, {}, { namespace }), { namespace }),
    contextOf(...beside),
  )
const users = [
  peer('r2', { bfdProfile: 'fast', peerAddress: '10.0.0.2' }),
  peer('r1', { bfdProfile: 'fast' }),
]

test('a BFD profile in use cannot be deleted; the answer names both objects', () => {
  assertDenied(
    remove('fast', NAMESPACE, ...users),
    /^failed to delete BFDProfile "fast": it is used by BGPPeer "r1"; "r2"; change or delete these peers first/,
  )
})

test('an unused BFD profile may be deleted, and one with the same name in another namespace', () => {
  assert.deepEqual(remove('slow', NAMESPACE, ...users), ALLOWED)
  assert.deepEqual(remove('fast', 'default', ...users), ALLOWED)
})

test('other kinds may be deleted at any time', () => {
  assert.deepEqual(answerTo(asked('DELETE', written('IPAddressPool', 'web', {}))), ALLOWED)
})

test('changes of a status are always allowed', () => {
  const object = written('IPAddressPool', 'web', { addresses: 'wrong' })
  assert.deepEqual(answerTo(asked('UPDATE', object, { subResource: 'status' })), ALLOWED)
})

for (const [what, kind] of [
  ['of another group', { group: 'apps', version: 'v1', kind: 'Deployment' }],
  ['that is a status', { group: 'metallb.io', version: 'v1beta1', kind: 'ServiceL2Status' }],
] as const) {
  test(`status 400 for a kind ${what}`, () => {
    const answer = answerTo(asked('CREATE', written('Community', 'x', {}), { kind }))
    assertDenied(answer, /^no rules for kind/, 400)
  })
}

test('the answer to an unknown version names the served ones', () => {
  const object = { ...written('BGPPeer', 'x', PEER), apiVersion: 'metallb.io/v9' }
  assertDenied(answerTo(asked('CREATE', object)), /it is served as metallb.io\/v1beta2\/BGPPeer/)
})

test('a review without a name is answered', () => {
  const { metadata: _none, ...object } = written('BGPPeer', 'x', PEER)
  const answer = answerTo({ ...asked('CREATE', written('BGPPeer', 'x', PEER)), object })
  assert.deepEqual(answer, ALLOWED)
})

test('a long list of problems is shortened', () => {
  const addresses = Array.from({ length: 500 }, (_, index) => `wrong-${index}`)
  const { status } = create('IPAddressPool', { addresses })
  assert.match(status?.message ?? '', /; and 480 more$/)
})

for (const [what, body, rejected] of [
  ['text', 'x', /^this is no AdmissionReview: must be an object with fields, not "x"$/],
  ['no request', REVIEW, /request: is required/],
  ['an older review', { ...REVIEW, apiVersion: 'admission.k8s.io/v1beta1' }, /apiVersion: must be/],
  [
    'no object',
    { ...REVIEW, request: { ...asked('CREATE', written('BGPPeer', 'x', PEER)), uid: 5 } },
    /request\.uid: must be text, not 5/,
  ],
] as const) {
  test(`a body that is no review: ${what}`, () => {
    const answer = reviewWrite(body, contextOf())
    assert.ok('rejected' in answer)
    assert.match(answer.rejected, rejected)
  })
}

test('status 400 for a write without its object', () => {
  const request = { ...asked('CREATE', written('BGPPeer', 'x', PEER)), object: null }
  assertDenied(answerTo(request), /^object: is required/, 400)
})

test('an answer never contains a password', () => {
  const spec = { ...PEER, password: 'hunter2 hunter2' }
  assert.doesNotMatch(JSON.stringify(create('BGPPeer', spec)), /hunter2/)
  const beside = [basicAuth('s', 'hunter2\n')]
  const held = create('BGPPeer', { ...PEER, passwordSecret: { name: 's' } }, ...beside)
  assert.doesNotMatch(JSON.stringify(held), /hunter2/)
  assert.match(held.warnings?.[0] ?? '', /it ends with a line break/)
})

test('a review does not change the object', () => {
  const object = build('BGPPeer', 'new', { spec: PEER })
  const before = structuredClone({ ...object, spec: { ...object.spec, password: undefined } })
  const beside = contextOf(object)
  answerTo(asked('UPDATE', written('BGPPeer', 'new', { ...PEER, bfdProfile: 'later' })), beside)
  const after = { ...object, spec: { ...object.spec, password: undefined } }
  assert.deepEqual(structuredClone(after), before)
  assert.deepEqual(beside.objects.BGPPeer, [object])
})

test('both writes that move a range to another pool say what to do', () => {
  const old = pool('old', ['192.0.2.0/24'])
  const early = create('IPAddressPool', { addresses: ['192.0.2.0/25'] }, old)
  assertDenied(early, /overlaps/)
  assert.match(early.warnings?.join() ?? '', /remove them from their present pool first/)
})

test('a confirmed edit or a deletion of a pool has a warning that names the Services which would lose an address', () => {
  const annotations = { 'metallb.io/ip-allocated-from-pool': 'web' }
  const users = [1, 2, 3, 4, 5, 6, 200].map((at) =>
    service(`s${at}`, {}, { ips: [`192.0.2.${at}`], annotations }),
  )
  const given = [web, pool('spare', ['198.51.100.0/24']), ...users, service('waiting')]
  const context = { ...contextOf(...given), world: world(given) }
  const answer = (operation: Operation, name: string, spec: Fields = {}) => {
    const request = asked(operation, written('IPAddressPool', name, spec))
    const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    const change = changeOfWorld(context, validWriteIn(body, context.objects)!)
    const warnings = change ? runAtOnce(warningsOnLosses(change, NO_CLUSTER_FACTS, READER)) : []
    return { ...answerTo(request, context), ...(warnings.length > 0 && { warnings }) }
  }
  const warning = (text: string) => ({ ...ALLOWED, warnings: [text] })
  assert.deepEqual(
    answer('UPDATE', 'web', { addresses: ['192.0.2.0/25'] }),
    warning('1 Service would lose an address after the grace period: default/s200'),
  )
  const all = warning(
    '7 Services would lose an address after the grace period: default/s1, default/s2, default/s200, default/s3, default/s4 and 2 more',
  )
  assert.deepEqual(answer('DELETE', 'web'), all)
  assert.deepEqual(
    answer('UPDATE', 'web', {
      addresses: ['192.0.2.0/24'],
      serviceAllocation: { namespaces: ['shop'] },
    }),
    all,
  )
  assert.deepEqual(answer('DELETE', 'spare'), ALLOWED)
  assert.deepEqual(
    answer('UPDATE', 'web', { addresses: ['192.0.2.128-192.0.3.9', '192.0.2.0/25'] }),
    ALLOWED,
  )
  const reservations = [{ addresses: ['192.0.2.1'], namespace: 'default', serviceName: 's2' }]
  assert.deepEqual(
    answer('UPDATE', 'web', { addresses: ['192.0.2.0/24'], disabled: true, reservations }),
    warning(
      '2 Services would keep an address against a reservation, unless the address is younger than the grace period: default/s1, default/s2',
    ),
  )
})

test('a raw text that breaks a rule is denied, and one that another object decides gives a warning', () => {
  const text = (rawConfig: string) => ({ raw: { rawConfig } })
  const cutting = create('FRRConfiguration', text('interface eth0\n shutdown'))
  assertDenied(cutting, /^spec\.raw\.rawConfig line 2: an interface/)
  const spec = text('router bgp\n neighbor 10.0.0.9 solo')
  const early = create('FRRConfiguration', spec, peer('tor'))
  assert.equal(early.allowed, true)
  assert.match(String(early.warnings), /^spec\.raw\.rawConfig line 2: no BGPPeer/)
  const own = build('FRRConfiguration', 'own', { spec })
  const moved = { ...PEER, peerAddress: '10.0.0.8' }
  const edit = update('BGPPeer', 'tor', moved, peer('tor', PEER), own)
  assert.equal(edit.allowed, true)
  assert.match(String(edit.warnings), /^FRRConfiguration metallb-system\/own .* line 2: no BGPPeer/)
  assert.deepEqual(update('BGPPeer', 'tor', moved, peer('tor', moved), own), ALLOWED)
})

test('an update may keep a field of a later version, and may not add one', () => {
  const poolWith = (fields: Fields) =>
    written('IPAddressPool', 'p', { addresses: ['192.0.2.0/24'], later: 1, ...fields })
  const edit = (fields: Fields) =>
    answerTo(asked('UPDATE', poolWith(fields), { oldObject: poolWith({}) }))
  const kept = edit({ autoAssign: false })
  assert.equal(kept.allowed, true)
  assert.match(kept.warnings?.join() ?? '', /^spec\.later: this version .* ignores it/)
  assertDenied(edit({ another: 1 }), /spec\.another: unknown field/)
  assertDenied(edit({ addresses: ['nonsense'] }), /spec\.addresses\[0\]/)
  assertDenied(answerTo(asked('CREATE', poolWith({}))), /^spec\.later: unknown field/)
})

const CHANGE = 'ferrule.dev/change'
const marked = (value?: string) => (value === undefined ? {} : { annotations: { [CHANGE]: value } })
const THE_WAY =
  /; to change several objects together, give the annotation ferrule.dev\/change a new value/

for (const [what, before, now, isAllowed] of [
  ['without the annotation', undefined, undefined, false],
  ['with the value of an earlier change', 'a', 'a', false],
  ['that adds the annotation', undefined, 'a', true],
  ['that changes its value', 'a', 'b', true],
  ['that removes it, as a rollback does', 'a', undefined, true],
] as const) {
  test(`an edit with a conflict is ${isAllowed ? 'allowed' : 'denied'}: one ${what}`, () => {
    const oldObject = written('BGPPeer', 'r2', PEER, marked(before))
    const object = written('BGPPeer', 'r2', { ...PEER, myASN: 64600 }, marked(now))
    const beside = contextOf(peer('r1'), peer('r2', PEER, marked(before)))
    const answer = answerTo(asked('UPDATE', object, { oldObject }), beside)
    if (!isAllowed) return assertDenied(answer, THE_WAY)
    assert.equal(answer.allowed, true)
    assert.match(
      answer.warnings!.join('\n'),
      /^BGPPeer "r2" conflicts with other objects; until they change too, the version accepted last stays in force\nspec.myASN: myASN 64600 differs/,
    )
  })
}

const createPool = (addresses: string[], meta: Fields, ...beside: Given[]) =>
  answerTo(
    asked('CREATE', written('IPAddressPool', 'new', { addresses }, meta)),
    contextOf(...beside),
  )

test('the annotation lets no error of the object itself pass, and no rejection of one names it', () => {
  for (const meta of [marked(), marked('a')]) {
    const answer = createPool(['10.0.0.0/24', '10.0.0.0/25'], meta, web)
    assertDenied(answer, /of the same pool; an address may be in one pool only$/)
    assert.equal(answer.warnings, undefined)
  }
})

test('a misspelt annotation gets a suggestion', () => {
  const answer = createPool(['192.0.2.0/24'], { annotations: { 'metallb.io/chnage': 'a' } }, web)
  assertDenied(answer, THE_WAY)
  assert.match(
    answer.warnings![0]!,
    /"metallb.io\/chnage" has no effect; did you mean "ferrule.dev\/change"\?$/,
  )
})

test('a pending object excuses only conflicts with itself, and the warning names it', () => {
  const beside = [
    pool('web', ['192.0.2.0/24'], marked('pending')),
    pool('lan', ['10.0.0.0/24'], marked('a')),
  ]
  assert.deepEqual(createPool(['192.0.2.0/24'], {}, ...beside).warnings?.slice(0, 2), [
    'IPAddressPool "new" conflicts with other objects; until they change too, it has no effect',
    'after the change, remove ferrule.dev/change=pending from IPAddressPool "web"',
  ])
  assertDenied(createPool(['192.0.2.0/24', '10.0.0.0/24'], {}, ...beside), /^spec.addresses\[1\]/)
})

test('a BFD profile in use may be deleted when it is pending, not because of an earlier change', () => {
  const isAllowed = (value: string) =>
    answerTo(asked('DELETE', written('BFDProfile', 'fast', {}, marked(value))), contextOf(...users))
      .allowed
  assert.deepEqual(['pending', 'a'].map(isAllowed), [true, false])
})

for (const [what, spec] of [
  ['a profile that comes later', { bfdProfile: 'plain' }],
  ['the deleted profile', { bfdProfile: 'echo' }],
  ['a conflict of its own', { myASN: 64600 }],
] as const) {
  test(`a deleted peer with echo mode rejects no advertisement, if its successor has ${what}`, () => {
    const rest = [pool('six', ['2001:db8::/120']), peer('r2', PEER)]
    const deleted = [
      peer('r1', { bfdProfile: 'echo' }, { uid: '1' }),
      bfdProfile('echo', { echoMode: true }),
    ]
    const before = resolveConfig(configObjects([...rest, ...deleted])).accepted
    const objects = configObjects([...rest, peer('r1', spec, { uid: '2' })])
    const { accepted } = resolveConfig(objects, before)
    const answer = answerTo(asked('CREATE', written('BGPAdvertisement', 'all', {})), {
      objects,
      accepted,
    })
    assert.equal(answer.allowed, true)
    assert.match(String(answer.warnings), /it has no effect.*uses echo mode/)
  })
}

test('a peer whose Secret was deleted still rejects its twin', () => {
  const r1 = peer('r1', { ...PEER, passwordSecret: { name: 's' } })
  const { accepted } = resolveConfig(configObjects([r1, basicAuth('s', 'word')]))
  const context = { ...contextOf(r1), accepted }
  assertDenied(
    answerTo(asked('CREATE', written('BGPPeer', 'twin', PEER)), context),
    /already exists/,
  )
})

const EXTERNAL = { externalIPs: ['198.51.100.9'] }
for (const [title, spec, fields] of [
  ['accepts its externalIPs', EXTERNAL, { acceptExternalIPs: true }],
  ['names its class', { loadBalancerClass: 'other' }, { extraClasses: ['other'] }],
] as const) {
  test(`a warning names a Service that leaves its pool because another pool ${title}`, () => {
    const annotations = { 'metallb.io/ip-allocated-from-pool': 'web' }
    const addresses = ['198.51.100.0/24']
    const moved = service('moved', spec, { ips: ['192.0.2.1'], annotations })
    const given = [web, pool('spare', addresses), moved]
    const context = { ...contextOf(...given), world: world(given) }
    const request = asked('UPDATE', written('IPAddressPool', 'spare', { addresses, ...fields }))
    const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    const change = changeOfWorld(context, validWriteIn(body, context.objects)!)
    assert.deepEqual(change && runAtOnce(warningsOnLosses(change, NO_CLUSTER_FACTS, READER)), [
      '1 Service would lose an address after the grace period: default/moved',
    ])
  })
}

test('a warning names a Service whose route goes to the sharers that localSharing lets in', () => {
  const addresses = ['192.0.2.1/32']
  const pods = { old: 'n1', b: 'n2', c: 'n2' }
  const sharers = Object.entries(pods).flatMap(([name, nodeName], at) => {
    const spec = { externalTrafficPolicy: 'Local', selector: { name }, ports: [80 + at] }
    const held = name === 'old' && { 'metallb.io/ip-allocated-from-pool': 'one' }
    const annotations = { 'metallb.io/allow-shared-ip': 'key', ...held }
    return [
      service(name, spec, { ips: held ? ['192.0.2.1'] : [], annotations }),
      slice(name, [{ nodeName, addresses: [`10.1.0.${at}`] }]),
    ]
  })
  const router = peer('tor', { myASN: 64500, peerASN: 64501, peerAddress: '10.0.0.1' })
  const given = [pool('one', addresses), bgpAd('all'), router, node('n1'), node('n2'), ...sharers]
  const context = { ...contextOf(...given), world: world(given) }
  const request = asked(
    'UPDATE',
    written('IPAddressPool', 'one', { addresses, localSharing: true }),
  )
  const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
  const change = changeOfWorld(context, validWriteIn(body, context.objects)!)!
  const facts = { ...NO_CLUSTER_FACTS, slicesOf: (key: string) => context.world.slices.get(key) }
  assert.match(
    runAtOnce(warningsOnLosses(change, facts, READER)).join('\n'),
    /^1 Service would lose the last BGP route, .*: default\/old$/,
  )
})

test('a write may have null for its annotations and labels, as after a server-side apply', () => {
  const meta = { annotations: null, labels: null }
  const object = written('IPAddressPool', 'web', { addresses: ['192.0.2.0/24'] }, meta)
  assert.deepEqual(answerTo(asked('CREATE', object)), ALLOWED)
})
