// Pure. BGPAdvertisement: announces the addresses of some pools to BGP neighbors.
import * as z from 'zod'
import { nameList, selectors, shortNameList } from '../fields/fields.ts'
import { aggregationLength, aggregationLengthV6, attributeSchemas } from '../fields/route-fields.ts'
import { addIssue, withRules } from '../fields/rules.ts'

const AGGREGATION_AND_SELECTORS =
  'serviceSelectors and aggregationLength are mutually exclusive, can only be used together with default aggregationLength (32) and aggregationLengthV6 (128)'

const hasHostRoutes = (spec: { aggregationLength: number; aggregationLengthV6: number }): boolean =>
  spec.aggregationLength === 32 && spec.aggregationLengthV6 === 128
const HOST_ROUTES_IN_CEL =
  '((!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128))'

const fields = z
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
    weightByEndpoints: z.boolean().optional().meta({
      description:
        'For Services with `externalTrafficPolicy: Local`: routes carry the number of ready Pods on the node, from 1 to 256, as link bandwidth in Mbit/s. Routers that use it give each Pod an equal share. Not with aggregation.',
    }),
  })
  .superRefine((spec, ctx) => {
    if (spec.serviceSelectors.length === 0 || hasHostRoutes(spec)) return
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
        rule: `!has(self.serviceSelectors) || size(self.serviceSelectors) == 0 || ${HOST_ROUTES_IN_CEL}`,
      },
    ],
  })

export const BgpAdvertisementSpec = withRules(fields, [
  {
    code: 'weight-and-aggregation',
    at: 'weightByEndpoints',
    message:
      'needs aggregationLength 32 and aggregationLengthV6 128, because an aggregate carries the traffic of several Services',
    cel: `!has(self.weightByEndpoints) || !self.weightByEndpoints || ${HOST_ROUTES_IN_CEL}`,
    holds: (spec) => !spec.weightByEndpoints || hasHostRoutes(spec),
  },
])
export type BgpAdvertisementSpec = z.output<typeof BgpAdvertisementSpec>
