// Pure. A problem with an object: the object, the field, the rule, and a sentence for its user. Webhook, status, events,
// log and `ferrule check` all show the same sentence.
import type * as z from 'zod'
import type { Selector } from '../api/fields/selector.ts'
import { discreetSentence, fieldsAt, unknownField, withoutMiddle } from './issue.ts'
import { KINDS_WITH_PASSWORDS, shownKey } from './quotes.ts'

export interface ObjectRef {
  readonly kind: string
  readonly namespace: string
  readonly name: string
}

/** `warning`: probably not what the user means. `note`: worth knowing, and often right. */
export type Severity = 'warning' | 'note'

export interface Problem extends ObjectRef {
  /** The field, such as `spec.addresses[0]`. Empty for the whole object. */
  readonly path: string
  /** The rule in kebab-case. Scripts rely on it, so it never changes. */
  readonly code: string
  readonly message: string
  /** Absent: a problem, which means that something is rejected or does not take effect as written. */
  readonly severity?: Severity
  /** The problem ends when a missing object (a Secret, a BFD profile, a Community) is created. */
  readonly transient?: true
  /** The object stays in force as it was accepted last. Absent: it is left out. */
  readonly isInForce?: true
  /** Present if `message` also says that the last version stays in force: the message without that clause. */
  readonly fault?: string
  /** A part of the object is in force. */
  readonly isPartlyInForce?: true
  /** Another program writes the same status of a configuration object or of a report. */
  readonly isContested?: true
  /** `namespace/name` of the Services that a warning or note concerns. */
  readonly services?: readonly string[]
  /** The nodes that the problem concerns; any may match. Absent: all nodes. */
  readonly nodeSelectors?: readonly Selector[]
}

export const refKey = (ref: ObjectRef): string => `${ref.kind}/${ref.namespace}/${ref.name}`

export function problemAt(ref: ObjectRef, path: string, code: string, message: string): Problem {
  return { kind: ref.kind, namespace: ref.namespace, name: ref.name, path, code, message }
}

/** The rules of `raw-text` have such codes. */
export const isOfRawText = ({ code }: Problem): boolean => code.startsWith('raw-')

/** A working speaker stays unready because of this object. */
export const STOPS_ROLLOUT = 'stops-rollout'
export const REFUSED_BY_FRR = 'refused-by-frr'
export const NODE_VALUE_MISSING = 'node-value-missing'
export const NODE_VALUE_INVALID = 'node-value-invalid'

/** Sorts by object, then by field, so that equal sets of problems print equally. */
export function compareProblems(a: Problem, b: Problem): number {
  return (
    compareText(refKey(a), refKey(b)) ||
    compareText(inOrder(a.path), inOrder(b.path)) ||
    compareText(a.code, b.code) ||
    compareText(a.message, b.message)
  )
}

/** Line 9 comes before line 10. */
const inOrder = (path: string): string =>
  path.replaceAll(/\d+/g, (number) => number.padStart(9, '0'))

/** Compares code units, so that the order never depends on the machine's locale. */
export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

export function printProblem(problem: Problem): string {
  const where = problem.path === '' ? '' : ` ${problem.path}`
  return `${printRef(problem)}${where}: ${problem.message}`
}

/** Such as `BGPPeer metallb-system/r1`, or `Node n1` without a namespace. */
export const printRef = ({ kind, namespace, name }: ObjectRef): string =>
  `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`

/** `['spec', 'addresses', 0]` → `spec.addresses[0]`. */
export function printPath(path: readonly PropertyKey[]): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${withoutMiddle(String(step))}`))
    .join('')
    .replace(/^\./, '')
}

/** Nobody reads more of them, and each costs time: a hostile object may have a hundred thousand unknown fields. */
const GUESSES_MAX = 20

/** Translates the issues that a zod schema found into problems. */
export function schemaProblems(
  ref: ObjectRef,
  error: z.core.$ZodError,
  schema: z.core.$ZodType,
): Problem[] {
  const isDiscreet = KINDS_WITH_PASSWORDS.has(ref.kind)
  let guesses = 0
  return error.issues.flatMap((issue): Problem[] => {
    if (issue.code === 'unrecognized_keys') {
      return issue.keys.map((written) => {
        const known = guesses++ < GUESSES_MAX ? fieldsAt(schema, issue.path) : []
        const key = isDiscreet ? shownKey(written, known) : written
        const path = printPath([...issue.path, key])
        return { ...ref, path, code: 'unknown-field', message: unknownField(key, known) }
      })
    }
    const code = issue.code === 'custom' ? String(issue.params?.code ?? 'invalid') : codeOf(issue)
    const message = isDiscreet ? discreetSentence(issue) : issue.message
    return [{ ...ref, path: printPath(issue.path), code, message: withoutMiddle(message) }]
  })
}

function codeOf(issue: z.core.$ZodIssue): string {
  const isTyping = issue.code === 'invalid_type' || issue.code === 'invalid_value'
  if (isTyping && issue.input === undefined) return 'required'
  if (issue.code === 'invalid_type') return 'wrong-type'
  return issue.code.replaceAll('_', '-')
}

/**
 * `namespace/name`, or only the name for a kind without namespaces. Large maps keep these keys, and V8 would store the result
 * of a template as a tree of its parts, in twice the memory.
 */
export const keyInKind = ({ namespace, name }: Omit<ObjectRef, 'kind'>): string =>
  namespace === '' ? name : [namespace, name].join('/')

/** A value may come with problems, when a part of the last accepted draft stands in for a missing one. */
export interface ResolvedDraft<Draft> {
  readonly value?: Draft
  /** The value lacks something that the object asks for. A complete version goes before it. */
  readonly isIncomplete?: boolean
  readonly problems: readonly Problem[]
}
