import assert from 'node:assert/strict'
import test from 'node:test'
import * as build from '../../test/support/objects/build.ts'
import { CHANGE } from '../api/annotations.ts'
import type { AnyObject } from '../api/kinds.ts'
import { refOf } from '../config/parse.ts'
import type { StateReport } from '../report/reported-states.ts'
import { planApply } from './plan.ts'
import { APPLIED_LABEL, type AppliedKind, type AppliedObject } from './steps.ts'

const object = (kind: AppliedKind, name: string, spec: object) =>
  build.raw(kind, name, { spec }) as AppliedObject
const pool = (name: string, addresses: string) =>
  object('IPAddressPool', name, { addresses: [addresses] })
const peer = (name: string, spec = {}) =>
  object('BGPPeer', name, { myASN: 64513, peerASN: 64512, peerAddress: '192.0.2.1', ...spec })
const applied = (raw: AppliedObject) => ({
  ...raw,
  metadata: { ...raw.metadata, labels: { [APPLIED_LABEL]: 'true' } },
})

const withMetadata = (raw: AppliedObject, more: object) => ({
  ...raw,
  metadata: { ...raw.metadata, ...more },
})

const WITH_SECRET = { passwordSecret: { name: 's' } }
const LAN = pool('lan', '198.51.100.0/28')
const SPARE = pool('spare', '203.0.113.0/28')
const L2 = object('L2Advertisement', 'all', {})
const BGP = object('BGPAdvertisement', 'all', {})
const web = build.service('web', {}, { ips: ['198.51.100.9'] })

function plan(
  stored: readonly AppliedObject[],
  given: readonly AppliedObject[],
  lbClass = '',
  more: readonly AnyObject[] = [],
  states: readonly StateReport[] = [],
) {
  const others = [web, ...more].map((object) => ({ ref: refOf(object), object }))
  const reports = { isLive: true, sessions: [], states }
  const cluster = { stored, others, unread: [], reports, prunes: true }
  const planned = planApply({ namespace: build.NAMESPACE, lbClass, now: 0, given, ...cluster })
  const harmful = planned.effects.filter(({ isHarmful }) => isHarmful)
  return {
    ...planned,
    losses: harmful.map(({ service, effect }) => ({ name: service, code: effect })),
  }
}

for (const [name, stored, given, steps, objections] of [
  [
    'an empty cluster',
    [],
    [L2, LAN],
    ['create IPAddressPool lan', 'create L2Advertisement all'],
    [],
  ],
  ['no change', [applied(LAN), applied(L2)], [LAN, L2], [], []],
  ['an object of another tool stays', [LAN, L2], [SPARE], ['create IPAddressPool spare'], []],
  ['an object of the same name is taken over', [LAN], [LAN], ['update IPAddressPool lan'], []],
  ['an unused pool goes', [LAN, SPARE].map(applied), [LAN], ['delete IPAddressPool spare'], []],
  [
    'a pool gets another name',
    [LAN, L2].map(applied),
    [pool('new', '198.51.100.0/24'), L2],
    ['create IPAddressPool new', 'delete IPAddressPool lan'],
    [],
  ],
  [
    'a peer goes before its profile',
    [object('BFDProfile', 'fast', {}), peer('r', { bfdProfile: 'fast' }), LAN].map(applied),
    [LAN],
    ['delete BGPPeer r', 'delete BFDProfile fast'],
    [],
  ],
  ['a pool in use is missing', [applied(LAN)], [SPARE], undefined, ['default/web changesAddress']],
  [
    'a pool in use shrinks',
    [applied(LAN)],
    [pool('lan', '198.51.100.0/29')],
    undefined,
    ['default/web changesAddress'],
  ],
  [
    'the last advertisement is missing',
    [LAN, L2].map(applied),
    [LAN],
    undefined,
    ['default/web losesAnswer'],
  ],
  [
    'the last peer is missing',
    [LAN, BGP, peer('r')].map(applied),
    [LAN, BGP],
    undefined,
    ['default/web losesRoute'],
  ],
  ['BGP replaces layer 2', [LAN, L2].map(applied), [LAN, BGP, peer('r')], undefined, []],
  [
    'a pool overlaps that of another tool',
    [LAN],
    [pool('more', '198.51.100.0/24')],
    undefined,
    ['more overlap'],
  ],
  [
    'a peer names a Secret',
    [],
    [peer('r', { passwordSecret: { name: 's' } })],
    ['create BGPPeer r'],
    [],
  ],
  [
    'a missing Secret hides no conflict',
    [],
    [peer('r'), peer('s', { ...WITH_SECRET, peerAddress: '192.0.2.2', myASN: 1 })],
    undefined,
    ['s asn-conflict'],
  ],
  [
    'a peer without its Secret replaces no other',
    [LAN, BGP, peer('r')].map(applied),
    [LAN, BGP, peer('s', WITH_SECRET)],
    undefined,
    ['default/web losesRoute'],
  ],
  [
    'a peer that waits for its Secret keeps its last version',
    [LAN, BGP, peer('r')].map(applied),
    [LAN, BGP, peer('r', WITH_SECRET)],
    ['update BGPPeer r'],
    [],
  ],
  [
    'an object whose label is false stays',
    [applied(LAN), withMetadata(SPARE, { labels: { [APPLIED_LABEL]: 'false' } })],
    [LAN],
    [],
    [],
  ],
  [
    'an object that is being deleted must be created again',
    [withMetadata(applied(LAN), { deletionTimestamp: '2026-01-01T00:00:00Z' })],
    [LAN],
    ['create IPAddressPool lan'],
    [],
  ],
  ['no object at all', [applied(LAN)], [], [], []],
  [
    'a mistake of another tool',
    [LAN, pool('wrong', '198.51.100.0/24')],
    [SPARE],
    ['create IPAddressPool spare'],
    [],
  ],
] as const) {
  test(`apply: ${name}`, () => {
    const planned = plan(stored, given)
    const found = [...planned.problems, ...planned.losses].map(
      ({ name, code }) => `${name} ${code}`,
    )
    assert.deepEqual(found, objections)
    if (!steps) return
    assert.deepEqual(
      planned.steps.map(({ verb, object }) => `${verb} ${object.kind} ${object.metadata.name}`),
      steps,
    )
  })
}

test('apply: a profile that another peer needs must stay', () => {
  const stored = [applied(object('BFDProfile', 'fast', {})), peer('r', { bfdProfile: 'fast' })]
  assert.deepEqual(
    plan(stored, [LAN]).problems.map(({ path }) => path),
    ['spec.bfdProfile'],
  )
})

test('apply: the neighbor of an FRRConfiguration does not replace the last peer', () => {
  const routers = [{ asn: 64513, neighbors: [{ address: '192.0.2.2', asn: 64512 }] }]
  const other = build.raw('FRRConfiguration', 'other', { spec: { bgp: { routers } } })
  const stored = [LAN, BGP, peer('r')].map(applied)
  assert.deepEqual(
    plan(stored, [LAN, BGP], '', [other as AnyObject]).losses.map(({ code }) => code),
    ['losesRoute'],
  )
})

test('apply: a Service of another class loses nothing', () => {
  assert.deepEqual(plan([applied(LAN)], [SPARE], 'other').losses, [])
})

test('apply: an update replaces the spec, and keeps the labels and the version', () => {
  const metadata = { ...LAN.metadata, labels: { zone: 'a' }, resourceVersion: '7' }
  const spec = { addresses: ['198.51.100.0/28'], autoAssign: false }
  const { object } = plan([{ ...LAN, metadata, spec }], [LAN]).steps[0]!
  assert.deepEqual(object.spec, LAN.spec)
  assert.partialDeepStrictEqual(object.metadata, metadata)
  assert.ok(object.metadata.annotations?.[CHANGE])
})

for (const field of ['labels', 'annotations'] as const) {
  test(`apply: ${field} go when the file loses them, and those of other tools stay`, () => {
    const given = withMetadata(LAN, { [field]: { own: 'a' } })
    const { object } = plan([withMetadata(LAN, { [field]: { other: 'b' } })], [given]).steps[0]!
    assert.partialDeepStrictEqual(object.metadata[field], { own: 'a', other: 'b' })
    assert.deepEqual(plan([object], [given]).steps, [])
    const { own, other } = plan([object], [LAN]).steps[0]!.object.metadata[field]!
    assert.deepEqual({ own, other }, { own: undefined, other: 'b' })
  })
}

const HOSTS = { hosts: ['0.0.0.1-0.0.0.15'] }
const relative = (nodeNetwork: object) => object('IPAddressPool', 'lan', { nodeNetwork })
const PLACED = {
  ...relative(HOSTS),
  status: { nodeNetworks: [{ family: 4, network: '198.51.100.0/24' }] },
}

for (const [name, stored, nodeNetwork, codes] of [
  ['a first nodeNetwork', LAN, HOSTS, ['unknown-network']],
  ['another IP family', PLACED, { hosts: [...HOSTS.hosts, '::1-::f'] }, ['unknown-network']],
  ['another limit', PLACED, { ...HOSTS, within: ['10.0.0.0/8'] }, ['unknown-network']],
  ['other hosts in a known network', PLACED, { hosts: ['0.0.0.1-0.0.0.99'] }, []],
] as const) {
  test(`apply: the warnings on ${name}`, () => {
    const { warnings } = plan([applied(stored)], [relative(nodeNetwork)])
    assert.deepEqual(
      warnings.map(({ code }) => code),
      codes,
    )
  })
}

test('apply: a pool that would move to another network takes addresses', () => {
  const networks = [{ interface: 'eth1', network: '10.2.0.0/24' }]
  const states = [{ metadata: { name: 'n1' }, status: { node: 'n1', networks } }]
  const lossesWithin = (range: string) =>
    plan([PLACED], [relative({ ...HOSTS, within: [range] })], '', [], states).losses
  assert.deepEqual(lossesWithin('10.2.0.0/16'), [{ name: 'default/web', code: 'changesAddress' }])
  assert.deepEqual(lossesWithin('10.3.0.0/16'), [])
})
