// Pure. The reasons that only a speaker can see why it does not answer for an address on layer 2: another machine has the
// address, or no interface can answer. They travel as fields, and this file has their sentences.

import type {
  ConfigurationStateStatus,
  ConflictCause,
  ReportedConflict,
} from '../../api/status-kinds.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { L2Conflict } from '../../l2/layer2.ts'
import { countedNoun, someNames } from '../../program/words.ts'
import { type AnnounceReason, printTakenBy } from '../../reconciler/speaker/announce-reasons.ts'
import { bySlot, type Layer2Announcement } from '../../reconciler/speaker/announcements.ts'
import type { UnansweredAddress } from '../../reconciler/speaker/election/announce-l2.ts'
import { REACH_API_SERVER } from '../without-api-server.ts'
import { FREE_ON_NODE, REPAIR_GOSSIP, SEPARATE_POOLS } from './findings.ts'

/** `node` is the node whose speaker reports it. */
export interface NodeConflict extends ReportedConflict {
  readonly node: string
}

type UnansweredGroup = NonNullable<ConfigurationStateStatus['unanswered']>[number]

export interface NodeUnanswered extends Omit<UnansweredGroup, 'addresses'> {
  readonly node: string
  readonly address: string
}

export function conflictsOfNode(
  conflicts: readonly L2Conflict[],
  { node, nodes }: Pick<World, 'nodes'> & { readonly node: string },
): NodeConflict[] {
  return conflicts.map(({ at: _, answersOn, ...conflict }) => {
    const other = nodes
      .values()
      .find(({ status }) => status.addresses.some(({ address }) => address === conflict.ip))
    const otherNode = other?.metadata.name
    return {
      ...conflict,
      node,
      ...(otherNode && { otherNode }),
      ...(answersOn && { answersOn: [...answersOn] }),
    }
  })
}

/** The fields of a layer 2 decision that this file reads. `/plan.json` has them, too. */
interface DecidedRow {
  readonly addresses: readonly string[]
  readonly l2?:
    | {
        readonly announce: boolean
        readonly because?: AnnounceReason
        readonly unanswered?: readonly UnansweredAddress[]
        readonly slots?: readonly DecidedRow[]
      }
    | undefined
}

/** The addresses of the Service that this node is elected for, and cannot answer for. */
export const unansweredOfService = (row: DecidedRow, node: string): NodeUnanswered[] =>
  bySlot(row).flatMap(({ addresses, l2 }): NodeUnanswered[] => {
    if (l2?.because === 'noInterface') {
      const detail = 'no named interface exists'
      return addresses.map((address) => ({ node, address, reason: 'noInterface', detail }))
    }
    return (l2?.unanswered ?? []).map(({ address, why, because }) => {
      return { node, address, reason: because ?? 'noWorkingInterface', detail: why }
    })
  })

/** etcd rejects objects above 1.5 MB. */
const UNANSWERED_MAX = 10_000
const CONFLICTS_MAX = 1_000

/** The other machine does not answer, so the Service works. */
export const isOnlyWaiting = ({ cause }: NodeConflict): boolean => cause === 'waitingCluster'

/** For the ConfigurationState of the speaker. Readers take every entry of `conflicts` for a machine that answers. */
export function faultFields(
  all: readonly NodeConflict[],
  unanswered: readonly NodeUnanswered[],
): Pick<ConfigurationStateStatus, 'conflicts' | 'waitingClusters' | 'unanswered'> {
  const conflicts = all.filter((conflict) => !isOnlyWaiting(conflict))
  const waitingClusters = all
    .filter(isOnlyWaiting)
    .slice(0, CONFLICTS_MAX)
    .map(({ address, mac, ip }) => ({ address, mac, ...(ip && { ip }) }))
  const groups = byCause(unanswered.slice(0, UNANSWERED_MAX)).map((alike) => {
    const { reason, detail } = alike[0]!
    return { reason, detail, addresses: [...new Set(alike.map(({ address }) => address))] }
  })
  return {
    ...(conflicts.length > 0 && {
      conflicts: conflicts.slice(0, CONFLICTS_MAX).map(({ node: _, ...conflict }) => conflict),
    }),
    ...(waitingClusters.length > 0 && { waitingClusters }),
    ...(groups.length > 0 && { unanswered: groups }),
  }
}

const byCause = (unanswered: readonly NodeUnanswered[]): NodeUnanswered[][] => [
  ...Map.groupBy(unanswered, ({ node, reason, detail }) => `${node} ${reason} ${detail}`).values(),
]

export const printUnanswered = ({ node, address, detail }: NodeUnanswered): string =>
  `node "${node}" is elected, but cannot answer for "${address}": ${detail}`

export function printConflict(conflict: NodeConflict): string {
  if (isOnlyWaiting(conflict)) return printWaitingCluster(conflict)
  const advice = adviceOn(conflict)
  return printConflictFact(conflict) + (advice ? `: ${advice}` : '')
}

export function printConflictFact(conflict: NodeConflict): string {
  const { address, interface: link, node, isSilent, answersOn } = conflict
  const fact = `${printRival(conflict)} (${printMachine(conflict)}) answers for "${address}" on interface "${link}" of node "${node}" with protocol "layer2"`
  const rest = answersOn ? `; it still answers on "${answersOn.join(', ')}"` : ''
  return isSilent ? `${fact}, so this node does not${rest}` : fact
}

type OtherMachine = Pick<ReportedConflict, 'mac' | 'ip'>

const printMachine = ({ mac, ip }: OtherMachine): string => (ip ? `${mac}, ${ip}` : mac)

export const printWaitingCluster = (machine: OtherMachine): string =>
  `a node of another cluster (${printMachine(machine)}) waits for its address, and takes it about 8 s after this cluster stops answering, so ${SEPARATE_POOLS}`

/** The sentence of `addressTaken` in the row of the silent node. */
export function printWhySilent(conflict: ReportedConflict): string {
  if (conflict.isSpeaker)
    return `another speaker answers for it: ${adviceOn(conflict) ?? conflict.cause}`
  return printTakenBy(printRival(conflict))
}

/** The cause and its remedy. Undefined for a machine of which nothing more is known. */
function adviceOn({ cause, isSpeaker, otherNode }: ReportedConflict): string | undefined {
  if (cause) return CONFLICT_ADVICE.get(cause)
  if (isSpeaker) return GOSSIP_BLOCKED
  return otherNode && FREE_ON_NODE
}

const GOSSIP_BLOCKED = `the gossip between the two nodes is blocked, so ${REPAIR_GOSSIP}`

const CONFLICT_ADVICE: ReadonlyMap<ConflictCause, string> = new Map([
  ['otherCluster', SEPARATE_POOLS],
  [
    'deafSpeaker',
    'that node sends but does not receive, so check its interface and its switch port; meanwhile this node announces the address again after each of its frames',
  ],
  ['noApiServer', `this node has lost the API server, so ${REACH_API_SERVER}`],
])

/** `another machine`, `another cluster`, `another speaker` or `node "n2"`. */
export function printRival({ otherNode, isSpeaker, cause }: ReportedConflict): string {
  if (cause === 'otherCluster') return 'another cluster'
  if (otherNode) return `node "${otherNode}"`
  return isSpeaker ? 'another speaker' : 'another machine'
}

/** One sentence for each cause, however many addresses it hits. */
export function faultLines(
  conflicts: readonly NodeConflict[],
  unanswered: readonly NodeUnanswered[],
): string[] {
  const line = <Fault extends { readonly address: string }>(
    print: (fault: Fault) => string,
    alike: readonly Fault[],
  ) => {
    const [, ...more] = new Set(alike.map(({ address }) => address))
    const same = ` (the same for ${countedNoun(more.length, 'more address', 'more addresses')}: ${someNames(more, 3)})`
    return print(alike[0]!) + (more.length > 0 ? same : '')
  }
  const byRival = Map.groupBy(
    conflicts,
    (some) => `${some.node} ${some.interface} ${some.mac} ${some.cause}`,
  )
  return [
    ...[...byRival.values()].map((alike) => line(printConflict, alike)),
    ...byCause(unanswered).map((alike) => line(printUnanswered, alike)),
  ]
}

export interface ServiceSentence {
  /** `namespace/name` of the Service. */
  readonly service: string
  readonly sentence: string
}

/** One entry for each Service that this node announces on a contested address. */
export const conflictSentences = (
  conflicts: readonly NodeConflict[],
  services: readonly Layer2Announcement[],
): ServiceSentence[] =>
  conflicts.flatMap((conflict) =>
    services
      .filter(
        ({ l2 }) => l2?.announce && l2.addresses.some(({ text }) => text === conflict.address),
      )
      .map(({ key }) => ({ service: key, sentence: printConflict(conflict) })),
  )

/** Missing interfaces have MetalLB's event instead, and leave the configuration valid. */
export const unansweredSentences = (
  services: readonly Layer2Announcement[],
  node: string,
): ServiceSentence[] =>
  services.flatMap((row) =>
    unansweredOfService(row, node)
      .filter(({ reason }) => reason !== 'noInterface')
      .map((fault) => ({ service: row.key, sentence: printUnanswered(fault) })),
  )

export const CONFLICT_CODE = 'address-conflict'
export const WAITING_CLUSTER_CODE = 'other-cluster-waits'
export const UNANSWERED_CODE = 'no-working-interface'

/** Such a problem repeats a fact that also travels as a field. */
export const isAddressFault = ({ code }: Pick<Problem, 'code'>): boolean =>
  code === CONFLICT_CODE || code === UNANSWERED_CODE

/** One dead interface can leave thousands of addresses without an answer. */
const PROBLEMS_MAX = 100

export const serviceProblems = (sentences: readonly ServiceSentence[], code: string): Problem[] =>
  sentences.slice(0, PROBLEMS_MAX).map(({ service, sentence }) => {
    const [namespace = '', name = ''] = service.split('/')
    return problemAt({ kind: 'Service', namespace, name }, '', code, sentence)
  })

export const waitingWarnings = (sentences: readonly ServiceSentence[]): Problem[] =>
  serviceProblems(sentences, WAITING_CLUSTER_CODE).map((problem) => ({
    ...problem,
    severity: 'warning',
  }))
