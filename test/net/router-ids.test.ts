// Drill: frr. The BGP identifier of a node is an address that no other node has. It stays when FRR, the speaker or its version changes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openOldNode } from './support/old-node.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, type WholeNode } from './support/whole-node.ts'

/** Higher than the node's own address, so FRR prefers it. */
const HIGHER = '203.0.113.5'
const ON_THIS_NODE = [`address add ${HIGHER}/32 dev eth0`]
/** A bridge stands in for the dummy interface of kube-proxy, which not every kernel has. */
const ON_ALL_NODES = [
  'link add kube-ipvs0 type bridge',
  `address add ${HIGHER}/32 dev kube-ipvs0`,
] as const

/** FRR has chosen the identifier, because its configuration names none. */
async function openNode(version: FrrVersion, addresses: readonly string[]) {
  await using stack = new AsyncDisposableStack()
  const { node, addRoutes } = stack.use(
    await openOldNode(version, { release: '0.5.0', lacksRouterId: true }),
  )
  await node.netns.ip(...addresses)
  const restartFrr = async () => {
    for (const daemon of node.frr.daemons) await node.frr.kill(daemon, 'SIGKILL')
    await node.hearing.closed()
    await node.frr.startAll()
    await node.hearing.established()
  }
  await restartFrr()
  assert.equal(await idOf(node), HIGHER, 'FRR prefers the highest address')
  await addRoutes()
  const open = stack.move()
  return { node, restartFrr, [Symbol.asyncDispose]: () => open.disposeAsync() }
}

async function idOf({ frr }: WholeNode): Promise<string | undefined> {
  const { ipv4Unicast } = await frr.show<{ ipv4Unicast?: { routerId: string } }>('show bgp summary')
  return ipv4Unicast?.routerId
}

for (const version of await frrVersions()) {
  const skip = skipOf(version)

  test(`an upgrade keeps an identifier of this node alone, and the session, with ${version.name}`, {
    skip,
  }, async () => {
    await using it = await openNode(version, ON_THIS_NODE)
    await unnoticed(it.node, () => it.node.start())
    assert.doesNotMatch(await it.node.speaker.log(), /"resets":\["/)
    assert.equal(await idOf(it.node), HIGHER)
  })

  test(`a node gives up an identifier that all nodes have, for good, with ${version.name}`, {
    skip,
  }, async () => {
    await using it = await openNode(version, ON_ALL_NODES)
    await it.node.start()
    await eventually(async () => assert.equal(await idOf(it.node), NEIGHBOR.nodeAddress))
    assert.match(await it.node.speaker.log(), /"before":"203.0.113.5".*BGP sessions restart/)
    await eventually(async () =>
      assert.match(await it.node.confText(), /^ bgp router-id 192\.0\.2\.11$/m),
    )
    await it.restartFrr()
    assert.equal(await idOf(it.node), NEIGHBOR.nodeAddress)
  })
}
