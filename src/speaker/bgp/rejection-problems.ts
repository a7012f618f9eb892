// Pure. The problems that users read when FRR rejected a line.
import { type ObjectRef, type Problem, problemAt } from '../../config/problem.ts'
import type { ApplyResult } from '../../frr/apply/apply.ts'

export type FrrRejection = Extract<ApplyResult, { kind: 'rejected' }>

export interface RejectedField {
  readonly rejection: FrrRejection
  /** The field of the spec; empty when the line concerns the whole object. */
  readonly field: string
}

export const REFUSED_BY_FRR = 'refused-by-frr'

/** On one line. Long lines and answers are cut: FRR repeats the line that it does not know. */
const SHOWN_MAX = 300
function shortened(written: string): string {
  const text = written.trim().replace(/\s+/g, ' ')
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX - 1)}…`
}

export function sentenceOf({ context, line, text }: FrrRejection): string {
  const place = shortened([...context, line].join(' / '))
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

export const problemOfField = (ref: ObjectRef, { rejection, field }: RejectedField): Problem =>
  problemAt(ref, field === '' ? 'spec' : `spec.${field}`, REFUSED_BY_FRR, sentenceOf(rejection))
