// Drill: layer2. With `--l2-ownership=sticky`, a node that returns does not take its addresses back, and nobody on the
// LAN gets another announcement. As soon as one speaker uses another rule, the hash decides for all. Also tests
// `spread`.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { framesOf, ROUNDS } from '../../src/l2/announce/link-queue.ts'
import { addressEntryOf } from '../../src/l2/table.ts'
import { address as parsed } from '../../src/net/address.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { PATIENCE, skipWithoutCluster } from './support/control-plane.ts'
import { type Layer2Cluster, type Layer2Node, openLayer2Cluster } from './support/layer2-cluster.ts'
import { ElectedAddresses, layer2ServiceText } from './support/layer2-objects.ts'
import { endpointsText, NAMES, type NodeName } from './support/objects.ts'

/** The number of announcements that a node sends for a new address. */
const BURST =
  ROUNDS *
  framesOf(addressEntryOf({ address: parsed('192.0.2.193'), interfaces: [], slot: 0, sinceMs: 0 }))

const STICKY = '--l2-ownership=sticky'

suite('ownership of addresses', { skip: await skipWithoutCluster() }, () => {
  const addresses = new ElectedAddresses(NAMES)
  /** The hash elects n1, and n2 when n1 is away. */
  const moving = addresses.take('n1', 'n2')
  const unmoved = addresses.take('n3')
  let cluster: Layer2Cluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openLayer2Cluster({ speakerFlags: [STICKY] })
    await serve('moving', moving)
    await serve('standing', unmoved)
    await cluster.answeredBy(moving, 'n1')
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  let served = 0
  async function serve(name: string, address: string): Promise<void> {
    await cluster.apply(layer2ServiceText(name, { address }) + endpointsText(name, 'n3'))
    served++
  }

  /** Starts a speaker. Resolves when it takes part in the elections and knows which addresses the others own. */
  async function start({ speaker }: Layer2Node): Promise<void> {
    const back = await speaker.tells(/"all living speakers have/)
    await speaker.start()
    await back.line()
  }

  /** Proves that a restarted node takes part in elections: it answers for a new address. */
  async function answersForNew(node: NodeName): Promise<string> {
    const address = addresses.take(node)
    await serve(`fence-${address.split('.').at(-1)}`, address)
    await cluster.answeredBy(address, node)
    return address
  }

  function claimsOf(address: string, node: NodeName, mark = 0): number {
    const { mac } = cluster.node(node)
    return cluster.visitor.capture
      .since(mark)
      .filter((frame) => frame.kind === 'claim' && frame.address === address && frame.from === mac)
      .length
  }

  /** Waits until a node has sent all announcements of a new address. */
  const untilAnnounced = (address: string, node: NodeName) =>
    eventually(() => {
      const claims = claimsOf(address, node)
      assert.ok(claims >= BURST, `${claims} announcements of ${address} by ${node}`)
    }, PATIENCE.timeoutMs)

  /** The statuses of a Service, with their versions. */
  async function statusesOf(service: string): Promise<string[]> {
    const all = await cluster.list('ServiceL2Status')
    return all
      .filter(({ status }) => status?.serviceName === service)
      .map(({ metadata, status }) => `${status.node} ${metadata.resourceVersion}`)
  }

  const untilOwnedBy = (node: NodeName) =>
    eventually(async () => {
      const owners = (await statusesOf('moving')).map((one) => one.split(' ')[0])
      assert.deepEqual(owners, [node])
    }, PATIENCE.timeoutMs)

  step(
    'a killed speaker takes no address back, and no node repeats its announcements',
    async () => {
      const [n1, n2] = [cluster.node('n1'), cluster.node('n2')]
      await n1.speaker.kill('SIGKILL')
      await cluster.answeredBy(moving, 'n2')
      await untilOwnedBy('n2')
      await untilAnnounced(moving, 'n2')
      const [before, mark] = [await statusesOf('moving'), cluster.visitor.capture.mark()]
      const { length } = await n2.speaker.log()
      await start(n1)
      // n1 announces another address completely, and does not announce this one during that time.
      await untilAnnounced(await answersForNew('n1'), 'n1')
      await cluster.answeredBy(moving, 'n2')
      assert.deepEqual(await statusesOf('moving'), before)
      assert.equal(claimsOf(moving, 'n1', mark), 0)
      const again = claimsOf(moving, 'n2', mark)
      assert.ok(again < BURST, `${again} announcements by the owner, which did not change`)
      assert.doesNotMatch((await n2.speaker.log()).slice(length), /serviceWithdrawn/)
    },
  )

  step(
    'one speaker without the flag makes all use the hash, and its result stays afterwards',
    async () => {
      const n3 = cluster.node('n3')
      const { speaker } = n3
      await speaker.kill('SIGTERM')
      speaker.setFlags()
      await speaker.start()
      await cluster.answeredBy(moving, 'n1')
      await cluster.answeredBy(unmoved, 'n3')
      await speaker.kill('SIGTERM')
      speaker.setFlags(STICKY)
      await start(n3)
      await answersForNew('n3')
      await cluster.answeredBy(moving, 'n1')
    },
  )

  step('a node that was disconnected leaves its address to the new owner', async () => {
    await cluster.unplug('n1')
    await cluster.answeredBy(moving, 'n2')
    await untilOwnedBy('n2')
    const before = [await statusesOf('moving'), await statusesOf('standing')]
    // The interface of n1 has stood for long enough, so that n1 takes part in elections again.
    const isSteady = /"memberUpdated".*"n1".*"metadata":"ferrule-l2=sticky off=taken=,lans=[^"~!]*"/
    const back = await cluster.node('n2').speaker.tells(isSteady)
    await cluster.plug('n1')
    await back.line()
    await answersForNew('n1')
    await cluster.answeredBy(moving, 'n2')
    await untilOwnedBy('n2')
    // While it was disconnected, n1 considered itself the owner of all addresses. The other owners must keep their
    // statuses.
    await eventually(async () => {
      assert.deepEqual([await statusesOf('moving'), await statusesOf('standing')], before)
    }, PATIENCE.timeoutMs)
  })

  step(
    'with spread, all nodes get new addresses, even if the hash would elect one node for all',
    async () => {
      for (const { speaker } of cluster.nodes) {
        await speaker.kill('SIGTERM')
        speaker.setFlags('--l2-ownership=spread')
      }
      await Promise.all(cluster.nodes.map(start))
      const fresh = Array.from({ length: 9 }, () => addresses.take('n1'))
      for (const [at, address] of fresh.entries()) await serve(`spread-${at}`, address)
      const statuses = await eventually(async () => {
        // A status object that was just created has no status yet.
        const all = (await cluster.list('ServiceL2Status')).flatMap(({ status }) => status ?? [])
        const held = Map.groupBy(all, (status) => status.node).values()
        const counts = [...held].map(({ length }) => length)
        assert.equal(all.length, served)
        assert.ok(Math.max(...counts) <= Math.ceil(served / NAMES.length), `${counts} of ${served}`)
        return all
      }, PATIENCE.timeoutMs)
      for (const [at, address] of fresh.entries()) {
        const status = statuses.find(({ serviceName }) => serviceName === `spread-${at}`)
        await cluster.answeredBy(address, status.node)
      }
    },
  )
})
