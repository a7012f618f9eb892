// Drill: migration. Moves a cluster from MetalLB's manifests to Ferrule and back, line by line as docs/from-metallb.md
// describes it.
import { after, before, suite, test } from 'node:test'
import { temporaryFolder } from '../support/folder.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { FollowedPage } from './support/followed-page.ts'
import { provideMetallb } from './support/metallb.ts'
import { Migration, namesOf, PAGE } from './support/migration.ts'
import { NODES } from './support/network.ts'

const SYSTEM = ['-n', 'metallb-system']

suite('from MetalLB’s manifests to Ferrule and back, under traffic', {
  skip: await skipWithoutNodes(),
}, () => {
  const folder = temporaryFolder()
  let cluster: Cluster
  let page: FollowedPage
  let migration: Migration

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

  test('before the move, Ferrule accepts the objects', (t) =>
    migration.quietStep(t, 'Before you start', { block: 0, names: namesOf('n1') }))

  test('the CRDs and the controller change, and the speakers go on', async (t) => {
    await migration.quietStep(t, 'Manifests, step 1: the CRDs')
    await migration.quietStep(t, 'Manifests, step 2: the controller')
    await migration.quietStep(t, 'Manifests, step 3: the speakers', { block: 0 })
  })

  for (const node of NODES) {
    test(`${node} changes to Ferrule`, (t) =>
      migration.step(t, 'Manifests, step 4: one node after the other', {
        block: 0,
        names: namesOf(node),
      }))
  }

  test('the plain installation starts no speaker again', (t) =>
    migration.quietStep(t, 'Manifests, step 5: the plain installation', { block: 0 }))

  test('MetalLB’s objects return, and Ferrule’s speakers go on', (t) =>
    migration.quietStep(t, 'Manifests: going back', { block: 0 }))

  for (const node of NODES) {
    test(`${node} changes back to MetalLB`, (t) =>
      migration.step(t, 'Manifests: going back', { block: 1, names: namesOf(node) }))
  }

  test('the rest of Ferrule is removed, and MetalLB’s speakers go on', (t) =>
    migration.quietStep(t, 'Manifests: going back', { block: 2 }))
})
