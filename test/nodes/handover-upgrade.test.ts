// Drill: handover. A cluster with only the documented ports open goes from the images and manifests of the last release to this
// checkout, and back. The same TCP connections and UDP flows stay open all the time, in two racks.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { LAST_RELEASE } from '../support/repository/release.ts'
import { read } from '../support/repository/source.ts'
import { skipWithoutNodes } from './support/cluster.ts'
import { NODES, type NodeName, TWO_RACKS } from './support/network.ts'
import { buildLastRelease, RELEASED_IMAGES, withHandover } from './support/released-manifests.ts'
import { OWN, speakersOf, without } from './support/speakers.ts'
import { openTalkingCluster, rowOf, type TalkingCluster } from './support/talking-cluster.ts'

const skip = await skipWithoutNodes()

suite(`open connections during the upgrade from ${LAST_RELEASE} and its rollback`, { skip }, () => {
  let site: TalkingCluster
  let oldManifest: string
  const newManifest = read('manifests/install.yaml')
  const { kubectl, rolledOut, routes, ferrule, reports } = speakersOf(() => site.cluster)
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    oldManifest = await buildLastRelease()
    site = await openTalkingCluster({
      bfd: { intervalMs: 300, multiplier: 3 },
      hasFirewall: true,
      earlier: RELEASED_IMAGES,
      racks: TWO_RACKS,
      hasUdp: true,
      install: async ({ server }) => void (await server.apply(withHandover(oldManifest))),
    })
  })
  after(() => site?.[Symbol.asyncDispose]())

  /** The counts include all earlier steps, so no moment goes unseen. */
  async function count(t: StepContext): Promise<void> {
    t.diagnostic(`${t.name}: so far ${rowOf(await site.noticed())}`)
  }

  async function whileDrained(node: NodeName, run: () => Promise<unknown>): Promise<void> {
    // The clients never close their connections, so the command need not wait for that.
    await ferrule('drain', node, '--timeout=1s')
    await routes(without(node))
    await run()
    assert.match((await ferrule('undrain', node)).all, /is no longer drained/)
    await routes(NODES)
  }

  async function assertOldSpeakers(nodes: readonly NodeName[]): Promise<void> {
    const path = `jsonpath={range .items[*]}{.spec.nodeName} {.spec.containers[0].image}{"\\n"}{end}`
    const lines = await kubectl(...OWN, 'get', 'pod', '-l', 'component=speaker', '-o', path)
    const imageOn = (node: NodeName) =>
      (nodes.includes(node) ? RELEASED_IMAGES : site.cluster.images).ferrule
    assert.deepEqual(
      lines.trim().split('\n').sort(),
      NODES.map((node) => `${node} ${imageOn(node)}`),
    )
  }

  async function rollOut(manifest: string, oldOnes: readonly NodeName[]): Promise<void> {
    await site.cluster.server.apply(withHandover(manifest))
    await kubectl(...OWN, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
    await rolledOut()
    await assertOldSpeakers(oldOnes)
    for (const node of NODES) await reports('HandoverReady', node, 'Ready')
    // After a boot, each node is avoided while it learns the UDP flows.
    for (const node of NODES) await reports('TrafficDrained', node, '')
    await routes(NODES)
  }

  step('the release moves connections to a node that was drained when they began', async (t) => {
    await rollOut(oldManifest, NODES)
    // The addresses on layer 2 return to their owner, so their connections move too.
    const owner = await eventually(async () => {
      const name = await kubectl(...OWN, 'get', 'servicel2status', '-o', 'jsonpath={..status.node}')
      return NODES.find((node) => node === name) ?? assert.fail(`the owner is "${name}"`)
    })
    await whileDrained(owner, site.begin)
    await count(t)
  })

  step('the controller and the speaker of n1 are upgraded', async (t) => {
    await site.cluster.server.apply(withHandover(newManifest, 'OnDelete'))
    await kubectl(...OWN, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
    const speaker = ['pod', '-l', 'component=speaker', '--field-selector=spec.nodeName=n1']
    await kubectl(...OWN, 'delete', ...speaker)
    await eventually(() => assertOldSpeakers(without('n1')))
    await kubectl(...OWN, 'wait', '--for=condition=Ready', '--timeout=120s', ...speaker)
    await reports('HandoverReady', 'n1', 'Ready')
    await routes(NODES)
    await count(t)
  })

  for (const [age, node] of [
    ['new', 'n1'],
    ['old', 'n2'],
  ] as const) {
    step(`among mixed versions, the ${age} node ${node} is drained and undrained`, async (t) => {
      await whileDrained(node, site.noticed)
      await count(t)
    })
  }

  step('the other speakers are upgraded', async (t) => {
    await rollOut(newManifest, [])
    await count(t)
  })

  step('after the upgrade, each node is drained and undrained', async (t) => {
    for (const node of NODES) await whileDrained(node, site.noticed)
    await count(t)
  })

  step('everything is rolled back', async (t) => {
    await rollOut(oldManifest, NODES)
    await count(t)
  })

  step('after the rollback, a node is drained and undrained', async (t) => {
    await whileDrained('n1', site.noticed)
    await count(t)
  })

  step('no connection broke or failed', async () => {
    const { broken, failed } = await site.noticed()
    assert.deepEqual([...broken, ...failed].slice(0, 10), [])
  })
})
