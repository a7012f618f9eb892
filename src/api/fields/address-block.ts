// Pure. An entry in the addresses of a pool: a CIDR prefix or a range. Separate from the other fields, because it has
// a grammar of its own, written once for Ferrule's parser and once in CEL.
import * as z from 'zod'
import { parseAddress } from '../../net/address.ts'
import { countPrefixesOfRange, type Prefix, parseCidr, prefixesOfRange } from '../../net/prefix.ts'
import {
  addressInCelByFamily,
  areOneFamilyInCel,
  isAddressInCel,
  prefixInCelByFamily,
} from './address-in-cel.ts'
import { addIssue, celRuleOf, ruleSentence, type ServerRule, withRules } from './rules.ts'

export interface AddressBlock {
  readonly text: string
  /** In ascending order, without gaps. */
  readonly prefixes: readonly Prefix[]
  /** Its field, unless that is `spec.addresses`. */
  readonly path?: string
}

/** More would take gigabytes: a range of IPv6 addresses can have 250 prefixes, and a pool 10,000 ranges. */
const IPV6_PREFIXES_MAX = 100_000

const bothEnds = [0, 1] as const
const endIn = (at: 0 | 1) => `self.split('-', 2)[${at}].trim()`
const isRange = `self.contains('-')`
const text = { cel: 'self', of: (written: string) => written }

const INVALID_CIDR =
  'invalid CIDR "{}": write a prefix like 192.0.2.0/24 or a range like 192.0.2.1-192.0.2.9'
/** An address alone is the commonest mistake, so the message says how to write it. */
const hint = {
  cel: `(${isAddressInCel('self')} ? '; for one address write ' + self + (self.contains(':') ? '/128' : '/32') : '')`,
  of: (written: string) =>
    parseAddress(written)
      ? `; for one address write ${written}/${written.includes(':') ? 128 : 32}`
      : '',
}
const NO_CIDR: ServerRule<string> = {
  message: `${INVALID_CIDR}{}`,
  shown: [text, hint],
  cel: `self.matches('[-/]')`,
}
const noEnd = (at: 0 | 1) => ({
  message: 'invalid IP range "{}": "{}" is not an IP address',
  shown: [text, { cel: endIn(at), of: (written: string) => endsOf(written)[at] }],
})
const MIXED: ServerRule<string> = {
  message: 'invalid IP range "{}": the ends belong to different IP families',
  cel: `!${isRange} || ${areOneFamilyInCel('self')}`,
}
const SERVER_RULES: readonly ServerRule<string>[] = [
  NO_CIDR,
  ...prefixInCelByFamily('self').map((cel) => ({
    message: INVALID_CIDR,
    cel: `!self.contains('/') || ${cel}`,
  })),
  ...bothEnds.flatMap((at) =>
    addressInCelByFamily(endIn(at)).map((cel) => ({
      ...noEnd(at),
      cel: `!${isRange} || ${cel}`,
    })),
  ),
  MIXED,
]

/** Without CEL rules: only Ferrule's parser checks it. */
export const parsedBlock = z
  .string()
  .max(128)
  .transform((written, ctx): AddressBlock => {
    const block = parseBlock(written)
    if (typeof block !== 'string') return block
    addIssue(ctx, { code: 'invalid-range', message: block, input: written })
    return z.NEVER
  })
  .meta({ title: 'CIDR or range' })

const addressBlock = parsedBlock.meta({
  title: 'CIDR or range',
  'x-kubernetes-validations': SERVER_RULES.map(celRuleOf),
})

/** No pool comes near this limit. The API server needs one to estimate the cost of the CEL rules. */
export const listedBlocks = z
  .array(addressBlock)
  .max(10_000)
  .superRefine((blocks, ctx) => {
    // An entry that is too long is no block, but still a text.
    const count = blocks.reduce((sum, { text = '' }) => sum + countIpv6Prefixes(text), 0)
    if (count <= IPV6_PREFIXES_MAX) return
    const message = `these IPv6 ranges have ${count} prefixes, and a pool may have ${IPV6_PREFIXES_MAX}; write prefixes like 2001:db8::/64`
    addIssue(ctx, { code: 'too-many-prefixes', message })
  })

export const NO_RANGE = { code: 'too-small', message: 'a pool needs at least one address range' }

export const addressBlocks = withRules(listedBlocks, [
  { ...NO_RANGE, cel: 'size(self) > 0', holds: (blocks) => blocks.length > 0 },
])

function countIpv6Prefixes(written: string): number {
  if (!written.includes(':') || !written.includes('-')) return 0
  const [first, last] = endsOf(written).map(parseAddress)
  return first && last ? countPrefixesOfRange(first, last) : 0
}

function parseBlock(written: string): AddressBlock | string {
  if (!written.includes('-')) {
    const cidr = parseCidr(written)
    if (cidr) return { text: written, prefixes: [cidr] }
    return ruleSentence(NO_CIDR, written)
  }
  const [first, last] = endsOf(written).map(parseAddress)
  if (!first) return ruleSentence(noEnd(0), written)
  if (!last) return ruleSentence(noEnd(1), written)
  if (first.family !== last.family) return ruleSentence(MIXED, written)
  // Only Ferrule's parser checks this, because CEL cannot compare two addresses.
  if (first.bits > last.bits) return `invalid IP range "${written}": it ends before it starts`
  let made: readonly Prefix[] | undefined
  return {
    text: written,
    // Made when they are used, so that a pool with too many can be rejected before.
    get prefixes() {
      made ??= prefixesOfRange(first, last)
      return made
    },
  }
}

function endsOf(written: string): readonly [string, string] {
  const dash = written.indexOf('-')
  return [written.slice(0, dash).trim(), written.slice(dash + 1).trim()]
}
