// Creates each cause for a session that is down, with a real router, and checks that FRR reports the text
// that docs/troubleshooting.md gives for it.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { eventually } from '../support/eventually.ts'
import { read } from '../support/source.ts'
import { openDemoPair } from './support/demo-pair.ts'
import { assertThere, frrVersions, skipOf } from './support/frr-versions.ts'

const PAGE = 'docs/troubleshooting.md'
const ROUTER = '192.0.2.1'
const NODE = '192.0.2.11'
/** The router's peer group with all nodes. */
const NODES = 'NODES'

interface Cause {
  readonly what: string
  /** Lines to add below `router bgp`, on the node and on its router. */
  readonly node?: readonly string[]
  readonly router?: readonly string[]
  readonly peer: string
  readonly states: RegExp
  /** The text after `Last reset`, as the page quotes it. */
  readonly messages: readonly string[]
}

const neighbor = (address: string, ...lines: string[]): string[] =>
  lines.map((line) => `neighbor ${address} ${line}`)
/** Lines that add a neighbor. */
const newNeighbor = (address: string): string[] => [
  ...neighbor(address, 'remote-as 64512', 'timers connect 1'),
  'address-family ipv4 unicast',
  `neighbor ${address} activate`,
]

const CAUSES: readonly Cause[] = [
  {
    what: 'the session is shut down on the router',
    peer: ROUTER,
    router: neighbor(NODE, 'shutdown'),
    states: /Active|Idle|Connect/,
    // The router ends BFD at the same time, and that message may arrive first.
    messages: [
      'Notification received (Cease/Administrative Shutdown)',
      'Notification received (Cease/BFD Down)',
    ],
  },
  {
    what: 'the node has no route to the peer',
    peer: '203.0.113.9',
    node: newNeighbor('203.0.113.9'),
    states: /Active|Idle/,
    // The newer version of FRR words it differently.
    messages: ['Waiting for NHT', 'No path to specified Neighbor'],
  },
  {
    what: 'no machine has the address',
    peer: '192.0.2.77',
    node: newNeighbor('192.0.2.77'),
    states: /Active|Connect/,
    // FRR 10.7 keeps what it said before it knew the way.
    messages: ['Waiting for peer OPEN', 'No path to specified Neighbor'],
  },
  {
    what: 'the node expects another AS number of the router',
    peer: ROUTER,
    node: neighbor(ROUTER, 'remote-as 64999', 'timers connect 1'),
    router: [`no neighbor ${NODE} shutdown`],
    states: /Idle|Active|Connect/,
    messages: ['Notification sent (OPEN Message Error/Bad Peer AS)'],
  },
  {
    what: 'the router expects another AS number of the node',
    peer: ROUTER,
    node: neighbor(ROUTER, 'remote-as 64512', 'timers connect 1'),
    router: neighbor(NODES, 'remote-as 64999'),
    states: /Idle|Active|Connect/,
    messages: ['Notification received (OPEN Message Error/Bad Peer AS)'],
  },
]

for (const version of await frrVersions()) {
  suite(`sessions that do not come up, with ${version.name}`, { skip: skipOf(version) }, () => {
    const stack = new AsyncDisposableStack()
    let node: LabFrr
    let router: LabFrr
    before(async () => {
      assertThere(version)
      const pair = await openDemoPair(version, stack)
      node = pair.node
      router = pair.router
    })
    after(() => stack.disposeAsync())

    const configure = (frr: LabFrr, asn: number, lines: readonly string[]) =>
      frr.vtysh('configure terminal', `router bgp ${asn}`, ...lines)
    const show = (peer: string) => node.vtysh(`show bgp neighbors ${peer}`)
    const stateOf = (text: string) => /BGP state = (\w+)/.exec(text)?.[1] ?? ''

    test('before: the session is up', () =>
      eventually(async () => assert.equal(stateOf(await show(ROUTER)), 'Established')))

    for (const { what, peer, states, messages, ...lines } of CAUSES) {
      test(`${what}: ${messages.join(', or ')}`, async () => {
        await configure(router, 64512, lines.router ?? [])
        await configure(node, 64513, lines.node ?? [])
        await eventually(async () => {
          const text = await show(peer)
          assert.match(stateOf(text), states)
          // Some messages end in "/Hard Reset)" instead.
          assert.ok(
            messages.some((one) => text.includes(one.replace(/\)$/, ''))),
            text,
          )
        })
      })
    }

    test('another password: the session stays in Connect, and FRR gives no reason', async () => {
      const lines = [...neighbor(NODES, 'remote-as 64513'), ...neighbor(NODES, 'password another')]
      await configure(router, 64512, lines)
      await eventually(async () => {
        const text = await show(ROUTER)
        assert.match(stateOf(text), /Connect/)
        assert.match(text, /Peer Authentication Enabled/)
      })
    })
  })
}

test('the page quotes each of these texts', () => {
  const page = read(PAGE)
  const texts = CAUSES.flatMap(({ messages }) => messages)
  assert.deepEqual(
    texts.filter((one) => !page.includes(`\`${one}\``)),
    [],
  )
})
