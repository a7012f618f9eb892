import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bfdProfile,
  bgpAd,
  build,
  extras,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { numberClasses } from '../../render/classes.ts'
import type { LineOwner } from '../../render/origins.ts'
import { renderFrrConf, traceFrrConf } from '../../render/templates.ts'
import { originOf } from './blame.ts'

const LONG = 'a-profile-with-a-name-of-more-than-sixty-three-characters-is-renamed'
const BLUE = { vrf: 'blue', routerID: '10.0.0.9' }
const given = world([
  node('n1'),
  peer('tor', { peerAddress: '10.0.0.1', password: 'hush', bfdProfile: LONG }),
  peer('other', { peerAddress: '10.0.0.11', dualStackAddressFamily: true }),
  peer('red-tor', { peerAddress: '10.0.0.1', vrf: 'red' }),
  peer('blue-1', { peerAddress: '10.0.0.1', ...BLUE }),
  peer('blue-2', { peerAddress: '10.0.0.2', ...BLUE }),
  bfdProfile(LONG, { receiveInterval: 100 }),
  bfdProfile('fast', { receiveInterval: 50 }),
  pool('p', ['192.0.2.0/24']),
  bgpAd('a', { communities: ['64500:1'] }),
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  extras(`router bgp 64500
  neighbor 10.0.0.1   maximum-prefix 5
  neighbor 10.0.0.11 password hush`),
])
const { frr: model } = planSpeaker({ ...given, node: 'n1', hostname: 'n1', ...PLAN_FLAGS })
const numbers = numberClasses(model)

const ROUTER = 'router bgp 64500'
const V4 = 'address-family ipv4 unicast'
const { key } = model.routers[0]!.networks[0]!.class
const MAP = `svc-${key}`
const CLAUSE = `route-map 10.0.0.1-out permit ${numbers.get(key)! * 10}`
const [PROFILE = ''] = /a-profile-\S+/.exec(renderFrrConf(model, numbers)) ?? []

type Origin = ReturnType<typeof originOf>
const originsOf =
  (kind: LineOwner['kind']) =>
  (field: string, ...names: string[]): Origin => ({ kind, names, parts: [], field })
const peers = originsOf('BGPPeer')
const profiles = originsOf('BFDProfile')
const ads = (field: string) => originsOf('BGPAdvertisement')(field, 'a')
const EXTRAS = originsOf('ConfigMap')('', 'bgpextras')

for (const [name, context, line, expected] of [
  ['a line of a neighbour', [ROUTER], 'neighbor 10.0.0.1 timers 10 30', peers('holdTime', 'tor')],
  ['its password', [ROUTER], 'neighbor 10.0.0.1 password hush', peers('password', 'tor')],
  [
    'the same address in a VRF',
    [`${ROUTER} vrf red`],
    'neighbor 10.0.0.1 timers connect 5',
    peers('connectTime', 'red-tor'),
  ],
  ['a line of an address family', [ROUTER, V4], 'neighbor 10.0.0.1 activate', peers('', 'tor')],
  ['an address family', [ROUTER], 'address-family ipv6 unicast', peers('', 'other')],
  ['an inbound route-map', [], 'route-map 10.0.0.1-in deny 20', peers('', 'tor')],
  ['the end of an outbound one', [], 'route-map 10.0.0.1-red-out deny 65000', peers('', 'red-tor')],
  ['a clause', [], CLAUSE, ads('')],
  ['a community', [CLAUSE], 'set community 64500:1 additive', ads('communities')],
  [
    'the map of a route class',
    [`route-map ${MAP} permit 1`],
    `set tag ${numbers.get(key)}`,
    ads(''),
  ],
  [
    'a network',
    [ROUTER, V4],
    `network 192.0.2.1/32 route-map ${MAP}`,
    originsOf('route')('', '192.0.2.1/32'),
  ],
  [
    'a line of a BFD profile',
    ['bfd', `profile ${PROFILE}`],
    'receive-interval 100',
    profiles('receiveInterval', LONG),
  ],
  ['a BFD profile', ['bfd'], 'profile fast', profiles('', 'fast')],
  ['all BFD profiles', [], 'bfd', profiles('', LONG, 'fast')],
  ['a router', [], `${ROUTER} vrf red`, peers('myASN', 'red-tor')],
  [
    'a router ID',
    [`${ROUTER} vrf blue`],
    'bgp router-id 10.0.0.9',
    peers('routerID', 'blue-1', 'blue-2'),
  ],
  [
    'a line that keeps routes from peers',
    [`${ROUTER} vrf blue`],
    'no bgp default ipv4-unicast',
    peers('', 'blue-1', 'blue-2'),
  ],
  ['a line that FRR can do without', [ROUTER], 'coalesce-time 10', 'template'],
  ['a line of the file', [], 'bgp route-map delay-timer 0', 'template'],
  ['a removal', [ROUTER], 'no neighbor 10.0.0.7', 'absent'],
] as [string, string[], string, Origin][]) {
  test(`finds the origin of a rejected line: ${name}`, () =>
    assert.deepEqual(originOf({ context, line }, traceFrrConf(model, numbers)), expected))
}

test('a line of raw text has its object as its origin, and its number in that text', () => {
  const rejected = { context: [], line: '', rawAt: 3 }
  assert.deepEqual(
    originOf(rejected, traceFrrConf(model, numbers)),
    Object.assign({ line: 3 }, EXTRAS),
  )
})

test('a line that only a FRRConfiguration asks for has that object as its origin', () => {
  const neighbor = {
    address: '10.0.0.1',
    asn: 64501,
    toReceive: { allowed: { mode: 'all' } },
    toAdvertise: { nextHop: { ipv4: '10.0.0.7' } },
  }
  const bgp = { routers: [{ asn: 64500, neighbors: [neighbor] }] }
  const joined = world([
    ...[node('n1'), peer('tor'), pool('p', ['192.0.2.0/24']), bgpAd('a')],
    service('web', {}, { ips: ['192.0.2.1'] }),
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
    build('FRRConfiguration', 'f', { spec: { bgp } }),
  ])
  const { frr: model } = planSpeaker({ ...joined, node: 'n1', hostname: 'n1', ...PLAN_FLAGS })
  const numbers = numberClasses(model)
  const [filter = ''] = /^ip prefix-list .* deny .*$/m.exec(renderFrrConf(model, numbers)) ?? []
  for (const reported of [
    { context: [], line: filter },
    { context: ['route-map 10.0.0.1-out permit 10'], line: 'set ip next-hop 10.0.0.7' },
  ]) {
    const expected = { kind: 'BGPPeer', names: ['tor'], parts: ['f'], field: '' }
    assert.deepEqual(originOf(reported, traceFrrConf(model, numbers)), expected, reported.line)
  }
})
