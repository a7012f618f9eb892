// Drill: frr. The routes that a node has learned follow its label and its addresses, and stay while FRR is replaced.
// learned-routes.test.ts has the first steps.

import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import type { LearningNode } from './support/learning-node.ts'
import {
  ALL,
  HARMLESS,
  learns,
  ONLY_IPV4,
  openOfferedNode,
  part,
  peer,
  rack,
  staysDuring,
} from './support/offered-routes.ts'

for (const version of await frrVersions()) {
  suite(`learned routes, with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    let node: LearningNode & AsyncDisposable
    before(async () => {
      node = await openOfferedNode(version)
      await node.write('node.yaml', rack('a'))
      await node.write('peer.yaml', peer())
      await node.write('part.yaml', part(ALL))
      await node.speaker.start()
      await learns(node, HARMLESS)
    })
    after(() => node?.[Symbol.asyncDispose]())

    step(
      'a node that loses its label learns nothing, and keeps the session of the BGPPeer',
      async () => {
        const sessions = await node.sessions()
        await node.write('node.yaml', rack('b'))
        await learns(node, [])
        await node.write('node.yaml', rack('a'))
        await learns(node, HARMLESS)
        assert.equal(await node.sessions(), sessions)
      },
    )

    step('a new address of the node takes its subnet back from a learned route', async () => {
      const uplink = 'dev eth1'
      assert.match(await node.wayTo('203.0.113.5'), /dev eth0/)
      await node.netns.addAddresses('eth1', ['203.0.113.1/24', '2001:db8:50::1/64'])
      await learns(
        node,
        HARMLESS.filter((one) => !/^(203|2001:db8:50)/.test(one)),
      )
      assert.equal(await node.wayTo('203.0.113.5'), uplink)
      assert.equal(await node.wayTo('2001:db8:50::5'), uplink)
      await node.netns.ip(
        'address del 203.0.113.1/24 dev eth1',
        'address del 2001:db8:50::1/64 dev eth1',
      )
      await learns(node, HARMLESS)
    })

    const endFrr = async () => {
      for (const daemon of node.frr.daemons) await node.frr.kill(daemon, 'SIGKILL')
      assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'while FRR is away')
    }

    step('learned routes stay while all of FRR restarts', async () => {
      await staysDuring(node, async () => {
        await endFrr()
        await node.frr.startAll()
      })
    })

    step('learned routes stay during an upgrade, which replaces the speaker and FRR', async () => {
      await staysDuring(node, async () => {
        await node.speaker.kill('SIGTERM')
        await endFrr()
        // The init container of a new Pod writes this one.
        await writeFile(join(node.frr.configDir, 'frr.conf'), 'frr defaults traditional\n')
        await node.frr.startAll()
        await node.speaker.start()
      })
    })

    step('with graceful restart, learned routes stay while bgpd alone restarts', async () => {
      await node.write('part.yaml', part(`enableGracefulRestart: true, ${ALL}`))
      await eventually(async () =>
        assert.match(await node.frr.vtysh('show running-config'), /10\.9\.0\.1 graceful-restart/),
      )
      // FRR 10 starts a new session for this setting.
      await eventually(async () => assert.ok(await node.hasHeardAll()))
      await learns(node, HARMLESS)
      await staysDuring(node, async () => {
        await node.frr.kill('bgpd', 'SIGKILL')
        assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'without bgpd')
        // FRR 8.4 takes this line, and complains that bgpd has no connection to zebra yet.
        await node.frr.start('bgpd').catch((error: Error) => {
          assert.match(
            error.message,
            /^[^\n]*\[13\] to bgpd, line: +neighbor 10\.9\.0\.1 graceful-restart\n/,
          )
        })
      })
    })

    step('learned routes go when no object allows them, and the session stands', async () => {
      await node.write('peer.yaml', peer('dualStackAddressFamily: false'))
      await node.write('part.yaml', part(ALL))
      await learns(node, ONLY_IPV4)
      const sessions = await node.sessions()
      await node.write('part.yaml', part('toReceive: {}'))
      await learns(node, [])
      assert.equal(await node.sessions(), sessions)
    })

    step(
      'a BFD profile of the BGPPeer watches the session, and the FRRConfiguration need not know it',
      async () => {
        await node.write('part.yaml', part(ALL))
        await learns(node, ONLY_IPV4)
        const sessions = await node.sessions()
        await node.write('peer.yaml', peer('bfdProfile: fast'))
        await eventually(async () => {
          const [watch] = await node.frr.show<readonly { status: string }[]>('show bfd peers')
          assert.equal(watch?.status, 'up')
        })
        await learns(node, ONLY_IPV4)
        assert.equal(await node.sessions(), sessions)
      },
    )

    test('all steps pass, in order', runSteps)
  })
}
