// Drill: layer2. Three speakers have the gossip on eth0 and the Services in VLAN 100 of eth1. Each interface delays what it
// sends by 50 ms, and loses 5 % of it. test/sim/troubles.ts has worse networks, in virtual time.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { until } from '../../tools/lab/until.ts'
import { ownerOf } from '../cluster/support/layer2-objects.ts'
import { NAMES, type NodeName } from '../cluster/support/objects.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import type { Component } from '../support/site/component-process.ts'
import {
  type GuestSite,
  nodeAddressOf,
  objectOf,
  openGuestSite,
  ringFlagsOf,
  servedObjects,
  startServing,
  VLAN_POOL,
  vlanLines,
} from './support/site.ts'
import { PATIENCE } from './support/wire.ts'

const SERVICES = Array.from(
  { length: 9 },
  (_, nth) => [`10.100.0.${130 + nth}`, `fd00:100::${130 + nth}`] as const,
)
const ADDRESSES: readonly string[] = SERVICES.flat()
/** A speaker receives so many heartbeats, pings and acks in about a minute. */
const PACKETS = 3_000
const NETEM = ['eth0', 'eth1'].map(
  (link) => `qdisc add dev ${link} root netem delay 50ms loss 5%\n`,
)

/** For each address, the port of the node that the election gives it to. */
const portsAmong = (nodes: readonly NodeName[]): string[] =>
  SERVICES.flatMap((addresses) => addresses.map(() => `${ownerOf(addresses[0], nodes)}-eth1`))

suite('links with 50 ms of delay and 5 % loss', () => {
  let site: GuestSite
  let speakers: Component[]

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    site = await openGuestSite(NAMES)
    await site.addSwitch('gossip', ...NAMES.map((node) => `${node}-eth0`))
    await site.addSwitch('lan', 'client-eth0', ...NAMES.map((node) => `${node}-eth1`))
    await site.ip('client', 'link set eth0 up')
    for (const [index, node] of NAMES.entries()) {
      const gossip = ['link set eth0 up', `address add ${nodeAddressOf(node)}/24 dev eth0`]
      await site.ip(node, ...gossip, 'link set eth1 up', ...vlanLines('eth1', 100, index + 1))
      await site.net.netns(node).exec(['tc', '-batch', '-'], { input: NETEM.join('') })
    }
    const advertisement = objectOf('L2Advertisement', 'lan', { interfaces: ['eth1.100'] })
    const services = SERVICES.flatMap((addresses, nth) => servedObjects(`s${nth}`, ...addresses))
    site.put('lan', VLAN_POOL, advertisement, ...services)
    assert.equal(new Set(portsAmong(NAMES)).size, NAMES.length, 'each node owns an address')
    speakers = await Promise.all(
      NAMES.map((node) => site.startSpeaker(node, ringFlagsOf(node, NAMES))),
    )
    await answeredAmong(NAMES)
  })
  after(() => site?.[Symbol.asyncDispose]())

  step(
    `no address moves while each speaker receives ${PACKETS} packets of the gossip`,
    async () => {
      const mark = site.wire.mark()
      for (const [index, first] of (await Promise.all(speakers.map(received))).entries()) {
        const isCounted = async () => (await received(speakers[index]!)) >= first + PACKETS
        await until('the packets', isCounted, { timeoutMs: 600_000, everyMs: 3_000 })
      }
      await answeredAmong(NAMES)
      const owners = portsAmong(NAMES)
      const moved = site.wire.frames
        .slice(mark)
        .filter(({ address, port }) => ADDRESSES.includes(address) && port !== 'client-eth0')
        .filter(({ address, port }) => port !== owners[ADDRESSES.indexOf(address)])
      assert.deepEqual(moved, [])
    },
  )

  step('the others take over from a killed speaker', async () => {
    await speakers[1]!.kill('SIGKILL')
    await answeredAmong(['n1', 'n3'])
  })

  step('the speaker gets its addresses back', async () => {
    await startServing(speakers[1]!)
    await answeredAmong(NAMES)
  })

  async function answeredAmong(nodes: readonly NodeName[]): Promise<void> {
    await eventually(async () => {
      const senders = await site.wire.answers(ADDRESSES, 100)
      assert.deepEqual(
        senders.map((all) => all.map(({ port }) => port).join()),
        portsAmong(nodes),
      )
    }, PATIENCE.timeoutMs)
  }
})

async function received(speaker: Component): Promise<number> {
  const sample = /^ferrule_gossip_packets_total\{direction="received"\} (\d+)$/m
  return Number(sample.exec(await speaker.page('/metrics'))![1])
}
