// Pure. The condition TrafficDrained. True means that waiting is of no more use; only the reason Drained has no reservation.
import { DRAIN_CONDITION, type ReportedDrain } from '../api/status-kinds.ts'
import { countedNoun, printCause, someNames } from '../program/words.ts'
import { type AvoidCause, explainAvoidance } from '../reconciler/speaker/avoidance.ts'
import type { DrainReport } from './node-conditions.ts'
import type { HeirGap } from './verdict/heirs.ts'

export interface DrainFacts {
  readonly causes: readonly AvoidCause[]
  /** The node answers on layer 2 beside speakers of MetalLB, which cannot avoid it. */
  readonly isMixed: boolean
  readonly hasIbgp: boolean
  /** The step that has not ended yet. */
  readonly waitsFor?: keyof typeof STEPS | undefined
  /** The Services that no other node serves. */
  readonly staying?: readonly string[]
  /** A text says why the reports of the other speakers cannot be read. */
  readonly gap?: HeirGap | string | undefined
  /** An address that still gets new connections from outside. */
  readonly arrivesFor?: string
  /** Why the speaker cannot see those. */
  readonly whyUnseen?: string | undefined
  /** The open ones that the hand-over keeps alive. A text says why they cannot be counted. */
  readonly connections?: number | string
  /** The time in `--handover` has passed. */
  readonly isOverdue?: boolean
}

const STEPS = {
  frr: 'FRR has not sent the less preferred routes to all peers yet',
  layer2: 'its layer 2 addresses have not moved yet',
  network: 'routers and clients get 5 seconds to use other nodes',
  heir: 'another node has just booted or is unhealthy, and may soon take traffic again',
  reports: 'the other speakers have not reported all its addresses yet',
  count: 'the speaker counts its open connections',
} as const

type Outcome = readonly [reason: string, words: string]

export function reportDrain(facts: DrainFacts): DrainReport {
  const obstacle = obstacleIn(facts)
  const [reason, progress] = obstacle ?? endOf(facts)
  const causes = facts.causes.map(({ because }) => because)
  const drain = { reason, causes, why: explainAvoidance(facts.causes), progress }
  const status = obstacle ? 'False' : 'True'
  return { condition: { type: DRAIN_CONDITION, status, reason, message: printDrain(drain) }, drain }
}

/** Commands of 0.5.0 take this sentence apart until the fields have arrived, so its frame stays. */
export const printDrain = ({ why, progress }: ReportedDrain): string =>
  `The node is avoided, because ${why}; ${progress}`

const MIXED =
  'layer 2 cannot move addresses beside speakers of MetalLB: use the label node.kubernetes.io/exclude-from-external-load-balancers'
const RULE = 'a rule that lowers the preference of routes with the community 65535:0'
/** RFC 4271 §5.1.5, and §5.1.2 for the copies of the AS number. */
const IBGP = `Over iBGP only the own AS learns the lower preference, so routers beyond it, such as a spine, need ${RULE}`

function obstacleIn(facts: DrainFacts): Outcome | undefined {
  const { isMixed, waitsFor, gap, arrivesFor, hasIbgp, connections, isOverdue } = facts
  if (isMixed) return ['MixedSpeakers', MIXED]
  if (typeof gap === 'object' && gap.isNeeded) {
    const why = printCause(gap.cause)
    return [
      'NoOtherRoute',
      `routers have ${namesOf(gap.services)} only from this node. On the other nodes, ${why}`,
    ]
  }
  if (arrivesFor) {
    const remedy = hasIbgp
      ? IBGP
      : `A router needs ${RULE}, or has a static route or an old neighbor entry for this node`
    return ['NewConnections', `new connections to ${arrivesFor} still arrive. ${remedy}`]
  }
  if (waitsFor) return ['Moving', STEPS[waitsFor]]
  return connections && !isOverdue ? ['ConnectionsOpen', printOpen(connections)] : undefined
}

/** Has all reservations, and the reason of the first. */
function endOf({ staying = [], gap, whyUnseen, connections, hasIbgp }: DrainFacts): Outcome {
  const buts: Outcome[] = []
  if (staying.length > 0) buts.push(['LastNode', `no other node serves ${namesOf(staying)}`])
  if (typeof connections === 'string') buts.push(['Unconfirmed', printOpen(connections)])
  else if (connections) {
    // Without a new connection, nothing shows whether a router still sends the open ones here.
    const hint = hasIbgp ? `. Routers may still use it. ${IBGP}` : ''
    buts.push([
      'ConnectionsRemain',
      `${printOpen(connections)}, and will break when it stops${hint}`,
    ])
  }
  if (whyUnseen)
    buts.push(['Unconfirmed', `it is unknown whether new connections arrive: ${whyUnseen}`])
  if (gap) buts.push(['Unconfirmed', printGap(gap)])
  const [first] = buts
  if (!first)
    return ['Drained', 'other nodes announce its addresses, and no new connection arrives']
  return [first[0], buts.map(([, words]) => words).join('; ')]
}

const namesOf = (services: readonly string[]): string => someNames(services, 20)

const printOpen = (connections: number | string): string =>
  typeof connections === 'string'
    ? `its open connections cannot be counted: ${connections}`
    : `${countedNoun(connections, 'connection is', 'connections are')} still open through it`

const printGap = (gap: HeirGap | string): string =>
  typeof gap === 'string'
    ? `it is unknown whether other nodes announce its addresses: ${gap}`
    : `no other node is seen to announce ${namesOf(gap.services)}: ${printCause(gap.cause)}`
