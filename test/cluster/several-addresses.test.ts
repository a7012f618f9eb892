// Drill: kube. One Service with three addresses: each node answers for one, and a node that dies takes only its own
// connections with it. Over BGP each node announces all three.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { echoServer, Talker } from '../nodes/support/talker.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { startWitness } from '../support/lab/witness.ts'
import { MAIN } from '../support/repository/program.ts'
import { PATIENCE, skipWithoutCluster } from './support/control-plane.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2ServiceText, widePoolText } from './support/layer2-objects.ts'
import {
  addressOfNode,
  advertisementText,
  endpointsText,
  NAMES,
  type NodeName,
  peerText,
  ROUTER,
} from './support/objects.ts'

const skip = await skipWithoutCluster()

for (const mode of ['hash', 'sticky']) {
  suite(`three addresses of one Service, with ownership by ${mode}`, { skip }, () => {
    let cluster: Layer2Cluster
    let addresses: readonly string[]
    let homes: readonly NodeName[]
    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)

    before(async () => {
      cluster = await openLayer2Cluster({ frr: ['n1'], speakerFlags: [`--l2-ownership=${mode}`] })
      await cluster.serveOnNodes(echoServer(80))
      await cluster.apply(widePoolText(4) + endpointsText('video', 'n1'))
      await cluster.apply(layer2ServiceText('video', { count: 3 }))
      addresses = await cluster.addressesOf('video')
    })
    after(() => cluster?.[Symbol.asyncDispose]())

    /** Waits until the statuses name one owner for each address, on these nodes, and the LAN agrees. */
    async function ownersOn(nodes: readonly NodeName[]): Promise<NodeName[]> {
      const owners = await eventually(async () => {
        const statuses = (await cluster.list('ServiceL2Status')).map(({ status }) => status!)
        assert.deepEqual(statuses.map(({ node }) => node).sort(), nodes)
        const named = statuses.flatMap((status) => status.addresses)
        assert.deepEqual(named.sort(), addresses.toSorted())
        return addresses.map((address) => statuses.find((s) => s.addresses.includes(address))!.node)
      }, PATIENCE.timeoutMs)
      for (const [at, address] of addresses.entries()) await cluster.answeredBy(address, owners[at])
      return owners
    }

    step('each address resolves to the hardware address of another node', async () => {
      assert.equal(addresses.length, 3)
      homes = await ownersOn(NAMES)
    })

    step('explain names the node of each address', async () => {
      const args = [MAIN, 'explain', 'shop/video', '--kubeconfig', cluster.server.kubeconfig]
      const { stdout } = await execa(process.execPath, args)
      for (const [at, address] of addresses.entries())
        assert.ok(stdout.includes(`Layer 2, ${address}: node ${homes[at]} answers`), stdout)
    })

    step(
      'connections to two addresses survive the death of the third node, and its return',
      async () => {
        const { netns } = cluster.visitor
        const others = addresses.filter((_, at) => homes[at] !== 'n3')
        await using talker = new Talker(netns, { addresses: others, open: 20, perSecond: 20 })
        const open = await talker.begin()
        assert.deepEqual([...new Set(open.map(({ node }) => node))].sort(), ['n1', 'n2'])

        const { speaker } = cluster.node('n3')
        await cluster.unplug('n3')
        await speaker.kill('SIGKILL')
        const heirs = await ownersOn(['n1', 'n2'])
        assert.deepEqual(heirs.filter((node, at) => node !== homes[at]).length, 1)

        await cluster.plug('n3')
        await speaker.start()
        assert.deepEqual(await ownersOn(NAMES), homes)
        const { broken, failed, tried } = await talker.end()
        assert.deepEqual({ broken, failed }, { broken: [], failed: [] })
        assert.ok(tried > 0)
      },
    )

    step(
      'FRR announces every address, and withdraws the last one after a lower count',
      async () => {
        await using witness = await startWitness({ netns: cluster.visitor.netns, asn: ROUTER.asn })
        const hasRoutes = () =>
          eventually(() => {
            const routes = [...witness.table(addressOfNode('n1')).keys()]
            assert.deepEqual(routes.sort(), addresses.map((address) => `${address}/32`).sort())
          }, PATIENCE.timeoutMs)
        await cluster.apply(advertisementText() + peerText())
        await hasRoutes()
        await cluster.apply(layer2ServiceText('video', { count: 2 }))
        addresses = addresses.slice(0, 2)
        await hasRoutes()
        assert.deepEqual(await ownersOn(homes.slice(0, 2).sort()), homes.slice(0, 2))
      },
    )
  })
}
