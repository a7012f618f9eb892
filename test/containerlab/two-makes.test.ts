// Drill: topologies. An FRR router, a BIRD router and three nodes, with both families. Two independent BGP
// implementations receive the same routes, and react when a node's Pod ends.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { skipWithoutKubelets } from '../nodes/support/kubernetes.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type Fleet, openFleet } from './support/fleet.ts'
import { allSigned, allUp, frrAnswers, receives } from './support/fleet-checks.ts'
import { type Kill, reactionsTo } from './support/kills.ts'
import { unnoticed } from './support/unnoticed.ts'

const WEB = {
  prefixes: ['198.51.100.1/32', '2001:db8:64::/128'],
  communities: '64512:100 64512:1:100',
}
const NODES = ['n1', 'n2', 'n3']

suite('an FRR router and a BIRD router', { skip: await skipWithoutKubelets() }, () => {
  let fleet: Fleet
  before(async () => {
    fleet = await openFleet({ name: 'two-makes', say: (line) => console.log(line) })
  })
  after(() => fleet?.[Symbol.asyncDispose]())

  async function bothReceive(nodes: readonly string[]): Promise<void> {
    for (const router of fleet.routers) await receives(fleet, router, { ...WEB, nodes })
  }

  test('all sessions are up at both ends, with BFD and TCP MD5', async () => {
    await allUp(fleet)
    for (const node of NODES) await allSigned(fleet, node)
  })

  test('both routers receive the same routes from every node, in both families', () =>
    bothReceive(NODES))

  test('FRR in the Pods answers without errors, and no container restarts', async () => {
    for (const node of NODES) {
      await frrAnswers(fleet, node)
      assert.deepEqual(await fleet.pod(node).ready(), { frr: 0, speaker: 0 })
    }
  })

  test('with a wrong password there is no session, until the Secret is corrected', async () => {
    const [right, wrong] = [btoa('ferrule-demo'), btoa('another')]
    await fleet.change('3-password.yaml', right, wrong)
    await receives(fleet, fleet.router('r1'), { ...WEB, nodes: [] })
    await fleet.change('3-password.yaml', wrong, right)
    await allUp(fleet)
    await bothReceive(NODES)
  })

  test('a node is cut off: both routers remove its routes, and receive them again', async () => {
    await fleet.lab.cut('n3')
    await bothReceive(['n1', 'n2'])
    await fleet.lab.heal('n3')
    await allUp(fleet)
    await bothReceive(NODES)
  })

  test('a speaker is killed: neither router receives an update', async () => {
    await unnoticed(fleet, 'n2', () => fleet.pod('n2').kill('speaker'))
  })

  for (const [how, node] of [
    ['FRR is killed', 'n1'],
    ['the Pod is deleted and recreated', 'n2'],
    ['the Pod is killed and recreated', 'n3'],
  ] as const satisfies (readonly [Kill, string])[]) {
    test(`${how}: each router uses the other nodes until this one is back`, async (t) => {
      const seen = await reactionsTo(fleet, how, { node, prefix: '198.51.100.1' })
      for (const { router, hasDropped, lostMs, backMs } of seen) {
        assert.ok(hasDropped, `${router} has a new session`)
        assert.ok(
          lostMs !== undefined && backMs !== undefined,
          `${router} stopped using the node meanwhile`,
        )
        const what = `${how}: ${router}`
        assertWithinLimit(t, {
          what: `${what} drops the route`,
          value: lostMs,
          limit: 8_000,
          unit: 'ms',
        })
        assertWithinLimit(t, {
          what: `${what} has it again`,
          value: backMs,
          limit: 45_000,
          unit: 'ms',
        })
      }
      await bothReceive(NODES)
    })
  }
})
