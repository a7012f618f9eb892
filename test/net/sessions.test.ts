// Sessions with real routers are lost and come back. Checks the speaker's state, its log, the event, the
// BGPSessionState, and the statuses of the Services.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { BgpSessionStateStatus, ServiceBgpStatusStatus } from '../../src/api/status-kinds.ts'
import { eventually } from '../support/harness/eventually.ts'
import { bgpAd, build, node, peer, pool, service, slice, world } from '../support/objects/build.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import {
  NODE,
  NODE_ASN,
  openWatchedNode,
  ROUTER_ASN,
  ROUTERS,
  type WatchedNode,
} from './support/watched-node.ts'

/** More rounds give better times: `ROUNDS=5`. */
const ROUNDS = Number(process.env.ROUNDS ?? 1)
const NAMES = ['tor-0', 'tor-1']
const spec = (at: number, more = {}) => ({
  myASN: NODE_ASN,
  peerASN: ROUTER_ASN,
  peerAddress: ROUTERS[at],
  connectTime: '1s',
  ...more,
})
const WORLD = world([
  ...[node(NODE), pool('p', ['192.0.2.0/24']), bgpAd('all')],
  build('BFDProfile', 'fast', { spec: { receiveInterval: 100, transmitInterval: 100 } }),
  peer('tor-0', spec(0)),
  peer('tor-1', spec(1, { bfdProfile: 'fast' })),
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: NODE, addresses: ['10.1.0.1'] }]),
])
/** The node's address on the second router's link. */
const NODE_ADDRESS = '10.9.2.11'

for (const version of await frrVersions()) {
  suite(`lost sessions, with ${version.name}`, { skip: skipOf(version) }, () => {
    const stack = new AsyncDisposableStack()
    let node: WatchedNode
    before(async () => {
      assertThere(version)
      node = stack.use(await openWatchedNode(version, WORLD))
      await allUp()
    })
    after(() => stack.disposeAsync())

    const isUp = (name: string) => node.component.sessions().find((one) => one.name === name)?.isUp
    const stateOf = (name: string) => {
      const states = node.statuses<BgpSessionStateStatus>('BGPSessionState')
      return states.find((one) => one.peer === ROUTERS[NAMES.indexOf(name)])?.bgpStatus
    }
    const announcedTo = () =>
      node
        .statuses<ServiceBgpStatusStatus>('ServiceBGPStatus')
        .map(({ receivedBy }) => receivedBy?.join())
    /** With or without a session, like MetalLB. */
    const configured = () =>
      node.statuses<ServiceBgpStatusStatus>('ServiceBGPStatus').map(({ peers }) => peers?.join())
    const allUp = async () => {
      await eventually(() => assert.deepEqual(announcedTo(), [NAMES.join()]))
      for (const name of NAMES) {
        await eventually(() => assert.equal(stateOf(name), 'Established'))
      }
    }

    const allHold = async (checks: Record<string, () => void>): Promise<void> => {
      for (const check of Object.values(checks)) await eventually(check)
    }

    /** One check for each effect of a session that went up or down. */
    const effectsOf = (name: string, event: 'sessionUp' | 'sessionDown') => {
      const line = `${event} ${name}`
      const [logged, reported] = [count(node.logged, line), count(node.events, line)]
      const bfd = `${event.replace('session', 'bfd')} ${name}`
      const watched = count(node.logged, bfd)
      const bfdToo = { bfd: () => assert.equal(count(node.logged, bfd), watched + 1) }
      return {
        ...(name === 'tor-1' ? bfdToo : {}),
        seen: () => assert.equal(isUp(name), event === 'sessionUp'),
        log: () => assert.equal(count(node.logged, line), logged + 1),
        event: () => assert.equal(count(node.events, line), reported + 1),
        state: () => assert.equal(stateOf(name) === 'Established', event === 'sessionUp'),
      }
    }

    for (const [what, name, lose, restore] of [
      [
        'the router is killed',
        'tor-0',
        () => node.routers[0]!.frr.kill('bgpd', 'SIGKILL'),
        () => node.routers[0]!.frr.start('bgpd'),
      ],
      [
        'the link is cut',
        'tor-0',
        () => node.routers[0]!.netns.ip(`link set ${node.routers[0]!.ifname} down`),
        () => node.routers[0]!.netns.ip(`link set ${node.routers[0]!.ifname} up`),
      ],
      [
        'BFD detects the loss of a router behind a switch',
        'tor-1',
        () => node.routers[1]!.netns.ip(`link set ${node.routers[1]!.ifname} down`),
        () => node.routers[1]!.netns.ip(`link set ${node.routers[1]!.ifname} up`),
      ],
    ] as const) {
      test(`${what}: the loss is reported once, and the statuses follow`, async () => {
        for (let round = 0; round < ROUNDS; round++) {
          const other = NAMES.find((one) => one !== name)
          const down = effectsOf(name, 'sessionDown')
          await lose()
          await allHold({ ...down, statuses: () => assert.deepEqual(announcedTo(), [other]) })
          assert.deepEqual(configured(), [NAMES.join()])
          const up = effectsOf(name, 'sessionUp')
          await restore()
          await allHold({ ...up, statuses: () => assert.deepEqual(announcedTo(), [NAMES.join()]) })
          await allUp()
        }
      })
    }

    // Without Ferrule's help FRR 10.3 would wait for BFD for ever.
    test('the router stops BFD: the session comes back without it, and stays up when BFD returns', async () => {
      const { frr } = node.routers[1]!
      const configure = (line: string) =>
        frr.vtysh('configure terminal', `router bgp ${ROUTER_ASN}`, line)
      const bfd = () => node.component.sessions().find(({ name }) => name === 'tor-1')?.bfd?.status
      await eventually(() => assert.equal(bfd(), 'up'))
      const down = effectsOf('tor-1', 'sessionDown')
      await configure(`no neighbor ${NODE_ADDRESS} bfd`)
      await frr.vtysh(`clear bgp ${NODE_ADDRESS}`)
      await allHold(down)
      await eventually(() => assert.ok(isUp('tor-1')))
      assert.notEqual(bfd(), 'up')
      const downs = count(node.logged, 'sessionDown tor-1')
      await configure(`neighbor ${NODE_ADDRESS} bfd`)
      await eventually(() => assert.equal(bfd(), 'up'))
      await allUp()
      assert.equal(count(node.logged, 'sessionDown tor-1'), downs)
    })

    test('the node’s own bgpd hangs: the speaker reports that, and no session that went down', async () => {
      await allUp()
      const from = node.events.length
      const news = () => node.events.slice(from).filter((event) => /^session\w+ tor-0/.test(event))
      await node.frr.kill('bgpd', 'SIGSTOP')
      try {
        await eventually(() => assert.deepEqual(news(), ['sessionUnknown tor-0']))
      } finally {
        await node.frr.kill('bgpd', 'SIGCONT')
      }
      await allUp()
      assert.deepEqual(news(), ['sessionUnknown tor-0'])
    })

    test('the node’s own bgpd ends: every session is down, and the speaker reports the silent daemon', async () => {
      const downs = NAMES.map((name) => effectsOf(name, 'sessionDown'))
      await node.frr.kill('bgpd', 'SIGKILL')
      for (const down of downs) await allHold(down)
      assert.deepEqual([...node.component.silent().keys()], ['bgpd'])
      await node.frr.start('bgpd')
      await allUp()
      assert.equal(node.component.silent().size, 0)
    })
  })
}

const count = (lines: readonly string[], line: string): number =>
  lines.filter((one) => one === line).length
