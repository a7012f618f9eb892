// Pure. BGPAdvertisement: announces the addresses of some pools to BGP neighbors.
import * as z from 'zod'
import { nameList, selectors, shortNameList } from '../fields/fields.ts'
import { aggregationLength, aggregationLengthV6, attributeSchemas } from '../fields/route-fields.ts'
import { addIssue } from '../fields/rules.ts'

const AGGREGATION_AND_SELECTORS =
  'serviceSelectors and aggregationLength are mutually exclusive, can only be used together with default aggregationLength (32) and aggregationLengthV6 (128)'

export const BgpAdvertisementSpec = z
  .strictObject({
    aggregationLength,
    aggregationLengthV6,
    ...attributeSchemas,
    communities: shortNameList.default([]).meta({
      description:
        'Communities of the routes: `A:B`, `large:A:B:C`, a well-known name, the name of an alias of a Community object, or of a Community object itself (all its values).',
    }),
    ipAddressPools: nameList.default([]).meta({ description: 'Pools by name.' }),
    ipAddressPoolSelectors: selectors.default([]).meta({
      description: 'Pools by label, besides those by name. Without either, all pools.',
    }),
    nodeSelectors: selectors.default([]).meta({
      description: 'Nodes that announce; any may match. None means all nodes.',
    }),
    peers: nameList.default([]).meta({
      description: 'BGPPeers, by name, to which the routes are announced. None means all.',
    }),
    serviceSelectors: selectors.default([]).meta({
      description: 'Services to announce; any may match. None means all.',
    }),
  })
  .superRefine((spec, ctx) => {
    if (spec.serviceSelectors.length === 0) return
    if (spec.aggregationLength === 32 && spec.aggregationLengthV6 === 128) return
    addIssue(ctx, {
      code: 'selectors-and-aggregation',
      message: AGGREGATION_AND_SELECTORS,
      path: [spec.aggregationLength === 32 ? 'aggregationLengthV6' : 'aggregationLength'],
    })
  })
  .meta({
    'x-kubernetes-validations': [
      {
        message: AGGREGATION_AND_SELECTORS,
        fieldPath: '.aggregationLength',
        rule: '!has(self.serviceSelectors) || size(self.serviceSelectors) == 0 || ((!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128))',
      },
    ],
  })
export type BgpAdvertisementSpec = z.output<typeof BgpAdvertisementSpec>
