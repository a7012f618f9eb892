// Drill: install. Follows the pages of the other ways to install: the operator, Helm and kustomize. Each way serves a
// client behind the router, starts other images in an upgrade, and leaves nothing after its removal.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { Images } from '../../tools/images/images.ts'
import { openHelm } from '../kube/support/helm.ts'
import { skipWithoutHelm } from '../kube/support/programs.ts'
import { eventually } from '../support/eventually.ts'
import { temporaryFolder } from '../support/folder.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { NODES } from './support/network.ts'
import { webText } from './support/web.ts'

const PAGE = 'docs/helm.md'
const OPERATOR_PAGE = 'docs/operator.md'
/** Its first objects are the same for every way. */
const FIRST_PAGE = 'docs/install.md'
const UPGRADE_PAGE = 'docs/upgrade.md'
/** It has the kustomization. */
const IMAGES_PAGE = 'docs/images.md'
const ADDRESS = '198.51.100.10'
const PREFIX = `${ADDRESS}/32`
const imagesWith = (tag: string): Images => ({
  ferrule: `registry.example.com/ferrule:${tag}`,
  frr: `registry.example.com/ferrule-frr:${tag}`,
})
const [V1, V2] = [imagesWith('v1'), imagesWith('v2')]
/**
 * Kubernetes replaces the operator's speakers at once while they are new, and one after the other when they have been ready
 * for 30 s, which happens on a busy machine.
 */
const ROLLOUT_MS = 600_000
/**
 * Adds a value of the chart that replaces all speakers at once, to save minutes. install.test.ts replaces one after the
 * other.
 */
const REPLACE_AT_ONCE =
  "sed -i 's/^speaker:/&\\n  updateStrategy: { rollingUpdate: { maxUnavailable: 100% } }/' values.yaml"
/** Does what `ferrule images --push` does to the file to install. */
const NAME_IMAGES =
  "sed -E -i 's#(ferrule|ferrule-frr):dev#registry.example.com/\\1:v2#' installation/operator.yaml"
const CLUSTER_WIDE = 'crd,clusterrole,clusterrolebinding,validatingwebhookconfiguration,namespace'

const skip = (await skipWithoutNodes()) || (await skipWithoutHelm())

suite('other ways to install', { skip }, () => {
  const folder = temporaryFolder()
  let cluster: Cluster
  let [operator, helm, first, upgrade, images]: FollowedPage[] = []
  let customer: Customer

  before(async () => {
    cluster = await openCluster({ tags: [V1, V2], bfd: { intervalMs: 300, multiplier: 3 } })
    const { program } = await openHelm(folder.path('helm'))
    operator = await FollowedPage.open(OPERATOR_PAGE, cluster)
    helm = await FollowedPage.open(PAGE, cluster, { helm: program })
    first = await FollowedPage.open(FIRST_PAGE, cluster)
    upgrade = await FollowedPage.open(UPGRADE_PAGE, cluster, { helm: program })
    images = await FollowedPage.open(IMAGES_PAGE, cluster)
    for (const page of [helm, upgrade]) await page.run(REPLACE_AT_ONCE)
    customer = new Customer(cluster.client, `http://${ADDRESS}/`, 100)
    await cluster.server.apply(webText(cluster.images.ferrule))
  })
  after(async () => {
    await customer?.[Symbol.asyncDispose]()
    for (const page of [operator, helm, first, upgrade, images]) page?.[Symbol.dispose]()
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  /** Waits until every speaker runs these images, and the client gets an answer over every node. */
  async function serves({ ferrule, frr }: Images): Promise<void> {
    await eventually(async () => {
      const select = ['-n', 'metallb-system', '-l', 'component=speaker', '-o', 'json']
      const { items } = JSON.parse(await cluster.server.kubectl('get', 'pods', ...select))
      const running = (items as Pod[]).map(({ spec, status }) => ({
        images: spec.containers.map(({ image }) => image).sort(),
        ready: status.containerStatuses?.every(({ ready }) => ready),
      }))
      const wanted = { images: [frr, ferrule].sort(), ready: true }
      assert.deepEqual(
        running,
        NODES.map(() => wanted),
      )
    }, ROLLOUT_MS)
    await cluster.router.routes(PREFIX, NODES)
    assert.match(await customer.served(), /^web-/)
  }

  /**
   * Waits until the router has no route and no object of Ferrule is left. Kubernetes deletes what the namespace owned a moment
   * after the namespace.
   */
  async function assertRemoved(): Promise<void> {
    await cluster.router.routes(PREFIX, [])
    await eventually(async () => {
      const left = await cluster.server.kubectl('get', CLUSTER_WIDE, '-o', 'name')
      assert.doesNotMatch(left, /metallb/)
    })
    await cluster.server.kubectl('delete', 'service', 'web')
  }

  test('the operator installs Ferrule from one object', async () => {
    await operator!.follow('Installing')
    // Here these commands replace Ferrule's own operator.
    await operator!.follow('Coming from MetalLB')
    await operator!.follow('The MetalLB object')
    await first!.follow('First address, with BGP')
    await serves(cluster.images)
    await operator!.follow('Status')
  })

  test('a new operator upgrades controller and speakers', async () => {
    await upgrade!.run(NAME_IMAGES)
    await upgrade!.follow('With the operator')
    await serves(V2)
  })

  test('after the operator is removed, nothing of Ferrule is left', async () => {
    await operator!.follow('Removing')
    await assertRemoved()
  })

  test('Helm installs Ferrule', async () => {
    await helm!.follow('Installing')
    await first!.follow('First address, with BGP')
    await serves(V1)
  })

  test('Helm upgrades controller and speakers', async () => {
    await upgrade!.follow('With Helm')
    await serves(V2)
  })

  test('after the chart, the CRDs and the namespace are removed, nothing of Ferrule is left', async () => {
    await helm!.follow('Removing')
    await assertRemoved()
  })

  test('kustomize installs Ferrule with images from a registry', async () => {
    await images!.run('kubectl apply --server-side -k .')
    await first!.follow('First address, with BGP')
    await serves(V1)
  })

  test('Helm takes over the installation of kustomize, and upgrades it', async () => {
    await helm!.run("sed -i 's/tag: v1/tag: v2/' values.yaml")
    await helm!.follow('Replacing another installation')
    await serves(V2)
  })

  test('after kustomize deletes its objects, nothing of Ferrule is left', async () => {
    // Five seconds after the namespace, Kubernetes deletes its objects itself, and a slow kubectl finds them gone.
    await images!.run('kubectl delete --ignore-not-found -k .')
    await assertRemoved()
  })
})

interface Pod {
  readonly spec: { readonly containers: readonly { readonly image: string }[] }
  readonly status: { readonly containerStatuses?: readonly { readonly ready: boolean }[] }
}
