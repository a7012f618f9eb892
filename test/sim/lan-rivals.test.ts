// Chosen rivals of a responder: other clusters, deaf speakers, machines that fight back, and thousands of addresses.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CAME_LATER_MS } from '../../src/l2/layer2.ts'
import { macText } from '../../src/l2/wire/bytes.ts'
import { ForeignMachine, Lan } from './layer2/lan.ts'
import { LanClient, LanNode } from './layer2/responders.ts'
import { seededRandom } from './random.ts'

const VIP = '192.0.2.1'
/** Both numbers exceed the limits of the probes and of the reports. */
const CROWD = process.env.SIM === 'all' ? 5_000 : 500
const many = (length: number) => Array.from({ length }, (_, n) => `198.18.${n >> 8}.${n & 255}`)

/** `sent` counts the frames of `node`. */
function openLan() {
  const lan = new Lan(seededRandom(1))
  const node = new LanNode(lan, { id: 1, rank: 5, cluster: 1 })
  const sent = { question: 0, answer: 0, announcement: 0 }
  lan.onSend = ({ kind, from }) => {
    if (from === node.mac) sent[kind] += 1
  }
  return { lan, node, sent, pass: (ms: number) => lan.clock.runUntil(lan.clock.now + ms) }
}

function withOwner(address = VIP) {
  const scene = openLan()
  const client = new LanClient(scene.lan, address)
  scene.node.own([address])
  scene.pass(10_000)
  scene.sent.announcement = 0
  return { ...scene, client }
}

const causesOf = ({ conflicts }: LanNode) => [...new Set(conflicts.map(({ cause }) => cause))]

for (const address of [VIP, '2001:db8::1']) {
  for (const [awayMs, moves] of [
    [6_000, 0],
    [60_000, 2],
    [CAME_LATER_MS + 20_000, 1],
  ] as const) {
    test(`a second cluster waits for ${address}, and the first is away for ${awayMs} ms: ${moves} moves`, () => {
      const { lan, node, client, pass } = withOwner(address)
      const other = new LanNode(lan, { id: 2, rank: 1, cluster: 2 })
      other.own([address], 'none')
      pass(10_000)
      assert.deepEqual([causesOf(node), causesOf(other)], [['waitingCluster'], ['otherCluster']])
      node.kill()
      pass(awayMs)
      new LanNode(lan, { id: 1, rank: 5, cluster: 1 }).own([address], 'none')
      pass(10_000)
      assert.equal(client.changesAfter(10_000), moves)
      assert.equal(other.silent.length, moves === 1 ? 0 : 1)
    })
  }

  test(`a reinstalled cluster answers for ${address} as soon as a new one does`, () => {
    const { lan, node, client, pass } = withOwner(address)
    node.kill()
    const next = new LanNode(lan, { id: 2, rank: 9, cluster: 2 })
    next.own([address], 'none')
    pass(200)
    assert.deepEqual([client.owner, next.news], [next.mac, []])
  })

  test(`a deaf speaker announces ${address} every 3 s: the owner follows each time at once, and reports it`, () => {
    const { lan, node, client, pass } = withOwner(address)
    const deaf = new LanNode(lan, { id: 2, rank: 1, cluster: 1, refreshEveryMs: 3_000 })
    lan.deaf.add(deaf.mac)
    deaf.own([address], 'dead')
    pass(300_000)
    const { changes } = client
    const lostMs = changes.flatMap(({ at, owner }, nth) =>
      owner === deaf.mac && at > 13_000 ? changes[nth + 1]!.at - at : [],
    )
    assert.ok(lostMs.length > 90 && Math.max(...lostMs) < 10, `${lostMs}`)
    assert.deepEqual(causesOf(node), ['deafSpeaker'])
  })
}

test('of two clusters that both answer, the one that began first keeps the address', () => {
  const { lan, node, client, pass } = withOwner()
  const other = new LanNode(lan, { id: 2, rank: 1, cluster: 2 })
  other.own([VIP])
  pass(2_000)
  assert.deepEqual([client.owner, other.silent], [node.mac, [VIP]])
})

test('after a claim of any length, the client is back within two seconds, and no conflict is reported', () => {
  for (const rank of [1, 9, undefined]) {
    const { lan, node, client, pass } = withOwner()
    const other = new LanNode(lan, { id: 2, rank, cluster: 1 })
    for (const ms of [1, 600, 50, 1_200, 300]) {
      other.own([VIP])
      pass(ms)
      other.disown([VIP])
      pass(2_000)
      assert.deepEqual([client.owner, node.news], [node.mac, []], `rank ${rank}, ${ms} ms`)
      pass(2_000)
    }
  }
})

test('a machine that always defends gets two defenses, a report each minute, and loses the clients when it leaves', () => {
  const { lan, node, client, sent, pass } = withOwner()
  const machine = new ForeignMachine(lan, 99, VIP)
  machine.reaction = 'announcement'
  pass(170_000)
  assert.deepEqual([sent.announcement, node.news.length], [2 * 2, 3])
  assert.ok(node.counters.read(0).conflicts > 20)
  machine.hasLeft = true
  pass(8_000)
  assert.deepEqual(
    [client.owner, node.news.at(-1)],
    [node.mac, `conflict-over defending ${VIP} 99`],
  )
})

test('two speakers that hear only broadcasts come to rest', () => {
  const { lan, sent, pass } = withOwner()
  lan.wire = (_from, _to, isBroadcast) => isBroadcast
  new LanNode(lan, { id: 2, rank: 1, cluster: 1 }).own([VIP])
  pass(20_000)
  sent.announcement = 0
  pass(30_000)
  assert.equal(sent.announcement, 0)
})

test('claims from 10,000 invented machines cause few frames and reports', () => {
  const { lan, node, sent, pass } = withOwner()
  for (let nth = 0; nth < 10_000; nth++) {
    lan.say({ kind: 'announcement', address: VIP, from: 0x0e0000000000 + nth })
    pass(6)
  }
  assert.ok(sent.announcement + sent.question < 400, JSON.stringify(sent))
  assert.deepEqual(node.news, [])
})

test('the kernel of a former holder causes no conflict and delays no takeover, but another machine is reported', () => {
  const { lan, node, sent, pass } = openLan()
  node.kernelMacs = [macText(new ForeignMachine(lan, 98, VIP).mac)]
  node.own([VIP], 'lost')
  pass(200)
  assert.deepEqual([sent.question, node.silent], [3, []])
  new ForeignMachine(lan, 99, VIP)
  pass(20_000)
  assert.deepEqual(node.news, [`conflict defending ${VIP} 99`])
})

test(`a better speaker has ${CROWD} addresses: few probes and reports, and its death is noticed for all of them at once`, () => {
  const { lan, node, sent, pass } = openLan()
  const better = new LanNode(lan, { id: 2, rank: 1, cluster: 1 })
  node.own(many(CROWD))
  better.own(many(CROWD))
  pass(60_000)
  assert.deepEqual([node.silent.length, node.news.length], [CROWD, 256])
  sent.question = 0
  pass(60_000)
  assert.ok(sent.question <= 60 * 200 + 200, `${sent.question} in a minute`)
  better.kill()
  pass(5_000)
  assert.equal(node.silent.length, 0)
})

for (const [count, withinMs] of [
  [1, 55],
  [10, 55],
  [100, 250],
] as const) {
  test(`the owner of ${count} addresses notices late that it lost the gossip: this node has them ${withinMs} ms later`, () => {
    for (let noticedMs = 10; noticedMs < 450; noticedMs += 40) {
      const { lan, node, pass } = openLan()
      const owner = new LanNode(lan, { id: 2, rank: 1, cluster: 1 })
      owner.own(many(count))
      pass(6_000)
      node.own(many(count), 'dead')
      pass(noticedMs)
      assert.equal(node.silent.length, count)
      owner.rank = 9
      owner.own(many(count))
      pass(withinMs)
      assert.equal(node.silent.length, 0, `noticed after ${noticedMs} ms`)
    }
  })
}

test('a node that has the gossip back takes its address from the other speaker, and reports no new conflict', () => {
  for (const withdrawnMs of [0, 100, 400]) {
    const { lan, node, client, pass } = withOwner()
    const other = new LanNode(lan, { id: 2, rank: 3, cluster: 1 })
    other.own([VIP], 'dead')
    pass(10_000)
    node.rank = 1
    node.own([VIP])
    pass(withdrawnMs)
    other.disown([VIP])
    pass(5_000)
    assert.equal(client.owner, node.mac)
    assert.deepEqual(node.news, [`conflict yielded ${VIP} 2`, `conflict-over yielded ${VIP} 2`])
  }
})

test('10,000 new addresses are probed a part at a time, and all are announced', () => {
  const { node, sent, pass } = openLan()
  node.own(many(10_000), 'none')
  pass(190)
  assert.ok(sent.question <= 5_000 && sent.announcement === 0)
  pass(10_000)
  assert.deepEqual([sent.question, node.silent.length], [5 * 10_000, 0])
})

for (const [rival, silent] of [
  ['switch', 0],
  ['machine', 5_000],
] as const) {
  test(`a ${rival} answers for 5,000 new addresses: this node stays silent for ${silent}`, () => {
    const { lan, node, pass } = openLan()
    const machine = new LanNode(lan, { id: 2, refreshEveryMs: 0 })
    machine.own(many(5_000))
    pass(10_000)
    if (rival === 'switch') {
      lan.suppresses = 'all'
      machine.kill()
    }
    node.own(many(5_000), 'none')
    pass(10_000)
    assert.equal(node.silent.length, silent)
  })
}
