// The steps of layer2.test.ts in which the owner of an address loses its link, its address or the API server, or hangs. In
// the end every address has exactly one owner.

import assert from 'node:assert/strict'
import { framesOf, ROUNDS } from '../../src/l2/announce/link-queue.ts'
import { addressEntryOf } from '../../src/l2/table.ts'
import { address as parsed } from '../../src/net/address.ts'
import { kill } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import type { Story } from '../support/harness/story.ts'
import { PATIENCE } from './support/control-plane.ts'
import { addresses, allAnswered, serveAll, unmoved } from './support/failover-cluster.ts'
import type { CapturedFrame } from './support/frame-capture.ts'
import type { Layer2Cluster } from './support/layer2-cluster.ts'
import { layer2ServiceText, podText } from './support/layer2-objects.ts'
import { addressOfNode, endpointsText, type NodeName } from './support/objects.ts'
import { whileUnreachable } from './support/outage.ts'

/** n1 has another address after these steps. */
export function addReturnSteps(step: Story['step'], opened: () => Layer2Cluster): void {
  let cluster: Layer2Cluster
  step('three more Services get their owners', async () => {
    cluster = opened()
    await serveAll(cluster)
  })

  const answered = (owner: 'n1' | 'n2') => allAnswered(cluster, owner)
  const home = () => answered('n1')

  step(
    'after its speaker hangs for a moment, it announces its addresses to all machines again',
    async () => {
      const both = [addresses.take('n1', 'n2'), 'fd00:2::1f0'] as const
      const options = { address: both.join(), isDual: true }
      await cluster.apply(layer2ServiceText('both', options) + endpointsText('both', 'n3'))
      for (const address of both) await cluster.answeredBy(address, 'n1')
      for (const address of both) await untilAnnounced(address, 0)
      const { speaker } = cluster.node('n1')
      const { capture } = cluster.visitor
      const conflictsBefore = await conflicts()
      const before = capture.mark()
      kill(speaker.pid, 'SIGSTOP')
      for (const address of both) {
        const arrives = (frame: CapturedFrame) => isDatagram(frame, address, 'n2')
        await capture.waitFor(`a datagram to ${address} at n2`, arrives, { mark: before })
      }
      const back = capture.mark()
      kill(speaker.pid, 'SIGCONT')
      for (const address of both) await untilAnnounced(address, back)
      const last = both.map((address) =>
        capture.frames.findLast(({ kind, address: to }) => kind === 'datagram' && to === address),
      )
      assert.deepEqual(
        last.map((frame) => cluster.nameOf(frame!.to)),
        ['n1', 'n1'],
      )
      assert.equal(await conflicts(), conflictsBefore, 'no speaker reports the move as a conflict')
    },
  )

  async function conflicts(): Promise<number> {
    const logs = await Promise.all(cluster.nodes.map(({ speaker }) => speaker.log()))
    return logs.join('\n').split('"event":"conflict"').length - 1
  }

  const isDatagram = ({ kind, address, to }: CapturedFrame, of: string, node: NodeName): boolean =>
    kind === 'datagram' && address === of && cluster.nameOf(to) === node

  /** Waits until n1 has sent as many announcements as for a new address. */
  async function untilAnnounced(address: string, mark: number): Promise<void> {
    const entry = addressEntryOf({ address: parsed(address), interfaces: [], slot: 0, sinceMs: 0 })
    const isClaim = ({ kind, address: of, from }: CapturedFrame) =>
      kind === 'claim' && of === address && cluster.nameOf(from) === 'n1'
    await eventually(() => {
      const claims = cluster.visitor.capture.since(mark).filter(isClaim).length
      assert.ok(claims >= ROUNDS * framesOf(entry), `${claims} announcements of ${address}`)
    }, PATIENCE.timeoutMs)
  }

  step('its interface is set down, and up again', async () => {
    const { netns } = cluster.node('n3')
    await netns.ip('link set eth0 down')
    await cluster.answeredBy(unmoved[1], 'n2')
    await netns.ip('link set eth0 up')
    await home()
  })

  step('it loses its IPv4 address, and gets it back', async () => {
    const { netns } = cluster.node('n2')
    const address = `${addressOfNode('n2')}/24 dev eth0`
    await netns.ip(`address del ${address}`)
    await cluster.answeredBy(unmoved[0], 'n3')
    await netns.ip(`address add ${address}`)
    await home()
  })

  step('its speaker is killed while no speaker can reach the API server', async () => {
    const { speaker } = cluster.node('n1')
    await whileUnreachable(cluster, async () => {
      await speaker.kill('SIGKILL')
      await answered('n2')
      // It has no configuration yet, so the others must not elect it.
      const open = await speaker.tells(/"ready for the gossip/)
      await speaker.start()
      await open.line()
      await answered('n2')
    })
    await home()
  })

  step(
    'its node crashes, and comes back with another address: the others accept it at once',
    async () => {
      const { netns, speaker } = cluster.node('n1')
      const address = '192.0.2.21'
      await speaker.kill('SIGKILL')
      await answered('n2')
      const change = (verb: string, one: string) => `address ${verb} ${one}/24 dev eth0`
      await netns.ip(change('del', addressOfNode('n1')), change('add', address))
      await cluster.applyWithStatus(podText('n1', address))
      speaker.setFlags('--ml-bindaddr', address)
      await speaker.start()
      await home()
      for (const name of ['n2', 'n3'] as const) {
        assert.doesNotMatch(await cluster.node(name).speaker.log(), /the same node name/)
      }
    },
  )
}
