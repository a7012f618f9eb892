// Drill: handover. The hand-over on nodes with filters, with IPv6 alone, without conntrack, and without the capability.
import assert from 'node:assert/strict'
import { chmod } from 'node:fs/promises'
import { test } from 'node:test'
import { FLOWS_MAX } from '../../src/handover/rules/words.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { bothOf, CLIENT, NODES } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import {
  allReady,
  allReport,
  assertAlive,
  assertReset,
  movedTalks,
  nft,
  ownerIn,
  skip,
  streamThrough,
  timeout,
  withChain,
} from './support/handover-checks.ts'
import { type HandoverSite, ON_LAN, openHandoverSite, ROUTED } from './support/handover-site.ts'

const FLAGS = ['--handover=10m']

const hasTunnel = async (site: HandoverSite) =>
  /ferrule/.test(await site.nodes.n1.netns.exec(['ip', 'link']))

test('one subnet needs no tunnel, and a moved connection outlives the duration', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(['--handover=1s'])
  await allReady(site)
  const owner = await ownerIn(site)
  const talks = await Promise.all(bothOf(ON_LAN).map(site.connect))
  const { exitCode, all } = await site.ferrule('drain', owner)
  assert.equal(exitCode, 0)
  assert.match(all, /2 connections/)
  assert.notEqual(await ownerIn(site), owner)
  await assertAlive(talks, 100_000)
  assert.equal(await hasTunnel(site), false)
})

test('nodes take the tunnel while their link drops packets with foreign sources', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(FLAGS)
  await allReady(site)
  const talks = await movedTalks(site, 'n1', 'n2')
  await site.lan.netns.exec(['nft', '-f', '-'], {
    input: `table bridge spoofing { chain ports { type filter hook forward priority 0;
      iifname "n2.eth0" ip daddr { ${ROUTED.v4}, ${ON_LAN.v4} } drop; iifname "n2.eth0" ip6 daddr { ${ROUTED.v6}, ${ON_LAN.v6} } drop; }; }`,
  })
  await eventually(async () => await assertAlive(await movedTalks(site, 'n1', 'n2')))
  assert.ok(await hasTunnel(site))
  await assertAlive(talks, 100_000)
  await nft(site.lan.netns, 'delete table bridge spoofing')
  await eventually(async () => assert.ok(!(await hasTunnel(site))), 60_000)
  await assertAlive(talks, 100_000)
})

test('connections survive a strict rp_filter, with clients behind a second interface', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(
    FLAGS,
    {},
    { prepare: (netns) => netns.sysctl({ 'ipv4/conf/all/rp_filter': 1 }) },
  )
  await allReady(site)
  const front = await site.net.addLan('front')
  await site.net.attach(front, site.router, { ifname: 'eth3', addresses: ['198.18.1.1/24'] })
  for (const [at, name] of NODES.entries()) {
    const { netns } = site.nodes[name]
    await site.net.attach(front, netns, { ifname: 'eth1', addresses: [`198.18.1.${at + 11}/24`] })
    await netns.addRoute(CLIENT.v4, '198.18.1.1')
  }
  await site.router.ip(`route replace ${ROUTED.v4} via 198.18.1.11`)
  const talk = await site.connect(ROUTED.v4)
  await site.router.ip(`route replace ${ROUTED.v4} via 198.18.1.12`)
  await assertAlive([talk], 100_000)
})

test('passed packets have right checksums where no interface vouches for them', {
  skip,
  timeout,
}, async () => {
  const withoutOffloads = (netns: Netns) =>
    netns.exec(['ethtool', '--offload', 'eth0', 'tx', 'off', 'rx', 'off'])
  await using site = await openHandoverSite(
    FLAGS,
    {},
    { hasRacks: true, hasUdp: true, prepare: withoutOffloads },
  )
  await Promise.all([site.client, site.router, site.server].map(withoutOffloads))
  await allReady(site)
  const flows = await Promise.all(
    bothOf(ROUTED).map((address, at) => streamThrough(site, 'n1', address, 20_000 + at)),
  )
  for (const heir of ['n2', 'n3'] as const) {
    await assertAlive(await movedTalks(site, 'n1', heir), 100_000)
    for (const { send } of flows) assert.equal(await send(1_452), 'n1')
  }
  for (const netns of [site.server, ...NODES.map((name) => site.nodes[name].netns)]) {
    assert.doesNotMatch(await netns.exec(['nstat', '--ignore', '--noupdate']), /CsumErrors/)
  }
})

test("a connection to a Pod in its node's network survives", { skip, timeout }, async () => {
  await using site = await openHandoverSite(FLAGS, {}, { hasRacks: true })
  const { netns } = site.nodes.n1
  const { v4, v6 } = site.addressesOf('n1')
  site.serve(netns)
  await nft(
    netns,
    `insert rule inet firewall arrivals tcp dport 80 accept
    insert rule ip proxy arrivals ip daddr ${ROUTED.v4} tcp dport 80 dnat to ${v4}
    insert rule ip6 proxy arrivals ip6 daddr ${ROUTED.v6} tcp dport 80 dnat to ${v6}`,
  )
  await allReady(site)
  for (const heir of ['n2', 'n3'] as const) {
    await assertAlive(await movedTalks(site, 'n1', heir), 100_000)
    // A question alone would carry the packets for a second.
    for (const family of ['ip', 'ip6'])
      assert.match(
        await nft(site.nodes[heir].netns, `list map ${family} ferrule tcp_owners`),
        /elements/,
      )
  }
})

test('a firewall that lets no copy out makes the condition False, and clients get their reset', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(FLAGS)
  await allReady(site)
  const talks = await movedTalks(site, 'n1', 'n2')
  await using _ = await withChain(
    site.nodes.n2.netns,
    'output priority 0; policy drop; oif lo accept; ct state established,related accept; meta l4proto icmpv6 accept; ip daddr 192.0.2.0/25 accept',
  )
  await allReport(site, 'TestFailed')
  await assertReset(talks)
})

test('a test fails where a reverse path filter drops the packets of the tunnel', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(FLAGS, {}, { hasRacks: true })
  await allReady(site)
  const { netns } = site.nodes.n3
  {
    // The rule of firewalld.
    await using _ = await withChain(
      netns,
      'prerouting priority 10; meta l4proto tcp meta nfproto ipv6 fib saddr . iif oif missing drop',
    )
    await site.reports('n1', 'TestFailed')
    assert.match((await site.report('n1')).conditions[0].message, /from n3.*IPv6_rpfilter/)
  }
  await allReady(site)
  // The speaker would repair a strict filter. A loose one drops a packet without a route to its source.
  await netns.ip('route add unreachable 192.0.0.8')
  await site.reports('n1', 'TestFailed')
})

test('a node without room for UDP flows says so, and keeps TCP connections', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(FLAGS, {}, { hasUdp: true })
  await allReport(site, 'Ready')
  const { netns } = site.nodes.n2
  const strangers = Array.from(
    { length: FLOWS_MAX },
    (_, at) => `1:1 . ${at >> 16} . ${at & 0xffff} . 17 : 4`,
  )
  await nft(netns, `add element ip ferrule owners { ${strangers.join()} }`)
  assert.match(await site.get('n2', '/metrics'), /outcome="forgotten"\} 0/)
  await streamThrough(site, 'n1', ROUTED.v4, 20_000)
  assert.match(await site.get('n2', '/metrics'), /outcome="forgotten"\} [1-9]/)
  await site.reports('n2', 'TooManyFlows')
  await assertAlive(await movedTalks(site, 'n1', 'n2'))
  assert.match(await netns.exec(['nft', 'list map ip ferrule tcp_owners']), /elements/)
})

test('a tunnel over IPv6 carries TCP at an MTU of 1,500, and the condition names its limit for UDP', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(
    FLAGS,
    {},
    { hasRacks: true, hasUdp: true, gossip: 'v6' },
  )
  await allReport(site, 'SmallTunnel')
  assert.match((await site.report('n1')).conditions[0].message, /more than 1430 bytes.*by 70 bytes/)
  const flow = await streamThrough(site, 'n1', ROUTED.v6, 20_000)
  await nft(site.nodes.n1.netns, 'flush set ip6 ferrule told')
  for (const bytes of [1_452, 1_452, 1_382]) assert.equal(await flow.send(bytes), 'n1')
  const talks = await movedTalks(site, 'n1', 'n3')
  await assertAlive(talks, 1_000_000)
  assert.equal(await flow.send(1_382), 'n1')
})

test('nodes that translate before conntrack keep their connections, and claim nothing', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(
    FLAGS,
    {},
    {
      // As Calico's eBPF mode does: a packet of an unknown connection goes on to netfilter.
      prepare: (netns) =>
        nft(
          netns,
          `delete table ip proxy; delete table ip6 proxy
        table netdev early { set known { typeof tcp sport; flags dynamic; size 99; }
          chain in { type filter hook ingress device eth0 priority 0;
            ip daddr ${ROUTED.v4} tcp flags syn add @known { tcp sport }
            ip daddr ${ROUTED.v4} tcp sport @known ip daddr set 192.0.2.200; }; }`,
        ),
    },
  )
  await allReport(site, 'NoConntrack')
  await eventually(async () => assert.equal((await site.report('n2')).passesTo.length, 2))
  await eventually(async () => assert.deepEqual((await site.report('n3')).passesTo, ['n1', 'n2']))
  await nft(
    site.server,
    `table ip back { chain out { type filter hook output priority 0; tcp sport 80 ip saddr set ${ROUTED.v4}; }; }`,
  )
  await site.route('n1')
  const talk = await site.connect(ROUTED.v4)
  await site.route('n2')
  await assertAlive([talk], 100_000)
  await eventually(async () => {
    await assertAlive([talk])
    assert.doesNotMatch(await nft(site.nodes.n2.netns, 'list set ip ferrule holding'), /elements/)
  })
  await assertAlive([talk], 100_000)
  await nft(site.nodes.n1.netns, 'flush set netdev early known')
  // The stand-in resets nothing itself, so the oracle is that the packet gets past the rules.
  await using _ = await withChain(
    site.nodes.n2.netns,
    'prerouting priority 0; tcp dport 80 reject with tcp reset',
  )
  await assertReset([talk])
})

test('two minutes after the last speaker, the rules ask no more', { skip, timeout }, async () => {
  await using site = await openHandoverSite(FLAGS)
  await allReady(site)
  const talks = await movedTalks(site, 'n1', 'n2')
  await Promise.all(NODES.map((name) => site.nodes[name].speaker.kill('SIGTERM')))
  await assertAlive(talks)
  const { netns } = site.nodes.n2
  for (const family of ['ip', 'ip6']) {
    assert.match(await nft(netns, `list set ${family} ferrule running`), /expires 1m/)
    await nft(netns, `flush set ${family} ferrule running`)
  }
  await assertReset(talks)
})

test('the condition names the option that the kernel of Talos lacks', {
  skip,
  timeout,
}, async () => {
  using files = temporaryFolder({
    nft: `#!/bin/sh
      case "$*" in *"dup to"*) echo "Error: Could not process rule: No such file or directory" >&2; exit 1; esac
      exec /usr/sbin/nft "$@"`,
  })
  await chmod(files.path('nft'), 0o755)
  const withoutDup = ['env', `PATH=${files.dir}:${process.env.PATH}`]
  await using site = await openHandoverSite(FLAGS, { n1: withoutDup }, { hasRacks: true })
  await site.reports('n1', 'NoRules')
  assert.match(
    (await site.report('n1')).conditions[0].message,
    /lacks CONFIG_NFT_DUP_IPV4 and CONFIG_NFT_DUP_IPV6$/,
  )
  assert.equal(await hasTunnel(site), false)
})

test('a speaker without NET_ADMIN announces, is ready, and reports it', {
  skip,
  timeout,
}, async () => {
  const without = ['setpriv', '--bounding-set=-net_admin']
  await using site = await openHandoverSite(FLAGS, { n1: without, n2: without, n3: without })
  await site.reports('n1', 'NoRules')
  assert.match(
    (await site.report('n1')).conditions[0].message,
    /nft needs the capability NET_ADMIN/,
  )
  await ownerIn(site)
  await assertAlive([await site.connect(ON_LAN.v4)])
  assert.match(await site.get('n1', '/readyz'), /^ok/)
})
