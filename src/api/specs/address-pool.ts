// Pure. AddressPool, MetalLB's legacy kind: addresses and their advertisements in one object.
import * as z from 'zod'
import { addressBlocks } from '../fields/address-block.ts'
import { nameList } from '../fields/fields.ts'
import { aggregationLength, aggregationLengthV6, localPref } from '../fields/route-fields.ts'
import { withRules } from '../fields/rules.ts'

const LegacyAdvertisement = z.strictObject({
  aggregationLength,
  aggregationLengthV6,
  localPref,
  communities: nameList.default([]).meta({ description: 'Communities of the routes.' }),
})

const Fields = z.strictObject({
  protocol: z.enum(['layer2', 'bgp']).meta({ description: 'How the addresses are announced.' }),
  addresses: addressBlocks.meta({
    description: 'CIDR prefixes or `first-last` ranges, IPv4 and IPv6.',
  }),
  autoAssign: z.boolean().default(true).meta({
    description: 'Whether the pool is used for Services that name neither a pool nor an address.',
  }),
  bgpAdvertisements: z.array(LegacyAdvertisement).max(1000).default([]).meta({
    description: 'Routes to announce. Default: one host route for each address.',
  }),
})

export const AddressPoolSpec = withRules(Fields, [
  {
    code: 'protocol-mismatch',
    at: 'bgpAdvertisements',
    message: 'bgpAdvertisements need protocol bgp',
    cel: "self.protocol == 'bgp' || !has(self.bgpAdvertisements) || size(self.bgpAdvertisements) == 0",
    holds: (pool) => pool.protocol === 'bgp' || pool.bgpAdvertisements.length === 0,
  },
])
export type AddressPoolSpec = z.output<typeof AddressPoolSpec>
