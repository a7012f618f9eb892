// Drill: layer2.
// Three speakers with the gossip on eth0 and the Services in VLAN 100 of eth1: which node answers when one of them cannot,
// and what users see when none can.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { address } from '../../src/net/address.ts'
import { until } from '../../tools/lab/until.ts'
import { story } from '../support/harness/story.ts'
import { elect } from '../support/objects/hash-election.ts'
import type { Component } from '../support/site/component-process.ts'
import {
  type GuestSite,
  nodeAddressOf,
  objectOf,
  openGuestSite,
  ringFlagsOf,
  servedObjects,
  VLAN_POOL,
  vlanLines,
} from './support/site.ts'
import { PATIENCE } from './support/wire.ts'

const NODES = ['n1', 'n2', 'n3']
const PAIRS = Array.from(
  { length: 9 },
  (_, at) => [`10.100.0.${130 + at}`, `fd00:100::13${at}`] as const,
)
const vlanOf = (node: string) => vlanLines('eth1', 100, Number(node[1]))

suite('three nodes', () => {
  let site: GuestSite
  const speakers = new Map<string, Component>()
  const advertise = (...interfaces: string[]) =>
    site.put('ad', objectOf('L2Advertisement', 'lan', { interfaces }))

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    site = await openGuestSite(NODES)
    await site.addSwitch('gossip', ...NODES.map((node) => `${node}-eth0`))
    await site.addSwitch('lan', 'client-eth0', ...NODES.map((node) => `${node}-eth1`))
    await site.ip('client', 'link set eth0 up')
    site.put('all', VLAN_POOL, ...PAIRS.flatMap((pair, at) => servedObjects(`s${at}`, ...pair)))
    advertise()
    for (const node of NODES) {
      const own = `address add ${nodeAddressOf(node)}/24 dev eth0`
      await site.ip(node, 'link set eth0 up', 'link set eth1 up', own, ...vlanOf(node))
      speakers.set(node, await site.startSpeaker(node, ringFlagsOf(node, NODES)))
    }
  })
  after(() => site[Symbol.asyncDispose]())

  /** Waits until each address has one answer in the VLAN, from the node that the hash elects among these. */
  async function answeredBy(...nodes: string[]) {
    const owners = PAIRS.flatMap(([first]) =>
      Array(2).fill(`${elect(nodes, address(first))[0]}-eth1`),
    )
    assert.equal(new Set(owners).size, nodes.length, 'each node owns an address')
    const check = async () => {
      const senders = await site.wire.answers(PAIRS.flat(), 100)
      assert.deepEqual(
        senders.map((all) => all.map(({ port }) => port).join()),
        owners,
      )
      return true
    }
    await until(`${nodes.join(', ')} answer`, check, PATIENCE)
  }

  /** A new interface counts at once, but one that comes back twice has to wait for minutes. */
  async function renewVlans(...nodes: string[]) {
    for (const node of nodes) await site.ip(node, 'link del eth1.100', ...vlanOf(node))
    await answeredBy(...NODES)
  }

  step('each address has one owner', () => answeredBy(...NODES))

  step(
    'a node without the VLAN leaves its addresses to the others, and one with the VLAN needs no address in it',
    async () => {
      await site.ip('n2', 'address flush dev eth1.100 scope global')
      await site.ip('n3', 'link del eth1.100')
      await answeredBy('n1', 'n2')
      const status = await speakers.get('n3')!.status()
      const [{ layer2 } = {}] = status.speaker!.services.rows
      assert.match(
        JSON.stringify(layer2),
        /other nodes have its subnet, and no interface here is in that LAN/,
      )
      await site.ip('n3', ...vlanOf('n3'))
      await renewVlans('n2')
    },
  )

  for (const interfaces of [[], ['eth1.100']]) {
    step(
      `the cable below the VLAN is pulled while the gossip lives, with interfaces: [${interfaces}]`,
      async () => {
        advertise(...interfaces)
        await site.sw.ip('link set n2-eth1 down')
        await answeredBy('n1', 'n3')
        await site.sw.ip('link set n2-eth1 up')
        await renewVlans('n2')
      },
    )
  }

  step('a bridge with the port of a virtual machine loses its only cable', async () => {
    advertise('eth1.100', 'br0')
    const machine = ['link add vm up master br0 type veth peer name vm-end', 'link set vm-end up']
    await site.ip('n1', 'link add br0 up type bridge', 'link set eth1.100 master br0', ...machine)
    await answeredBy(...NODES)
    // The kernel reports the card before its VLAN, and the speaker may withdraw between the two messages.
    const reason = await speakers.get('n1')!.tells(/br0: its uplink eth1(\.100)? has no carrier/)
    await site.sw.ip('link set n1-eth1 down')
    await answeredBy('n2', 'n3')
    await reason.line()
    await site.sw.ip('link set n1-eth1 up')
    await site.ip('n1', 'link del br0', 'link del vm')
    await renewVlans('n1')
  })

  const index = PAIRS.findIndex(([first]) => elect(NODES, address(first))[0] === 'n3')
  const [ipv4, ipv6] = PAIRS[index]!
  const intoBond = [
    'link add bond0 up type bond',
    'link set eth1.100 down',
    'link set eth1.100 master bond0',
  ]
  for (const [name, lines, why, unanswered] of [
    ['is a port of a bond', intoBond, 'it is a port of bond bond0', [ipv4, ipv6]],
    ['is down', ['link set eth1.100 down'], 'it is down', [ipv4, ipv6]],
    [
      'has no link-local address',
      ['address flush dev eth1.100 scope link'],
      'no NDP: it has no IPv6 link-local address',
      [ipv6],
    ],
  ] as const) {
    step(
      `status, log and metrics report it when the named interface ${name} on all nodes`,
      async () => {
        advertise('eth1.100')
        const n3 = speakers.get('n3')!
        const sentence = `cannot answer for "${unanswered[0]}": eth1.100: ${why}`
        const warning = await n3.tells(new RegExp(`"warn".*${sentence.replaceAll('"', '\\\\"')}`))
        for (const node of NODES) await site.ip(node, ...lines)
        await warning.line()
        const isReported = async () => {
          const metrics = await n3.page('/metrics')
          assert.match(
            metrics,
            /^ferrule_speaker_services\{protocol="layer2",decision="noWorkingInterface"\} [1-9]/m,
          )
          const isMissing = (ip: string) => !metrics.includes(`node="n3",ip="${ip}"} 1`)
          assert.deepEqual([ipv4, ipv6].filter(isMissing), unanswered)
          assert.equal((await n3.status()).headline.mood, 'bad')
          const status = (await n3.ferrule('status')).replaceAll(/\s+/g, ' ')
          for (const words of [`(node n3: eth1.100: ${why})`, `${unanswered[0]} nobody`])
            assert.ok(status.includes(words), status)
          return true
        }
        await until('n3 reports the fault', isReported, PATIENCE)
        await renewVlans(...NODES)
      },
    )
  }
})
