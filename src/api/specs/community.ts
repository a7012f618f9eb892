// Pure. Community: names for BGP communities, for use in BGPAdvertisements. Also parses community values (RFC 1997,
// RFC 8092), for both kinds.
import * as z from 'zod'
import { duplicates } from '../fields/fields.ts'
import { addIssue, celRuleOf, celText, type ServerRule } from '../fields/rules.ts'

export interface CommunityValue {
  readonly kind: 'standard' | 'large'
  /** `A:B` or `A:B:C`, in decimal numbers. */
  readonly text: string
  /** Sorts both kinds in one list: a standard community counts as (A·65536+B, 0, 0). */
  readonly order: readonly [number, number, number]
}

/** The names from IANA's registry "BGP Well-known Communities". Users may write them instead of a value. */
export const WELL_KNOWN: ReadonlyMap<string, string> = new Map([
  ['graceful-shutdown', '65535:0'],
  ['accept-own', '65535:1'],
  ['llgr-stale', '65535:6'],
  ['no-llgr', '65535:7'],
  ['blackhole', '65535:666'],
  ['no-export', '65535:65281'],
  ['no-advertise', '65535:65282'],
  ['no-export-subconfed', '65535:65283'],
  ['local-as', '65535:65283'],
  ['no-peer', '65535:65284'],
])

/** A text with a wrong `format` may be the name of an alias. One with a wrong `value` can never be valid. */
export interface CommunityError {
  readonly wrong: 'format' | 'value'
  readonly message: string
}

export function parseCommunity(written: string): CommunityValue | CommunityError {
  const text = WELL_KNOWN.get(written.toLowerCase()) ?? written
  const fields = text.split(':')
  if (fields.length === 2) return parseStandard(written, fields)
  if (fields.length === 4) return parseLarge(written, fields)
  return { wrong: 'format', message: `invalid community format: "${written}"` }
}

export const isCommunity = (parsed: CommunityValue | CommunityError): parsed is CommunityValue =>
  'kind' in parsed

export function compareCommunities(a: CommunityValue, b: CommunityValue): number {
  return a.order[0] - b.order[0] || a.order[1] - b.order[1] || a.order[2] - b.order[2]
}

function parseStandard(written: string, fields: string[]): CommunityValue | CommunityError {
  const [a, b] = fields.map((field) => decimal(field, 0xffff))
  if (a === undefined || b === undefined) return badSection(written, '0 to 65535')
  return { kind: 'standard', text: `${a}:${b}`, order: [a * 65536 + b, 0, 0] }
}

function parseLarge(written: string, [marker, ...fields]: string[]) {
  if (marker !== 'large') {
    const message = `invalid community value: "${written}": expected community to be of format large:A:B:C`
    return { wrong: 'value', message } as const
  }
  const [a, b, c] = fields.map((field) => decimal(field, 0xffffffff))
  if (a === undefined || b === undefined || c === undefined) {
    return badSection(written, '0 to 4294967295')
  }
  return { kind: 'large', text: `${a}:${b}:${c}`, order: [a, b, c] } as const
}

function badSection(written: string, range: string): CommunityError {
  const message = `invalid community value: invalid section in "${written}", each is a number from ${range}`
  return { wrong: 'value', message }
}

function decimal(text: string, max: number): number | undefined {
  if (!/^[0-9]{1,10}$/.test(text)) return undefined
  const value = Number(text)
  return value <= max ? value : undefined
}

// The rules of `parseCommunity` in CEL, with the same sentences.
const parts = `self.split(':')`
const marked = `self.startsWith('large:')`
const number = '[0-9]{1,10}'
const upTo = (max: number, ...places: number[]) =>
  places.map((at) => `int(${parts}[${at}]) <= ${max}`).join(' && ')
const wellKnown = [...WELL_KNOWN.keys()].map(celText).join(', ')

const SERVER_RULES: readonly ServerRule[] = [
  {
    message: 'invalid community format: "{}"',
    cel: `size(${parts}) in [2, 4] || self.lowerAscii() in [${wellKnown}]`,
  },
  {
    message: 'invalid community value: "{}": expected community to be of format large:A:B:C',
    cel: `size(${parts}) != 4 || ${marked}`,
  },
  {
    message: 'invalid community value: invalid section in "{}", each is a number from 0 to 65535',
    cel: `size(${parts}) != 2 || self.matches('^${number}:${number}$') && ${upTo(65535, 0, 1)}`,
  },
  {
    message:
      'invalid community value: invalid section in "{}", each is a number from 0 to 4294967295',
    cel: `size(${parts}) != 4 || !${marked} || self.matches('^large(:${number}){3}$') && ${upTo(4294967295, 1, 2, 3)}`,
  },
]

const value = z
  .string()
  .max(64)
  .transform((written, ctx) => {
    const parsed = parseCommunity(written)
    if (isCommunity(parsed)) return parsed
    addIssue(ctx, { code: 'invalid-community', message: parsed.message, input: written })
    return z.NEVER
  })
  .meta({ 'x-kubernetes-validations': SERVER_RULES.map(celRuleOf) })

export const CommunitySpec = z.strictObject({
  communities: z
    .array(
      z
        .strictObject({
          name: z
            .string()
            .default('')
            .meta({ description: 'Alias, unique among all Communities.' }),
          value: value.meta({ description: '`A:B`, `large:A:B:C`, or a well-known name.' }),
        })
        // As in MetalLB's CRD, `value` is not required there. A rule reports a missing one.
        .meta({
          crd: { required: null },
          'x-kubernetes-validations': [
            celRuleOf({ message: 'is required: text', cel: 'has(self.value)', at: 'value' }),
          ],
        }),
    )
    .max(4000)
    .default([])
    .superRefine((list, ctx) => {
      duplicates(list, (community) => community.name).forEach((index) => {
        const message = `duplicate definition of community "${list[index]?.name}"`
        addIssue(ctx, { code: 'duplicate', message, path: [index, 'name'] })
      })
    })
    .meta({ description: 'Aliases with their values.' }),
})
export type CommunitySpec = z.output<typeof CommunitySpec>
