// Pure. L2Advertisement: the nodes and interfaces that may answer ARP and NDP for the addresses of some pools.
import * as z from 'zod'
import { nameList, printableWord, selector, selectors } from '../fields/fields.ts'

export const L2AdvertisementSpec = z.strictObject({
  ipAddressPools: nameList.default([]).meta({ description: 'Pools by name.' }),
  ipAddressPoolSelectors: selectors.default([]).meta({
    description: 'Pools by label, besides those by name. Without either, all pools.',
  }),
  nodeSelectors: selectors.default([]).meta({
    description: 'Nodes that may answer; any may match. None means all nodes.',
  }),
  interfaces: z
    .array(printableWord('an interface name', 15).meta({ crd: { maxLength: 253 } }))
    .max(1000)
    .default([])
    .meta({
      description: 'Interfaces that answer. None means all.',
    }),
  serviceSelectors: selectors.default([]).meta({
    description: 'Services to announce; any may match. None means all.',
  }),
  preferredNodeSelectors: z
    .array(
      z.strictObject({
        weight: z.int().min(1).max(100).meta({
          format: 'int32',
          description: 'Weight of a matching node.',
        }),
        preference: selector.meta({ description: 'Nodes with this weight.' }),
      }),
    )
    .default([])
    .meta({
      description:
        'Preferred nodes among those that may answer. The weights of all matching entries add up.',
    }),
})
export type L2AdvertisementSpec = z.output<typeof L2AdvertisementSpec>
