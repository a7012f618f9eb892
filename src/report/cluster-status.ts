// Pure. The state of all nodes and Services, from objects in the API server alone. `ferrule status --cluster`, the page of
// the cluster and the conditions of Services all read it.
import { DRAIN_CONDITION } from '../api/status-kinds.ts'
import type { Peer } from '../config/config.ts'
import type { World } from '../config/world.ts'
import { unknownCause } from '../frr/sessions/causes.ts'
import { placeOfPeer, type SessionCause } from '../frr/sessions/sessions.ts'
import { coversAddress, type ServiceClaim } from '../kube/cluster/service-reports.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import type { Address } from '../net/address.ts'
import { countedNoun, printCause, someNames } from '../program/words.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import { allocatedAddresses } from '../reconciler/speaker/announce.ts'
import { sessionFamilies } from '../render/neighbor.ts'
import { lostAddressesIn } from './address-conflicts.ts'
import {
  conditionLines,
  isFaulty,
  type ReportedCondition,
  reportedConditions,
} from './node-conditions.ts'
import { exclusionOf, findUnreached, type ReachReports, type ReachWorld } from './reach.ts'
import { type ReportedProblem, reportedProblems, type StateReport } from './reported-problems.ts'
import { peerFromState } from './session-states.ts'
import { causeIn, type SessionReport } from './sessions-down.ts'
import { parseUnanswered } from './unanswered-addresses.ts'
import { type ClusterNode, mayBeMeant, type UnreachedService, unreachedLines } from './verdict.ts'

/** A list is undefined when it may not be read. */
export interface ClusterObservation {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly sessions: readonly SessionReport[]
  readonly states: readonly StateReport[] | undefined
  readonly speakers?: readonly SpeakerPod[] | undefined
  /** Of the ServiceL2Statuses. */
  readonly owners?: readonly ServiceClaim[] | undefined
  /** Of the ServiceBGPStatuses. They may be too many to read, so a missing one proves nothing. */
  readonly routes?: Iterable<ServiceClaim> | undefined
  readonly objects?: ClusterObjects | undefined
  /** The speakers have this flag, even if their Pods do not show it. */
  readonly ignoreExcludeLb?: boolean
}

export interface ClusterObjects {
  readonly world: Pick<World, 'config' | 'services' | 'nodes' | 'lbClass'> &
    Pick<ReachWorld, 'slices'>
  readonly plan: ControllerPlan
}

/** The output of `ferrule status --cluster --json`. Programs of users read it, so fields keep their names. */
export interface ClusterStatusReport {
  readonly at: number
  readonly sessions: number
  readonly down: readonly ClusterSession[]
  /** Sessions that are up, but lack BFD or prefixes. Absent without any. */
  readonly flawed?: readonly ClusterSession[]
  /** About drain and hand-over. Absent without any. */
  readonly conditions?: readonly ReportedCondition[]
  /** Absent when the Services or the configuration may not be read. */
  readonly unreached?: readonly UnreachedService[]
  readonly nodes: readonly ClusterNode[]
  /** One sentence for each problem. */
  readonly wrong: readonly string[]
}

export interface ClusterSession {
  readonly node: string
  /** Address of the neighbor, or the interface of an unnumbered one. */
  readonly peer: string
  readonly vrf: string
  readonly state: string
  /** Milliseconds since 1970. */
  readonly downSince?: number
  /** In FRR's words. It may be older than `cause`. */
  readonly lastReset?: string
  readonly cause: SessionCause
}

export interface ClusterFindings {
  readonly status: ClusterStatusReport
  /** The Services of which a router has each address, or for which a node answers. */
  readonly confirmed: ReadonlySet<string>
}

export function examineCluster(observation: ClusterObservation): ClusterFindings {
  const { at, sessions, states, speakers, objects } = observation
  const problems = states && reportedProblems(states)
  const conditions = reportedConditions(states ?? [])
  const faulty = sessions.flatMap(faultySessionIn).sort(byPlace)
  const { down = [], flawed } = Object.groupBy(faulty, ({ state }) =>
    state === UP ? 'flawed' : 'down',
  )
  const reports = new SpeakerReports(observation, problems ?? [])
  const confirmed = new Set(objects ? reports.confirmedOf(objects.world) : [])
  const ignoreExcludeLb = [observation, ...(speakers ?? [])].some((some) => some.ignoreExcludeLb)
  const decisions = () => objects!.plan.decisions
  // Speakers use the last valid version of an object with a mistake, so their word counts more than the objects.
  const unreached =
    objects &&
    findUnreached({ ...objects.world, ignoreExcludeLb, decisions, reports }).filter(
      ({ service }) => !confirmed.has(service),
    )
  const status = {
    at,
    sessions: sessions.length,
    down,
    ...(flawed ? { flawed } : {}),
    ...(conditions.length > 0 ? { conditions } : {}),
    ...(unreached ? { unreached } : {}),
    nodes: nodesOf(observation, { conditions, ignoreExcludeLb }),
    wrong: [
      ...speakerProblems(speakers),
      ...sessionLines(faulty),
      ...unreachedLines(unreached?.filter((service) => !mayBeMeant(service)) ?? []),
      ...conditionLines(conditions.filter(isFaulty)),
      ...(problems ? reportedOnce(problems) : [UNREAD_PROBLEMS]),
    ],
  }
  return { status, confirmed }
}

const UP = 'Established'

const UNREAD_PROBLEMS =
  'the ConfigurationStates cannot be read, so invalid objects and conflicts of addresses would not be shown'

/** During a migration, Pods of MetalLB may have other labels. Their reports go when they do, so a report stands for the Pod. */
function readyNodesOf({
  speakers = [],
  states = [],
  owners = [],
}: ClusterObservation): ReadonlySet<string> {
  const reporting = [
    ...states.map(({ metadata }) => metadata.name.replace(/^speaker-/, '')),
    ...owners.map(({ node }) => node),
  ]
  const withoutPod = new Set(reporting).difference(new Set(speakers.map(({ node }) => node)))
  return withoutPod.union(new Set(speakers.flatMap(({ node, isReady }) => (isReady ? node : []))))
}

/** Only the reports of speakers that are ready count. */
class SpeakerReports implements ReachReports {
  readonly #ready: ReadonlySet<string> | undefined
  readonly #down: ReadonlySet<string>
  readonly #taken: ReadonlySet<string>
  readonly #unanswered: ReadonlySet<string>
  readonly #owned: ReadonlyMap<string, readonly ServiceClaim[]> | undefined
  readonly #routes: Iterable<ServiceClaim>

  constructor(observation: ClusterObservation, problems: readonly ReportedProblem[]) {
    const { speakers, sessions, owners, routes = [] } = observation
    const messages = problems.map(({ message }) => message)
    const down = sessions.flatMap(({ status }) => (status?.bgpStatus === UP ? [] : (status ?? [])))
    this.#ready = speakers && readyNodesOf(observation)
    this.#down = new Set(
      down.flatMap(({ node, vrf, peer = '', bgpPeer }) => [
        `${node} ${vrf || 'default'} ${peerFromState(peer)}`,
        ...(bgpPeer ? [`${node} ${bgpPeer}`] : []),
      ]),
    )
    this.#taken = lostAddressesIn(messages)
    this.#unanswered = new Set(parseUnanswered(messages).map(({ address }) => address))
    this.#owned =
      owners &&
      Map.groupBy(
        owners.filter(({ node }) => this.isReady(node)),
        ({ service }) => service,
      )
    this.#routes = routes
  }

  isReady(node: string): boolean {
    return this.#ready?.has(node) ?? true
  }

  /** Speakers of MetalLB may report no sessions. */
  isUp(node: string, peer: Peer): boolean {
    if (peer.fromNode) return !this.#down.has(`${node} ${peer.name}`)
    const place = placeOfPeer(peer)
    return !this.#down.has(`${node} ${place.vrf} ${place.peer}`)
  }

  isTaken(address: string): boolean {
    return this.#taken.has(address)
  }

  isAnswered(service: string, { text }: Address): boolean {
    if (this.#unanswered.has(text)) return false
    return (
      !this.#owned || (this.#owned.get(service) ?? []).some((claim) => coversAddress(claim, text))
    )
  }

  *confirmedOf({ config, services }: ClusterObjects['world']): Generator<string> {
    const families = new Map(config.peers.map((peer) => [peer.name, sessionFamilies(peer)]))
    const routed = { 4: new Set<string>(), 6: new Set<string>() }
    for (const { service, node, receivedBy } of this.#routes) {
      if (!this.isReady(node)) continue
      // A peer with a mistake is not among the objects, and may carry any family.
      for (const name of receivedBy)
        for (const family of families.get(name) ?? ([4, 6] as const)) routed[family].add(service)
    }
    for (const key of routed[4].union(routed[6]).union(new Set(this.#owned?.keys()))) {
      const service = services.get(key)
      const addresses = (service && allocatedAddresses(service)) ?? []
      const isAnswered = (address: Address) =>
        this.#owned !== undefined && !this.isTaken(address.text) && this.isAnswered(key, address)
      const isConfirmed = (address: Address) =>
        routed[address.family].has(key) || isAnswered(address)
      if (addresses.length > 0 && addresses.every(isConfirmed)) yield key
    }
  }
}

/** Sorted by name. */
function nodesOf(
  { sessions, speakers, owners = [], objects }: ClusterObservation,
  known: { readonly conditions: readonly ReportedCondition[]; readonly ignoreExcludeLb: boolean },
): ClusterNode[] {
  const { nodes, services } = objects?.world ?? {}
  const sessionsOf = Map.groupBy(sessions, ({ status }) => status?.node ?? '')
  const podsOf = Map.groupBy(speakers ?? [], ({ node }) => node)
  const ownersOf = Map.groupBy(owners, ({ node }) => node)
  const drains = known.conditions.filter(({ type }) => type === DRAIN_CONDITION)
  const drainOf = new Map(drains.map(({ node, message }) => [node, message]))
  const names = new Set([...(nodes?.keys() ?? []), ...podsOf.keys(), ...sessionsOf.keys()])
  // A status exists for a moment before it has a node.
  names.delete('')
  return [...names].sort(byName).map((node) => {
    const pods = podsOf.get(node) ?? []
    const pod = pods.find(({ isReady }) => isReady) ?? pods[0]
    const speaker = !speakers ? 'unknown' : !pod ? 'none' : pod.isReady ? 'ready' : 'notReady'
    const isHeard = speaker === 'ready' || speaker === 'unknown'
    const all = sessionsOf.get(node) ?? []
    const addresses = (ownersOf.get(node) ?? []).flatMap(
      ({ service, addresses }) =>
        addresses ??
        services?.get(service)?.status.loadBalancer.ingress.map(({ ip }) => ip) ??
        service,
    )
    return {
      node,
      speaker,
      version: pod?.version,
      avoided: exclusionOf(known, nodes?.get(node)) ?? drainOf.get(node),
      sessions: all.length,
      sessionsUp: isHeard ? all.filter(({ status }) => status?.bgpStatus === UP).length : 0,
      layer2: isHeard ? new Set(addresses).size : 0,
    }
  })
}

/** Every node reports a mistake that concerns all of them. */
function reportedOnce(problems: readonly ReportedProblem[]): string[] {
  const groups = Map.groupBy(problems, ({ message }) => message)
  return [...groups].map(([message, all]) => {
    const reporters = all.map(({ reporter }) => reporter.replace(/^speaker-/, 'node '))
    return `${someNames(reporters.sort(byName))}: ${message}`
  })
}

function faultySessionIn({ status = {} }: SessionReport): ClusterSession[] {
  const { node = '', peer = '', vrf = '', bgpStatus: state = 'Unknown', lastReset } = status
  const cause = causeIn(status)
  if (state === UP && !cause) return []
  const downSince = Date.parse(status.downSince ?? '')
  return [
    {
      node,
      peer: peerFromState(peer),
      vrf: vrf || 'default',
      state,
      ...(Number.isNaN(downSince) ? {} : { downSince }),
      ...(lastReset === undefined ? {} : { lastReset }),
      cause: cause ?? unknownCause(state, lastReset),
    },
  ]
}

/** One sentence for each cause: a router that fails does so for all its nodes. */
const sessionLines = (faulty: readonly ClusterSession[]): string[] =>
  [...Map.groupBy(faulty, ({ cause }) => cause.text).values()].map((alike) => {
    const { state, cause } = alike[0]!
    const named = (part: 'node' | 'peer') =>
      someNames([...new Set(alike.map((session) => session[part]))], 3)
    const [is, has] = alike.length === 1 ? ['is', 'has'] : ['are', 'have']
    const fault = state === UP ? `${has} a fault` : `${is} down`
    return `${countedNoun(alike.length, 'BGP session')} ${fault} (${named('node')} with ${named('peer')}): ${printCause(cause)}`
  })

/** Shorter names first, so that `n9` precedes `n10`. */
const byName = (a: string, b: string): number => a.length - b.length || (a < b ? -1 : Number(a > b))

const byPlace = (a: ClusterSession, b: ClusterSession): number =>
  byName(a.node, b.node) || byName(a.peer, b.peer)

const speakerProblems = (speakers: ClusterObservation['speakers']): string[] =>
  speakers?.length === 0 ? ['there is no Pod of a speaker in this namespace'] : oldReports(speakers)

/** One sentence for all nodes whose speaker is not ready, or nothing. */
export function oldReports(speakers: readonly SpeakerPod[] = []): string[] {
  const ready = new Set(speakers.filter(({ isReady }) => isReady).map(({ node }) => node))
  const silent = [...new Set(speakers.map(({ node }) => node))].filter((node) => !ready.has(node))
  if (silent.length === 0) return []
  return [
    `speakers that are not ready, so that their reports may be old: ${someNames(silent.sort(byName))}`,
  ]
}
