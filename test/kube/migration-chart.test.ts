// Drill: migration. Compares every object after a migration from MetalLB's Helm chart to Ferrule and back, with the
// commands of docs/from-metallb.md. Two speakers' DaemonSets exist at the same time, and a label on each node decides
// which of them runs there. A fake kubelet is enough for that; test/nodes/migration-chart.test.ts runs the real
// programs, with clients.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { stringify } from 'yaml'
import { CHART } from '../support/docs/migration-steps.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { pathInCheckout, skipWithoutCheckout } from '../support/metallb/checkout.ts'
import { METALLB_NAMESPACE, metallbMemberlist } from '../support/metallb/installation.ts'
import { ROOT } from '../support/repository/source.ts'
import { startApiServer } from './support/api-server.ts'
import { openHelm } from './support/helm.ts'
import { differences, installationIn } from './support/installation.ts'
import { MigrationCluster, NODES, PATIENCE_MS, type Pod } from './support/migration-cluster.ts'
import { programPath, skipWithoutControllers, skipWithoutHelm } from './support/programs.ts'

const PAGE = 'docs/from-metallb.md'
const SYSTEM = ['-n', METALLB_NAMESPACE]
const KEY = metallbMemberlist().data.secretkey
/** No webhook answers here. */
const NO_WEBHOOKS = ['', 'frr-k8s.'].map((of) => `--set=${of}crds.validationFailurePolicy=Ignore`)
const MODES = [
  { mode: 'frr-k8s', values: [] },
  {
    mode: 'FRR in the speaker',
    values: ['--set=frrk8s.enabled=false', '--set=speaker.frr.enabled=true'],
  },
] as const

/** One object of a user, and the one that MetalLB's speaker on n1 writes for frr-k8s. */
const FRR_CONFIGURATIONS = ['return-paths', 'metallb-n1'].map((name) => ({
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'FRRConfiguration',
  metadata: { name, namespace: METALLB_NAMESPACE },
  spec: {
    nodeSelector: { matchLabels: { 'kubernetes.io/hostname': 'n1' } },
    bgp: { routers: [{ asn: 64500, neighbors: [{ address: '192.0.2.1', asn: 64501 }] }] },
  },
}))
const imageOf = ({ spec }: Pod) => spec.containers[0]!.image

for (const { mode, values } of MODES) {
  const hasFrrK8s = mode === 'frr-k8s'

  suite(`migration from MetalLB’s chart with ${mode}`, {
    skip:
      skipWithoutCheckout('METALLB_SOURCE') ||
      (await skipWithoutControllers()) ||
      (await skipWithoutHelm()),
  }, () => {
    let cluster: MigrationCluster
    let userObjectsBefore: unknown
    let metallbBefore: Record<string, unknown>

    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)

    before(async () => {
      cluster = await MigrationCluster.start(PAGE, await programPath('helm'))
      const { folder, server } = cluster
      const helm = await openHelm(folder.path('helm-home'), (await server.access()).kubeconfig)
      await server.kubectl('create', 'namespace', METALLB_NAMESPACE)
      const options = [...SYSTEM, ...NO_WEBHOOKS, ...values]
      await helm.run([
        'install',
        'metallb',
        pathInCheckout('METALLB_SOURCE', 'charts/metallb'),
        ...options,
      ])
      await server.crdsEstablished()
      // MetalLB's controller creates this Secret.
      const { metadata, ...secret } = metallbMemberlist()
      const named = { ...secret, metadata: { ...metadata, name: 'metallb-memberlist' } }
      await server.apply(stringify(named))
      await cluster.createUserObjects()
      if (hasFrrK8s) for (const one of FRR_CONFIGURATIONS) await server.apply(stringify(one))
      userObjectsBefore = await cluster.userObjects()
      metallbBefore = await installationIn(server, METALLB_NAMESPACE)
      await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
    })
    after(() => cluster?.[Symbol.asyncDispose]())

    step('the page tells this installation from others', async () => {
      const [list = ''] = await cluster.run(CHART.findPath)
      assert.match(list, /daemonset\.apps\/metallb-speaker /)
      assert.equal(list.includes('daemonset.apps/metallb-frr-k8s '), hasFrrK8s)
    })

    async function frrConfigurations(): Promise<string> {
      return hasFrrK8s
        ? await cluster.jsonpath('{.items[*].metadata.name}', 'frrconfigurations')
        : ''
    }

    async function startMove(): Promise<void> {
      await cluster.run(CHART.crds)
      await cluster.run(CHART.controller)
      const before = await cluster.speakerUids()
      await cluster.run(CHART.speakers)
      await eventually(async () => {
        const { items } = await cluster.get('daemonsets')
        for (const { metadata, status } of items) {
          assert.equal(status.observedGeneration, metadata.generation, metadata.name)
        }
      }, PATIENCE_MS)
      assert.deepEqual(await cluster.speakerUids(), before)
      await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
    }

    step('Ferrule’s controller replaces MetalLB’s, and no speaker changes', async () => {
      await startMove()
      assert.equal(await cluster.jsonpath('{.data.secretkey}', 'secret', 'memberlist'), KEY)
      const replicas = ['{.status.replicas}', 'deployment', 'metallb-controller'] as const
      assert.equal(await cluster.jsonpath(...replicas), '')
      const { spec } = await cluster.get('service', 'metallb-webhook-service')
      const selector = Object.entries(spec.selector).map((pair) => pair.join('='))
      const pods = await cluster.get('pods', '-l', selector.join())
      assert.deepEqual(pods.items.map(imageOf), ['ferrule:dev', 'ferrule:dev'])
    })

    step('a label moves a node, and frr-k8s leaves it', async () => {
      const before = await cluster.speakerUids()
      await cluster.run(CHART.node, 'n1')
      await cluster.speakersBecome('Ferrule', 'MetalLB', 'MetalLB')
      await cluster.frrK8sBecomes(hasFrrK8s ? ['n2', 'n3'] : [])
      assert.deepEqual((await cluster.speakerUids()).slice(1), before.slice(1))
      assert.equal(await frrConfigurations(), hasFrrK8s ? 'return-paths' : '')
    })

    step(
      'the way back restores MetalLB in every field but those that keep its Pods running',
      async () => {
        await cluster.run(CHART.controllerBack)
        await cluster.run(CHART.nodeBack, 'n1')
        await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
        await cluster.frrK8sBecomes(hasFrrK8s ? NODES : [])
        const pods = await cluster.speakerUids()
        await cluster.run(CHART.removeFerrule)
        await cluster.run(CHART.removeCrds)
        if (!hasFrrK8s) await cluster.run(CHART.removeCrdsOfFrrK8s)
        const now = await installationIn(cluster.server, METALLB_NAMESPACE)
        const isKept = /^\/DaemonSet [^/]+\/spec\/(?:updateStrategy|template\/spec\/affinity)/
        assert.deepEqual(
          differences(now, metallbBefore).filter((line) => !isKept.test(line)),
          [],
        )
        assert.deepEqual(await cluster.userObjects(), userObjectsBefore)
        assert.deepEqual(await cluster.speakerUids(), pods)
      },
    )

    step('after the last step, the result equals a new installation', async () => {
      await startMove()
      for (const node of NODES) await cluster.run(CHART.node, node)
      await cluster.speakersBecome('Ferrule', 'Ferrule', 'Ferrule')
      await cluster.frrK8sBecomes([])
      await cluster.run(CHART.finish)
      await cluster.speakersBecome('Ferrule', 'Ferrule', 'Ferrule')
      assert.deepEqual(await cluster.userObjects(), userObjectsBefore)
      assert.equal(await frrConfigurations(), hasFrrK8s ? 'return-paths' : '')
      await using fresh = await startApiServer({ dir: cluster.folder.path('fresh') })
      await fresh.apply(await fresh.kubectl('kustomize', join(ROOT, 'manifests')))
      const migrated = await installationIn(cluster.server, METALLB_NAMESPACE)
      const found = differences(migrated, await installationIn(fresh, METALLB_NAMESPACE))
      // A server-side apply leaves the fields of the CRDs that only Helm has set.
      assert.deepEqual(
        found.filter((line) => !line.startsWith('/CustomResourceDefinition ')),
        [],
      )
    })
  })
}
