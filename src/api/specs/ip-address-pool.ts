// Pure. IPAddressPool: addresses for Services, and the Services that may use them.
import * as z from 'zod'
import { type Address, parseAddress } from '../../net/address.ts'
import { ADDRESS_COUNT, ADDRESSES_PER_SERVICE_MAX } from '../annotations.ts'
import { listedBlocks, NO_RANGE } from '../fields/address-block.ts'
import { parseDuration } from '../fields/duration.ts'
import { durationLike, nameList, selector, selectors } from '../fields/fields.ts'
import { addIssue, withRules } from '../fields/rules.ts'
import { NodeNetworkSpec, NodeNetworkStatus } from './node-network.ts'

const ServiceAllocation = z.strictObject({
  priority: z.int().default(0).meta({
    description: 'Pools with a lower positive number are used first; pools with 0 are used last.',
  }),
  namespaces: nameList
    .default([])
    .meta({ description: 'Namespaces by name; they need not exist.' }),
  namespaceSelectors: selectors
    .default([])
    .meta({ description: 'Namespaces by label; any of the selectors may match.' }),
  serviceSelectors: selectors
    .default([])
    .meta({ description: 'Services by label; any of the selectors may match.' }),
})

/** Only Ferrule's parser checks the text: a CEL rule for each address of each reservation exceeds the API server's limit on cost. */
const reservedAddress = z
  .string()
  .max(64)
  .transform((written, ctx): Address => {
    const address = parseAddress(written)
    if (address) return address
    const message = `"${written}" is not an IP address; write single addresses like 192.0.2.10`
    addIssue(ctx, { code: 'invalid-address', message, input: written })
    return z.NEVER
  })
  .meta({ title: 'IP address' })

const LABEL = '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'

/** A reservation with any other text would select nothing, and say nothing. */
const nameOf = (what: string) =>
  withRules(z.string().max(63), [
    {
      code: 'invalid-name',
      message: `"{}" is not the name of a ${what}; write lower-case letters, digits and dashes`,
      cel: `self.matches('${LABEL}')`,
      holds: (text) => new RegExp(LABEL).test(text),
    },
  ])

const Reservation = withRules(
  z.strictObject({
    addresses: z.array(reservedAddress).min(1).max(64).meta({
      description: 'Addresses of this pool. A selected Service takes the first free ones.',
    }),
    namespace: nameOf('namespace').meta({ description: 'The namespace of the Services.' }),
    serviceName: nameOf('Service').optional().meta({ description: 'One Service by name.' }),
    serviceSelector: selector.optional().meta({ description: 'Services by label.' }),
  }),
  [
    {
      code: 'name-or-selector',
      message: 'a reservation needs either serviceName or serviceSelector',
      cel: 'has(self.serviceName) != has(self.serviceSelector)',
      holds: ({ serviceName, serviceSelector }) =>
        (serviceName === undefined) !== (serviceSelector === undefined),
    },
  ],
)
export type Reservation = z.output<typeof Reservation>

const retainFor = withRules(durationLike('30m, 24h, or 168h for 7 days'), [
  {
    code: 'too-small',
    message: '"{}" is negative; write a time like 24h, or 0s to retain nothing',
    cel: `!self.startsWith('-')`,
    holds: (text) => !text.startsWith('-'),
  },
])

const PoolFields = z.strictObject({
  addresses: listedBlocks.optional().meta({
    description:
      'CIDR prefixes or `first-last` ranges, IPv4 and IPv6. Addresses are given in this order. Required without `nodeNetwork`.',
  }),
  nodeNetwork: NodeNetworkSpec.optional().meta({
    description:
      'Takes addresses from the network that the nodes are in, in addition to `addresses`. When that network gets a new prefix, they follow it.',
  }),
  autoAssign: z.boolean().default(true).meta({
    description: 'Whether the pool is used for Services that name neither a pool nor an address.',
  }),
  avoidBuggyIPs: z
    .boolean()
    .default(false)
    .meta({
      description: 'Leave out IPv4 addresses that end in .0 or .255.',
      crd: { default: false },
    }),
  serviceAllocation: ServiceAllocation.optional().meta({
    description:
      'Pins the pool to some namespaces and Services; matching Services use it before other pools.',
  }),
  reservations: z.array(Reservation).max(1000).optional().meta({
    description:
      'Static IPs: addresses that only certain Services get. A new reservation changes the address of a Service only if the Service got it within the grace period.',
  }),
  retainFor: retainFor
    .transform((text) => parseDuration(text)!)
    .optional()
    .meta({
      description:
        'Keeps an address for this long after its Service is deleted or loses it, even if the pool is full. A Service of the same namespace and name gets it back. Default: 0s, with which a lost address is only the last one that the pool gives out.',
    }),
  disabled: z.boolean().optional().meta({
    description:
      'The pool gives no new address. Its Services keep their addresses, and stay announced.',
  }),
  maxAddressesPerService: z
    .int()
    .min(1)
    .max(ADDRESSES_PER_SERVICE_MAX)
    .optional()
    .meta({
      description: `Lets a Service have several addresses, which it requests with \`${ADDRESS_COUNT}\` or a list of static IPs. The value is the most that one Service gets of each IP family. Default: 1.`,
    }),
  maxAddressesPerNamespace: z.int().min(1).optional().meta({
    description:
      'The most addresses of each IP family that the Services of one namespace get from this pool. A shared address counts once, and so does one that `retainFor` keeps. A lower value takes no address away. Default: no limit.',
  }),
  udpHandover: z.boolean().optional().meta({
    description:
      'Keeps the UDP flows of this pool alive, too, when an address moves to another node. Needs speakers with `--handover`. Every node then stores every flow.',
  }),
  localSharing: z.boolean().optional().meta({
    description:
      'Services may share an address although their selectors or their `externalTrafficPolicy` differ. Only nodes that serve all of them announce it.',
  }),
  acceptExternalIPs: z.boolean().optional().meta({
    description:
      'Lets a LoadBalancer Service request static IPs of this pool in `spec.externalIPs`. Addresses that it names in another way take precedence.',
  }),
  extraClasses: z.array(z.string().max(317)).max(16).optional().meta({
    description:
      'The pool also serves Services with these values of `loadBalancerClass`, besides that of `--lb-class`. An empty string stands for no class.',
  }),
})

export const IpAddressPoolSpec = withRules(PoolFields, [
  {
    code: 'required',
    message: 'is required: a list',
    at: 'addresses',
    cel: 'has(self.addresses) || has(self.nodeNetwork)',
    holds: ({ addresses, nodeNetwork }) => (addresses ?? nodeNetwork) !== undefined,
  },
  {
    ...NO_RANGE,
    at: 'addresses',
    cel: '!has(self.addresses) || size(self.addresses) > 0 || has(self.nodeNetwork)',
    holds: ({ addresses, nodeNetwork }) => addresses?.length !== 0 || nodeNetwork !== undefined,
  },
])
export type IpAddressPoolSpec = z.output<typeof IpAddressPoolSpec>

// An IPv6 pool may have more addresses than an int64 can count: 2^63-1 means "at least that many".
const count = z.bigint().meta({ type: 'integer', format: 'int64' })

const RetainedAddress = z.strictObject({
  address: z.string().meta({ description: 'The address.' }),
  namespace: z.string().meta({ description: 'The namespace of a Service that had it.' }),
  serviceName: z.string().meta({ description: 'The name of that Service.' }),
  since: z.string().meta({ description: 'When the Service lost it.', format: 'date-time' }),
})
export type RetainedAddress = z.output<typeof RetainedAddress>

/** A status with another shape has no entries, and the controller's next write corrects it. A later version may add fields. */
const WithRetained = z.object({ retained: z.array(RetainedAddress.strip()).optional() }).catch({})

export const retainedIn = (status: unknown): RetainedAddress[] =>
  WithRetained.parse(status).retained ?? []

const AddressHosts = z.strictObject({
  address: z.string().meta({ description: 'An address that several namespaces share.' }),
  namespaces: z.array(z.string()).meta({ description: 'In the order in which they got it.' }),
})
export type AddressHosts = z.output<typeof AddressHosts>

const WithSharing = z
  .object({
    sharers: z
      .array(z.string())
      .catch([])
      .transform((digests) => new Set(digests)),
    hosts: z.array(AddressHosts.strip()).catch([]),
  })
  .catch(() => ({ sharers: new Set<string>(), hosts: [] }))
const SHARING = new WeakMap<object, z.output<typeof WithSharing>>()

/** Takes the whole pool. A plan asks once for each Service with a shared address. */
export const sharersIn = (pool: object = {}): z.output<typeof WithSharing> =>
  SHARING.getOrInsertComputed(pool, () => WithSharing.parse('status' in pool && pool.status))

/** The entries in the JSON text of a whole pool. Any user may write the text, and one that is no JSON has none. */
export function retainedInFile(text: string): RetainedAddress[] {
  try {
    return retainedIn(JSON.parse(text)?.status)
  } catch (error) {
    if (error instanceof SyntaxError) return []
    throw error
  }
}

export const IpAddressPoolStatus = z.strictObject({
  assignedIPv4: count.meta({ description: 'IPv4 addresses of the pool in use.' }),
  assignedIPv6: count.meta({ description: 'IPv6 addresses of the pool in use.' }),
  availableIPv4: count.meta({
    description:
      'IPv4 addresses of the pool that are neither in use, reserved, kept by `retainFor`, nor needed by the network.',
  }),
  availableIPv6: count.meta({
    description: 'The same for IPv6; counts no further than 2^63-1.',
  }),
  retained: z.array(RetainedAddress).optional().meta({
    description:
      'The addresses that Services have lost within the last day or within `retainFor`, newest first. A shared address has an entry for each Service.',
  }),
  sharers: z.array(z.string()).optional().meta({
    description:
      'A digest of each Service that shares an address with another namespace. If two of them can no longer share, it tells a new controller which one has changed.',
  }),
  hosts: z.array(AddressHosts).optional().meta({
    description:
      'The namespaces of each address that several of them share. The first one chooses the nodes and the advertisements.',
  }),
  nodeNetworks: z.array(NodeNetworkStatus).optional().meta({
    description: 'The result of `nodeNetwork`, for each of its IP families.',
  }),
})
export type IpAddressPoolStatus = z.output<typeof IpAddressPoolStatus>
