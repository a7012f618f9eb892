// Drill: maintenance. Alone. The hand-over in the kernel, with speakers that read a folder. test/nodes has real kube-proxies.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { ADMITTED } from '../../src/handover/ruleset.ts'
import { bothOf, CLIENT, NODES, type NodeName } from '../nodes/support/network.ts'
import { eventually } from '../support/eventually.ts'
import { assertWithinLimit } from '../support/limit.ts'
import { skipOutsideCi } from '../support/skip.ts'
import {
  CLIENT_PROGRAM,
  type HandoverSite,
  ON_LAN,
  openHandoverSite,
  ROUTED,
} from './support/handover-site.ts'
import { macIn } from './support/responding.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
const timeout = 120_000

type Talk = Awaited<ReturnType<HandoverSite['connect']>>

async function assertAlive(talks: readonly Talk[], bytes = 1): Promise<void> {
  for (const { send } of talks) assert.match(String(await send(bytes)), /^\d/)
}

const rulesOf = (site: HandoverSite, name: NodeName) =>
  site.nodes[name].netns.exec(['nft', 'list', 'ruleset'])

async function ownerIn(site: HandoverSite, among: readonly NodeName[] = NODES): Promise<NodeName> {
  return await eventually(async () => {
    const reports = await Promise.all(among.map(site.report))
    const owners = among.filter((_, at) =>
      reports[at].services.rows.some(
        (row: { layer2: { announced: boolean } }) => row.layer2.announced,
      ),
    )
    assert.equal(owners.length, 1)
    return owners[0]!
  })
}

async function passedBy(site: HandoverSite): Promise<number> {
  const texts = await Promise.all(NODES.map((name) => site.get(name, '/metrics')))
  const counts = texts.map(
    (text) => /^ferrule_handover_packets_total\{outcome="passed"\} (\d+)/m.exec(text)![1],
  )
  return counts.reduce((sum, count) => sum + Number(count), 0)
}

/** Returns the number of packets between the nodes that 100,000 stray ACKs cause in ten seconds. */
async function floodAt(site: HandoverSite, name: NodeName): Promise<number> {
  const before = await passedBy(site)
  const mac = await macIn(site.nodes[name].netns, 'eth0')
  await site.router.exec([...CLIENT_PROGRAM, 'strays', ROUTED.v4, mac, '10'])
  return (await passedBy(site)) - before
}

suite('within the duration', { skip }, () => {
  let site: HandoverSite
  before(async () => {
    site = await openHandoverSite(['--handover=10m'])
    for (const name of NODES) await site.reports(name, 'Ready')
    await eventually(async () => {
      for (const name of NODES) assert.match(await rulesOf(site, name), /ttl set 19/)
    })
  })
  after(() => site?.[Symbol.asyncDispose]())

  async function movedTalks(): Promise<Talk[]> {
    await site.route('n1')
    const talks = await Promise.all(bothOf(ROUTED).map(site.connect))
    await site.route('n2')
    return talks
  }

  test('a connection survives the longest way, and learns of a smaller MTU', {
    timeout,
  }, async () => {
    const talks = await movedTalks()
    await assertAlive(talks)
    await site.router.ip(
      ...bothOf(CLIENT).map((address) => `route add ${address} dev eth1 mtu lock 1300`),
    )
    await assertAlive(talks, 100_000)
    await site.router.ip(...bothOf(CLIENT).map((address) => `route del ${address} dev eth1`))
    assert.ok((await passedBy(site)) > 0)
  })

  test('a connection that no node knows gets its reset', { timeout }, async (t) => {
    const talks = await movedTalks()
    await site.nodes.n1.netns.exec(['conntrack', '--flush'])
    // The server must not take the packet for one of the old connection.
    await site.nodes.n2.netns.exec(['conntrack', '--flush'])
    const start = performance.now()
    assert.deepEqual(await Promise.all(talks.map(({ send }) => send())), [
      'ECONNRESET',
      'ECONNRESET',
    ])
    assertWithinLimit(t, {
      what: 'the reset of a dead connection',
      value: performance.now() - start,
      limit: 15_000,
      unit: 'ms',
    })
  })

  test('a passed connection is not much slower than a direct one', { timeout }, async (t) => {
    await site.route('n1')
    const talk = await site.connect(ROUTED.v4)
    const best = { n1: 0, n3: 0, n2: 0 }
    for (let round = 0; round < 5; round++) {
      for (const first of ['n1', 'n3', 'n2'] as const) {
        await site.route(first)
        best[first] = Math.max(best[first], Number(await talk.send(200e6)))
      }
    }
    t.diagnostic(
      `MB/s direct, over one and over two more nodes: ${Object.values(best).map(Math.round)}`,
    )
    assertWithinLimit(t, {
      what: 'a direct connection against one over two more nodes',
      value: best.n1 / best.n2,
      limit: 3,
      unit: 'times',
    })
  })

  test('ferrule drain moves an address, and waits for its connections', { timeout }, async () => {
    const owner = await ownerIn(site)
    const talks = await Promise.all(bothOf(ON_LAN).map(site.connect))
    for (const name of NODES)
      await site.nodes[name].netns.exec([
        'sh',
        '-c',
        `conntrack -D -d ${ROUTED.v4}; conntrack -D -d ${ROUTED.v6}; true`,
      ])
    assert.match((await site.ferrule('drain', owner, '--dry-run')).all, /default\/lan +moves/)
    const draining = site.ferrule('drain', owner)
    await site.reports(owner, 'ConnectionsOpen', 'Ready')
    assert.notEqual(await ownerIn(site), owner)
    await assertAlive(talks)
    assert.match((await site.ferrule('explain', 'lan')).all, /2\s+connections\s+are\s+still\s+open/)
    // The command fails, because static routes stand for the BGP peers of this site.
    await assert.rejects(
      site.nodes[owner].netns.exec([process.execPath, 'src/main.ts', 'status']),
      /1 thing wrong.*has a BGP peer.*The node is avoided/s,
    )
    for (const { close } of talks) close()
    const { exitCode, stdout } = await draining
    assert.deepEqual(
      [exitCode, stdout],
      [
        0,
        `Node ${owner} is drained: other nodes announce its addresses, and no new connection arrives.`,
      ],
    )
    assert.equal(
      (await site.ferrule('undrain', owner)).stdout,
      `Node ${owner} is no longer avoided.`,
    )
  })

  test('connections survive the crash of their speaker, and the next one finds them', {
    timeout,
  }, async () => {
    const owner = await ownerIn(site)
    const talks = await Promise.all(bothOf(ON_LAN).map(site.connect))
    const { speaker } = site.nodes[owner]
    await speaker.kill('SIGKILL')
    const heir = await ownerIn(
      site,
      NODES.filter((name) => name !== owner),
    )
    await assertAlive(talks)
    // The next speaker announces nothing, so only the kernel knows of the connections.
    await site.ferrule('drain', owner, '--timeout=0')
    await speaker.start()
    await site.reports(owner, 'ConnectionsOpen', 'Ready')
    await eventually(async () => assert.doesNotMatch(await rulesOf(site, heir), /ttl set 16/))
    await assertAlive(talks)
    for (const { close } of talks) close()
    await site.ferrule('undrain', owner)
  })

  test('stray packets cause a bounded number of others, and starve no connection', {
    timeout,
  }, async (t) => {
    const [early] = await movedTalks()
    await assertAlive([early!])
    await site.route('n1')
    const late = await site.connect(ROUTED.v4)
    await site.route('n2')
    const flood = floodAt(site, 'n2')
    await eventually(async () =>
      assert.match(await site.get('n2', '/metrics'), /outcome="limited"\} [1-9]/),
    )
    await assertAlive([early!, late])
    // The speaker may renew its rules once, and with them the burst.
    const limit = NODES.length * (2 * ADMITTED.burst + 12 * ADMITTED.perSecond)
    assertWithinLimit(t, {
      what: 'passed for 100,000 stray ACKs in 10 s',
      value: await flood,
      limit,
      unit: 'packets',
    })
  })
})

test('after the duration no rule passes a packet, and a drain waits no longer', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(['--handover=8s'])
  for (const name of NODES) await site.reports(name, 'Ready')
  const owner = await ownerIn(site)
  const talk = await site.connect(ON_LAN.v4)
  assert.equal((await site.ferrule('drain', owner)).exitCode, 0)
  await eventually(async () => {
    for (const name of NODES) assert.doesNotMatch(await rulesOf(site, name), /dup to/)
  }, 60_000)
  assert.equal(await talk.send(), 'ECONNRESET')
  assert.equal(await floodAt(site, 'n2'), 0)
})

test('a speaker without NET_ADMIN announces, is ready, and reports it', {
  skip,
  timeout,
}, async () => {
  const without = ['setpriv', '--bounding-set=-net_admin']
  await using site = await openHandoverSite(['--handover=10m'], {
    n1: without,
    n2: without,
    n3: without,
  })
  await site.reports('n1', 'NoRules')
  assert.match(
    (await site.report('n1')).conditions[0].message,
    /nft needs the capability NET_ADMIN/,
  )
  await ownerIn(site)
  await assertAlive([await site.connect(ON_LAN.v4)])
  assert.match(await site.get('n1', '/readyz'), /^ok/)
})
