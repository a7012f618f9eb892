// Drill: migration. Compares every object after a migration from MetalLB's manifests to Ferrule and back. The commands
// are those of docs/from-metallb.md. A fake kubelet is enough for that, and checks that no node ever had two speakers.
// test/nodes/migration.test.ts runs the real MetalLB, with clients.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { stringify } from 'yaml'
import { MANIFESTS } from '../support/docs/migration-steps.ts'
import { story } from '../support/harness/story.ts'
import { pathInCheckout, skipWithoutCheckout } from '../support/metallb/checkout.ts'
import { METALLB_NAMESPACE, metallbMemberlist } from '../support/metallb/installation.ts'
import { metallbManifest } from '../support/metallb/manifest.ts'
import { ROOT } from '../support/repository/source.ts'
import { startApiServer } from './support/api-server.ts'
import { differences, installationIn } from './support/installation.ts'
import { MigrationCluster, NODES } from './support/migration-cluster.ts'
import { skipWithoutControllers } from './support/programs.ts'

const PAGE = 'docs/from-metallb.md'

const fromCheckout = (file: string) => ({
  name: `MetalLB’s ${file}`,
  skip: skipWithoutCheckout('METALLB_SOURCE'),
  manifest: () =>
    readFileSync(pathInCheckout('METALLB_SOURCE', `config/manifests/${file}`), 'utf8'),
})

for (const { name, skip, manifest, hasFrrK8s } of [
  {
    name: 'this project’s objects of MetalLB',
    skip: false,
    manifest: () => metallbManifest('frr'),
    hasFrrK8s: false,
  },
  { ...fromCheckout('metallb-frr.yaml'), hasFrrK8s: false },
  { ...fromCheckout('metallb-frr-k8s.yaml'), hasFrrK8s: true },
]) {
  suite(`migration from ${name} and back`, {
    skip: skip || (await skipWithoutControllers()),
  }, () => {
    let cluster: MigrationCluster
    let userObjectsBefore: unknown
    let metallbBefore: unknown

    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)

    before(async () => {
      cluster = await MigrationCluster.start(PAGE)
      const { folder, page, server } = cluster
      // No webhook answers here.
      folder.write(
        'BACK/METALLB.yaml',
        manifest().replaceAll('failurePolicy: Fail', 'failurePolicy: Ignore'),
      )
      folder.write('BACK/kustomization.yaml', page.file('BACK/kustomization.yaml'))
      await server.kubectl('apply', '--server-side', '-f', folder.path('BACK/METALLB.yaml'))
      await server.crdsEstablished()
      await createGossipKey()
      await cluster.createUserObjects()
      userObjectsBefore = await cluster.userObjects()
      metallbBefore = await installationIn(server, METALLB_NAMESPACE)
      await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
      await cluster.frrK8sBecomes(hasFrrK8s ? NODES : [])
    })
    after(() => cluster?.[Symbol.asyncDispose]())

    /** MetalLB's controller creates this Secret with its Deployment as the owner. */
    async function createGossipKey(): Promise<void> {
      const uid = await cluster.jsonpath('{.metadata.uid}', 'deployment', 'controller')
      const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'controller', uid }
      const { metadata, ...secret } = metallbMemberlist()
      const owned = { ...secret, metadata: { ...metadata, ownerReferences: [owner] } }
      await cluster.server.apply(stringify(owned))
    }

    async function moveTo(nodes: readonly string[]): Promise<void> {
      await cluster.run(MANIFESTS.crds)
      await cluster.run(MANIFESTS.controller)
      await cluster.run(MANIFESTS.speakers)
      if (hasFrrK8s) await cluster.run(MANIFESTS.keepFrrK8sOff)
      for (const node of nodes) await cluster.run(MANIFESTS.node, node)
    }

    async function goBack(nodes: readonly string[]): Promise<void> {
      await cluster.run(MANIFESTS.controllerBack)
      for (const node of nodes) await cluster.run(MANIFESTS.nodeBack, node)
      await cluster.speakersBecome('MetalLB', 'MetalLB', 'MetalLB')
      await cluster.frrK8sBecomes(hasFrrK8s ? NODES : [])
    }

    /** Finishes the rollback, and checks that every object is again as MetalLB's manifests define it. */
    async function assertMetallbRestored(): Promise<void> {
      const pods = await cluster.speakerUids()
      await cluster.run(MANIFESTS.removeFerrule)
      await cluster.run(MANIFESTS.removeCrds)
      await cluster.run(hasFrrK8s ? MANIFESTS.removeFrrStartup : MANIFESTS.removeCrdsOfFrrK8s)
      await cluster.daemonSetObserved()
      assert.deepEqual(await cluster.speakerUids(), pods)
      const now = await installationIn(cluster.server, METALLB_NAMESPACE)
      assert.deepEqual(
        differences(now, metallbBefore).filter((line) => !IS_KEPT.test(line)),
        [],
      )
      assert.deepEqual(await cluster.userObjects(), userObjectsBefore)
    }

    step(
      'in the middle, MetalLB’s speakers still have their permissions and their token',
      async () => {
        await moveTo(['n1'])
        await cluster.speakersBecome('Ferrule', 'MetalLB', 'MetalLB')
        await cluster.frrK8sBecomes(hasFrrK8s ? ['n2', 'n3'] : [])
        for (const verb of ['list', 'watch', 'create', 'delete', 'update']) {
          const asked = ['auth', 'can-i', verb, 'servicel2statuses.metallb.io', '-A']
          const as = `--as=system:serviceaccount:${METALLB_NAMESPACE}:speaker`
          assert.equal((await cluster.server.kubectl(...asked, as)).trim(), 'yes')
        }
        // Pods of MetalLB that are created now must get a token too.
        const token = '{.automountServiceAccountToken}'
        assert.equal(await cluster.jsonpath(token, 'serviceaccount', 'speaker'), 'true')
      },
    )

    step('a rollback in the middle restores MetalLB in every field', async () => {
      await goBack(['n1'])
      await assertMetallbRestored()
    })

    step('after the move, the result equals a new installation in every field', async () => {
      await moveTo(NODES)
      await cluster.speakersBecome('Ferrule', 'Ferrule', 'Ferrule')
      await cluster.run(MANIFESTS.finish)
      if (hasFrrK8s) await cluster.run(MANIFESTS.removeFrrK8s)
      assert.deepEqual(await cluster.userObjects(), userObjectsBefore)
      assert.deepEqual(
        [
          await cluster.jsonpath('{.data.secretkey}', 'secret', 'memberlist'),
          await cluster.jsonpath('{.metadata.ownerReferences}', 'secret', 'memberlist'),
        ],
        [metallbMemberlist().data.secretkey, ''],
      )
      await cluster.daemonSetObserved()
      await using fresh = await startApiServer({ dir: cluster.folder.path('fresh') })
      await fresh.apply(await fresh.kubectl('kustomize', join(ROOT, 'manifests')))
      const migrated = await installationIn(cluster.server, METALLB_NAMESPACE)
      assert.deepEqual(differences(migrated, await installationIn(fresh, METALLB_NAMESPACE)), [])
    })

    step('a rollback after the last step restores MetalLB in every field', async () => {
      if (hasFrrK8s) await cluster.server.kubectl('label', 'node', '--all', 'speaker=ferrule')
      await goBack(NODES)
      await assertMetallbRestored()
    })
  })
}

/** Without these fields, Kubernetes would restart frr-k8s on each node. */
const IS_KEPT = /^\/DaemonSet frr-k8s-daemon\/spec\/(?:updateStrategy|template\/spec\/affinity)/
