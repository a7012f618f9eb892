// Pure. The problems that users read when FRR rejected a line.
import type { Accepted } from '../../config/acceptance.ts'
import { draftIn, type RejectedVersion } from '../../config/frr-rejections.ts'
import { type Problem, problemAt, REFUSED_BY_FRR } from '../../config/problem.ts'
import { placeWithoutSecrets } from '../../config/raw-text/masks.ts'
import type { ApplyResult } from '../../frr/apply/apply.ts'
import type { ServiceAnnouncement } from '../../reconciler/speaker/announcements.ts'

export type FrrRejection = Extract<ApplyResult, { kind: 'rejected' }>

export interface BlamedVersion extends RejectedVersion {
  readonly rejection: FrrRejection
  /** The line has no known origin, and this raw text may have caused it. */
  readonly isSuspect: boolean
}

/** On one line. Long lines and answers are cut: FRR repeats the line that it does not know. */
const SHOWN_MAX = 300
function shortened(written: string): string {
  const text = written.trim().replace(/\s+/g, ' ')
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX - 1)}…`
}

export function sentenceOf({ context, line, text }: FrrRejection): string {
  const place = shortened(placeWithoutSecrets(context, line))
  return text === ''
    ? `FRR refused "${place}" without saying why; this version may not know the setting`
    : `FRR refused "${place}": ${shortened(text)}`
}

export const problemOfFrr = (rejection: FrrRejection): Problem =>
  problemAt(
    { kind: 'FRR', namespace: '', name: rejection.daemon },
    '',
    REFUSED_BY_FRR,
    sentenceOf(rejection),
  )

/** `served` are the objects that FRR gets instead. */
export function problemOfVersion(
  { ref, field, rejection, isSuspect, line }: BlamedVersion,
  served: Accepted | undefined,
): Problem {
  const inSpec = field === '' ? 'spec' : `spec.${field}`
  const place = line ? ` (line ${line} of the text)` : ''
  const doubt = isSuspect
    ? '; Ferrule cannot tell which custom FRR configuration causes this line'
    : ''
  const path = ref.kind === 'ConfigMap' ? 'data.extras' : inSpec
  const problem = problemAt(ref, path, REFUSED_BY_FRR, sentenceOf(rejection) + place + doubt)
  return draftIn(served, ref) ? { ...problem, isInForce: true } : problem
}

/** A route belongs to its Service, or to the pool when several Services share it. */
export function problemOfRoute(
  [first, ...others]: readonly ServiceAnnouncement[],
  poolNamespace: string,
  rejection: FrrRejection,
): Problem {
  if (!first) return problemOfFrr(rejection)
  const sentence = sentenceOf(rejection)
  if (others.length > 0) {
    const ref = { kind: 'IPAddressPool', namespace: poolNamespace, name: first.bgp.pool ?? '' }
    return problemAt(ref, 'spec.addresses', REFUSED_BY_FRR, sentence)
  }
  const [namespace = '', name = ''] = first.key.split('/')
  const ref = { kind: 'Service', namespace, name }
  return problemAt(ref, 'status.loadBalancer.ingress', REFUSED_BY_FRR, sentence)
}
