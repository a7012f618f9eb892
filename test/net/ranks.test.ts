// Drill: topologies. Real routers send traffic to a usual node, then to a drained one, and last to an unhealthy one. FRR gives
// the community 65535:0 the local preference 0, and BIRD ignores it.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SpeakerWorld } from '../../src/reconciler/speaker/announce.ts'
import type { AvoidCause } from '../../src/reconciler/speaker/avoidance.ts'
import { planSpeaker } from '../../src/reconciler/speaker/plan.ts'
import { demoTopology } from '../../tools/lab/topology.ts'
import { eventually } from '../support/harness/eventually.ts'
import { bgpAd, PLAN_FLAGS, peer, pool, service, slice, world } from '../support/objects/build.ts'
import { assertThere, imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { Node } from './support/node.ts'

const ADDRESS = '198.51.100.10'
const ROUTER_ASN = 64512
const CAUSES: Record<string, AvoidCause[]> = {
  usual: [],
  drained: [{ because: 'cordon' }],
  unhealthy: [{ because: 'notReady' }],
}

/** The ranks of the nodes 192.0.2.11 and 192.0.2.12 → the last bytes of the next hops. */
const STEPS = [
  [['usual', 'usual'], '11,12'],
  [['unhealthy', 'drained'], '12'],
  [['drained', 'unhealthy'], '11'],
  [['drained', 'usual'], '12'],
  [['unhealthy', 'unhealthy'], '11,12'],
  [['usual', 'unhealthy'], '11'],
  [['drained', 'drained'], '11,12'],
] as const

const version = await imageFrr()

for (const [what, myASN] of [
  ['eBGP', 64513],
  ['iBGP', ROUTER_ASN],
] as const) {
  test(`FRR and BIRD order the three ranks over ${what}`, { skip: skipOf(version) }, async () => {
    assertThere(version)
    await using stack = new AsyncDisposableStack()
    const site = stack.use(await openSite(version))
    const { bfd: _, ...demo } = demoTopology()
    const specs = demo.nodes.slice(0, 2).map((spec) => ({ ...spec, asn: myASN }))
    const topology = { ...demo, nodes: specs }
    const lab = await site.addLab(topology)
    for (const router of topology.routers) await lab.startRouter(router)
    const nodes: Node[] = []
    for (const { name } of specs)
      nodes.push(stack.use(await Node.attach(await lab.startNode(name))))
    const session = { myASN, peerASN: ROUTER_ASN, password: 'ferrule-demo' }
    const objects = world([
      pool('p', [`${ADDRESS}/32`]),
      bgpAd('all', { med: 50 }),
      ...[1, 2].map((at) => peer(`r${at}`, { ...session, peerAddress: `192.0.2.${at}` })),
      service('web', {}, { ips: [ADDRESS] }),
      slice('web', [{ addresses: ['10.1.0.1'] }]),
    ])

    for (const [ranks, expected] of STEPS) {
      for (const [at, { name }] of specs.entries()) {
        const knownCauses = new Map([[name, CAUSES[ranks[at]!]!]])
        const own: SpeakerWorld = {
          ...objects,
          ...PLAN_FLAGS,
          node: name,
          hostname: name,
          knownCauses,
        }
        await nodes[at]!.apply(planSpeaker(own))
      }
      for (const { name } of topology.routers) {
        await eventually(async () => {
          const route = await lab.net.netns(name).exec(['ip', 'route', 'show', ADDRESS])
          const hops = [...route.matchAll(/via 192\.0\.2\.(\d+)/g)].map(([, last]) => last)
          assert.equal(hops.sort().join(), expected, `${name} with ${ranks}: ${route}`)
        }, 30_000)
      }
    }
  })
}
