// Drill: migration. Moves a cluster from MetalLB's manifests to Ferrule and back, line by line as docs/from-metallb.md
// describes it.

import { after, before, suite, test } from 'node:test'
import { MANIFESTS } from '../support/docs/migration-steps.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { FollowedPage } from './support/followed-page.ts'
import { provideMetallb } from './support/metallb.ts'
import { Migration, PAGE } from './support/migration.ts'
import { NODES } from './support/network.ts'

const SYSTEM = ['-n', 'metallb-system']

suite('from MetalLB’s manifests to Ferrule and back, under traffic', {
  skip: await skipWithoutNodes(),
}, () => {
  const folder = temporaryFolder()
  let cluster: Cluster
  let page: FollowedPage
  let migration: Migration

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
    const manifest = await provideMetallb(cluster)
    page = await FollowedPage.open(PAGE, cluster)
    folder.write('METALLB.yaml', manifest)
    await page.run(`cp ${folder.path('METALLB.yaml')} BACK`)
    await cluster.server.apply(manifest)
    for (const workload of ['deployment/controller', 'daemonset/speaker']) {
      await cluster.server.kubectl(...SYSTEM, 'rollout', 'status', workload, '--timeout=300s')
    }
    migration = await Migration.open({ cluster, page, pods: 'component=speaker' })
  })
  after(async () => {
    await migration?.[Symbol.asyncDispose]()
    page?.[Symbol.dispose]()
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  step('before the move, Ferrule accepts the objects', (t) =>
    migration.quietStep(t, MANIFESTS.check),
  )

  step('the CRDs and the controller change, and the speakers go on', async (t) => {
    await migration.quietStep(t, MANIFESTS.crds)
    await migration.quietStep(t, MANIFESTS.controller)
    await migration.quietStep(t, MANIFESTS.speakers)
  })

  for (const node of NODES) {
    step(`${node} changes to Ferrule`, (t) => migration.step(t, MANIFESTS.node, node))
  }

  step('the plain installation starts no speaker again', (t) =>
    migration.quietStep(t, MANIFESTS.finish),
  )

  step('MetalLB’s objects return, and Ferrule’s speakers go on', (t) =>
    migration.quietStep(t, MANIFESTS.controllerBack),
  )

  for (const node of NODES) {
    step(`${node} changes back to MetalLB`, (t) => migration.step(t, MANIFESTS.nodeBack, node))
  }

  step('the rest of Ferrule is removed, and MetalLB’s speakers go on', async (t) => {
    await migration.quietStep(t, MANIFESTS.removeFerrule)
    await migration.quietStep(t, MANIFESTS.removeCrds)
  })
})
