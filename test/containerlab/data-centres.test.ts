// Drill: topologies. Runs the production guide's network: four routers in two data centres, and three nodes with an
// interface in each. Every router receives its own community, and keeps working when another router fails.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { bareAddress, legOf } from '../../tools/lab/topology.ts'
import { skipWithoutKubelets } from '../nodes/support/kubernetes.ts'
import { type Fleet, openFleet } from './support/fleet.ts'
import { allSigned, allUp, patiently, receives, vtysh } from './support/fleet-checks.ts'

const PREFIX = '10.100.0.1/32'
/** The community that the samples send to each router. No router receives that of another one. */
const COMMUNITIES = [
  ['r1', '64512:1100'],
  ['r2', '64512:1200'],
  ['r3', '64512:2100'],
  ['r4', '64512:2200'],
] as const
const NODES = ['n1', 'n2', 'n3']

suite('four routers in two data centres', { skip: await skipWithoutKubelets() }, () => {
  let fleet: Fleet
  before(async () => {
    fleet = await openFleet({ name: 'data-centres', say: (line) => console.log(line) })
  })
  after(() => fleet?.[Symbol.asyncDispose]())

  async function allReceive(nodes: readonly string[], except?: string): Promise<void> {
    for (const [name, communities] of COMMUNITIES) {
      if (name === except) continue
      await receives(fleet, fleet.router(name), { prefixes: [PREFIX], nodes, communities })
    }
  }

  test('all sessions are up at both ends, with BFD and TCP MD5', async () => {
    await allUp(fleet)
    for (const node of NODES) await allSigned(fleet, node)
  })

  test('each router has the address from every node, with its own community and no other', () =>
    allReceive(NODES))

  test('a router fails: the nodes end their sessions with it, and the other data centre keeps its own paths', async () => {
    const gone = bareAddress(legOf(fleet.router('r1').spec, 'wan').v4)
    assert.ok((await nextHops('r3')).includes(gone), 'r3 has a path over r1')
    await fleet.lab.cut('r1')
    await fleet.lab.kill('r1')
    for (const node of NODES) {
      await patiently(async () => assert.equal(await sessionState(node, 'r1'), 'down'))
      for (const other of ['r2', 'r3', 'r4']) {
        assert.equal(await sessionState(node, other), 'Established up', `${node} with ${other}`)
      }
    }
    await allReceive(NODES, 'r1')
    // The session between r3 and r1 has no BFD. It ends when the cable loses its carrier, or after the hold
    // time.
    const own = fleet.network.nodes.map((node) => bareAddress(legOf(node, 'dc2').v4))
    await patiently(async () => {
      const best = (await fleet.router('r3').paths()).filter((path) => path.best)
      assert.deepEqual(best.map(({ nextHop }) => nextHop).sort(), own.sort())
    })
  })

  const nextHops = async (router: string) =>
    (await fleet.router(router).paths()).map(({ nextHop }) => nextHop)

  /** The state of BGP and BFD on the node, or `down`. */
  async function sessionState(node: string, router: string): Promise<string> {
    const { spec } = fleet.router(router)
    const address = bareAddress(legOf(spec, spec.lan).v4)
    const text = await vtysh(fleet, node, `show bgp neighbors ${address} json`)
    const { bgpState, peerBfdInfo } = JSON.parse(text)[address]
    return bgpState === 'Established' ? `${bgpState} ${peerBfdInfo.status.toLowerCase()}` : 'down'
  }
})
