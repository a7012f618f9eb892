// Pure. Words zod's issues for users: zod names the type it expected, and Ferrule says what to write. An issue with a
// sentence of its own, from one of Ferrule's rules, keeps it.
import type * as z from 'zod'
import { nearest } from './nearest.ts'
import { firstWord } from './quotes.ts'

const NAMES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object with fields',
  record: 'an object with fields',
}

const nameOf = (type: string): string => NAMES[type] ?? type

/** For zod: `safeParse(…, { error: issueSentence })`. */
export function issueSentence(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type':
      if (issue.input === undefined) return `is required: ${nameOf(issue.expected)}`
      return `must be ${nameOf(issue.expected)}, not ${show(issue.input)}`
    case 'invalid_value':
      if (issue.input === undefined) return `is required: one of ${issue.values.join(', ')}`
      return `must be one of ${issue.values.join(', ')}, not ${show(issue.input)}`
    case 'too_small':
      return tooFar(issue.origin, `at least ${issue.minimum}`, issue.input)
    case 'too_big':
      return tooFar(issue.origin, `at most ${issue.maximum}`, issue.input)
    default:
      return undefined
  }
}

/** The sentence of an issue in a kind with passwords. A password may stand where a number, a list or an object belongs. */
export function discreetSentence(issue: z.core.$ZodIssue): string {
  const { code, message, input } = issue
  if (code === 'custom') {
    const values = typeof input === 'object' ? Object.values(input ?? {}) : [input]
    return values
      .filter((value) => typeof value === 'string')
      .flatMap((text) => [text, JSON.stringify(text).slice(1, -1)])
      .reduce((sentence, text) => sentence.replaceAll(text, firstWord), message)
  }
  const isNumber = code !== 'invalid_type' || ['number', 'int'].includes(issue.expected)
  const isHarmless = typeof input === 'object' || (isNumber && !Number.isNaN(Number(input)))
  return isHarmless ? message : message.replace(/, not .*/s, '')
}

function tooFar(origin: string, limit: string, input: unknown): string {
  if (origin === 'string') return `must have ${limit} characters`
  if (origin === 'array') return `must have ${limit} entries`
  return `must be ${limit}, not ${show(input)}`
}

/** Keeps both ends of a text that repeats what a user wrote, however long that is. */
export const withoutMiddle = (text: string): string =>
  text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX / 2)}…${text.slice(-TEXT_MAX / 2)}`

/** Above every sentence about an object that the API server would store. */
const TEXT_MAX = 1_000

/** Shortens the value to one line. Objects and lists appear as their type only. */
function show(input: unknown): string {
  if (input === null) return 'empty'
  if (Array.isArray(input)) return 'a list'
  if (typeof input === 'object') return 'an object'
  const text = JSON.stringify(input) ?? String(input)
  return text.length <= 60 ? text : `${text.slice(0, 57)}…`
}

/** The sentence for an unknown field, with the known field that the user probably meant. */
export function unknownField(key: string, known: readonly string[]): string {
  const guess = nearest(key, known)
  return `unknown field "${withoutMiddle(key)}"${guess ? `; did you mean "${guess}"?` : ''}`
}

/** The fields that a schema has at a path. Empty where it has no object. */
export function fieldsAt(schema: z.core.$ZodType, path: readonly PropertyKey[]): string[] {
  let at: z.core.$ZodType | undefined = bare(schema)
  for (const step of path) {
    if (!at) return []
    const { def } = at._zod as unknown as { def: Def }
    const next = def.type === 'array' ? def.element : def.shape?.[String(step)]
    at = next && bare(next)
  }
  const { def } = (at?._zod ?? {}) as { def?: Def }
  return Object.keys(def?.shape ?? {})
}

interface Def {
  readonly type: string
  readonly shape?: Readonly<Record<string, z.core.$ZodType>>
  readonly element?: z.core.$ZodType
  readonly innerType?: z.core.$ZodType
  readonly in?: z.core.$ZodType
  readonly out?: z.core.$ZodType
}

/** Removes the wrappers of a schema: optional, default and transform. */
function bare(schema: z.core.$ZodType): z.core.$ZodType {
  const { def } = schema._zod as unknown as { def: Def }
  if (def.innerType) return bare(def.innerType)
  if (def.type !== 'pipe' || !def.in || !def.out) return schema
  const inside = bare(def.in)
  const { def: inner } = inside._zod as unknown as { def: Def }
  return inner.shape || inner.element ? inside : bare(def.out)
}
