// Tests of the lab on this machine: its namespaces carry traffic and are removed completely, both versions of
// FRR start, die and come back, and the receiver, FRR and BIRD read the same routes from the same node.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import { startBird } from '../../src/lab/bird.ts'
import { startFrr } from '../../src/lab/frr.ts'
import { frrRoot, frrRootVersion } from '../../src/lab/frr-root.ts'
import { Lab } from '../../src/lab/lab.ts'
import { type Net, openNet, uniquePrefix } from '../../src/lab/netns.ts'
import { missingPackages } from '../../src/lab/packages.ts'
import { routerConfig } from '../../src/lab/router-config.ts'
import { bareAddress, demoTopology, multiRouterTopology } from '../../src/lab/topology.ts'
import { until } from '../../src/lab/until.ts'
import { missingKernelFeatures } from '../support/lab/kernel.ts'
import { startWitness } from '../support/lab/witness.ts'

const root = frrRoot(process.env)
const missing: string[] = (await missingPackages()).map((part) => part.package)
const isRoot = process.getuid?.() === 0
const hasFrr10 = isRoot && (await frrRootVersion(root)) !== undefined

/** Skips a test and names what is missing. In CI nothing may be missing. */
function need(...packages: string[]): { skip: string | false } {
  if (process.env.CI === 'true') return { skip: false }
  if (!isRoot) return { skip: 'needs root' }
  const lacking = packages.filter((name) => missing.includes(name))
  if (packages.includes('frr-10') && !hasFrr10) lacking.push('FRR 10')
  return { skip: lacking.length > 0 && `missing: ${lacking.join(', ')} (run ferrule setup)` }
}

async function scratch(): Promise<AsyncDisposable & { path: string }> {
  const path = await mkdtemp(join(tmpdir(), 'lab-'))
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) }
}

/** A LAN with a router at .1 and a node at .11, in both families. */
async function pair(net: Net) {
  const lan = await net.addLan('rack')
  const router = await net.addNetns('r1')
  const node = await net.addNetns('n1')
  const leg = (host: number) => ({
    ifname: 'eth0',
    addresses: [`192.0.2.${host}/24`, `2001:db8:2::${host}/64`],
  })
  await net.attach(lan, router, leg(1))
  await net.attach(lan, node, leg(11))
  return { lan, router, node }
}

const NODE_CONFIG = `
route-map SERVICE permit 10
 set community 64512:100
 set large-community 64512:1:100
exit
router bgp 64513
 no bgp ebgp-requires-policy
 no bgp network import-check
 no bgp default ipv4-unicast
 neighbor 192.0.2.1 remote-as 64512
 neighbor 192.0.2.1 timers connect 1
 neighbor 2001:db8:2::1 remote-as 64512
 neighbor 2001:db8:2::1 timers connect 1
 address-family ipv4 unicast
  neighbor 192.0.2.1 activate
  network 198.51.100.1/32 route-map SERVICE
 exit-address-family
 address-family ipv6 unicast
  neighbor 2001:db8:2::1 activate
  network 2001:db8:64::1/128 route-map SERVICE
 exit-address-family
exit
`

/** The two routes of NODE_CONFIG with all their attributes, as every router must receive them. */
const EXPECTED = ['198.51.100.1/32', '2001:db8:64::1/128'].map((prefix) => ({
  prefix,
  nextHop: prefix.includes(':') ? '2001:db8:2::11' : '192.0.2.11',
  asPath: [64513],
  med: 0,
  communities: ['64512:100'],
  largeCommunities: ['64512:1:100'],
}))

const reaches = async (from: { exec(argv: string[]): Promise<string> }, address: string) => {
  const argv = ['ping', '-c', '1', '-W', '1', address]
  return await from.exec(argv).then(
    () => true,
    () => false,
  )
}

test(
  'a LAN carries IPv4 and IPv6, and a port can be cut without loss of carrier',
  need('iproute2', 'iputils-ping'),
  async () => {
    await using net = await openNet(uniquePrefix('labnet'))
    const { lan, router, node } = await pair(net)
    assert.ok(await reaches(node, '192.0.2.1'))
    assert.ok(await reaches(node, '2001:db8:2::1'))
    await lan.cut(router)
    assert.equal(await reaches(node, '192.0.2.1'), false)
    const carrier = () => router.exec(['cat', '/sys/class/net/eth0/carrier'])
    assert.equal(await carrier(), '1')
    await lan.heal(router)
    assert.ok(await reaches(node, '192.0.2.1'))
    await lan.unplug(router)
    await until('the carrier is lost', async () => (await carrier()) === '0')
  },
)

test(
  'removing a network ends its processes; namespaces that a dead process left are removed too',
  need('iproute2'),
  async () => {
    const owner = spawn('true')
    await once(owner, 'exit')
    const orphan = `labnetp${owner.pid}x0-n1`
    await execa('ip', ['netns', 'add', orphan])
    const net = await openNet(uniquePrefix('labnet'))
    const netns = await net.addNetns('n1')
    const [file = '', ...args] = netns.command(['sleep', '600'])
    const child = spawn(file, args)
    await until('the process runs in the namespace', async () => {
      const { stdout } = await execa('ip', ['netns', 'pids', netns.id])
      return stdout.includes(String(child.pid))
    })
    const ended = once(child, 'exit')
    await net.remove()
    assert.deepEqual(await ended, [null, 'SIGKILL'])
    const { stdout } = await execa('ip', ['netns', 'list'])
    assert.ok(!stdout.includes(netns.id) && !stdout.includes(orphan), stdout)
  },
)

for (const [name, options, parts] of [
  ["the machine's FRR", {}, ['frr']],
  ['FRR 10 under its own root', { root }, ['frr-10']],
] as const) {
  test(
    `${name} announces both routes, dies, and comes back with its configuration`,
    need('iproute2', ...parts),
    async () => {
      await using net = await openNet(uniquePrefix('labfrr'))
      await using dir = await scratch()
      const { router, node } = await pair(net)
      await using witness = await startWitness({ netns: router, asn: 64512, listen: '::' })
      await using frr = await startFrr({
        netns: node,
        dir: dir.path,
        config: NODE_CONFIG,
        ...options,
      })
      assert.ok((await stat(join(frr.runDir, 'bgpd.vty'))).isSocket())

      const table = () =>
        [
          ...witness.table('::ffff:192.0.2.11').values(),
          ...witness.table('2001:db8:2::11').values(),
        ]
          .map(({ origin: _, ...route }) => route)
          .sort((a, b) => a.prefix.localeCompare(b.prefix))
      await until('both routes at the receiver', () => table().length === 2)
      assert.deepEqual(table(), EXPECTED)

      const before = await frr.pid('bgpd')
      await frr.kill('bgpd', 'SIGKILL')
      assert.equal(await frr.pid('bgpd'), undefined)
      await until('the receiver has removed both routes', () => table().length === 0)
      await frr.start('bgpd')
      assert.notEqual(await frr.pid('bgpd'), before)
      await until('both routes again', () => table().length === 2)
      assert.deepEqual(table(), EXPECTED)
    },
  )
}

test(
  'an invalid configuration is rejected with its line, and leaves no daemon running',
  need('iproute2', 'frr'),
  async () => {
    await using net = await openNet(uniquePrefix('labfrr'))
    await using dir = await scratch()
    const netns = await net.addNetns('n1')
    const config = 'router bgp 64513\n neighbor 192.0.2.1 remote-as nonsense\n'
    await assert.rejects(startFrr({ netns, dir: dir.path, config }), /remote-as nonsense/)
    const { stdout } = await execa('ip', ['netns', 'pids', netns.id])
    assert.equal(stdout, '')
  },
)

test(
  'a BIRD router and an FRR router accept the same routes of any pool, and refuse one to a machine',
  need('iproute2', 'frr', 'bird2'),
  async () => {
    const topology = demoTopology()
    const prefix = uniquePrefix('labtwo')
    await using lab = new Lab({ topology, prefix, dir: join(tmpdir(), prefix) })
    await lab.buildNetwork()
    for (const router of topology.routers) await lab.startRouter(router)
    const node = await lab.startNode('n1')
    const neighbours = ['192.0.2.1', '192.0.2.2', '2001:db8:2::1', '2001:db8:2::2']
    const [maps = '', bgp = ''] = NODE_CONFIG.split('router bgp 64513')
    await node.vtysh(
      'configure terminal',
      ...lines(maps),
      ...['router bgp 64513', ...lines(bgp.split(' neighbor')[0] ?? '')],
      ...neighbours.flatMap((address) => [
        ...[`neighbor ${address} remote-as 64512`, `neighbor ${address} password ferrule-demo`],
        ...[`neighbor ${address} bfd`, `neighbor ${address} timers connect 1`],
        `address-family ${address.includes(':') ? 'ipv6' : 'ipv4'} unicast`,
        ...[`neighbor ${address} activate`, 'exit-address-family'],
      ]),
      ...['address-family ipv4 unicast', 'network 198.51.100.1/32 route-map SERVICE'],
      ...['network 203.0.113.1/32 route-map SERVICE'],
      // The other node has this address, so the route would cut its sessions.
      ...['network 192.0.2.12/32 route-map SERVICE', 'exit-address-family'],
      ...['address-family ipv6 unicast', 'network 2001:db8:64::1/128 route-map SERVICE'],
    )
    for (const { spec, state } of await lab.routers()) {
      const what = `${spec.implementation} has all routes and BFD`
      const paths = await until(
        what,
        async () => {
          const sessions = await state.sessions()
          const found = await state.paths()
          const up = sessions.filter((one) => one.established && one.bfdUp)
          return up.length === 2 && found.length === 3 && found
        },
        { timeoutMs: 180_000, everyMs: 100 },
      )
      assert.deepEqual(
        // The node did not send these two fields; each router adds them itself.
        paths
          .map(({ best: _, localPref: __, ...path }) => path)
          .sort((a, b) => a.prefix.localeCompare(b.prefix)),
        [...EXPECTED, { ...EXPECTED[0], prefix: '203.0.113.1/32' }],
        spec.implementation,
      )
      const refused = (await state.refused()).map(({ prefix, nextHop }) => [prefix, nextHop])
      assert.deepEqual(refused, [['192.0.2.12/32', '192.0.2.11']], spec.implementation)
    }
  },
)

const lines = (text: string) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean)

test(
  'the production guide’s four routers in two data centres each have a session with every node',
  need('iproute2', 'frr'),
  async () => {
    const topology = multiRouterTopology()
    const prefix = uniquePrefix('labguide')
    await using lab = new Lab({ topology, prefix, dir: join(tmpdir(), prefix) })
    await lab.buildNetwork()
    for (const router of topology.routers) await lab.startRouter(router)
    for (const { name, asn } of topology.nodes) {
      const frr = await lab.startNode(name)
      await frr.vtysh(
        ...['configure terminal', `router bgp ${asn}`, 'no bgp ebgp-requires-policy'],
        ...topology.routers.flatMap(({ legs, password }) => {
          const address = bareAddress(legs[0]?.v4 ?? '')
          const session = ['remote-as 64512', `password ${password}`, 'bfd', 'timers connect 1']
          return session.map((words) => `neighbor ${address} ${words}`)
        }),
      )
    }
    for (const { spec, state } of await lab.routers()) {
      await until(
        `${spec.name} has its sessions: three nodes with BFD, two routers`,
        async () => {
          const sessions = await state.sessions()
          const watched = sessions.filter(({ bfdUp }) => bfdUp)
          return (
            sessions.length === 5 &&
            watched.length === 3 &&
            sessions.every((one) => one.established)
          )
        },
        { timeoutMs: 180_000, everyMs: 100 },
      )
    }
  },
)

test(
  'BIRD rejects an invalid configuration with its own message',
  need('iproute2', 'bird2'),
  async () => {
    await using net = await openNet(uniquePrefix('labbird'))
    await using dir = await scratch()
    const netns = await net.addNetns('r1')
    const broken = `${routerConfig(demoTopology(), demoTopology().routers[1]!)}nonsense;\n`
    await assert.rejects(startBird({ netns, dir: dir.path, config: broken }), /syntax error/)
  },
)

test(
  'missing kernel features are reported with their reason, and the checks leave nothing behind',
  need('iproute2'),
  async () => {
    for (const [feature, reason] of await missingKernelFeatures()) {
      assert.match(reason, /unknown|not supported|not known|specified/i, feature)
    }
    const { stdout } = await execa('ip', ['netns', 'list'])
    assert.ok(!stdout.includes(`probep${process.pid}`), stdout)
  },
)
