// Pure. The schemas of fields that several kinds share. Most turn the user's text into a value, such as a selector, so
// that no other code has to parse it.
import * as z from 'zod'
import { type Address, parseAddress } from '../../net/address.ts'
import { keptAnnotations } from '../annotations.ts'
import { isAddressInCel } from './address-in-cel.ts'
import { DURATION, DURATION_CHARACTERS_MAX, parseDuration } from './duration.ts'
import { addIssue, celRuleOf, withRules } from './rules.ts'
import { parseSelector, type Selector } from './selector.ts'

/** CEL for "is a duration". Rules about its length check this first, to report a wrong text only once. */
export const isDurationInCel = (cel: string): string => `${cel}.matches('${DURATION}')`

/**
 * A Go duration, still as text, so that all problems of an object are found at once. The API server needs the maximal
 * length to estimate the cost of the rule.
 */
export const durationLike = (examples: string) =>
  withRules(z.string().max(DURATION_CHARACTERS_MAX), [
    {
      code: 'invalid-duration',
      message: `"{}" is not a duration; write a number and a unit, like ${examples}`,
      cel: isDurationInCel('self'),
      holds: (text) => parseDuration(text) !== undefined,
    },
  ]).meta({ title: 'duration' })

export const duration = durationLike('90s, 1m30s or 300ms')

/** An AS number, RFC 6793. */
export const asn = z.int().min(0).max(4294967295).meta({ format: 'int64' })

/** Printable text without blanks and line breaks, because it goes into FRR's configuration unchanged. */
export function printableWord(what: string, max = 253) {
  return withRules(z.string(), [
    {
      code: 'invalid-word',
      message: `${what} must be at most ${max} printable ASCII characters without blanks`,
      cel: `self.matches('^[!-~]{0,${max}}$')`,
      holds: (text) => text.length <= max && /^[!-~]*$/.test(text),
    },
  ])
}

const DUPLICATE = 'duplicate entry'

/** Kubernetes' LabelSelector. As in MetalLB's CRDs, the operator is any text, and the parser checks it. */
const writtenSelector = z
  .strictObject({
    matchLabels: z
      .record(z.string(), z.string())
      .optional()
      .meta({ description: 'Labels with exactly these values.' }),
    matchExpressions: z
      .array(
        z.strictObject({
          key: z.string().meta({ description: 'Label key.' }),
          operator: z.string().meta({ description: 'In, NotIn, Exists or DoesNotExist.' }),
          values: z
            .array(z.string())
            .meta({ 'x-kubernetes-list-type': 'atomic' })
            .optional()
            .meta({ description: 'Label values, for In and NotIn.' }),
        }),
      )
      .meta({ 'x-kubernetes-list-type': 'atomic' })
      .optional()
      .meta({ description: 'Conditions on labels; all must hold.' }),
  })
  .meta({ title: 'LabelSelector', 'x-kubernetes-map-type': 'atomic' })

export const selector = writtenSelector.transform((written, ctx): Selector => {
  const parsed = parseSelector(written)
  if (typeof parsed !== 'string') return parsed
  addIssue(ctx, { code: 'invalid-selector', message: parsed, input: written })
  return z.NEVER
})

/** Rejects duplicates, even when their labels are in another order. */
export const selectors = z.array(selector).superRefine((list, ctx) => {
  duplicates(list, (selector) => selector.text).forEach((index) => {
    const message = `duplicate label selector "${list[index]?.text}"`
    addIssue(ctx, { code: 'duplicate', message, path: [index] })
  })
})

/**
 * Names of other objects, without duplicates. Only Ferrule's parser checks that: CEL would compare every pair of
 * entries and therefore need a limit on the length, and MetalLB has none.
 */
export const nameList = distinct(z.array(z.string()))

/** A list short enough for the API server to check for duplicates too. */
export const shortNameList = distinct(z.array(z.string().max(253)).max(300)).meta({
  'x-kubernetes-validations': [
    celRuleOf({
      message: DUPLICATE,
      // Comparing more entries could exceed the API server's cost limit for one request.
      cel: 'size(self) > 100 || self.all(x, self.exists_one(y, y == x))',
    }),
  ],
})

function distinct<List extends z.ZodType<string[], string[]>>(list: List): List {
  return list.superRefine((entries, ctx) => {
    duplicates(entries, String).forEach((index) => {
      const message = `${DUPLICATE}: "${entries[index]}"`
      addIssue(ctx, { code: 'duplicate', message, path: [index] })
    })
  })
}

/** Indexes of the entries whose key occurred before. */
export function duplicates<T>(list: readonly T[], keyOf: (item: T) => string): number[] {
  const seen = new Set<string>()
  const again: number[] = []
  list.forEach((item, index) => {
    const key = keyOf(item)
    if (seen.has(key)) again.push(index)
    seen.add(key)
  })
  return again
}

/** The metadata that Ferrule keeps. A field that is not listed here is dropped on arrival. */
export const metadata = z.object({
  name: z.string().min(1),
  namespace: z.string().optional(),
  labels: z.record(z.string(), z.string()).default({}),
  annotations: z.record(z.string(), z.string()).default({}).transform(keptAnnotations),
  uid: z.string().optional(),
  resourceVersion: z.string().optional(),
  generation: z.int().optional(),
  creationTimestamp: z.string().nullish(),
})
export type Metadata = z.output<typeof metadata>

/** YAML may leave out `spec` or `status`, or leave it empty: then every field has its default. */
export const orDefaults = <Schema extends z.ZodType>(schema: Schema) =>
  z
    .unknown()
    .optional()
    .transform((written): unknown => written ?? {})
    .pipe(schema as z.ZodType<z.output<Schema>, unknown>)

/** Any object of the API after parsing. */
export interface ApiObject<Spec> {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: Metadata
  readonly spec: Spec
}

/** One IP address, still as text, so that all problems of an object are found at once. Empty means "not set". */
export const ipAddressField = (message: string) =>
  withRules(z.string(), [
    {
      code: 'invalid-address',
      message,
      cel: `self == '' || ${isAddressInCel('self')}`,
      holds: (text) => text === '' || parseAddress(text) !== undefined,
    },
  ]).meta({ title: 'IP address' })

/** For a text that `ipAddressField` has checked. */
export const parseOptionalAddress = (text: string | undefined): Address | undefined =>
  text ? parseAddress(text) : undefined
