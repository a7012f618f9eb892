// A node with real FRR learns routes from a real router. They never take the node off its own network, and stay in the
// kernel while the speaker is replaced. learned-routes-more.test.ts has the other changes.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import type { LearningNode } from './support/learning-node.ts'
import {
  ALL,
  HARMLESS,
  learns,
  openOfferedNode,
  part,
  peer,
  rack,
  staysDuring,
} from './support/offered-routes.ts'

/** The Internet, neighbors on the uplink, and its gateway, by which the node reaches everything else. */
const VITAL = [
  '192.0.2.1',
  '10.9.1.20',
  '10.9.1.1',
  '2a00::1',
  '2001:db8:0:1::20',
  '2001:db8:0:1::1',
]

for (const version of await frrVersions()) {
  suite(`learned routes, with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    let node: LearningNode & AsyncDisposable
    const ways = () => Promise.all(VITAL.map((address) => node.wayTo(address)))

    before(async () => {
      node = await openOfferedNode(version)
    })
    after(() => node?.[Symbol.asyncDispose]())

    step('no learned route takes traffic that keeps the node on its network', async () => {
      const waysBefore = await ways()
      await node.write('node.yaml', rack('a'))
      await node.write('peer.yaml', peer())
      await node.speaker.start()
      await eventually(async () => assert.ok(await node.hasHeardAll()))
      await learns(node, [])
      await node.write('part.yaml', part(ALL))
      await learns(node, HARMLESS)
      assert.deepEqual(await ways(), waysBefore)
      assert.equal(await node.sessions(), 1, 'the session of the BGPPeer goes on')
    })

    step(
      "learned routes stay when a network manager deletes the kernel's next hop objects",
      async () => {
        assert.doesNotMatch(await node.netns.exec(['ip', 'route', 'show', 'proto', 'bgp']), /nhid/)
        await node.netns.ip('nexthop flush')
        assert.deepEqual(await node.learned(), [...HARMLESS].sort())
      },
    )

    step('learned routes stay while the speaker restarts', async () => {
      const sessions = await node.sessions()
      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        await staysDuring(node, async () => {
          await node.speaker.kill(signal)
          assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'without a speaker')
          const hasSeenFrr = await node.speaker.tells(/BGP session is up/)
          await node.speaker.start()
          await hasSeenFrr.line()
        })
      }
      assert.equal(await node.sessions(), sessions)
    })

    test('a node learns the harmless routes, and keeps them', runSteps)
  })
}
