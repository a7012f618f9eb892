// Drill: handover. Alone. The hand-over in the kernel, in two racks, with speakers that read a folder. n1 and n2 share a link, and
// reach n3 through the tunnel. test/nodes has real kube-proxies.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { bothOf, CLIENT, NODES, type NodeName } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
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
import {
  CLIENT_PROGRAM,
  FIREWALL,
  type HandoverSite,
  ON_LAN,
  openHandoverSite,
  PROXY,
  ROUTED,
} from './support/handover-site.ts'
import { macIn } from './support/responding.ts'

const PATHS = [
  ['on the link', 'n2'],
  ['through the tunnel', 'n3'],
] as const

suite('in two racks', { skip }, () => {
  let site: HandoverSite
  let lastPort = 20_000
  before(async () => {
    site = await openHandoverSite(['--handover=10m'], {}, { hasRacks: true, hasUdp: true })
    await allReport(site, 'Ready')
    await allReady(site)
  })
  after(() => site?.[Symbol.asyncDispose]())

  const netnsOf = (name: NodeName) => site.nodes[name].netns
  const forgetAll = (name: NodeName) => netnsOf(name).exec(['conntrack', '--flush'])

  /** One flow for each IP family. */
  async function flowsThrough(name: NodeName) {
    const flows = await Promise.all(
      bothOf(ROUTED).map((address) => streamThrough(site, name, address, ++lastPort)),
    )
    return (bytes = 1) => Promise.all(flows.map(({ send }) => send(bytes)))
  }

  for (const [path, heir] of PATHS) {
    test(`${path}: a connection survives, and learns of a smaller MTU`, { timeout }, async () => {
      const talks = await movedTalks(site, 'n1', heir)
      await assertAlive(talks, 100_000)
      await site.router.ip(
        ...bothOf(CLIENT).map((address) => `route add ${address} dev eth1 mtu lock 1300`),
      )
      await assertAlive(talks, 100_000)
      await site.router.ip(...bothOf(CLIENT).map((address) => `route del ${address} dev eth1`))
      await site.server.ip('route flush cache')
      assert.match(
        await site.get(heir, '/metrics'),
        /handover_packets_total\{outcome="passed"\} [1-9]/,
      )
    })

    test(`${path}: a UDP flow keeps its node, until that node forgets it`, {
      timeout,
    }, async () => {
      const through = await flowsThrough('n1')
      await site.route(heir)
      for (const bytes of [1, 1_452, 4_000]) assert.deepEqual(await through(bytes), ['n1', 'n1'])
      await forgetAll('n1')
      await through()
      assert.deepEqual(await through(), [heir, heir])
    })

    test(`${path}: a connection that no node knows gets its reset`, { timeout }, async () => {
      const talks = await movedTalks(site, 'n1', heir)
      await assertAlive(talks)
      await forgetAll('n1')
      await assertReset(talks)
    })

    test(`${path}: a connection gets its reset if the firewall of its node drops passed packets`, {
      timeout,
    }, async () => {
      const talks = await movedTalks(site, 'n1', heir)
      await using _ = await withChain(netnsOf('n1'), 'forward priority 0; tcp dport 80 drop')
      await assertReset(talks)
    })

    test(`${path}: a connection survives the loss of every tenth packet between the nodes`, {
      timeout,
    }, async () => {
      const talks = await movedTalks(site, 'n1', heir)
      const lossy = 'prerouting priority -450; numgen inc mod 10 0 ether saddr'
      const hop = heir === 'n2' ? netnsOf('n2') : site.router
      await using _ = await withChain(netnsOf('n1'), `${lossy} ${await macIn(hop, 'eth0')} drop`)
      for (let round = 0; round < 20; round++) await assertAlive(talks, 3_000)
    })

    test(`${path}: a passed connection carries 100 MB`, { timeout }, async () => {
      await assertAlive(await movedTalks(site, 'n1', heir), 100e6)
    })
  }

  test('a pool without udpHandover sends nothing about its flows', { timeout }, async () => {
    await using _ = await withChain(
      netnsOf('n3'),
      `prerouting priority -450; ip daddr ${ON_LAN.v4} meta l4proto udp counter`,
    )
    const { send, close } = site.flow(ON_LAN.v4, ++lastPort)
    const owner = await ownerIn(site)
    await eventually(async () => {
      assert.equal(await send(), owner)
      assert.match(
        await netnsOf(owner).exec(['conntrack', '--dump', '--dst', ON_LAN.v4]),
        /udp.*ASSURED/,
      )
    })
    close()
    assert.match(await nft(netnsOf('n3'), 'list table inet trial'), /packets 0 /)
  })

  test('a firewall that drops stray packets at the priority of mangle comes too late', {
    timeout,
  }, async () => {
    const talks = await movedTalks(site, 'n1', 'n2')
    await using _ = await withChain(
      netnsOf('n2'),
      'prerouting priority mangle; ct state new,invalid tcp flags & syn == 0 drop',
    )
    await assertAlive(talks)
  })

  test('a node without its tables resets no connection of other nodes, and gets them back', {
    timeout,
  }, async () => {
    const { speaker, netns } = site.nodes.n2
    const talks = await movedTalks(site, 'n3', 'n1')
    const through = await flowsThrough('n1')
    process.kill(speaker.pid, 'SIGSTOP')
    try {
      await nft(netns, 'delete table ip ferrule; delete table ip6 ferrule')
      await assertAlive(talks)
      await flowsThrough('n1')
      await assertAlive(talks)
      assert.doesNotMatch(
        await netns.exec(['conntrack', '--dump', '--dst-nat']),
        new RegExp(`sport=(${talks[0]!.port}|${lastPort - 1}) `),
      )
    } finally {
      process.kill(speaker.pid, 'SIGCONT')
    }
    assert.deepEqual(await through(), ['n1', 'n1'])
    // Its report is still that from before the pause.
    for (const ip of ['ip', 'ip6']) await eventually(() => nft(netns, `list table ${ip} ferrule`))
    await allReady(site)
    await site.route('n2')
    await assertAlive(talks)
  })

  test('a reload of the firewall, which removes all tables, breaks no moved connection', {
    timeout,
  }, async () => {
    const talks = await movedTalks(site, 'n3', 'n2')
    await assertAlive(talks)
    await nft(netnsOf('n2'), 'flush ruleset')
    await assertAlive(talks)
    // kube-proxy needs longer than the speaker.
    await nft(netnsOf('n2'), PROXY + FIREWALL)
    await assertAlive(talks)
  })

  test('ferrule drain moves an address, and waits for its connections', { timeout }, async () => {
    const owner = await ownerIn(site)
    await forgetAll(owner)
    const talks = await Promise.all(bothOf(ON_LAN).map(site.connect))
    assert.match((await site.ferrule('drain', owner, '--dry-run')).all, /default\/lan +moves/)
    const draining = site.ferrule('drain', owner)
    await site.reports(owner, 'ConnectionsOpen', 'Ready')
    assert.notEqual(await ownerIn(site), owner)
    await assertAlive(talks)
    assert.match((await site.ferrule('explain', 'lan')).all, /2\s+connections\s+are\s+still\s+open/)
    // The command fails, because static routes stand for the BGP peers of this site.
    await assert.rejects(
      netnsOf(owner).exec([process.execPath, 'src/main.ts', 'status']),
      /1 thing wrong.*has a BGP peer.*The node is avoided/s,
    )
    for (const { close } of talks) close()
    const { exitCode, stdout } = await draining
    assert.equal(exitCode, 0)
    assert.match(stdout, /is drained: other nodes announce its addresses/)
    assert.equal(
      (await site.ferrule('undrain', owner)).stdout,
      `Node ${owner} is no longer drained.`,
    )
  })

  test('connections survive while all speakers are away, and when only one is back', {
    timeout,
  }, async () => {
    const through = await flowsThrough('n3')
    const talks = await movedTalks(site, 'n3', 'n1')
    const later = await movedTalks(site, 'n3', 'n1')
    await Promise.all(NODES.map((name) => site.nodes[name].speaker.kill('SIGKILL')))
    await assertAlive(talks)
    await site.nodes.n1.speaker.start()
    await site.reports('n1', 'Ready')
    await assertAlive(later)
    assert.deepEqual(await through(), ['n3', 'n3'])
    for (const name of ['n2', 'n3'] as const) await site.nodes[name].speaker.start()
    await allReady(site)
  })

  test('after a boot, a node is avoided until it has learned the UDP flows', {
    timeout,
  }, async () => {
    const { speaker, netns } = site.nodes.n2
    await speaker.kill('SIGKILL')
    await nft(netns, 'delete table ip ferrule; delete table ip6 ferrule')
    const through = await flowsThrough('n3')
    await speaker.start()
    const messages = async () => JSON.stringify((await site.report('n2')).conditions)
    await eventually(async () => assert.match(await messages(), /learns the UDP flows/))
    await eventually(async () => {
      await through()
      assert.doesNotMatch(await messages(), /avoided/)
    }, 60_000)
    await site.route('n2')
    assert.deepEqual(await through(), ['n3', 'n3'])
  })

  test('a network that loses large packets between the racks makes the condition False, and clients get their reset', {
    timeout,
  }, async () => {
    const talks = await movedTalks(site, 'n1', 'n3')
    await assertAlive(talks)
    {
      await using _ = await withChain(
        site.router,
        'forward priority 0; iif eth2 meta l4proto udp @th,64,8 8 meta length > 1000 drop',
      )
      await site.reports('n3', 'TestFailed')
      assert.match((await site.report('n3')).conditions[0].message, /do not come back from n[12]/)
      await assertReset(talks, 100_000)
    }
    await allReady(site)
  })

  test('a flood of stray packets starves no connection', { timeout }, async () => {
    const early = await movedTalks(site, 'n1', 'n2')
    await assertAlive(early)
    const late = await movedTalks(site, 'n1', 'n2')
    const flood = site.router.exec([
      ...CLIENT_PROGRAM,
      'strays',
      ROUTED.v4,
      await macIn(netnsOf('n2'), 'eth0'),
      '10',
    ])
    await eventually(async () =>
      assert.match(await site.get('n2', '/metrics'), /outcome="limited"\} [1-9]/),
    )
    await assertAlive([...early, ...late])
    await flood
  })

  test('the clients of a dead node get their reset within 3 s, and other clients none', {
    timeout,
  }, async (t) => {
    const others = await movedTalks(site, 'n2', 'n3')
    const moved = await movedTalks(site, 'n1', 'n3')
    await assertAlive([...others, ...moved])
    const direct = await movedTalks(site, 'n1', 'n1')
    const death = await site.nodes.n3.speaker.tells(/"memberLeft","member":"n1"/)
    const start = performance.now()
    await site.lan.cut(netnsOf('n1'))
    const resets = assertReset([...moved, ...direct])
    // A router with BFD needs as long as the gossip.
    await death.line()
    await site.route('n3')
    await resets
    assertWithinLimit(t, {
      what: 'the last reset',
      value: performance.now() - start,
      limit: 3_000,
      unit: 'ms',
    })
    await assertAlive(others)
  })
})
