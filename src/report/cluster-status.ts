// Pure. The state of all nodes and Services, from objects in the API server alone. `ferrule status --cluster`, the page of
// the cluster and the conditions of Services all read it.

import type { ReportedDrain } from '../api/status-kinds.ts'
import type { Problem } from '../config/problem.ts'
import { NODE_NETWORK, NOT_ANNOUNCED } from '../config/remarks.ts'
import type { World } from '../config/world.ts'
import { unknownCause } from '../frr/sessions/causes.ts'
import type { SessionCause } from '../frr/sessions/sessions.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import { countedNoun, printCause, someNames } from '../program/words.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import { whyNodeExcluded } from '../reconciler/speaker/announce.ts'
import type { ClusterNode } from './cluster-node.ts'
import { CANNOT_DELIVER } from './delivery-faults.ts'
import { printDrain } from './drain-condition.ts'
import {
  conditionLines,
  isFaulty,
  type ReportedCondition,
  reportedConditions,
} from './node-conditions.ts'
import { mergeRemarks, remarksOnSetUp } from './remarks/set-up.ts'
import {
  flagsOfSpeakers,
  printReported,
  type ReportedState,
  readStates,
} from './reported-states.ts'
import { peerFromState, type SessionReport } from './session-states.ts'
import { DISPLACED_CODE } from './session-warnings.ts'
import { causeIn } from './sessions-down.ts'
import { printMoreErrors } from './status-objects.ts'
import { faultLines } from './verdict/address-faults.ts'
import {
  type Evidence,
  evidenceIn,
  evidenceOn,
  justLostIn,
  type SpeakerReports,
  withoutApiServerIn,
} from './verdict/evidence.ts'
import type { ServiceVerdict } from './verdict/findings.ts'
import {
  explainedAddresses,
  isUnconfirmed,
  mayBeMeant,
  printUnreached,
  type UnreachedService,
  unreachedAmong,
  unreachedByCause,
} from './verdict/unreached.ts'
import { decideVerdicts, type VerdictWorld } from './verdict/verdicts.ts'
import { lostApiServerCause } from './without-api-server.ts'

export interface ClusterObservation extends SpeakerReports {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly sessions: readonly SessionReport[]
  readonly controllers?: readonly SpeakerPod[] | undefined
  readonly objects?: ClusterObjects | undefined
  /** The speakers have this flag, even if they do not show it. */
  readonly ignoreExcludeLb?: boolean
  /** The history needs no warnings and notes. */
  readonly skipsRemarks?: boolean
}

export interface ClusterObjects {
  readonly world: Omit<World, 'slices'> & Pick<VerdictWorld, 'slices'>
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
  /** Services that no speaker has confirmed yet. Absent without any. */
  readonly unconfirmed?: readonly string[]
  /** Warnings and notes that may explain why clients get no answer. Absent without any. */
  readonly remarks?: readonly Problem[]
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

/** One entry of `wrong`. */
export interface ClusterFault {
  readonly text: string
  readonly remedy?: string
  /** The sessions, Services or nodes that it is about. They stay the same when the cause changes. */
  readonly subjects: readonly string[]
  /** `unreached` has the same. */
  readonly isOfServices?: true
}

interface ExaminedNode extends ClusterNode {
  /** Only if `avoided` describes this drain. */
  readonly drain: ReportedDrain | undefined
}

export interface ClusterFindings {
  readonly status: ClusterStatusReport
  readonly faults: readonly ClusterFault[]
  /** Those of `status`, with the fields behind their sentences. */
  readonly nodes: readonly ExaminedNode[]
  /** By Service. Empty without the objects. */
  readonly verdicts: ReadonlyMap<string, ServiceVerdict>
  /** All warnings and notes. */
  readonly remarks: readonly Problem[]
  readonly evidence: Evidence
}

const NO_OBJECTS = { config: { peers: [] }, nodes: new Map() }

export function examineCluster(observation: ClusterObservation): ClusterFindings {
  const { at, sessions, speakers, objects } = observation
  const states = readStates(observation.states ?? [])
  const conditions = reportedConditions(observation.states ?? [])
  const faulty = sessions.flatMap(faultySessionIn).sort(byPlace)
  const { down = [], flawed } = Object.groupBy(faulty, ({ state }) =>
    state === UP ? 'flawed' : 'down',
  )
  const evidence = evidenceIn(observation, objects?.world ?? NO_OBJECTS)
  const flags = flagsOfSpeakers(speakers, observation.states)
  const ignoreExcludeLb = observation.ignoreExcludeLb || flags.ignoreExcludeLb || false
  const decisions = () => objects!.plan.decisions
  const verdicts = objects
    ? decideVerdicts({ ...objects.world, ignoreExcludeLb, decisions }, evidence)
    : new Map<string, ServiceVerdict>()
  const unreached = unreachedAmong(verdicts.values())
  const unconfirmed = [...verdicts.values()].flatMap(({ service, addresses }) =>
    addresses.some(isUnconfirmed) ? service : [],
  )
  const remarks =
    objects && !observation.skipsRemarks
      ? mergeRemarks(remarksOnSetUp(objects.world, { decisions: decisions(), states, verdicts }))
      : []
  // A warning that does not know its Services may be the cause of any that is not announced.
  const telling = remarks.filter(({ services, severity, code }) =>
    services
      ? services.length > 0 || code === CANNOT_DELIVER
      : [DISPLACED_CODE, NODE_NETWORK].includes(code) ||
        (unreached.length > 0 && severity === 'warning' && code !== NOT_ANNOUNCED),
  )
  const outdated = withoutApiServerIn(evidence)
  const current = states.filter(({ node = '' }) => !outdated.includes(node))
  const faults = [
    ...processFaults(observation, evidence),
    ...sessionFaults(faulty),
    ...unreachedByCause(unreached.filter((service) => !mayBeMeant(service))).map(serviceFault),
    ...conditionLines(conditions.filter(isFaulty)).map(plainFault),
    ...(observation.states ? reportedOnce(current, unreached) : [UNREAD_PROBLEMS]).map(plainFault),
  ]
  const nodes = nodesOf(observation, { states, ignoreExcludeLb, evidence, verdicts })
  const status = {
    at,
    sessions: sessions.length,
    down,
    ...(flawed ? { flawed } : {}),
    ...(conditions.length > 0 ? { conditions } : {}),
    ...(objects ? { unreached } : {}),
    ...(unconfirmed.length > 0 ? { unconfirmed } : {}),
    ...(telling.length > 0 ? { remarks: telling } : {}),
    nodes: nodes.map(({ drain: _, ...node }) => node),
    wrong: faults.map(printFault),
  }
  return { status, faults, nodes, verdicts, remarks, evidence }
}

export const printFault = ({ text, remedy }: ClusterFault): string =>
  remedy ? printCause({ text, remedy }) : text

const UP = 'Established'

const UNREAD_PROBLEMS =
  'the ConfigurationStates cannot be read, so invalid objects and conflicts of addresses would not be shown'

interface NodeContext extends Pick<ClusterFindings, 'verdicts'> {
  readonly states: readonly ReportedState[]
  readonly ignoreExcludeLb: boolean
  readonly evidence: Evidence
}

/** Sorted by name. */
function nodesOf(
  { sessions, speakers, owners = [], objects }: ClusterObservation,
  context: NodeContext,
): ExaminedNode[] {
  const nodes = objects?.world.nodes
  const sessionsOf = Map.groupBy(sessions, ({ status }) => status?.node ?? '')
  const podsOf = Map.groupBy(speakers ?? [], ({ node }) => node)
  const verdicts = [...context.verdicts.values()].flatMap(({ addresses }) => addresses)
  // Without the Services, each status stands for one address.
  const answers = objects
    ? verdicts.flatMap(({ address, layer2 }) => layer2.map((node) => ({ node, address })))
    : owners.map(({ node, service }) => ({ node, address: service }))
  const answersOf = Map.groupBy(answers, ({ node }) => node)
  const drainOf = new Map(context.states.map(({ node, drain }) => [node, drain]))
  const versionOf = new Map(context.states.map(({ node, version }) => [node, version]))
  const names = new Set([...(nodes?.keys() ?? []), ...context.evidence.nodes.keys()])
  return [...names].sort(byName).map((node) => {
    const pods = podsOf.get(node) ?? []
    const pod = pods.find(({ isReady }) => isReady) ?? pods[0]
    const { speaker: state, answers: claims, isJustLost } = evidenceOn(context.evidence, node)
    const isHeard = state === 'ready' || state === 'unknown'
    const isReady = pod?.isReady ?? isHeard
    const ofPod = isReady ? 'ready' : pod ? 'notReady' : 'none'
    const all = sessionsOf.get(node) ?? []
    const exclusion =
      exclusionOf(context, nodes?.get(node)) ?? (claims === 'old' ? RANKS_LAST : undefined)
    const drain = exclusion ? undefined : drainOf.get(node)
    return {
      node,
      speaker: !speakers ? 'unknown' : isJustLost ? 'lost' : ofPod,
      // The report of a speaker that is not ready may be that of its predecessor.
      version: (isReady ? versionOf.get(node) : undefined) ?? pod?.version,
      avoided: drain ? printDrain(drain) : exclusion,
      drain,
      sessions: all.length,
      sessionsUp: isHeard ? all.filter(({ status }) => status?.bgpStatus === UP).length : 0,
      layer2: isHeard ? new Set(answersOf.get(node)?.map(({ address }) => address)).size : 0,
    }
  })
}

const RANKS_LAST =
  'The node has lost the API server, so it answers on layer 2 only if no other node can'

const EXCLUSIONS = {
  nodeLabeledExcludeBalancers:
    'The node announces nothing, because it has the label node.kubernetes.io/exclude-from-external-load-balancers',
  nodeNetworkUnavailable:
    'The node announces nothing, because it has the condition NetworkUnavailable',
} as const

/** A sentence, if the node may announce nothing at all. */
export function exclusionOf(...asked: Parameters<typeof whyNodeExcluded>): string | undefined {
  const because = whyNodeExcluded(...asked)
  return because && EXCLUSIONS[because]
}

const plainFault = (text: string): ClusterFault => ({ text, subjects: [text] })

const serviceFault = (alike: readonly UnreachedService[]): ClusterFault => ({
  text: printUnreached(alike),
  remedy: alike[0]!.remedy,
  subjects: alike.map(({ service }) => `Service ${service}`),
  isOfServices: true,
})

/** Every node reports an error that concerns all of them. */
function reportedOnce(
  states: readonly ReportedState[],
  unreached: readonly UnreachedService[],
): string[] {
  const explained = explainedAddresses(unreached)
  const isOpen = ({ address }: { readonly address: string }) => !explained.has(address)
  const lines = states.flatMap(({ reporter, node, errors, moreErrors, conflicts, unanswered }) => {
    // A missing interface is no error of the speaker: another protocol may serve the Service.
    const faults = unanswered.filter((fault) => isOpen(fault) && fault.reason !== 'noInterface')
    const texts = [
      ...errors.map(printReported),
      ...(moreErrors ? [printMoreErrors(moreErrors)] : []),
      ...faultLines(conflicts.filter(isOpen), faults),
    ]
    return texts.map((text) => ({ text, reporter: node ? `node ${node}` : reporter }))
  })
  return [...Map.groupBy(lines, ({ text }) => text)].map(
    ([text, all]) => `${someNames(all.map(({ reporter }) => reporter).sort(byName))}: ${text}`,
  )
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
const sessionFaults = (faulty: readonly ClusterSession[]): ClusterFault[] =>
  [...Map.groupBy(faulty, ({ cause }) => cause.text).values()].map((alike) => {
    const { state, cause } = alike[0]!
    const named = (part: 'node' | 'peer') =>
      someNames([...new Set(alike.map((session) => session[part]))], 3)
    const [is, has] = alike.length === 1 ? ['is', 'has'] : ['are', 'have']
    const fault = state === UP ? `${has} a fault` : `${is} down`
    return {
      text: `${countedNoun(alike.length, 'BGP session')} ${fault} (${named('node')} with ${named('peer')}): ${cause.text}`,
      remedy: cause.remedy,
      subjects: alike.map(({ node, vrf, peer }) => `session ${node} ${vrf} ${peer}`),
    }
  })

/** Shorter names first, so that `n9` precedes `n10`. */
const byName = (a: string, b: string): number => a.length - b.length || (a < b ? -1 : Number(a > b))

const byPlace = (a: ClusterSession, b: ClusterSession): number =>
  byName(a.node, b.node) || byName(a.peer, b.peer)

/** The controllers and speakers that do not run, or have lost the API server. */
function processFaults(
  { speakers, controllers = [] }: ClusterObservation,
  evidence: Evidence,
): ClusterFault[] {
  const faults: ClusterFault[] = []
  if (controllers.length > 0 && !controllers.some(({ isReady }) => isReady)) {
    const text = 'no controller is ready, so no new Service gets an address'
    faults.push({ ...plainFault(text), remedy: 'check the Pods of the controller' })
  }
  if (speakers?.length === 0)
    faults.push(plainFault('there is no Pod of a speaker in this namespace'))
  const outdated = withoutApiServerIn(evidence)
  const silent = unreadySpeakers(speakers).filter((node) => !outdated.includes(node))
  for (const [nodes, causeOf] of [
    [outdated, lostApiServerCause],
    [silent, unreadyCause],
    [justLostIn(evidence).sort(byName), justLostCause],
  ] as const) {
    if (nodes.length > 0)
      faults.push({ ...causeOf(nodes), subjects: nodes.map((node) => `node ${node}`) })
  }
  return faults
}

/** The nodes that have only Pods that are not ready. */
export function unreadySpeakers(speakers: readonly SpeakerPod[] = []): string[] {
  const ready = new Set(speakers.filter(({ isReady }) => isReady).map(({ node }) => node))
  return [...new Set(speakers.map(({ node }) => node)).difference(ready)].sort(byName)
}

const printSpeakersAre = (nodes: readonly string[]): string =>
  nodes.length === 1 ? `the speaker of ${nodes[0]} is` : `the speakers of ${someNames(nodes)} are`

export const unreadyCause = (nodes: readonly string[]): { text: string; remedy: string } => ({
  text: `${printSpeakersAre(nodes)} not ready; the reports of such a node may be old`,
  remedy: 'check whether the node is up, and then the Pod of its speaker',
})

export const justLostCause = (nodes: readonly string[]): { text: string; remedy: string } => ({
  text: `${printSpeakersAre(nodes)} lost; such a node does not answer the other speakers, and is probably down`,
  remedy: 'check its power and its network',
})
