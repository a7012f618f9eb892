// Pure. Parses the sentences of released versions, for facts that they do not report as fields. Later versions report both,
// but an old CRD drops the fields. No other file takes a sentence of Ferrule apart.

import type { ConfigurationStateStatus, ReportedDrain } from '../api/status-kinds.ts'
import { NODE_VALUE_MISSING, type Problem, REFUSED_BY_FRR } from '../config/problem.ts'
import { API_REJECTS, STATUS_REFUSED } from '../kube/source.ts'
import { ALL_AVOID_CAUSES, explainAvoidance } from '../reconciler/speaker/avoidance.ts'
import type { NodeCondition } from './node-conditions.ts'
import { CONFLICT_ADVICE } from './verdict/address-faults.ts'

type SummaryFields = Required<Pick<ConfigurationStateStatus, 'errors' | 'conflicts' | 'unanswered'>>

const PROBLEM = /^([A-Z]\w+) (?:([^/ ]+)\/)?([^ :]+)(?: ([^ :]+))?: (.+)$/
const CONFLICT =
  /^(another machine|another speaker|node "([^"]+)") \(([^,)]+)(?:, ([^)]+))?\) answers for "([^"]+)" on interface "([^"]+)" of node "[^"]+" with protocol "layer2"(, so this node does not)?(?:; it still answers on "([^"]+)")?(: the gossip)?/
const UNANSWERED = /^node "[^"]+" is elected, but cannot answer for "([^"]+)": (.+)$/
const AVOIDED = /^The node is avoided, because ([^;]*); (.*)$/s

/** Takes `errorSummary` of a ConfigurationState. */
export function parseErrorSummary(summary: string): SummaryFields {
  const fields: SummaryFields = { errors: [], conflicts: [], unanswered: [] }
  for (const problem of summary.split('\n').filter(Boolean).map(parseProblem)) {
    const conflict = parseConflict(problem.message)
    const [, address, detail] = UNANSWERED.exec(problem.message) ?? []
    if (conflict) fields.conflicts.push(conflict)
    else if (!address || !detail) fields.errors.push(problem)
    else fields.unanswered.push({ reason: 'noWorkingInterface', detail, addresses: [address] })
  }
  return fields
}

/** A line of MetalLB names no object, and has an empty kind here. */
function parseProblem(line: string): Problem {
  const [, kind = '', namespace = '', name = '', path = '', message = line] =
    PROBLEM.exec(line) ?? []
  return { kind, namespace, name, path, code: codeOf(path, message), message }
}

/** Only the codes that a reader of reports asks for. */
function codeOf(path: string, message: string): string {
  if (message.startsWith('FRR refused "')) return REFUSED_BY_FRR
  if (message.startsWith(API_REJECTS)) return STATUS_REFUSED
  return path.startsWith('spec.fromNode.') ? NODE_VALUE_MISSING : ''
}

function parseConflict(message: string): SummaryFields['conflicts'][number] | undefined {
  const [, rival, otherNode, mac, ip, address, link, silence, others, gossip] =
    CONFLICT.exec(message) ?? []
  if (!rival || !mac || !address || !link) return undefined
  const [cause] = CONFLICT_ADVICE.entries().find(([, advice]) => message.endsWith(advice)) ?? []
  const isSpeaker = gossip || cause === 'deafSpeaker' || cause === 'noApiServer'
  return {
    address,
    interface: link,
    mac,
    ...(ip && { ip }),
    ...(otherNode && { otherNode }),
    ...(isSpeaker && { isSpeaker: true }),
    ...(cause && { cause }),
    ...(silence && { isSilent: true }),
    ...(others && { answersOn: others.split(', ') }),
  }
}

/** Takes the condition TrafficDrained. */
export function parseDrain({ reason, message }: NodeCondition): ReportedDrain {
  const [, why = '', progress = message] = AVOIDED.exec(message) ?? []
  const causes = ALL_AVOID_CAUSES.filter((cause) => why.includes(explainAvoidance([cause])))
  return { reason, causes: causes.map(({ because }) => because), why, progress }
}

/** Takes the subject of a trouble in `/status.json`. Only the source that a reader asks for. */
export const parseTroubleSource = (subject: string): string =>
  subject.startsWith('FRR') ? 'frr' : ''
