// Speakers that cannot gossip settle on a LAN which one has an address. A judge looks at the whole run: how often
// a client is led to another machine, and when no machine or several machines answer.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ForeignMachine, Lan } from './layer2/lan.ts'
import { LanClient, LanNode, type NodeFacts } from './layer2/responders.ts'
import { seededRandom } from './random.ts'

const VIP = '192.0.2.1'
const SEEDS = process.env.SIM === 'all' ? 200 : 2
/** By now the first owner has announced its address. */
const START_MS = 30_000
const MINUTE_MS = 60_000

interface Scene {
  readonly lan: Lan
  readonly client: LanClient
  readonly nodes: readonly LanNode[]
  /** The node with the best rank. */
  readonly best: LanNode
  readonly runUntil: (ms: number) => void
}

/** Runs the scenario with many seeds. Each seed deals the ranks anew. The first node owns the address alone. */
function scenario(
  name: string,
  { size, isRanked = true }: { readonly size: number; readonly isRanked?: boolean },
  play: (scene: Scene) => void,
): void {
  test(name, () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const random = seededRandom(seed)
      const lan = new Lan(random)
      const client = new LanClient(lan, VIP)
      const facts = Array.from({ length: size }, (_, i): NodeFacts => {
        return { id: i + 1, ...(isRanked && { rank: random.whole(1, 200) }) }
      })
      const nodes = facts.map((nodeFacts) => new LanNode(lan, nodeFacts))
      // Of equal ranks the lower hardware address decides.
      const [first] = facts.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || a.id - b.id)
      const best = nodes[facts.indexOf(first!)]!
      nodes[0]!.own([VIP])
      lan.clock.runUntil(START_MS)
      try {
        play({ lan, client, nodes, best, runUntil: (ms) => lan.clock.runUntil(START_MS + ms) })
      } catch (error) {
        throw new Error(`seed ${seed}: ${describe(client)}`, { cause: error })
      }
    }
  })
}

const describe = ({ changes, unanswered, doubled }: LanClient): string => {
  const moves = changes.map(({ at, owner }) => `${(at / 1000).toFixed(1)}→${owner & 0xff}`)
  return `${moves.slice(0, 40).join(' ')}; unanswered ${unanswered}; doubled ${doubled.length}`
}

for (const size of [2, 3, 5]) {
  scenario(
    `${size} nodes do not hear each other's gossip for ten minutes: one owner after two seconds, and no change`,
    { size },
    ({ client, nodes, best, runUntil }) => {
      for (const node of nodes.slice(1)) node.own([VIP])
      runUntil(10 * MINUTE_MS)
      assert.equal(client.owner, best.mac)
      assert.equal(client.changesAfter(START_MS + 2_000), 0)
      assert.ok(client.doubled.every((at) => at < START_MS + 2_000))
      assert.deepEqual(client.unanswered, [])
      assert.ok(nodes.every(({ splits }) => splits > 0))
    },
  )
}

scenario(
  'the gossip loses a node that lives: the others ask it first, and the client stays there',
  { size: 3 },
  ({ client, nodes, best, runUntil }) => {
    // The election gave the address to the node with the best rank.
    if (best !== nodes[0]) return
    for (const node of nodes.slice(1)) node.own([VIP], 'dead')
    runUntil(10 * MINUTE_MS)
    assert.equal(client.changesAfter(START_MS), 0)
    assert.deepEqual([client.unanswered, client.doubled], [[], []])
    assert.ok(nodes.slice(1).every(({ splits }) => splits > 0))
  },
)

scenario(
  'the gossip loses a node that is dead: another one answers',
  { size: 2 },
  ({ client, nodes, runUntil }) => {
    nodes[0]!.kill()
    nodes[1]!.own([VIP], 'dead')
    runUntil(MINUTE_MS)
    assert.equal(client.owner, nodes[1]!.mac)
    // The question that the client asks at the moment of the death.
    assert.ok(client.unanswered.length <= 1)
  },
)

scenario(
  'speakers without a rank, as those of MetalLB: both answer, but the client stays with one',
  { size: 2, isRanked: false },
  ({ client, nodes, runUntil }) => {
    nodes[1]!.own([VIP])
    runUntil(10 * MINUTE_MS)
    // Each defends the address twice, ten seconds apart.
    assert.equal(client.changesAfter(START_MS + 12_000), 0)
  },
)

scenario(
  'the link between two switches is cut for five minutes, and the gossip heals a minute later than the link',
  { size: 4 },
  ({ lan, client, nodes, best, runUntil }) => {
    const isLeft = (mac: number) => mac > 0x0c0000000000 || mac <= nodes[1]!.mac
    lan.wire = (from, to) => isLeft(from) === isLeft(to)
    nodes[2]!.own([VIP])
    runUntil(5 * MINUTE_MS)
    assert.equal(client.changesAfter(START_MS), 0)
    lan.wire = () => true
    const healed = START_MS + 5 * MINUTE_MS
    runUntil(6 * MINUTE_MS)
    const owner = nodes[0]!.mac === best.mac || nodes[2]!.mac === best.mac ? best.mac : client.owner
    assert.equal(client.owner, owner)
    nodes[2]!.disown([VIP])
    runUntil(10 * MINUTE_MS)
    assert.equal(client.owner, nodes[0]!.mac)
    assert.ok(client.changesAfter(healed) <= 2)
    // If the other node had the better rank, this one takes the address back after three silent questions.
    assert.ok(client.unanswered.length <= 8)
  },
)

scenario(
  'the better node dies while the gossip is blocked: the next one answers within four seconds',
  { size: 3 },
  ({ client, nodes, best, runUntil }) => {
    for (const node of nodes.slice(1)) node.own([VIP])
    runUntil(MINUTE_MS)
    best.kill()
    runUntil(10 * MINUTE_MS)
    assert.notEqual(client.owner, best.mac)
    assert.equal(client.changesAfter(START_MS + MINUTE_MS + 6_000), 0)
    const silent = client.unanswered
    assert.ok(silent.length <= 8 && silent.every((at) => at < START_MS + MINUTE_MS + 4_000))
  },
)

scenario(
  'a node that hears nothing of the other: no loop of defences',
  { size: 2 },
  ({ lan, client, nodes, runUntil }) => {
    const [deaf, other] = nodes
    lan.wire = (from, to) => !(to === deaf!.mac && from === other!.mac)
    other!.own([VIP])
    runUntil(10 * MINUTE_MS)
    // One defense follows each refresh of the deaf node.
    assert.deepEqual([client.changesAfter(START_MS + 10_000), client.owner], [2 * 10, other!.mac])
    assert.deepEqual(client.unanswered, [])
  },
)

scenario(
  'a better node that was deaf hears again: the conflict stays reported while the other node yields',
  { size: 2 },
  ({ lan, nodes, best, runUntil }) => {
    const other = nodes.find((node) => node !== best)!
    lan.wire = (from, to) => !(to === best.mac && from === other.mac)
    nodes[1]!.own([VIP])
    // Further claims make the other node report the deaf one.
    for (const afterMs of [11_000, 22_000, 33_000]) {
      runUntil(afterMs)
      best.disown([VIP])
      best.own([VIP])
    }
    runUntil(MINUTE_MS)
    assert.deepEqual(other.news, [`conflict defending ${VIP} ${best.mac & 0xff}`])
    lan.wire = () => true
    runUntil(10 * MINUTE_MS)
    assert.equal(other.news.at(-1), `conflict yielded ${VIP} ${best.mac & 0xff}`)
  },
)

scenario(
  'half of all broadcasts are lost: the client finds one owner, and stays there',
  { size: 3 },
  ({ lan, client, nodes, best, runUntil }) => {
    lan.wire = (_from, _to, isBroadcast) => !isBroadcast || lan.random.chance(0.5)
    for (const node of nodes.slice(1)) node.own([VIP])
    runUntil(10 * MINUTE_MS)
    assert.equal(client.owner, best.mac)
    assert.equal(client.changesAfter(START_MS + MINUTE_MS), 0)
  },
)

scenario(
  'a foreign machine has a new address: no node takes it before the machine is gone',
  { size: 2 },
  ({ lan, nodes, runUntil }) => {
    const text = '192.0.2.9'
    const machine = new ForeignMachine(lan, 99, text)
    const client = new LanClient(lan, text, 210)
    nodes[0]!.own([text], 'none')
    runUntil(5 * MINUTE_MS)
    assert.deepEqual([client.owner, client.changes.length], [machine.mac, 1])
    assert.deepEqual([client.doubled, nodes[0]!.news], [[], [`conflict yielded ${text} 99`]])
    machine.hasLeft = true
    runUntil(6 * MINUTE_MS)
    assert.equal(client.owner, nodes[0]!.mac)
    assert.deepEqual(nodes[0]!.news.at(-1), `conflict-over yielded ${text} 99`)
  },
)

scenario(
  'a new address that no machine has is answered after a fifth of a second',
  { size: 1 },
  ({ lan, nodes, runUntil }) => {
    const text = '192.0.2.9'
    nodes[0]!.own([text], 'none')
    runUntil(190)
    const early = new LanClient(lan, text, 210)
    runUntil(230)
    assert.equal(early.owner, nodes[0]!.mac)
  },
)

scenario(
  'a foreign machine takes the address of a running Service: it is defended once, and reported',
  { size: 1 },
  ({ lan, client, nodes, runUntil }) => {
    const machine = new ForeignMachine(lan, 99, VIP)
    runUntil(10 * MINUTE_MS)
    assert.ok(nodes[0]!.news.includes(`conflict defending ${VIP} ${machine.mac & 0xff}`))
    assert.equal(client.changesAfter(START_MS + 1_000), 0)
    assert.equal(client.owner, nodes[0]!.mac)
  },
)

scenario(
  'a move between two nodes that agree within a second leaves no client without an answer',
  { size: 2 },
  ({ lan, client, nodes, runUntil }) => {
    nodes[1]!.own([VIP])
    lan.clock.after(900, () => nodes[0]!.disown([VIP]))
    runUntil(MINUTE_MS)
    assert.equal(client.owner, nodes[1]!.mac)
    assert.ok(client.unanswered.length <= 2, `${client.unanswered}`)
  },
)

for (const suppresses of ['broadcasts', 'all'] as const) {
  const behind = `a switch answers ${suppresses} from its table`

  for (const lastOwner of ['none', 'living', 'dead'] as const) {
    for (const fate of ['lives', 'is dead', 'has no rank'] as const) {
      scenario(
        `${behind}, and names a former owner that ${fate}: the address moves (last owner: ${lastOwner})`,
        { size: 2, isRanked: fate !== 'has no rank' },
        ({ lan, client, nodes: [former, next], runUntil }) => {
          lan.suppresses = suppresses
          if (fate === 'is dead') former!.kill()
          else former!.disown([VIP])
          next!.own([VIP], lastOwner)
          runUntil(lastOwner === 'none' ? 1_300 : 50)
          assert.equal(client.owner, next!.mac)
          runUntil(MINUTE_MS)
          assert.deepEqual([client.owner, next!.news], [next!.mac, []])
        },
      )
    }
  }

  scenario(
    `${behind}, and learns nothing new: the new owner reports no conflict`,
    { size: 2 },
    ({ lan, nodes: [former, next], runUntil }) => {
      lan.suppresses = suppresses
      lan.learns = false
      next!.own([VIP])
      lan.clock.after(900, () => former!.disown([VIP]))
      runUntil(5 * MINUTE_MS)
      assert.deepEqual(next!.news, [])
    },
  )

  scenario(
    `${behind}: a foreign machine keeps its address until it is gone`,
    { size: 1 },
    ({ lan, nodes: [node], runUntil }) => {
      lan.suppresses = suppresses
      const text = '192.0.2.9'
      const machine = new ForeignMachine(lan, 99, text)
      const client = new LanClient(lan, text, 210)
      node!.own([text], 'none')
      runUntil(5 * MINUTE_MS)
      assert.deepEqual([client.owner, client.changes.length], [machine.mac, 1])
      assert.deepEqual(node!.news, [`conflict yielded ${text} 99`])
      machine.hasLeft = true
      runUntil(5.5 * MINUTE_MS)
      assert.equal(client.owner, node!.mac)
      assert.deepEqual(node!.news.slice(1), [`conflict-over yielded ${text} 99`])
    },
  )

  scenario(
    `${behind}: of two speakers without gossip the worse yields until the better is dead`,
    { size: 2 },
    ({ lan, client, nodes, best, runUntil }) => {
      lan.suppresses = suppresses
      const other = nodes.find((node) => node !== best)!
      nodes[1]!.own([VIP])
      runUntil(MINUTE_MS)
      assert.deepEqual([client.owner, client.changesAfter(START_MS + 3_000)], [best.mac, 0])
      assert.equal(other.news.at(-1), `conflict yielded ${VIP} ${best.mac & 0xff}`)
      best.kill()
      runUntil(MINUTE_MS + 4_000)
      assert.equal(client.owner, other.mac)
    },
  )
}

for (const answersAnnouncements of [false, true]) {
  scenario(
    `a foreign machine that claims an address once is reported, at any moment of the announcements (it answers them: ${answersAnnouncements})`,
    { size: 1 },
    ({ lan, nodes: [node], runUntil }) => {
      const texts = Array.from({ length: 50 }, (_, nth) => `192.0.2.${10 + nth}`)
      node!.own(texts)
      for (const [nth, text] of texts.entries()) {
        lan.clock.after(50 + 100 * nth, () => {
          new ForeignMachine(lan, nth, text).reaction = answersAnnouncements ? 'answer' : 'none'
        })
      }
      runUntil(20_000)
      const isReported = (text: string) => node!.news.some((line) => line.includes(` ${text} `))
      assert.deepEqual(
        texts.filter((text) => !isReported(text)),
        [],
      )
    },
  )
}

scenario(
  'a foreign machine that answers slowly keeps its address',
  { size: 1 },
  ({ lan, nodes: [node], runUntil }) => {
    const text = '192.0.2.9'
    new ForeignMachine(lan, 99, text)
    runUntil(1_000)
    lan.latencyMs = 45
    node!.own([text], 'none')
    runUntil(2_000)
    lan.latencyMs = 140
    runUntil(5 * MINUTE_MS)
    assert.deepEqual(node!.news, [`conflict yielded ${text} 99`])
  },
)

scenario(
  'a node that skips the probe takes a new address at once, whoever answers, and still yields to a better speaker',
  { size: 1 },
  ({ lan, client, nodes: [better], runUntil }) => {
    const text = '192.0.2.9'
    new ForeignMachine(lan, 99, text)
    const other = new LanClient(lan, text, 210)
    runUntil(1_000)
    const node = new LanNode(lan, { id: 2, rank: 255, skipsProbe: true })
    node.own([text, VIP], 'none')
    runUntil(1_010)
    assert.equal(other.owner, node.mac)
    runUntil(MINUTE_MS)
    assert.deepEqual([client.owner, node.news], [better!.mac, [`conflict yielded ${VIP} 1`]])
  },
)
