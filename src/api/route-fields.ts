// Pure. The length and the attributes of announced routes: fields of BGPAdvertisement and of the legacy AddressPool.
// MetalLB checks their limits in its parser. Ferrule's CRDs contain the same limits as rules, with MetalLB's words.
import * as z from 'zod'
import { type ObjectRule, withRules } from './rules.ts'

const atLeast = (min: number): ObjectRule<number> => ({
  code: 'too-small',
  message: `must be at least ${min}`,
  cel: `self >= ${min}`,
  holds: (value) => value >= min,
})
const atMost = (max: number, what = ''): ObjectRule<number> => ({
  code: 'too-big',
  message: `${what}must be at most ${max}`,
  cel: `self <= ${max}`,
  holds: (value) => value <= max,
})
const lengthUpTo = (max: number) => atMost(max, 'invalid aggregation length: ')

export const aggregationLength = withRules(z.int().min(1), [lengthUpTo(32)])
  .default(32)
  .meta({
    format: 'int32',
    description: 'IPv4: announce the prefix of this length around each address.',
  })

export const aggregationLengthV6 = withRules(z.int(), [atLeast(0), lengthUpTo(128)])
  .default(128)
  .meta({
    format: 'int32',
    description: 'IPv6: announce the prefix of this length around each address.',
  })

export const localPref = withRules(z.int(), [atLeast(0), atMost(4294967295)])
  .default(0)
  .meta({
    // MetalLB says int32. Kubernetes 1.37 enforces that, and would reject the upper half of the values.
    format: 'int64',
    description: 'LOCAL_PREF (RFC 4271 §5.1.5), for neighbours of the same AS. 0 means "not set".',
  })

/**
 * Attributes of routes with one number each; 0 means "not set". A new attribute needs a field here and a line with the
 * same name in `templates/partials/policy.hbs`, nothing else. Contradicting advertisements are then rejected, route
 * classes distinguish the values, and `explain` has a column.
 */
export const routeAttributes = {
  localPref,
  asPathPrepend: z.int().min(0).max(10).optional().meta({
    description:
      'How often the node repeats its AS number in the AS_PATH, so that routers prefer other paths. Does not apply to neighbours of the same AS, because they would refuse the route as a loop.',
  }),
  med: z.int().min(0).max(4294967295).optional().meta({
    format: 'int64',
    description:
      'MULTI_EXIT_DISC (RFC 4271 §5.1.4). Of several paths into the AS of the nodes, routers prefer the one with the lowest value.',
  }),
}
export type RouteAttribute = keyof typeof routeAttributes
export const ROUTE_ATTRIBUTES = Object.keys(routeAttributes) as RouteAttribute[]
