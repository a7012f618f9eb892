// Tests the report of a speaker about its node, with a kernel and a proxy that the test controls.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import {
  bgpAd,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { contains, prefix } from '../../net/prefix.ts'
import { openLog } from '../../program/log.ts'
import { BgpPlanner } from '../../reconciler/speaker/plan-bgp.ts'
import { DeliveryWatch } from './delivery-watch.ts'

interface Site {
  /** The first one that fits counts. */
  routes: Record<string, string>
  settings: Record<string, number>
  addresses: Record<string, string[]>
  proxy: number | undefined
  pod: string
  ad: ReturnType<typeof l2Ad | typeof bgpAd>
  vrf: string
}

const LAN = { '192.0.2.11/32': 'lo', '192.0.2.0/24': 'eth0' }
const USUAL: Site = {
  routes: { ...LAN, '0.0.0.0/0': 'eth0' },
  settings: {},
  addresses: { eth0: ['192.0.2.11/24'] },
  proxy: 200,
  pod: '10.244.0.9',
  ad: l2Ad('all'),
  vrf: 'default',
}

function open(changes: Partial<Site>) {
  const site = { ...USUAL, ...changes }
  const counters = new Map<string, number>()
  const objects = world([
    ...[pool('lan', ['192.0.2.64/28']), site.ad, node('n1')],
    peer('router', { peerAddress: '192.0.2.1' }),
    service('web', {}, { ips: ['192.0.2.64'] }),
    slice('web', [{ nodeName: 'n1', addresses: [site.pod] }]),
  ])
  const interfaces = Object.entries(site.addresses).map(([name, all]) => [
    name,
    all.map((cidr) => ({ cidr, address: cidr.split('/')[0]! })),
  ])
  const edge = {
    everyMs: 3_600_000,
    askProxy: async () => site.proxy,
    counters: () => new Map(counters),
    machine: () => ({ interfaces: Object.fromEntries(interfaces), vrfOf: () => site.vrf }),
    routeTo: (to: Parameters<typeof contains>[1]) =>
      Object.entries(site.routes).find(([text]) => contains(prefix(text), to))?.[1],
    gatewayTo: () => undefined,
    setting: (path: string) => site.settings[path],
  }
  const watch = new DeliveryWatch({ edge, log: openLog('none') }, () => {})
  const input = {
    world: objects,
    plan: new BgpPlanner().plan({ ...objects, ...PLAN_FLAGS, node: 'n1', hostname: 'n1' }),
    links: interfaces.map(([name], index) => {
      return { name: String(name), index, mac: '', arp: true, ndp: false }
    }),
  }
  /** An exclamation mark stands for a warning. */
  async function look(rising?: string): Promise<string[]> {
    if (rising) counters.set(rising, (counters.get(rising) ?? 0) + 1)
    await watch.look()
    return watch.of(input).faults.map(({ reason, isProven }) => reason + (isProven ? '!' : ''))
  }
  return { site, look, [Symbol.dispose]: () => watch[Symbol.dispose]() }
}

const NO_FORWARDING = { 'ipv4/conf/eth0/forwarding': 0 }
const CILIUM = { 'ipv4/conf/cilium_host/forwarding': 1 }
const SECOND_PORT = {
  addresses: { eth0: ['192.0.2.11/24'], eth1: ['10.0.0.11/24'] },
  routes: { ...LAN, '0.0.0.0/0': 'eth1' },
}
const BARE_PORT = {
  addresses: { eth0: ['10.0.0.11/24'], eth1: [] },
  routes: { '0.0.0.0/0': 'eth0' },
}
const FILTERED = 'TcpExtIPReversePathFilter'

// biome-ignore format: a table
const CASES: [what: string, Partial<Site>, expected: string[], rising?: string][] = [
  ['a usual node', {}, [], FILTERED],
  ['no forwarding beside kube-proxy', { settings: NO_FORWARDING }, ['NoForwarding!']],
  ['no forwarding beside Cilium', { settings: { ...NO_FORWARDING, ...CILIUM } }, ['NoForwarding']],
  ['no forwarding without a proxy', { settings: NO_FORWARDING, proxy: undefined }, ['NoForwarding']],
  ['no forwarding, and drops', { settings: NO_FORWARDING, proxy: undefined }, ['NoForwarding!'], 'IpInAddrErrors'],
  ['no forwarding for a Pod in the network of the node', { settings: NO_FORWARDING, pod: '192.0.2.11' }, []],
  ['no forwarding of an unused family', { settings: { 'ipv6/conf/all/forwarding': 0 } }, []],
  ['no forwarding on a node that no advertisement selects', { settings: NO_FORWARDING, ad: l2Ad('all', { nodeSelectors: [{ matchLabels: { a: 'b' } }] }) }, []],
  ['no default route', { routes: LAN }, ['NoWayBack']],
  ['no default route, and drops', { routes: LAN }, ['NoWayBack!'], 'IpExtInNoRoutes'],
  ['no default route, with BGP', { routes: LAN, ad: bgpAd('all') }, ['NoWayBack!'], 'IpExtInNoRoutes'],
  ['no default route outside the VRF', { routes: LAN, vrf: 'red' }, [], 'IpExtInNoRoutes'],
  ['the default route on another port', SECOND_PORT, ['OtherWayBack'], FILTERED],
  ['the same with the loose filter', { ...SECOND_PORT, settings: { 'ipv4/conf/all/rp_filter': 2, 'ipv4/conf/eth0/rp_filter': 1 } }, ['OtherWayBack'], FILTERED],
  ['the same with the strict filter', { ...SECOND_PORT, settings: { 'ipv4/conf/all/rp_filter': 1 } }, ['ReversePathFilter']],
  ['the same with drops', { ...SECOND_PORT, settings: { 'ipv4/conf/all/rp_filter': 1 } }, ['ReversePathFilter!'], FILTERED],
  ['the loose filter on a port without an address', { ...BARE_PORT, ad: l2Ad('all', { interfaces: ['eth1'] }), settings: { 'ipv4/conf/eth1/rp_filter': 2 } }, ['ReversePathFilter!'], FILTERED],
  ['a spare port that drops broadcasts', { addresses: { eth0: ['192.0.2.11/24'], eth1: [] }, settings: { 'ipv4/conf/eth1/rp_filter': 2 } }, [], FILTERED],
  ['the LAN in a VPN', { routes: { ...LAN, '192.0.2.0/24': 'vpn0', '0.0.0.0/0': 'eth0' } }, ['LanElsewhere!']],
  ['one host in a VPN', { routes: { '192.0.2.1/32': 'vpn0', ...USUAL.routes } }, []],
  ['two ports in one LAN', { addresses: { eth0: ['192.0.2.11/24'], eth1: ['192.0.2.12/24'] } }, ['OtherWayBack']],
  ['an unhealthy proxy', { proxy: 503 }, ['ProxyUnhealthy!']],
]

for (const [what, site, expected, rising] of CASES) {
  test(`${what}: ${expected.join() || 'nothing'}`, async () => {
    using speaker = open(site)
    await speaker.look(rising)
    assert.deepEqual(await speaker.look(rising), expected)
  })
}

test('a proxy counts as stopped after two missed answers, and never if another kind has come', async () => {
  using speaker = open({ settings: {} })
  await speaker.look()
  await speaker.look()
  speaker.site.proxy = undefined
  assert.deepEqual([await speaker.look(), await speaker.look()], [[], ['ProxyStopped!']])
  speaker.site.settings = CILIUM
  assert.deepEqual(await speaker.look(), ['ProxyStopped'])
  speaker.site.proxy = 200
  assert.deepEqual(await speaker.look(), [])
})

test('a warning ends a quarter of an hour after the last drop', async (t) => {
  const clock = stopClock(t)
  using speaker = open({ routes: LAN })
  await speaker.look()
  await speaker.look('IpExtInNoRoutes')
  await speaker.look('IpExtInNoRoutes')
  clock.advance(14 * 60_000)
  assert.deepEqual(await speaker.look(), ['NoWayBack!'])
  clock.advance(2 * 60_000)
  assert.deepEqual(await speaker.look(), ['NoWayBack'])
})

test('drops from before a setting do not prove it', async () => {
  using speaker = open({})
  await speaker.look('IpExtInNoRoutes')
  await speaker.look('IpExtInNoRoutes')
  await speaker.look('IpExtInNoRoutes')
  speaker.site.routes = LAN
  assert.deepEqual(await speaker.look(), ['NoWayBack'])
})
