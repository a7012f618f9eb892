// Pure. Decides which peers have received each Service, for `receivedBy` of ServiceBGPStatus. When FRR sent a neighbor as many
// prefixes as planned, the neighbor has them all. When the number stays different, the speaker asks FRR for the
// prefixes. A flapping session must not cause a write for each of thousands of Services, so changes wait:
//
//   phase     | `same`         | `different`              | `down`
//   received  | every Service  | as before, or as FRR     | as before for DOWN_MS,
//             |                | answers                  | then nothing
//
// A new Service waits for its peers before it gets a status, because otherwise the status would be written twice.
// The same answers show prefixes that a neighbor gets against the plan; `surplus-prefixes.ts` judges them.
import { listChange } from '../../config/incremental/sorted-lists.ts'
import type { PeerSession, SentPrefixes } from '../../frr/sessions/sessions.ts'
import type { AnnouncedRoute } from '../../reconciler/speaker/announce.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import type { ServicePeers } from '../../reconciler/speaker/route-table.ts'
import type { UnplannedPrefixes } from '../../report/session-warnings.ts'
import { isAsPlanned, plannedPrefixes, type Surplus, stepSurplus } from './surplus-prefixes.ts'

/** A session that is down for longer does not just flap. */
export const DOWN_MS = 5_000
/** FRR sends a change within a second. */
export const DIFFERENT_MS = 2_000
/** The time between two questions about one neighbor: the answer names all of its prefixes. */
export const ASK_EVERY_MS = 10_000
/** The longest wait of a new Service for a peer that is up. In a burst the numbers never agree, and only the next answer tells. */
export const ANSWER_WAIT_MS = ASK_EVERY_MS + DIFFERENT_MS
/** After a restart of the speaker, a status is not removed because a session is still coming up. */
export const START_MS = 5_000

interface PeerState {
  readonly phase: 'same' | 'different' | 'down'
  /** The beginning of the phase. */
  readonly since: number
  readonly askedAt: number
  /** The time of the last question that FRR has answered. */
  readonly answeredAt: number
  /** Keys of the Services that the peer has received; `all` means every planned one. */
  readonly services: 'all' | ReadonlySet<string>
  readonly surplus: Surplus
}

export interface ServicePeersState {
  readonly startedAt: number | undefined
  /** True when the time after the start is over. */
  readonly isSettled: boolean
  /** By name of the peer. */
  readonly peers: ReadonlyMap<string, PeerState>
  /** The plan of the step before. */
  readonly planned: readonly ServicePeers[]
  /** New Services that not all of their peers have received yet, and since when. */
  readonly waiting: ReadonlyMap<string, number>
}

export const NO_SERVICE_PEERS: ServicePeersState = {
  startedAt: undefined,
  isSettled: false,
  peers: new Map(),
  planned: [],
  waiting: new Map(),
}

export interface ServicePeersInput {
  readonly plan: Pick<SpeakerPlan, 'bgpStatuses' | 'services' | 'frr'>
  /** True when FRR runs this plan, so that its numbers can be compared with the plan. */
  readonly isTaken: boolean
  readonly sessions: readonly PeerSession[]
  /** The prefixes that FRR says it sends, by name of the peer. */
  readonly answers: ReadonlyMap<string, SentPrefixes>
  /** Milliseconds of a monotonic clock. */
  readonly now: number
}

export interface ServicePeersResult {
  /** Undefined while it is too early to say. */
  readonly statuses?: readonly ServicePeers[]
  readonly unplanned: UnplannedPrefixes
  /** Sessions whose prefixes FRR must be asked for. */
  readonly ask: readonly PeerSession[]
  /** The time of the next step if nothing happens before. */
  readonly nextAt?: number
}

export function stepServicePeers(
  before: ServicePeersState,
  input: ServicePeersInput,
): [ServicePeersState, ServicePeersResult] {
  const { plan, sessions, now } = input
  const peers = new Map<string, PeerState>()
  const ask: PeerSession[] = []
  for (const session of sessions) {
    const next = stepPeer(before, input, session)
    const isDue = next.phase === 'different' && now >= nextQuestionAt(next)
    if (isDue) ask.push(session)
    peers.set(session.name, isDue ? { ...next, askedAt: now } : next)
  }
  const startedAt = before.startedAt ?? now
  const isSettled =
    before.isSettled ||
    now >= startedAt + START_MS ||
    [...peers.values()].every(({ phase }) => phase === 'same')
  const times = [...peers.values()].flatMap((peer) => nextTimesOf(peer, now))
  const all = statusesOf(plan.bgpStatuses, peers)
  const endOf = (since: number) => waitEndsAt(since, peers)
  const waiting = waitingIn(all, plan.bgpStatuses, before, (since) => now < endOf(since), now)
  // The oldest Service comes first.
  const ends = waiting.values().take(1).map(endOf)
  const nextAt = Math.min(...times, ...ends, ...(isSettled ? [] : [startedAt + START_MS]))
  const statuses = waiting.size > 0 ? all.filter(({ service }) => !waiting.has(service)) : all
  const unplanned = [...peers].flatMap(([name, { surplus }]) =>
    surplus.unplanned.length > 0 ? [[name, surplus.unplanned] as const] : [],
  )
  const result = {
    ask,
    unplanned: new Map(unplanned),
    ...(isSettled ? { statuses } : {}),
    ...(Number.isFinite(nextAt) ? { nextAt } : {}),
  }
  return [{ startedAt, isSettled, peers, planned: plan.bgpStatuses, waiting }, result]
}

/** An answer is too early for a Service that FRR had only just got. */
function waitEndsAt(since: number, peers: ReadonlyMap<string, PeerState>): number {
  const isOpen = ({ phase, answeredAt }: PeerState) =>
    phase === 'different' && answeredAt < since + DIFFERENT_MS / 2
  return since + (peers.values().some(isOpen) ? ANSWER_WAIT_MS : DIFFERENT_MS)
}

function waitingIn(
  statuses: readonly ServicePeers[],
  planned: readonly ServicePeers[],
  before: ServicePeersState,
  mayWait: (since: number) => boolean,
  now: number,
): ReadonlyMap<string, number> {
  const { gone, fresh } = listChange(before.planned, planned)
  const known = new Set(gone.map(({ service }) => service))
  const added = before.isSettled ? fresh.filter(({ service }) => !known.has(service)) : []
  const since = new Map([...before.waiting, ...added.map(({ service }) => [service, now] as const)])
  if (since.size === 0) return since
  const incomplete = new Set(
    statuses.filter((row, at) => row !== planned[at]).map((row) => row.service),
  )
  return new Map([...since].filter(([key, at]) => incomplete.has(key) && mayWait(at)))
}

function stepPeer(
  before: ServicePeersState,
  input: ServicePeersInput,
  session: PeerSession,
): PeerState {
  const { name } = session
  const { now } = input
  const last = before.peers.get(name)
  const sent = input.isTaken ? input.answers.get(name) : undefined
  const surplus = stepSurplus(last?.surplus, { frr: input.plan.frr, session, sent })
  const phase = phaseOf(session, surplus, input.isTaken)
  const since = last?.phase === phase ? last.since : now
  const askedAt = last?.askedAt ?? Number.NEGATIVE_INFINITY
  const answeredAt = input.answers.has(name)
    ? askedAt
    : (last?.answeredAt ?? Number.NEGATIVE_INFINITY)
  const state = { phase, since, askedAt, answeredAt, surplus }
  if (phase === 'same') return { ...state, services: 'all' }
  if (phase === 'down' && now >= since + DOWN_MS) return { ...state, services: NONE }
  const answer = phase === 'different' ? input.answers.get(name) : undefined
  if (answer) return { ...state, services: servicesIn(input.plan, name, answer) }
  const services = last?.services ?? NONE
  // `all` meant the old plan. The new plan may have Services that were never sent.
  return { ...state, services: services === 'all' ? plannedFor(name, before.planned) : services }
}

const NONE: ReadonlySet<string> = new Set()

function phaseOf(session: PeerSession, surplus: Surplus, isTaken: boolean): PeerState['phase'] {
  if (!session.isUp) return 'down'
  return isTaken && isAsPlanned(session, surplus) ? 'same' : 'different'
}

const nextQuestionAt = ({ since, askedAt, surplus }: PeerState): number =>
  Math.max(since + DIFFERENT_MS, askedAt + (surplus.isFirstSight ? DIFFERENT_MS : ASK_EVERY_MS))

function nextTimesOf(state: PeerState, now: number): number[] {
  const { phase, since } = state
  if (phase === 'different') return [nextQuestionAt(state)]
  return phase === 'down' && now < since + DOWN_MS ? [since + DOWN_MS] : []
}

const plannedFor = (peer: string, planned: readonly ServicePeers[]): ReadonlySet<string> =>
  new Set(
    planned.filter(({ receivedBy }) => receivedBy.includes(peer)).map(({ service }) => service),
  )

/** The Services of which FRR sends this peer every planned route. */
function servicesIn(
  { services, frr, bgpStatuses }: ServicePeersInput['plan'],
  name: string,
  sent: SentPrefixes,
): ReadonlySet<string> {
  // From the routes of the neighbor, because it also gets those of Services that share an address.
  const wanted = plannedPrefixes(frr, name)
  const planned = plannedFor(name, bgpStatuses)
  const isSent = (routes: readonly AnnouncedRoute[]) =>
    routes.every(({ prefix }) => !wanted.get(prefix.text) || sent.has(prefix.text))
  const received = services.filter(
    ({ key, bgp }) => planned.has(key) && bgp.announce && isSent(bgp.routes),
  )
  return new Set(received.map(({ key }) => key))
}

/** Keeps a planned row, and the whole list, as the same object when all of the peers received the Service. */
function statusesOf(
  planned: readonly ServicePeers[],
  states: ReadonlyMap<string, PeerState>,
): readonly ServicePeers[] {
  const hasReceived = (service: string, peer: string) => {
    const services = states.get(peer)?.services ?? NONE
    return services === 'all' || services.has(service)
  }
  const isReceived = (row: ServicePeers) =>
    row.receivedBy.every((peer) => hasReceived(row.service, peer))
  if (planned.every(isReceived)) return planned
  return planned.map((row) => {
    if (isReceived(row)) return row
    return { ...row, receivedBy: row.receivedBy.filter((peer) => hasReceived(row.service, peer)) }
  })
}
