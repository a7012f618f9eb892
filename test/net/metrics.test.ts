// Compares the BGP and BFD metrics with vtysh: before the path to a router fails, while it is down, and
// afterwards. The counters keep moving, so each metric has to lie between vtysh's values before and after the
// scrape.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import {
  ABSENT,
  IPV4,
  IPV6,
  type MeteredNode,
  openMeteredNode,
  PEERS,
  UNNUMBERED,
} from './support/metered-node.ts'

type Json = Record<string, unknown>
const number = (value: unknown): number => (typeof value === 'number' ? value : 0)

/** For each metric, the place of its number in vtysh's output. */
const BGP_NUMBERS: Readonly<Record<string, (neighbor: Neighbor) => number>> = {
  metallb_bgp_session_up: ({ bgpState }) => Number(bgpState === 'Established'),
  metallb_bgp_announced_prefixes_total: ({ addressFamilyInfo = {} }) =>
    Object.values(addressFamilyInfo).reduce((sum, one) => sum + number(one.sentPrefixCounter), 0),
  metallb_bgp_received_prefixes_total: ({ addressFamilyInfo = {} }) =>
    Object.values(addressFamilyInfo).reduce(
      (sum, one) => sum + number(one.acceptedPrefixCounter),
      0,
    ),
  metallb_bgp_opens_sent: ({ messageStats }) => number(messageStats.opensSent),
  metallb_bgp_opens_received: ({ messageStats }) => number(messageStats.opensRecv),
  metallb_bgp_notifications_sent: ({ messageStats }) => number(messageStats.notificationsSent),
  metallb_bgp_updates_total: ({ messageStats }) => number(messageStats.updatesSent),
  metallb_bgp_updates_total_received: ({ messageStats }) => number(messageStats.updatesRecv),
  metallb_bgp_keepalives_sent: ({ messageStats }) => number(messageStats.keepalivesSent),
  metallb_bgp_keepalives_received: ({ messageStats }) => number(messageStats.keepalivesRecv),
  metallb_bgp_route_refresh_sent: ({ messageStats }) => number(messageStats.routeRefreshSent),
  metallb_bgp_total_sent: ({ messageStats }) => number(messageStats.totalSent),
  metallb_bgp_total_received: ({ messageStats }) => number(messageStats.totalRecv),
}
const BFD_NUMBERS: Readonly<Record<string, string>> = {
  metallb_bfd_control_packet_input: 'control-packet-input',
  metallb_bfd_control_packet_output: 'control-packet-output',
  metallb_bfd_echo_packet_input: 'echo-packet-input',
  metallb_bfd_echo_packet_output: 'echo-packet-output',
  metallb_bfd_session_up_events: 'session-up',
  metallb_bfd_session_down_events: 'session-down',
  metallb_bfd_zebra_notifications: 'zebra-notifications',
}

interface Neighbor {
  readonly bgpState: string
  readonly messageStats: Json
  readonly addressFamilyInfo?: Record<string, Json>
}
interface BfdPeer extends Json {
  readonly peer: string
  readonly interface?: string
}

/** The expected value of each series, from vtysh. */
async function readVtysh(frr: LabFrr): Promise<Map<string, number>> {
  const neighbors = await frr.show<Record<string, Neighbor>>('show bgp neighbors')
  const peers = await frr.show<BfdPeer[]>('show bfd peers')
  const counters = await frr.show<BfdPeer[]>('show bfd peers counters')
  const bgp = Object.entries(neighbors).flatMap(([peer, neighbor]) =>
    Object.entries(BGP_NUMBERS).map(([name, read]): [string, number] => [
      series(name, `${peer}:179`),
      read(neighbor),
    ]),
  )
  const bfd = counters.flatMap((one) =>
    Object.entries(BFD_NUMBERS).map(([name, field]): [string, number] => [
      series(name, placeOf(one)),
      number(one[field]),
    ]),
  )
  const up = peers.map((one): [string, number] => [
    series('metallb_bfd_session_up', placeOf(one)),
    Number(one.status === 'up'),
  ])
  return new Map([...bgp, ...up, ...bfd])
}

const series = (name: string, peer: string) => `${name}{peer="${peer}",vrf="default"}`
/** Metrics name an unnumbered session by its interface, not by a link-local address. */
const placeOf = (one: BfdPeer) => (one.peer.startsWith('fe80:') ? one.interface! : one.peer)

/**
 * Checks that the metrics have every number of vtysh, each between two readings, and no other series. Returns
 * the metrics.
 */
async function compare(node: MeteredNode): Promise<ReadonlyMap<string, number>> {
  const first = await readVtysh(node.frr)
  const scraped = await node.scrape()
  const last = await readVtysh(node.frr)
  assert.deepEqual([...first.keys()].toSorted(), [...last.keys()].toSorted())
  for (const [name, least] of first) {
    const [value, most] = [scraped.get(name), last.get(name)!]
    assert.ok(value !== undefined, `the metrics lack ${name}`)
    assert.ok(least <= value && value <= most, `${name}: ${value} is not in ${least} … ${most}`)
  }
  const known = [...scraped.keys()].filter((name) => /^metallb_b(?:gp|fd)_/.test(name))
  assert.deepEqual(
    known.toSorted(),
    [...first.keys()].toSorted(),
    'the metrics have no other series',
  )
  return scraped
}

const sessionUp = (peer: string) => series('metallb_bgp_session_up', `${peer}:179`)
const bfdUp = (peer: string) => series('metallb_bfd_session_up', peer)

/** Waits until the metrics have these values. */
const untilMetrics = (node: MeteredNode, wanted: Readonly<Record<string, number>>) =>
  eventually(
    async () => assert.partialDeepStrictEqual(asObject(await node.scrape()), wanted),
    60_000,
  )

const asObject = (scraped: ReadonlyMap<string, number>) => Object.fromEntries(scraped)

for (const version of await frrVersions()) {
  suite(`metrics compared with vtysh on ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    let node: MeteredNode
    let earlier: ReadonlyMap<string, number>
    const stack = new AsyncDisposableStack()
    before(async () => {
      node = stack.use(await openMeteredNode(version))
    })
    after(() => stack.disposeAsync())

    step('all sessions are up except that of a router that does not exist', async () => {
      const up = PEERS.map((peer): [string, number] => [sessionUp(peer), 1])
      const bfd = [IPV4, UNNUMBERED].map((peer): [string, number] => [bfdUp(peer), 1])
      const absent = { [sessionUp(ABSENT)]: 0, [bfdUp(ABSENT)]: 0 }
      await untilMetrics(node, { ...Object.fromEntries([...up, ...bfd]), ...absent })
      const sent = series('metallb_bgp_announced_prefixes_total', `${IPV4}:179`)
      const received = series('metallb_bgp_received_prefixes_total', `${IPV4}:179`)
      await untilMetrics(node, { [sent]: 2, [received]: 1, ferrule_bgp_sessions_established: 3 })
      earlier = await compare(node)
    })

    step('the path to the router is down', async () => {
      await node.cut()
      await untilMetrics(node, {
        [sessionUp(IPV4)]: 0,
        [bfdUp(IPV4)]: 0,
        [sessionUp(UNNUMBERED)]: 1,
      })
      await eventually(() => compare(node))
    })

    step('the path is up again', async () => {
      await node.heal()
      await untilMetrics(node, { [sessionUp(IPV4)]: 1, [bfdUp(IPV4)]: 1, [sessionUp(IPV6)]: 1 })
      const scraped = await eventually(() => compare(node))
      for (const name of ['up_events', 'down_events']) {
        const key = series(`metallb_bfd_session_${name}`, IPV4)
        assert.ok(scraped.get(key)! > earlier.get(key)!, key)
      }
      const opens = series('metallb_bgp_opens_sent', `${IPV4}:179`)
      assert.ok(scraped.get(opens)! > earlier.get(opens)!, 'the new session sent another OPEN')
    })

    step('a manual change of FRR is reverted and counted', async () => {
      const undone = async () => (await node.scrape()).get('ferrule_frr_undone_lines_total')
      await node.pass()
      assert.equal(await undone(), 0)
      await node.frr.vtysh('configure terminal', 'router bgp 64500', `no neighbor ${ABSENT}`)
      assert.ok(!(ABSENT in (await node.frr.show('show bgp neighbors'))))
      await node.pass()
      assert.ok(ABSENT in (await node.frr.show('show bgp neighbors')))
      assert.ok((await undone())! > 0)
    })

    step(
      'after bgpd is killed, its sessions are reported as down instead of disappearing',
      async () => {
        await node.frr.kill('bgpd', 'SIGKILL')
        const down = [...PEERS, ABSENT].map((peer): [string, number] => [sessionUp(peer), 0])
        await untilMetrics(node, {
          ...Object.fromEntries(down),
          ferrule_bgp_sessions_wanted: 4,
          ferrule_bgp_sessions_established: 0,
          'ferrule_frr_silent_bool{daemon="bgpd"}': 1,
          'ferrule_frr_silent_bool{daemon="bfdd"}': 0,
        })
        const scraped = [...(await node.scrape()).keys()]
        assert.deepEqual(
          scraped.filter((name) => /^metallb_bgp_(?:opens|updates)_/.test(name)),
          [],
        )
      },
    )

    test('the metrics follow sessions that fail and come back', runSteps)
  })
}
