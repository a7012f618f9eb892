// Pure. Finds what one node does for one address, from the evidence. `verdicts.ts` takes the best of all nodes. The rows of
// single nodes, in `explain`, on a speaker's page and in its metrics, print the same findings.
import { coversAddress, type ServiceClaim } from '../../kube/cluster/service-reports.ts'
import type { Family } from '../../net/address.ts'
import type { NodeConflict } from './address-faults.ts'
import { type Evidence, evidenceOn, type NodeEvidence } from './evidence.ts'
import { betterFinding, FINDINGS, type Finding } from './findings.ts'

export interface RouteQuestion {
  readonly node: string
  readonly family: Family
  /** The names of the BGPPeers that are to get the route. */
  readonly peers: readonly string[]
  /** The ServiceBGPStatus of this node for the Service. */
  readonly claim?: ServiceClaim | undefined
}

export function findRoute(evidence: Evidence, question: RouteQuestion): Finding {
  const own = evidenceOn(evidence, question.node)
  let best = FINDINGS.noPeer
  for (const peer of question.peers) {
    const mayCarry = evidence.families.get(peer)?.includes(question.family) ?? true
    if (own.sessions.has(peer) || mayCarry)
      best = betterFinding(best, findOnSession(own, peer, question))
  }
  return best
}

function findOnSession(own: NodeEvidence, peer: string, { family, claim }: RouteQuestion): Finding {
  // Speakers of MetalLB may report no sessions.
  const session = own.sessions.get(peer)
  const sent = session?.sent[family]
  if (session && !sent) return FINDINGS.noPeer
  if (own.speaker === 'none') return FINDINGS.noSpeaker
  // FRR keeps its sessions without the speaker.
  if (own.speaker === 'stopped' || own.speaker === 'doubtful') return FINDINGS.speakerNotReady
  if (session?.state === 'Unknown') return FINDINGS.sessionsUnknown
  if (session && session.state !== 'Established') return FINDINGS.sessionsDown
  if (sent === 'None') return FINDINGS.routesNotSent
  if (claim?.receivedBy.includes(peer)) return FINDINGS.confirmed
  if (sent === 'Some') return FINDINGS.routesPartlySent
  if (!session) return FINDINGS.unconfirmed
  // `receivedBy` names a peer only if it has the routes of both families.
  const lacksOtherFamily = Object.values(session.sent).some((other) => other !== 'All')
  if (claim && lacksOtherFamily) return FINDINGS.confirmed
  return own.reportsRoutes ? FINDINGS.unconfirmed : FINDINGS.sentWithAll
}

export interface AnswerQuestion {
  readonly node: string
  /** `namespace/name` */
  readonly service: string
  readonly address: string
}

export interface FoundAnswer {
  readonly finding: Finding
  /** Of a node that answers. Empty: all of them. */
  readonly interfaces: readonly string[]
  /** The node leaves the address to another machine on the interface of each. */
  readonly taken: readonly NodeConflict[]
  /** The speaker's words on why it cannot answer. */
  readonly detail?: string
}

export function findAnswer(
  evidence: Evidence,
  { node, service, address }: AnswerQuestion,
): FoundAnswer {
  const own = evidenceOn(evidence, node)
  if (own.answers === 'old') return silent(FINDINGS.noApiServer)
  const claim = evidence.answers
    .get(service)
    ?.find((some) => some.node === node && coversAddress(some, address))
  if (claim && own.speaker === 'doubtful') return silent(FINDINGS.speakerNotReady)
  const unclaimed = findWithoutClaim(own)
  if (unclaimed === FINDINGS.noSpeaker) return silent(unclaimed)
  const fault = evidence.unanswered.get(address)?.find((some) => some.node === node)
  if (fault) return { ...silent(FINDINGS[fault.reason]), detail: fault.detail }
  const taken = (evidence.conflicts.get(address) ?? []).filter(
    (conflict) => conflict.node === node && conflict.isSilent,
  )
  const named = claim?.interfaces ?? []
  if (taken.length === 0)
    return claim ? { finding: FINDINGS.confirmed, interfaces: named, taken } : silent(unclaimed)
  const reported = taken.every(({ answersOn }) => answersOn) ? taken[0]!.answersOn! : []
  const interfaces = (named.length > 0 ? named : reported).filter((link) =>
    taken.every((conflict) => conflict.interface !== link),
  )
  const finding = interfaces.length > 0 ? FINDINGS.confirmed : FINDINGS.addressTaken
  return { finding, interfaces, taken }
}

/** For layer 2, and a node that has reported nothing about the address. */
export function findWithoutClaim({ speaker, answers }: NodeEvidence): Finding {
  if (answers === 'old') return FINDINGS.noApiServer
  if (speaker !== 'ready' && speaker !== 'unknown') return FINDINGS.noSpeaker
  if (answers === 'read') return FINDINGS.noAnswer
  return answers === 'absent' ? FINDINGS.noReport : FINDINGS.unconfirmed
}

const silent = (finding: Finding): FoundAnswer => ({ finding, interfaces: [], taken: [] })
