// Drill: handover-upgrade. A cluster in one subnet, with only the documented ports open, goes from the images and manifests of
// 0.3.0 to this checkout and back. The same connections stay open all the time. 0.3.0 keeps no UDP flows, so there are none.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { parseAllDocuments } from 'yaml'
import type { Images } from '../../tools/images/images.ts'
import { eventually } from '../support/eventually.ts'
import { temporaryFolder } from '../support/folder.ts'
import { RELEASES, unpackRelease } from '../support/release.ts'
import { read } from '../support/source.ts'
import { type StepContext, story } from '../support/story.ts'
import { skipWithoutNodes } from './support/cluster.ts'
import { NODES, type NodeName } from './support/network.ts'
import { OWN, speakersOf, without } from './support/speakers.ts'
import { openTalkingCluster, rowOf, type TalkingCluster } from './support/talking-cluster.ts'

const TAG = 'release-0.3.0'
const OLD_IMAGES: Images = { ferrule: `ferrule:${TAG}`, frr: `ferrule-frr:${TAG}` }

suite('open connections during the upgrade from 0.3.0', { skip: await skipWithoutNodes() }, () => {
  let site: TalkingCluster
  let oldManifest: string
  const newManifest = read('manifests/install.yaml')
  const { kubectl, rolledOut, routes, ferrule, reports } = speakersOf(() => site.cluster)
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    oldManifest = await buildRelease()
    site = await openTalkingCluster({
      bfd: { intervalMs: 300, multiplier: 3 },
      hasFirewall: true,
      earlier: OLD_IMAGES,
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
    assert.match((await ferrule('undrain', node)).all, /is no longer avoided/)
    await routes(NODES)
  }

  async function assertOldSpeakers(nodes: readonly NodeName[]): Promise<void> {
    const path = `jsonpath={range .items[*]}{.spec.nodeName} {.spec.containers[0].image}{"\\n"}{end}`
    const lines = await kubectl(...OWN, 'get', 'pod', '-l', 'component=speaker', '-o', path)
    const imageOn = (node: NodeName) =>
      (nodes.includes(node) ? OLD_IMAGES : site.cluster.images).ferrule
    assert.deepEqual(
      lines.trim().split('\n').sort(),
      NODES.map((node) => `${node} ${imageOn(node)}`),
    )
  }

  async function rollOut(manifest: string, oldOnes: readonly NodeName[]): Promise<void> {
    await site.cluster.server.apply(withHandover(manifest))
    await rolledOut()
    await assertOldSpeakers(oldOnes)
    for (const node of NODES) await reports('HandoverReady', node, 'Ready')
    await routes(NODES)
  }

  step('0.3.0 moves connections to a node that was drained when they began', async (t) => {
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
    await reports('HandoverReady', 'n1', 'OlderSpeakers')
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

  step('everything is rolled back to 0.3.0', async (t) => {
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

/** The release builds its own images, unless Docker has them. Returns its install.yaml, which names them. */
async function buildRelease(): Promise<string> {
  using files = temporaryFolder()
  const main = await unpackRelease(RELEASES['0.3.0'], files.path('release'))
  await execa(process.execPath, [main, 'images', `--tag=${TAG}`])
  const manifest = await readFile(files.path('release/manifests/install.yaml'), 'utf8')
  return manifest.replaceAll(/(image: ferrule(?:-frr)?):dev$/gm, `$1:${TAG}`)
}

/** The manifest of a user who has turned on the hand-over and the health gate. */
function withHandover(manifest: string, updateType = 'RollingUpdate'): string {
  const objects = parseAllDocuments(manifest).map((document) => document.toJS())
  const { spec } = objects.find((object) => object?.kind === 'DaemonSet')
  const [speaker] = spec.template.spec.containers
  speaker.args.push('--handover=10m', '--health-gate')
  speaker.securityContext.capabilities.add.push('NET_ADMIN')
  spec.updateStrategy.type = updateType
  // A session is up within some seconds here.
  spec.minReadySeconds = 6
  return objects.map((object) => JSON.stringify(object)).join('\n---\n')
}
