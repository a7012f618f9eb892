// Host routes inside aggregates, with drawn advertisements. The oracle is a router's longest prefix match over the routes that
// each node sends for the same Service with the policy Cluster.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  bgpAd,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { BgpPlanner } from './plan-bgp.ts'

const PEERS = ['r1', 'r2', 'r3']
const HOSTS = ['192.0.2.9/32', '2001:db8::9/128']
const routers = PEERS.map((name, at) =>
  peer(name, { peerAddress: `10.0.0.${at + 1}`, dualStackAddressFamily: true }),
)

const anyAd = fc.record({
  aggregationLength: fc.constantFrom(24, 26, 32),
  aggregationLengthV6: fc.constantFrom(120, 124, 128),
  peers: fc.subarray(PEERS),
})

/** By `PEER PREFIX`: the attributes that the peer gets from the node with the Pod. */
function routesWith(externalTrafficPolicy: string, ads: readonly object[]) {
  const objects = world([
    pool('pool', ['192.0.2.0/24', '2001:db8::/120']),
    node('n1'),
    ...routers,
    ...ads.map((ad, at) => bgpAd(`ad${at}`, { ...ad, communities: [`64500:${at}`] })),
    service('web', { externalTrafficPolicy }, { ips: ['192.0.2.9', '2001:db8::9'] }),
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])
  const { frr } = new BgpPlanner().plan({ ...objects, ...PLAN_FLAGS, node: 'n1', hostname: 'n1' })
  const routes = frr.routers[0]!.networks.flatMap(({ prefix, class: { members } }) =>
    [...members].map(([id, attributes]) => [`${id} ${prefix}`, attributes] as const),
  )
  return new Map(routes)
}

const lengthIn = (route: string): number => Number(route.split('/')[1])

test('the policy Local adds a host route with the attributes of the longest match, and changes no other route', async () => {
  await fc.assert(
    fc.property(fc.array(anyAd, { minLength: 1, maxLength: 3 }), (ads) => {
      const expected = routesWith('Cluster', ads)
      assert.ok(expected.size > 0)
      for (const [route, attributes] of [...expected].sort(([a], [b]) => lengthIn(b) - lengthIn(a)))
        expected.getOrInsert(
          `${route.split(' ')[0]} ${HOSTS[Number(route.includes(':'))]}`,
          attributes,
        )
      assert.deepEqual(routesWith('Local', ads), expected)
    }),
  )
})
