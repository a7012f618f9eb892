import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  build,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  world,
} from '../../../test/support/objects/build.ts'
import { planController, withAddressesGiven } from '../../reconciler/controller/plan.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { CLASS_MAX, classesOf } from '../../render/classes.ts'
import { readStates, type StateReport } from '../reported-states.ts'
import { serviceEvents } from '../service-events.ts'
import { mergeRemarks, printRemark, remarksOnSetUp } from './set-up.ts'

const N1 = node('n1', {}, { addresses: [{ type: 'InternalIP', address: '192.0.2.11' }] })
const REPORTED = { subnets: ['192.0.2.0/25'], gateways: ['192.0.2.1'] }
const WEB = service('web')
const lan = (spec: Parameters<typeof pool>[1], web = WEB) => [N1, pool('p', spec), l2Ad('all'), web]
const holding = (address: string) => service('web', {}, { ips: [address] })
const routed = (addresses: string, ad = {}) => [
  N1,
  pool('p', [addresses]),
  bgpAd('all', ad),
  peer('r1'),
]
const annotated = (key: string, name = 'web') => service(name, {}, { annotations: { [key]: 'x' } })
const endpoints = (name: string, ports: unknown = undefined) =>
  build(
    'EndpointSlice',
    name,
    { ports, endpoints: [{ addresses: ['10.1.0.1'], nodeName: 'n1' }] },
    { labels: { 'kubernetes.io/service-name': name } },
  )
const NAMED = service('web', { ports: [{ name: 'a', port: 80, targetPort: 'htpp' }] })
const reserving = (serviceName: string) =>
  pool('p', {
    addresses: ['10.9.0.0/24'],
    reservations: [{ namespace: 'default', serviceName, addresses: ['10.9.0.7'] }],
  })

const ofClass = (annotations: Record<string, string>, ...ips: string[]) => [
  ...routed('10.9.0.0/24'),
  service('web', { loadBalancerClass: 'example.com/other' }, { annotations, ips }),
]
const asking = (address: string) => ({ 'metallb.io/loadBalancerIPs': address })
const OF_POOL = { 'metallb.io/address-pool': 'p' }

function remarksOn(given: readonly Given[], status?: StateReport['status']) {
  const made = world(given)
  const states = readStates(status ? [{ metadata: { name: 'speaker-n1' }, status }] : [])
  return remarksOnSetUp(made, { decisions: planController(made).decisions, states })
}

/** Each remark as `severity code: the Services that it concerns`. */
const ROWS: [string, Given[], StateReport['status'], string[], RegExp?][] = [
  [
    'a Service of another class shows the address that it asks for',
    ofClass(asking('10.9.0.7'), '10.9.0.7'),
    REPORTED,
    ['warning other-class: default/web'],
    /10.9.0.7 of pool "p".*"example.com\/other"/,
  ],
  [
    'it names only the pool',
    ofClass(OF_POOL, '10.9.0.7'),
    REPORTED,
    ['warning other-class: default/web'],
  ],
  ['it still waits', ofClass(asking('10.9.0.7')), REPORTED, ['note other-class: default/web']],
  ['it asks a second installation', ofClass(asking('10.8.0.7'), '10.8.0.7'), REPORTED, []],
  ['that one has a pool of the same name', ofClass(OF_POOL, '10.8.0.7'), REPORTED, []],
  ['it has no annotation of Ferrule', ofClass({}, '10.9.0.7'), REPORTED, []],
  [
    'an AddressPool',
    [build('AddressPool', 'old', { spec: { protocol: 'bgp', addresses: ['10.9.0.0/24'] } })],
    REPORTED,
    ['note deprecated-kind: '],
  ],
  ['a pool in the LAN', lan(['192.0.2.64-192.0.2.99']), REPORTED, []],
  ['a routed pool', [...routed('10.9.0.0/24'), WEB], REPORTED, []],
  [
    'a Service that keeps the address of a node',
    lan(['192.0.2.11-192.0.2.20'], holding('192.0.2.11')),
    REPORTED,
    ['warning pool-has-node: default/web'],
    /192.0.2.11 \(node n1\)/,
  ],
  ['no Service has that address yet', lan(['192.0.2.10-192.0.2.20']), REPORTED, []],
  [
    'only the address of a node',
    lan(['192.0.2.11/32']),
    REPORTED,
    ['note pool-has-node: default/web'],
  ],
  [
    'the gateway',
    lan(['192.0.2.1-192.0.2.5'], holding('192.0.2.1')),
    REPORTED,
    ['warning pool-has-router: default/web'],
    /default gateway/,
  ],
  [
    'a BGP router',
    [...routed('10.0.0.0/24'), holding('10.0.0.1')],
    undefined,
    ['warning pool-has-router: default/web'],
    /BGPPeer r1/,
  ],
  [
    'the broadcast address',
    lan(['192.0.2.120/29'], holding('192.0.2.127')),
    REPORTED,
    ['warning pool-has-broadcast: default/web'],
    /192.0.2.127 \(the broadcast address of 192.0.2.0\/25/,
  ],
  [
    'a /30 has one',
    lan(['192.0.2.23/32']),
    { subnets: ['192.0.2.20/30'] },
    ['note pool-has-broadcast: default/web'],
  ],
  ['a /31 has none', lan(['192.0.2.21/32']), { subnets: ['192.0.2.20/31'] }, []],
  [
    'layer 2 outside the subnet',
    lan(['192.0.2.200-192.0.2.209']),
    REPORTED,
    ['note pool-outside-subnet: default/web'],
  ],
  [
    'the same in files',
    lan(['192.168.1.240-192.168.1.250']),
    undefined,
    ['note pool-outside-subnet: default/web'],
    /is probably outside/,
  ],
  ['files do not show the IPv6 subnets', lan(['2001:db8::/120']), undefined, []],
  [
    'BGP brings such a pool to the node',
    [...routed('10.9.0.0/24'), l2Ad('all'), WEB],
    REPORTED,
    [],
  ],
  [
    'BGP alone inside the subnet',
    [...routed('192.0.2.64/28'), WEB],
    REPORTED,
    ['note pool-inside-subnet: default/web'],
  ],
  [
    'IPv6 without such a peer',
    [...routed('2001:db8::/120'), service('web', { clusterIPs: ['fd00::1'] })],
    undefined,
    ['warning no-peer-of-family: '],
  ],
  [
    'a misspelt name',
    [annotated('metallb.universe.tf/loadBalancerIP')],
    undefined,
    ['warning unknown-annotation: default/web'],
    /did you mean "metallb.io\/loadBalancerIPs"/,
  ],
  [
    'the other prefix',
    [annotated('metallb.io/address-count')],
    undefined,
    ['warning unknown-annotation: default/web'],
    /did you mean "ferrule.dev\/address-count"/,
  ],
  [
    'a misspelt prefix',
    [annotated('metalb.io/address-pool')],
    undefined,
    ['warning unknown-annotation: default/web'],
    /did you mean "metallb.io\/address-pool"/,
  ],
  [
    'an annotation of another program',
    [annotated('metallb.example.com/address-pol')],
    undefined,
    [],
  ],
  [
    'a targetPort that no Pod has',
    [NAMED, endpoints('web', null)],
    undefined,
    ['warning unknown-target-port: default/web'],
    /"htpp"/,
  ],
  ['a Pod has it', [NAMED, endpoints('web', [{ name: 'a', port: 8080 }])], undefined, []],
  ['a slice in a folder leaves its ports out', [NAMED, endpoints('web')], undefined, []],
  [
    'a misspelt reservation',
    [reserving('wep'), WEB],
    undefined,
    ['note unknown-name: default/web'],
    /did you mean "web"/,
  ],
  ['a reservation for a Service to come', [reserving('database'), WEB], undefined, []],
  [
    'a blocked reservation',
    [reserving('web'), WEB, service('old', {}, { ips: ['10.9.0.7'] })],
    undefined,
    ['warning reservation-mismatch: default/old,default/web'],
  ],
  [
    'the drain label with the value false',
    [node('n1', { 'ferrule.dev/drain': 'false' })],
    undefined,
    [],
  ],
  [
    'a drain with the value no',
    [node('n1', { 'ferrule.dev/drain': 'no' })],
    undefined,
    ['warning drain-label: '],
  ],
]

for (const [what, given, status, expected, words = /^/] of ROWS) {
  test(`remarks: ${what}`, () => {
    const found = remarksOn(given, status)
    assert.deepEqual(
      found.map(({ severity, code, services = [] }) => `${severity} ${code}: ${services}`),
      expected,
    )
    assert.match(found.map(printRemark).join(), words)
  })
}

test('one misspelt annotation on many Services is one remark, and an event for each', () => {
  const given = ['a', 'b', 'c'].map((name) => annotated('metallb.io/adress-pool', name))
  assert.deepEqual(mergeRemarks(remarksOn(given)).map(printRemark), [
    'warning: Service default/a metadata.annotations: unknown annotation "metallb.io/adress-pool" has no effect; did you mean "metallb.io/address-pool"? (the same for 2 more Services: default/b, default/c)',
  ])
  const events = serviceEvents(undefined, planController(world(given)))
  assert.equal(events.filter(({ reason }) => reason === 'UnknownAnnotation').length, 3)
})

test('a holder that is being deleted is named as such, to itself and to its successor', () => {
  const wants = { loadBalancerIP: '10.9.0.7' }
  const holder = service('old', wants, { ips: ['10.9.0.7'] })
  const old = {
    ...holder,
    metadata: { ...holder.metadata, deletionTimestamp: '2026-02-01T00:00:00Z' },
  }
  const given = [pool('p', ['10.9.0.0/24']), old, service('new', wants)]
  assert.match(
    remarksOn(given).map(printRemark).join(),
    /^note: Service default\/old: is being deleted/,
  )
  assert.match(
    planController(world(given)).decisions[0]!.sentence!,
    /by default\/old: .* waits for a finalizer/,
  )
})

test('too many sets of route attributes are a warning, and a speaker leaves only the surplus out', () => {
  const bits = Array.from({ length: 13 }, (_, bit) => bit)
  const ads = bits.map((bit) =>
    bgpAd(`a${bit}`, {
      communities: [`1:${bit}`],
      serviceSelectors: [{ matchLabels: { [`b${bit}`]: '1' } }],
    }),
  )
  const services = Array.from({ length: CLASS_MAX + 2 }, (_, at) => {
    const labels = Object.fromEntries(bits.map((bit) => [`b${bit}`, String(((at + 1) >> bit) & 1)]))
    return [service(`s${at}`, {}, { labels }), endpoints(`s${at}`)]
  })
  const given = [N1, pool('p', ['10.9.0.0/16']), peer('r1'), ...ads, ...services.flat()]
  assert.deepEqual(
    remarksOn(given).map(({ code }) => code),
    ['too-many-route-classes'],
  )
  const made = world(given)
  const { frr, problems } = planSpeaker({
    ...withAddressesGiven(made, planController(made)),
    ...PLAN_FLAGS,
    node: 'n1',
    hostname: 'n1',
  })
  assert.equal(classesOf(frr).length, CLASS_MAX)
  assert.match(problems[0]!.message, /^2 routes are left out/)
})
