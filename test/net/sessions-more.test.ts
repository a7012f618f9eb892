// Drill: frr. More ways in which sessions are lost and come back. sessions.test.ts has the loss that BFD detects.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import {
  allHold,
  count,
  linkLossOf,
  NAMES,
  openSessionSite,
  type SessionSite,
} from './support/lost-sessions.ts'
import { ROUTER_ASN } from './support/watched-node.ts'

/** The node's address on the second router's link. */
const NODE_ADDRESS = '10.9.2.11'

for (const version of await frrVersions()) {
  suite(`lost sessions, with ${version.name}`, { skip: skipOf(version) }, () => {
    let node: SessionSite
    before(async () => {
      node = await openSessionSite(version)
    })
    after(() => node?.[Symbol.asyncDispose]())

    test('the router is killed: the loss is reported once, and the statuses follow', () => {
      const { frr } = node.routers[0]!
      return node.assertLoss('tor-0', {
        lose: () => frr.kill('bgpd', 'SIGKILL'),
        restore: () => frr.start('bgpd'),
      })
    })

    test('the link is cut: the loss is reported once, and the statuses follow', () =>
      node.assertLoss('tor-0', linkLossOf(node.routers[0]!)))

    // Without Ferrule's help FRR 10.3 would wait for BFD for ever.
    test('the router stops BFD: the session comes back without it, and stays up when BFD returns', async () => {
      const { frr } = node.routers[1]!
      const configure = (line: string) =>
        frr.vtysh('configure terminal', `router bgp ${ROUTER_ASN}`, line)
      const bfd = () => node.component.sessions().find(({ name }) => name === 'tor-1')?.bfd?.status
      await eventually(() => assert.equal(bfd(), 'up'))
      const down = node.effectsOf('tor-1', 'sessionDown')
      await configure(`no neighbor ${NODE_ADDRESS} bfd`)
      await frr.vtysh(`clear bgp ${NODE_ADDRESS}`)
      await allHold(down)
      await eventually(() => assert.ok(node.isUp('tor-1')))
      assert.notEqual(bfd(), 'up')
      const downs = count(node.logged, 'sessionDown tor-1')
      await configure(`neighbor ${NODE_ADDRESS} bfd`)
      await eventually(() => assert.equal(bfd(), 'up'))
      await node.allUp()
      assert.equal(count(node.logged, 'sessionDown tor-1'), downs)
    })

    test('the node’s own bgpd hangs: the speaker reports that, and no session that went down', async () => {
      await node.allUp()
      const from = node.events.length
      const news = () => node.events.slice(from).filter((event) => /^session\w+ tor-0/.test(event))
      await node.frr.kill('bgpd', 'SIGSTOP')
      try {
        await eventually(() => assert.deepEqual(news(), ['sessionUnknown tor-0']))
      } finally {
        await node.frr.kill('bgpd', 'SIGCONT')
      }
      await node.allUp()
      assert.deepEqual(news(), ['sessionUnknown tor-0'])
    })

    test('the node’s own bgpd ends: every session is down, and the speaker reports the silent daemon', async () => {
      const downs = NAMES.map((name) => node.effectsOf(name, 'sessionDown'))
      await node.frr.kill('bgpd', 'SIGKILL')
      for (const down of downs) await allHold(down)
      assert.deepEqual([...node.component.silent().keys()], ['bgpd'])
      await node.frr.start('bgpd')
      await node.allUp()
      assert.equal(node.component.silent().size, 0)
    })
  })
}
