// Drill: migration. Skips the precautions of docs/from-metallb.md one by one, and checks that each omission causes the
// damage that the page describes.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { stringify } from 'yaml'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { installed } from '../support/installation/manifests.ts'
import {
  METALLB_NAMESPACE,
  metallbInstallation,
  metallbMemberlist,
} from '../support/metallb/installation.ts'
import { MigrationCluster, NODES, PATIENCE_MS } from './support/migration-cluster.ts'
import { skipWithoutControllers } from './support/programs.ts'

suite('mistakes during a migration', { skip: await skipWithoutControllers() }, () => {
  let cluster: MigrationCluster

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await MigrationCluster.start('docs/from-metallb.md')
    await cluster.prepare(metallbInstallation()[0]!)
    for (const one of metallbInstallation()) {
      // Another tool owns these fields. kubectl would know how to take over fields that it applied itself.
      await cluster.server.apply(stringify(one), '--field-manager=somebody')
    }
    await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  const ferruleObject = (kind: string, name: string) =>
    structuredClone(installed().find((one) => one.kind === kind && one.name === name)!.object)
  const containersOf = (name: string) =>
    cluster.jsonpath('{.spec.template.spec.containers[*].name}', 'daemonset', name)

  step(
    'applying Ferrule’s DaemonSet over MetalLB’s would mix both, and the API server rejects that',
    async () => {
      const daemonSet = stringify(ferruleObject('DaemonSet', 'speaker'))
      const trial = cluster.server.apply(daemonSet, '--force-conflicts', '--dry-run=server')
      await assert.rejects(trial, /livenessProbe.*may not specify more than 1 handler type/)
    },
  )

  step(
    'deleting the Deployment while it still owns the gossip key deletes the key too',
    async () => {
      const uid = await cluster.jsonpath('{.metadata.uid}', 'deployment', 'controller')
      const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'controller', uid }
      const { metadata, ...secret } = metallbMemberlist()
      const owned = { ...secret, metadata: { ...metadata, ownerReferences: [owner] } }
      await cluster.server.apply(stringify(owned))
      await cluster.server.kubectl('delete', 'deployment', 'controller', '-n', METALLB_NAMESPACE)
      await eventually(async () => {
        const left = await cluster.get('secret', '--ignore-not-found', '-l', '!nothing')
        const names = left.items.map((one: typeof owned) => one.metadata.name)
        assert.ok(!names.includes('memberlist'), names.join())
      }, PATIENCE_MS)
    },
  )

  step(
    'a second DaemonSet with the same selector keeps owned Pods, and deletes orphaned ones',
    async () => {
      const before = await cluster.speakerUids()
      const second = ferruleObject('DaemonSet', 'speaker')
      second.metadata.name = 'speaker-second'
      second.spec.template.spec.nodeSelector = { 'kubernetes.io/hostname': 'nowhere' }
      await cluster.server.apply(stringify(second))
      await untilObserved('speaker-second')
      assert.deepEqual(await cluster.speakerUids(), before)
      assert.equal(await containersOf('speaker'), 'speaker frr reloader frr-metrics')
      // The second DaemonSet adopts the orphaned Pods, and deletes them because it wants no Pod on these nodes.
      await cluster.server.kubectl(
        'delete',
        'daemonset',
        'speaker',
        '-n',
        METALLB_NAMESPACE,
        '--cascade=orphan',
      )
      await eventually(async () => assert.deepEqual(await cluster.speakers(), []), PATIENCE_MS)
      await cluster.server.kubectl('delete', 'daemonset', 'speaker-second', '-n', METALLB_NAMESPACE)
    },
  )

  step(
    'without a node label, Ferrule’s speakers evict MetalLB’s, which have a lower priority',
    async () => {
      const metallbSpeaker = metallbInstallation().find(({ kind }) => kind === 'DaemonSet')!
      const labels = { app: 'other', component: 'speaker' }
      const { template } = metallbSpeaker.spec
      await cluster.server.apply(
        stringify({
          ...metallbSpeaker,
          metadata: { ...metallbSpeaker.metadata, name: 'metallb-speaker' },
          spec: {
            selector: { matchLabels: labels },
            template: { ...template, metadata: { labels } },
          },
        }),
      )
      await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
      await cluster.server.apply(stringify(ferruleObject('DaemonSet', 'speaker')))
      await eventually(async () => {
        const running = (await cluster.speakers()).filter(({ spec }) => spec.nodeName)
        const images = running.map(({ spec }) => spec.containers[0]!.image)
        assert.deepEqual(
          images,
          NODES.map(() => 'ferrule:dev'),
        )
      }, PATIENCE_MS)
    },
  )

  async function untilObserved(name: string): Promise<void> {
    await eventually(async () => {
      const { metadata, status } = await cluster.get('daemonset', name)
      assert.equal(status.observedGeneration, metadata.generation)
    }, PATIENCE_MS)
  }
})
