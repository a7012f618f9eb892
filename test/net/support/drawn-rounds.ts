// One round of drawn moves and deaths under drawn traffic. Its pauses are part of the story, and wait for no result.
import { join } from 'node:path'
import { execa } from 'execa'
import { bothOf, NEIGHBOR, NODES, type NodeName } from '../../nodes/support/network.ts'
import type { Random } from '../../sim/random.ts'
import { letTimePass } from '../../support/harness/duration.ts'
import { TRAFFIC_PORTS, type TrafficFailure, type TrafficResult } from './drawn-traffic.ts'
import { nft } from './handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from './handover-site.ts'

const TRAFFIC = [process.execPath, join(import.meta.dirname, 'drawn-traffic.ts')]
/** A router with BFD 300 ms × 3. */
const DETECTION_MS = 900
const PORTS_OF_A_ROUND = 1_500
export const LATER_MS = 1_000

const STORIES = ['moves', 'a bystander dies', 'the last node dies', 'the first node dies'] as const

export function drawRound(random: Random, number: number) {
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
    firstPort: 2_000 + (number % 40) * PORTS_OF_A_ROUND,
  }
}

type Round = ReturnType<typeof drawRound>

/** Why a failure has a limit of its own. `playRound` explains each. */
export type Excuse = 'queryToDeadNode' | 'connectionToDeadNode' | 'answerLost' | 'toDeadOwner'

export interface RoundFailure extends TrafficFailure, Pick<Round, 'path' | 'story'> {
  readonly excuse: Excuse | undefined
  /** In its round, the router was sending to the node that died. */
  readonly isRerouted: boolean
}

export async function openNoisySite(flags: readonly string[]): Promise<HandoverSite> {
  const { lossy, damaged, dns } = TRAFFIC_PORTS
  const toServer = `meta l4proto { tcp, udp } th dport { ${lossy}, ${damaged}, ${dns} } dnat to`
  const proxy = `add rule ip proxy arrivals ip daddr ${ROUTED.v4} ${toServer} ${NEIGHBOR.v4}:80
    add rule ip6 proxy arrivals ip6 daddr ${ROUTED.v6} ${toServer} [${NEIGHBOR.v6}]:80`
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

export async function playRound(site: HandoverSite, round: Round) {
  const { pair, victim, pausesMs, isLiberal, seed, firstPort, path, story } = round
  for (const { netns } of Object.values(site.nodes)) {
    await netns.sysctl({ 'netfilter/nf_conntrack_tcp_be_liberal': Number(isLiberal) })
    // The broken connections of earlier rounds, here and at the server, would spoil new ones, and so favor the hand-over.
    await netns.exec(['conntrack', '--flush'])
    const freshPorts = `meta l4proto tcp ct status dnat masquerade to :${firstPort}-${firstPort + PORTS_OF_A_ROUND - 1} fully-random`
    for (const ip of ['ip', 'ip6'])
      await nft(netns, `insert rule ${ip} proxy departures ${freshPorts}`)
  }
  await site.client.sysctl({
    'ipv4/ip_local_port_range': `${firstPort + 400} ${firstPort + PORTS_OF_A_ROUND - 1}`,
  })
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
    await letTimePass('state', pauseMs)
  }
  const deadAt = Date.now()
  const boot = victim && (await powerOff(site, victim))
  const cutAt = Date.now()
  let routedAt = 0
  if (victim === pair[pausesMs.length % 2]) {
    await letTimePass('state', DETECTION_MS)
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
  // By chance, a node dies between the server's ACK and its answer. That client sends nothing more, so nothing can reset it.
  const isAnswerLost = ({ isAcknowledged, sentAt }: TrafficFailure) =>
    victim && isAcknowledged && sentAt > deadAt - 100 && sentAt <= cutAt
  const excuseOf = (failure: TrafficFailure): Excuse | undefined => {
    if (isRouterLate(failure))
      return failure.kind === 'short' ? 'connectionToDeadNode' : 'queryToDeadNode'
    if (isAnswerLost(failure)) return 'answerLost'
    return isToDeadOwner(failure) ? 'toDeadOwner' : undefined
  }
  return {
    boot,
    answers,
    failures: failures.map(
      (some): RoundFailure => ({
        ...some,
        path,
        story,
        excuse: excuseOf(some),
        isRerouted: routedAt > 0,
      }),
    ),
  }
}
