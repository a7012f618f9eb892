// Pure. Rules within one object. Each is written twice, side by side: in TypeScript for Ferrule's parser, and in CEL for
// the API server, which then rejects the object with the same sentence even while no webhook runs.
import assert from 'node:assert/strict'
import type * as z from 'zod'
import type { CelRule } from './json-schema.ts'

/** The half of a rule that the API server gets. */
export interface ServerRule<Value = unknown> {
  /** Each `{}` is replaced by the next of the values in `shown`, or by the field itself without `shown`. */
  readonly message: string
  readonly shown?: readonly ShownValue<Value>[]
  /** A CEL expression that is true when the object follows the rule. */
  readonly cel: string
  /** The wrong field, for a rule of a whole object. */
  readonly at?: string
}

/** The value must be a text. The API server cannot limit the length of a number as text, and rejects the rule. */
export interface ShownValue<Value = unknown> {
  readonly cel: string
  of(value: Value): unknown
}

/** A rule with both halves. */
export interface ObjectRule<Value> extends ServerRule<Value> {
  /** The code of the problem, in kebab-case. */
  readonly code: string
  holds(value: Value): boolean
}

/** Adds the rules to a schema. A later `.meta` must not contain CEL rules, because it would replace these. */
export function withRules<Schema extends z.ZodType>(
  schema: Schema,
  rules: readonly ObjectRule<z.output<Schema>>[],
): Schema {
  const kept = schema.superRefine((value, ctx) => {
    for (const rule of rules.filter((rule) => !rule.holds(value))) {
      const path = rule.at === undefined ? [] : [rule.at]
      addIssue(ctx, { code: rule.code, message: ruleSentence(rule, value), path, input: value })
    }
  })
  const earlier = (schema.meta()?.['x-kubernetes-validations'] ?? []) as readonly unknown[]
  return kept.meta({ 'x-kubernetes-validations': [...earlier, ...rules.map(celRuleOf)] })
}

/** Adds an issue with a code for `config/problem.ts`, because zod has no code for rules of Ferrule. */
export function addIssue(
  ctx: z.core.$RefinementCtx,
  issue: { code: string; message: string; path?: (string | number)[]; input?: unknown },
): void {
  const { code, message, path, input } = issue
  ctx.addIssue({ code: 'custom', params: { code }, message, path: path ?? [], input })
}

const ITSELF: ShownValue<never> = { cel: 'self', of: (value) => value }

type Sentence<Value> = Pick<ServerRule<Value>, 'message' | 'shown'>

/** The message with the user's values. */
export function ruleSentence<Value>(rule: Sentence<Value>, value: Value): string {
  const [first = '', ...rest] = rule.message.split('{}')
  return rest.reduce((text, part, at) => `${text}${shownAt(rule, at).of(value)}${part}`, first)
}

/** `message` has no values. Pages show it, and the API server does when `messageExpression` fails. */
export function celRuleOf(rule: ServerRule<never>): CelRule {
  const { message, cel, at } = rule
  return {
    message: message.replaceAll('{}', '…'),
    ...(message.includes('{}') ? { messageExpression: expression(rule) } : {}),
    rule: cel,
    ...(at === undefined ? {} : { fieldPath: `.${at}` }),
  }
}

function expression(rule: ServerRule<never>): string {
  const [first = '', ...rest] = rule.message.split('{}')
  const parts = rest.flatMap((part, at) => [shownAt(rule, at).cel, celText(part)])
  return [celText(first), ...parts].filter((part) => part !== "''").join(' + ')
}

function shownAt<Value>(
  { shown = [ITSELF], message }: Sentence<Value>,
  at: number,
): ShownValue<Value> {
  const shownValue = shown[at]
  assert(shownValue, `"${message}" shows more values than it has`)
  return shownValue
}

/** A string literal in CEL. */
export const celText = (text: string): string => `'${text.replaceAll(/['\\]/g, '\\$&')}'`

/** CEL for "the field is set". Clients write an unset field as missing or as an empty text. */
export const isGivenInCel = (field: string): string => `(has(self.${field}) && self.${field} != '')`
