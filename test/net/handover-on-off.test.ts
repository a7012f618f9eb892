// Drill: handover-on-off. Alone. Two equal sites get the same drawn traffic, moves and deaths, one with the hand-over and one
// without. In no class of traffic may more fail with it, or a second later. SEED=… repeats a run, and ROUNDS=… sets its length.
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { bothOf, NEIGHBOR, NODES, type NodeName } from '../nodes/support/network.ts'
import { type Random, seededRandom } from '../sim/random.ts'
import {
  GIVE_UP_MS,
  TRAFFIC_CLASSES,
  TRAFFIC_PORTS,
  type TrafficClass,
  type TrafficFailure,
  type TrafficResult,
} from './support/drawn-traffic.ts'
import { allReady, nft, skip } from './support/handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from './support/handover-site.ts'

const SEED = Number(process.env.SEED ?? randomInt(1, 1_000_000))
const ROUNDS = Number(process.env.ROUNDS ?? 32)
const TRAFFIC = [process.execPath, join(import.meta.dirname, 'support/drawn-traffic.ts')]
/** A router with BFD 300 ms × 3. */
const DETECTION_MS = 900
const LATER_MS = 1_000

const STORIES = ['moves', 'a bystander dies', 'the last node dies', 'the first node dies'] as const

function drawRound(random: Random, number: number) {
  const path = number % 2 === 0 ? 'link' : 'tunnel'
  const story = STORIES[Math.floor(number / 2) % STORIES.length]!
  const pair: NodeName[] = path === 'link' ? ['n1', 'n2'] : [random.oneOf(['n1', 'n2']), 'n3']
  if (random.chance(0.5)) pair.reverse()
  const { moves, victim } = {
    moves: { moves: random.whole(1, 3), victim: undefined },
    'a bystander dies': { moves: 0, victim: NODES.find((name) => !pair.includes(name)) },
    'the last node dies': { moves: 1, victim: pair[1] },
    'the first node dies': { moves: random.whole(0, 2), victim: pair[0] },
  }[story]
  return {
    path,
    story,
    pair,
    victim,
    /** After each move. */
    pausesMs: Array.from({ length: moves }, () => random.between(200, 2_400)),
    isLiberal: random.chance(0.5),
    seed: random.whole(0, 1e9),
    firstPort: 10_000 + (number % 40) * 500,
  }
}

type Round = ReturnType<typeof drawRound>
type RoundFailure = TrafficFailure & Pick<Round, 'path' | 'story'>

async function openSite(flags: readonly string[]): Promise<HandoverSite> {
  const { lossy, damaged, dns } = TRAFFIC_PORTS
  const toServer = `meta l4proto { tcp, udp } th dport { ${lossy}, ${damaged}, ${dns} } dnat to`
  const proxy = `add rule ip proxy arrivals ip daddr ${ROUTED.v4} ${toServer} ${NEIGHBOR.v4}:80
    add rule ip6 proxy arrivals ip6 daddr ${ROUTED.v6} ${toServer} [${NEIGHBOR.v6}]:80
    insert rule ip proxy departures ct status dnat masquerade fully-random
    insert rule ip6 proxy departures ct status dnat masquerade fully-random`
  const site = await openHandoverSite(
    flags,
    {},
    { hasRacks: true, hasUdp: true, prepare: (netns) => nft(netns, proxy) },
  )
  // Without offloads, veth carries real checksums.
  await site.client.exec(['ethtool', '--offload', 'eth0', 'tx', 'off'])
  await nft(
    site.router,
    `table inet noise { chain noise { type filter hook forward priority 0;
      iif eth1 tcp dport ${lossy} numgen random mod 50 0 drop
      iif eth1 tcp dport ${damaged} numgen random mod 50 0 tcp checksum set 1; }; }`,
  )
  return site
}

/** Returns the function that boots the node again. */
async function powerOff(site: HandoverSite, name: NodeName): Promise<() => Promise<void>> {
  const { netns, speaker } = site.nodes[name]
  const lan = site.net.lan(name === 'n3' ? 'rack' : 'lan')
  await lan.cut(netns)
  process.kill(speaker.pid, 'SIGKILL')
  return async () => {
    for (const ip of ['ip', 'ip6'])
      await nft(netns, `add table ${ip} ferrule; delete table ${ip} ferrule`)
    await lan.heal(netns)
    await speaker.start()
  }
}

async function play(site: HandoverSite, round: Round) {
  const { pair, victim, pausesMs, isLiberal, seed, firstPort, path, story } = round
  for (const { netns } of Object.values(site.nodes)) {
    await netns.sysctl({ 'netfilter/nf_conntrack_tcp_be_liberal': Number(isLiberal) })
    // The broken connections of earlier rounds would spoil new ones, and so favor the hand-over.
    await netns.exec(['conntrack', '--flush'])
  }
  await site.route(pair[0]!)
  const [file = '', ...args] = site.client.command([
    ...TRAFFIC,
    `${seed}`,
    `${firstPort}`,
    ...bothOf(ROUTED),
  ])
  const lines = execa(file, args)[Symbol.asyncIterator]()
  await lines.next()
  for (const [at, pauseMs] of pausesMs.entries()) {
    await site.route(pair[(at + 1) % 2]!)
    await delay(pauseMs)
  }
  const deadAt = Date.now()
  const boot = victim && (await powerOff(site, victim))
  let routedAt = 0
  if (victim === pair[pausesMs.length % 2]) {
    await delay(DETECTION_MS)
    await site.route(pair.find((name) => name !== victim)!)
    routedAt = Date.now()
  }
  const { answers, failures }: TrafficResult = JSON.parse(String((await lines.next()).value))
  // Chance decides how many short requests the router still sends to the dead node.
  const isRouterLate = ({ kind, sentAt }: TrafficFailure) =>
    ['short', 'DNS', 'UDP queries'].includes(kind) && sentAt > deadAt - 100 && sentAt <= routedAt
  // The limit of udpHandover that the manual states: nodes pass datagrams to their owner until they notice its death.
  const isToDeadOwner = ({ kind, sentAt }: TrafficFailure) =>
    kind === 'UDP queries' &&
    victim &&
    sentAt > deadAt - 100 &&
    sentAt < deadAt + DETECTION_MS + LATER_MS
  const counted = failures.filter((some) => !isRouterLate(some))
  return {
    boot,
    answers,
    toDeadOwner: counted.filter(isToDeadOwner).length,
    failures: counted
      .filter((some) => !isToDeadOwner(some))
      .map((some): RoundFailure => ({ ...some, path, story })),
  }
}

const hasHung = ({ waitMs }: TrafficFailure) => waitMs > GIVE_UP_MS - 100

/** A lost repetition doubles a wait, so on a poor network the three longest ones are chance. */
function longestWait(kind: TrafficClass, failures: readonly TrafficFailure[]): number {
  const waits = failures
    .filter((some) => !hasHung(some))
    .map(({ waitMs }) => waitMs)
    .sort((a, b) => b - a)
  const isPoor = kind === 'loss' || kind === 'bad checksums'
  return waits[isPoor ? 3 : 0] ?? 0
}

const isIpv4 = ({ host }: RoundFailure) => host === ROUTED.v4
const isDeath = ({ story }: RoundFailure) => story.endsWith('node dies')

/** The failures of each group are compared. */
const GROUPS: Record<string, (failure: RoundFailure) => boolean> = {
  IPv4: isIpv4,
  IPv6: (some) => !isIpv4(some),
  link: ({ path }) => path === 'link',
  tunnel: ({ path }) => path === 'tunnel',
  moves: ({ story }) => story === 'moves',
  bystander: ({ story }) => story === 'a bystander dies',
  deaths: isDeath,
  hung: hasHung,
}

test(`on against off, in ${ROUNDS} rounds from seed ${SEED}`, {
  skip,
  timeout: ROUNDS * 60_000,
}, async (t) => {
  await using on = await openSite(['--handover=10m'])
  await using off = await openSite([])
  const random = seededRandom(SEED)
  const results: Record<'on' | 'off', Awaited<ReturnType<typeof play>>[]> = { on: [], off: [] }
  for (let number = 0; number < ROUNDS; number++) {
    const round = drawRound(random, number)
    await allReady(on)
    const both = await Promise.all([play(on, round), play(off, round)])
    results.on.push(both[0])
    results.off.push(both[1])
    await Promise.all(both.map(({ boot }) => boot?.()))
  }

  const sum = (numbers: number[]) => numbers.reduce((all, some) => all + some, 0)
  const worse: string[] = []
  for (const kind of TRAFFIC_CLASSES) {
    const cells = Object.entries(GROUPS).map(([group, isInGroup]) => {
      const figuresOf = (side: keyof typeof results) => {
        const all = results[side].flatMap(({ failures }) => failures)
        const own = all.filter((some) => some.kind === kind && isInGroup(some))
        return { count: own.length, waitMs: longestWait(kind, own) }
      }
      const [withIt, without] = [figuresOf('on'), figuresOf('off')]
      const cell = `${group} ${withIt.count} / ${without.count} (${withIt.waitMs} / ${without.waitMs} ms)`
      if (withIt.count > without.count || withIt.waitMs > without.waitMs + LATER_MS)
        worse.push(`${kind}: ${cell}`)
      return cell
    })
    const answered = sum(results.on.map(({ answers }) => answers[kind] ?? 0))
    assert.ok(answered > 0, `${kind} got no answer`)
    t.diagnostic(`${kind}, ${answered} answers; failed on / off: ${cells.join(', ')}`)
  }
  const lost = Object.values(results).map((all) => sum(all.map(({ toDeadOwner }) => toDeadOwner)))
  t.diagnostic(`UDP queries to a dead owner, on / off: ${lost.join(' / ')}`)
  assert.deepEqual(worse, [])
  assert.ok(
    results.off.some(({ failures }) => failures.some(GROUPS.moves!)),
    'moves break connections',
  )
})
