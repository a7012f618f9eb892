// Pools with `nodeNetwork`: which network they choose, and what their Services keep.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import {
  bgpAd,
  build,
  NAMESPACE,
  node,
  pool,
  service,
  world,
} from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { printProblem } from '../../config/problem.ts'
import { acceptedBefore, parseStored, storedObjectsOf } from '../../config/stored-objects.ts'
import { planController } from './plan.ts'

const [LAN, A, B, ULA] = ['192.0.2.0/24', '2001:db8:a::/64', '2001:db8:b::/64', 'fd00:1::/64']
const HOSTS = ['0.0.0.200-0.0.0.220', '::1000-::10ff']
const DUAL = { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'RequireDualStack' }
const NODES = ['n1', 'n2', 'n3']
const home = (network = {}, spec = {}) =>
  pool('home', { nodeNetwork: { hosts: HOSTS, ...network }, ...spec })
const onAll = (...networks: string[]) => Object.fromEntries(NODES.map((name) => [name, networks]))
const asks = (name: string, list: string, more = {}) =>
  service(name, DUAL, { annotations: { 'metallb.io/loadBalancerIPs': list, ...more } })
const lost = (name: string) =>
  node(name, {}, { conditions: [{ type: 'Ready', status: 'Unknown' }] })
const ipv6Of = (run: ControllerRun, name = 'home') =>
  run.pool(name).nodeNetworks!.find(({ family }) => family === 6)!

function started(first = home(), ...networks: string[]) {
  const run = new ControllerRun(first, ...NODES.map((name) => node(name))).withGracePeriod(10_000)
  run.report(onAll(LAN, ...networks))
  return run
}

for (const [title, reports, network, message, settings] of [
  ['all nodes have a new prefix', onAll(B), B, /^$/],
  ['two of three have it', { ...onAll(B), n3: [A] }, B, /^$/],
  ['one node has it', { ...onAll(A), n3: [B] }, A, /^$/],
  [
    'one node has it, and the others nothing',
    { n3: [B] },
    A,
    /b::\/64 \(eth0 of 1 node\).*nodeSelectors/,
  ],
  ['the nodes have different ones', { n1: [A], n2: [B], n3: [ULA] }, A, /more than half/],
  ['all have both', onAll(A, B), A, /a::\/64 .*b::\/64 .*nodeNetwork.within/],
  ['one of them has only the new one', { ...onAll(A, B), n3: [B] }, A, /within/],
  ['two new ones come', onAll(B, '2001:db8:c::/64'), A, /b::\/64 .*c::\/64 .*within/],
  ['two nodes are away', { n1: [A] }, A, /^$/],
  ['the router is away', onAll(), A, /no IPv6 network that fits/],
  ['a ULA prefix is beside it', onAll(A, ULA), A, /^$/],
  ['only a ULA prefix is left', onAll(ULA), A, /fd00:1::\/64.*within/],
  ['only a prefix on another interface is left', onAll(`wg0=${B}`), A, /wg0.*interface/],
  ['the new prefix is too small', onAll('2001:db8:b::/120'), A, /no IPv6 network that fits/],
  ['within chooses the second one', onAll(A, B), B, /^$/, { within: ['2001:db8:b::/48'] }],
  ['within chooses the ULA prefix', onAll(A, ULA), ULA, /^$/, { within: ['fd00::/8'] }],
  [
    'within has no such network',
    onAll(A),
    A,
    /no IPv6 network that fits/,
    { within: ['fd00::/8'] },
  ],
  ['within allows a ULA prefix, too', onAll(ULA), ULA, /^$/, { within: ['2000::/3', 'fd00::/8'] }],
  [
    'one of two selected nodes has it',
    { ...onAll(A), n3: [B] },
    A,
    /more than half of 2 nodes/,
    {
      nodeSelectors: ['n2', 'n3'].map((name) => ({
        matchLabels: { 'kubernetes.io/hostname': name },
      })),
    },
  ],
  ['interface chooses another one', onAll(A, `eth1=${B}`), B, /^$/, { interface: 'eth1' }],
  [
    'only the selected node counts',
    { ...onAll(A), n3: [B] },
    B,
    /^$/,
    { nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': 'n3' } }] },
  ],
] as [string, Record<string, string[]>, string, RegExp, object?][]) {
  test(`the network of a pool when ${title}`, () => {
    const run = started(home(), A)
    run.report(reports)
    run.apply(home(settings))
    for (const _ of ['running', 'restarted']) {
      assert.equal(ipv6Of(run).network, network)
      assert.match(ipv6Of(run).message ?? '', message)
      run.restart()
    }
  })
}

test('the old reports of lost nodes move no pool, and those nodes still count', () => {
  const run = started(home(), A)
  run.apply(lost('n1'), lost('n2'))
  run.report(onAll(B))
  assert.equal(ipv6Of(run).network, A)
  run.apply(node('n1'))
  assert.equal(ipv6Of(run).network, B)
})

test('a new pool does not guess between two prefixes, and IPv4 does not wait for it', () => {
  const run = started(home(), A, ULA)
  const prefer = service('prefer', { ...DUAL, ipFamilyPolicy: 'PreferDualStack' })
  assert.deepEqual(run.apply(prefer, asks('web', '0.0.0.210,::1005')), {
    prefer: '192.0.2.200 networkUnknown',
    web: 'networkUnknown',
  })
  const [warning] = run.snapshot.world(run.now).remarks!()
  assert.match(
    printProblem(warning!),
    /spec.nodeNetwork: the pool has no IPv6 network.*a::.*fd00:1::/,
  )
  assert.deepEqual(run.apply(home({ within: ['2000::/3'] })), {
    prefer: '192.0.2.200 2001:db8:a::1000',
    web: '192.0.2.210 2001:db8:a::1005',
  })
})

test('a restored pool keeps the addresses of its Services, and takes their network', () => {
  const ips = ['192.0.2.207', '2001:db8:b::1007']
  const web = service('web', DUAL, {
    ips,
    annotations: { 'metallb.io/ip-allocated-from-pool': 'home' },
  })
  const run = new ControllerRun(home(), web, ...NODES.map((name) => node(name)))
  assert.equal(run.after(60_000).web, ips.join(' '))
  assert.equal(run.report(onAll(LAN, A, B)).web, ips.join(' '))
  assert.equal(ipv6Of(run).network, B)
})

test("the addresses of another pool do not choose a new pool's network", () => {
  const run = new ControllerRun(
    pool('inner', ['fd00:1::5/128']),
    service('six', { clusterIPs: ['fd00::1'] }),
  )
  run.apply(home())
  run.report(onAll(A, ULA))
  assert.equal(ipv6Of(run).network, undefined)
})

test('no pool moves onto the addresses of another', () => {
  const run = started(home(), A)
  run.apply(pool('fixed', ['2001:db8:b::1080/128']))
  run.report(onAll(LAN, B))
  assert.equal(ipv6Of(run).network, A)
  assert.match(ipv6Of(run).message!, /would overlap with pool "fixed"/)
  run.apply(pool('twin', { nodeNetwork: { hosts: ['::1000/120'] } }))
  run.report(onAll(LAN, '2001:db8:c::/64'))
  assert.deepEqual(
    [ipv6Of(run).network, ipv6Of(run, 'twin').network],
    ['2001:db8:c::/64', undefined],
  )
  assert.deepEqual(run.snapshot.world(run.now).problems, [])
})

for (const [range, network] of [
  ['2001:db8:b::f00-2001:db8:b::fff', B],
  ['2001:db8:b::f00-2001:db8:b::1000', A],
  ['2001:db8:b::10ff-2001:db8:b::1200', A],
  ['2001:db8:b::1100-2001:db8:b::1200', B],
] as const) {
  test(`a pool with its own range ${range} ends in ${network}`, () => {
    const run = started(home({}, { addresses: [range] }), A)
    run.report(onAll(LAN, B))
    assert.equal(ipv6Of(run).network, network)
  })
}

test('the status names the former network, and only the interfaces of the present one', () => {
  const run = started(home(), A, `wg0=${ULA}`)
  run.apply(home({ within: [A] }))
  run.apply(home())
  run.report({ ...onAll(LAN, B, `wg0=${ULA}`), n1: [LAN, `eth1=${B}`] })
  assert.partialDeepStrictEqual(ipv6Of(run), { network: B, previous: A })
  assert.deepEqual(ipv6Of(run).interfaces, ['eth0', 'eth1'])
})

test('a pool does not move to a prefix that is too small for one of its ranges', () => {
  const run = started(home({ hosts: ['::1000-::10ff', '::1:0-::1:ff'] }), A)
  run.report(onAll('2001:db8:b::/112'))
  assert.equal(ipv6Of(run).network, A)
})

test('a restored Service keeps its address, and waits for the network for its second family', () => {
  const annotations = { 'metallb.io/ip-allocated-from-pool': 'home' }
  const run = new ControllerRun(home(), service('web', DUAL, { ips: ['192.0.2.207'], annotations }))
  assert.equal(run.pass().web, '192.0.2.207 networkUnknown')
  assert.equal(run.report(onAll(LAN, A)).web, '192.0.2.207 2001:db8:a::1000')
})

test('without Node objects, the nodes that report choose the network', () => {
  const run = new ControllerRun(home())
  run.report(onAll(LAN, A))
  assert.equal(ipv6Of(run).network, A)
})

test('a retained address follows the network, and waits there for its Service', () => {
  const run = started(home({}, { retainFor: '1h' }), A)
  const six = (name: string) => service(name, { clusterIPs: ['fd00::1'] })
  run.apply(six('web'))
  run.delete(six('web'))
  run.report(onAll(LAN, B))
  assert.deepEqual(
    run.pool('home').retained!.map(({ address }) => address),
    ['2001:db8:b::1000'],
  )
  assert.deepEqual(run.apply(six('other')), { other: '2001:db8:b::1001' })
  assert.equal(run.apply(six('web')).web, '2001:db8:b::1000')
})

test('a Service that follows the network reports the address that it loses, and no other', () => {
  const run = started(home(), A)
  run.apply(service('web', DUAL))
  const { services } = run.snapshot.world(run.now)
  assert.equal(run.decision('default/web').lost, undefined)
  run.report(onAll(LAN, B))
  const [decision] = planController({ ...run.snapshot.world(run.now), services }).decisions
  assert.deepEqual(
    [decision!.lost?.because, decision!.lost?.addresses],
    ['networkChanged', ['2001:db8:a::1000']],
  )
})

for (const [list, expected] of [
  ['::2005', 'addressNotInPool'],
  ['0.0.0.210,::1005', '192.0.2.210 2001:db8:a::1005'],
  ['10.9.0.1,::1005', '10.9.0.1 fd00:1::1005'],
] as const) {
  test(`beside a second pool with the same IPv6 hosts, ${list} gives ${expected}`, () => {
    const run = started(home({ within: [LAN, '2000::/3'] }), A, ULA)
    const nodeNetwork = { hosts: ['::1000/120'], within: ['fd00::/8'] }
    run.apply(
      pool('fixed', ['10.8.0.0/30']),
      pool('inner', { addresses: ['10.9.0.0/30'], nodeNetwork }),
    )
    const annotations = { 'metallb.io/loadBalancerIPs': list }
    const spec = list.includes(',') ? DUAL : { clusterIPs: ['fd00::1'] }
    assert.equal(run.apply(service('web', spec, { annotations })).web, expected)
  })
}

test('a pool follows the network while an invalid edit is rejected', () => {
  const run = started(home(), A)
  run.apply(asks('web', '0.0.0.210,::1005'))
  run.apply(home({ hosts: ['0.0.1.5-0.0.1.9'] }))
  assert.equal(run.report(onAll(LAN, B)).web, '192.0.2.210 2001:db8:b::1005')
  assert.match(
    run.snapshot.world(run.now).problems.map(printProblem).join(),
    /hosts\[0\].*does not fit/,
  )
})

test('a Service keeps its host part when one edit changes the network and removes IPv4', () => {
  const run = started(home({ within: [A] }), A, B)
  assert.equal(run.apply(service('web', DUAL)).web, '192.0.2.200 2001:db8:a::1000')
  run.apply(home({ hosts: ['::1000-::10ff'], within: [B] }))
  assert.equal(run.after(60_000).web, '2001:db8:b::1000 noSuchFamily')
})

test('a host part that two pools have needs the name of one', () => {
  const run = started(home({ within: ['2000::/3'] }), A, ULA)
  const six = (name: string, more = {}) =>
    service(
      name,
      { clusterIPs: ['fd00::1'] },
      { annotations: { 'metallb.io/loadBalancerIPs': '::1005', ...more } },
    )
  run.apply(six('old'))
  run.apply(pool('inner', { nodeNetwork: { hosts: ['::1000/120'], within: ['fd00::/8'] } }))
  assert.deepEqual(run.apply(six('vague'), six('named', { 'metallb.io/address-pool': 'inner' })), {
    named: 'fd00:1::1005',
    old: '2001:db8:a::1005',
    vague: 'invalidRequest',
  })
})

for (const [spec, expected, others = []] of [
  [{ nodeNetwork: { hosts: ['192.0.2.200/29'] } }, /hosts\[0\].*is no host part/],
  [{ nodeNetwork: { hosts: ['::1/120', '::5-::9'] } }, /hosts\[1\].*overlaps/],
  [
    {
      nodeNetwork: { hosts: HOSTS },
      reservations: [{ addresses: ['192.0.2.201'], namespace: 'a', serviceName: 'b' }],
    },
    /addresses\[0\].*write the host part/,
  ],
  [
    { nodeNetwork: { hosts: HOSTS } },
    /invalid aggregation length 24/,
    [bgpAd('wide', { aggregationLength: 24 })],
  ],
] as const) {
  test(`the pool is checked before it has a network: ${expected.source}`, () => {
    assert.match(
      world([pool('home', spec), ...others])
        .problems.map(printProblem)
        .join(),
      expected,
    )
  })
}

test("a node's file of accepted objects has the network", () => {
  const status = {
    nodeNetworks: [
      { family: 4, network: LAN },
      { family: 6, network: B, previous: A },
    ],
  }
  const { accepted, config } = world([
    build('IPAddressPool', 'home', { spec: { nodeNetwork: { hosts: HOSTS } }, status }),
  ])
  const stored = JSON.parse(JSON.stringify(storedObjectsOf(accepted, NAMESPACE)))
  const again = acceptedBefore(parseStored(stored, NAMESPACE), { namespace: NAMESPACE })
  assert.deepEqual(again.config.pools[0]!.networks, config.pools[0]!.networks)
  assert.equal(again.config.pools[0]!.blocks.length, 2)
})

const SERVICES = [
  service('any', DUAL),
  service('six', { clusterIPs: ['fd00::1'] }),
  service('reserved', DUAL),
  service('two', DUAL, { annotations: { 'ferrule.dev/address-count': '2' } }),
  asks('named', '0.0.0.210,::1010'),
  ...[25, 80].map((port) =>
    service(
      `shared-${port}`,
      { ...DUAL, ports: [port], externalTrafficPolicy: 'Local' },
      { annotations: { 'metallb.io/allow-shared-ip': 'k' } },
    ),
  ),
]
const reservations = [
  { addresses: ['0.0.0.219', '::1053'], namespace: 'default', serviceName: 'reserved' },
]
const SETTINGS = { reservations, retainFor: '1h', maxAddressesPerService: 2, localSharing: true }
const V4 = [LAN, '198.51.100.0/24']
const V6 = [A, B, '2001:db8:c::/64']

const anyNetworks = fc.tuple(fc.subarray(V4), fc.subarray([...V6, ULA])).map((both) => both.flat())
const anyStep = fc.oneof(
  fc
    .tuple(fc.constantFrom(...V4), fc.constantFrom(...V6))
    .map((all) => ({ reports: onAll(...all) })),
  fc.record({ reports: fc.record({ n1: anyNetworks, n2: anyNetworks, n3: anyNetworks }) }),
  fc.record({ toggled: fc.constantFrom(...SERVICES) }),
  fc.record({ waitMs: fc.constantFrom(1_000, 20_000) }),
  fc.constant({ restarts: true }),
)

test('with drawn networks, restarts and deletions, every Service has the host parts that it had first', async () => {
  const moves = new Set<string>()
  const partsOf = (text = '') => text.split(' ').map((at) => /[^.:]*$/.exec(at)![0])
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 25, size: 'max' }), (steps) => {
      const run = started(home({}, SETTINGS), A)
      const first = run.apply(...SERVICES)
      let reports = onAll(LAN, A)
      for (const [number, step] of steps.entries()) {
        const before = run.pool('home').nodeNetworks!.map(({ network }) => network!)
        if ('reports' in step) run.report((reports = step.reports))
        else if ('waitMs' in step) run.after(step.waitMs)
        else if ('restarts' in step) run.restart()
        else if (step.toggled.metadata.name in run.pass()) run.delete(step.toggled)
        else run.apply(service(`stranger-${number}`, { clusterIPs: ['fd00::1'] }), step.toggled)
        const networks = run.pool('home').nodeNetworks!.map(({ network }) => network!)
        for (const [at, network] of networks.entries()) {
          if (network === before[at]) continue
          const agreeing = Object.values(reports).filter(
            (all) => all.includes(network) && !all.includes(before[at]!),
          )
          assert.ok(agreeing.length >= 2 && network !== ULA, `${before[at]} → ${network}`)
          moves.add(network)
        }
        for (const [name, text] of Object.entries(run.pass()).filter(([name]) => name in first)) {
          assert.deepEqual(partsOf(text).sort(), partsOf(first[name]).sort(), name)
          const heads = networks.map((network) => network.replace(/0?\/\d+$/, ''))
          assert.ok(
            text.split(' ').every((at) => heads.some((head) => at.startsWith(head))),
            text,
          )
        }
      }
    }),
    { numRuns: Number(process.env.RUNS ?? runCount({ usual: 20, all: 150 })) },
  )
  assert.equal(moves.size, V4.length + V6.length)
})
