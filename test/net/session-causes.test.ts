// Drill: frr. Creates causes for a session that is down, with a real router, and checks the conclusion from the answers of
// this FRR. one-node.test.ts follows one cause to `ferrule status`.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { DaemonLink } from '../../src/frr/daemons/daemon-links.ts'
import { readAttempt } from '../../src/frr/sessions/attempts.ts'
import { decideCause } from '../../src/frr/sessions/causes.ts'
import { startSession } from '../../src/frr/sessions/session-restart.ts'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openDemoPair } from './support/demo-pair.ts'

const ROUTER = '192.0.2.1'
const NODE = '192.0.2.11'
/** The router's peer group with all nodes. */
const NODES = 'NODES'
const MACHINE = {
  interfaces: { eth0: [{ address: NODE, cidr: `${NODE}/24` }] },
  vrfOf: () => 'default',
}

interface Cause {
  readonly what: string
  /** Lines to add below `router bgp`, on the node and on its router. */
  readonly node?: readonly string[]
  readonly router?: readonly string[]
  readonly peer: string
  readonly says: RegExp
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
    // The router ends BFD at the same time, and that message may arrive first.
    says: /shut down on the router|accepts the TCP connection and closes it/,
  },
  {
    what: 'the node has no route to the peer',
    peer: '203.0.113.9',
    node: newNeighbor('203.0.113.9'),
    says: /203.0.113.9 is in no network of this node/,
  },
  {
    what: 'no machine has the address',
    peer: '192.0.2.77',
    node: newNeighbor('192.0.2.77'),
    says: /does not answer on TCP port 179/,
  },
  {
    what: 'the node expects another AS number of the router',
    peer: ROUTER,
    node: neighbor(ROUTER, 'remote-as 64999', 'timers connect 1'),
    router: [`no neighbor ${NODE} shutdown`],
    says: /the router has AS 64512, but the peer expects AS 64999/,
  },
  {
    what: 'the router expects another AS number of the node',
    peer: ROUTER,
    node: neighbor(ROUTER, 'remote-as 64512', 'timers connect 1'),
    router: neighbor(NODES, 'remote-as 64999'),
    says: /expects another AS number than 64513/,
  },
  {
    what: 'the session is shut down on the node',
    peer: ROUTER,
    node: neighbor(ROUTER, 'shutdown'),
    says: /shut down on this node/,
  },
]

for (const version of await frrVersions()) {
  suite(`sessions that do not come up, with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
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

    step('before: the session is up', () =>
      eventually(async () => assert.equal(stateOf(await show(ROUTER)), 'Established')),
    )

    step('starts end the pause after rejected attempts, however often they come', async () => {
      await using bgpd = new DaemonLink({ runDir: node.runDir, daemon: 'bgpd', onLost: () => {} })
      const pauseOf = async () =>
        Number(/Next start timer due in (\d+)/.exec(await show(ROUTER))?.[1] ?? 0)
      await configure(node, 64513, neighbor(ROUTER, 'remote-as 64999'))
      await eventually(async () => assert.ok((await pauseOf()) > 4))
      await configure(node, 64513, neighbor(ROUTER, 'remote-as 64512'))
      await eventually(async () => {
        if ((await pauseOf()) > 2) await startSession(bgpd, { vrf: 'default', peer: ROUTER })
        assert.equal(stateOf(await show(ROUTER)), 'Established')
      })
    })

    for (const { what, peer, says, ...lines } of CAUSES) {
      step(what, async () => {
        await configure(router, 64512, lines.router ?? [])
        await configure(node, 64513, lines.node ?? [])
        await eventually(async () => {
          const attempt = (await readAttempt({ vrf: 'default', peer }, (line) => node.vtysh(line)))!
          const cause = decideCause({ session: { port: 179 }, attempt, machine: MACHINE })
          assert.match(cause?.text ?? '', says, JSON.stringify(attempt))
        })
      })
    }

    test('each fault in turn gets its cause', runSteps)
  })
}
