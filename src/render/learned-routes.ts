// Pure. Filters for the routes that a node learns. A learned route must not cut the node off the network, so the default
// route and the node's own subnets need an entry of their own in a FRRConfiguration.
import { hash } from 'node:crypto'
import type { Learned, PrefixRange } from '../config/config.ts'
import { type Family, widthOf } from '../net/address.ts'
import { overlaps, type Prefix } from '../net/prefix.ts'

/** Prefixes that a node never learns, or only by name. */
export interface Unlearned {
  /** Neither these prefixes nor anything within them. */
  readonly blocked: readonly Prefix[]
  /** The subnets of the node's interfaces. */
  readonly subnets: readonly Prefix[]
}

/** A prefix-list of FRR. Its name follows from its content, so a list in use never changes. */
export interface RouteFilter {
  readonly name: string
  readonly family: Family
  readonly entries: readonly { readonly sequence: number; readonly text: string }[]
}

/**
 * A shorter route counts as a default route: 0.0.0.0/1 and 128.0.0.0/1 together replace it, and 2000::/3 has the whole
 * Internet. The largest networks that anybody owns have this length.
 */
const SHORTEST = 8

/** Undefined when the node learns no routes of this family. */
export function filterOf(
  learns: Learned | undefined,
  family: Family,
  { blocked, subnets }: Unlearned,
): RouteFilter | undefined {
  const ranges = learns?.prefixes.filter(({ prefix }) => prefix.family === family) ?? []
  if (!learns || (!learns.all && ranges.length === 0)) return undefined
  const width = widthOf(family)
  const within = (prefixes: readonly Prefix[]): string[] =>
    prefixes
      .filter((prefix) => prefix.family === family)
      .map(({ text }) => `deny ${text} le ${width}`)
  const isAskedFor = ({ prefix, lengths }: PrefixRange): boolean =>
    prefix.length < SHORTEST
      ? lengths === undefined
      : subnets.some((subnet) => overlaps(subnet, prefix) && subnet.length <= prefix.length)
  const texts = new Set([
    ...within(blocked),
    ...ranges.filter(isAskedFor).map(permit),
    `deny ${family === 4 ? '0.0.0.0/0' : '::/0'} le ${SHORTEST - 1}`,
    ...within(subnets),
    ...ranges.map(permit),
    ...(learns.all ? ['permit any'] : []),
  ])
  const entries = [...texts].map((text, at) => ({ sequence: (at + 1) * 5, text }))
  const content = hash('sha256', [...texts].join()).slice(0, 10)
  return { name: `learn-${content}`, family, entries }
}

function permit({ prefix, lengths }: PrefixRange): string {
  if (!lengths) return `permit ${prefix.text}`
  const [low, high] = lengths
  const ge = low > prefix.length ? ` ge ${low}` : ''
  return `permit ${prefix.text}${ge}${high > prefix.length ? ` le ${high}` : ''}`
}
