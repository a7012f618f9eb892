// Drill: release. Installs the content of the OLM bundle on three kubelets, and upgrades it while a client uses a
// Service. The test does the steps of OLM with kubectl: it creates the objects, and replaces the CRDs as a whole.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { Images } from '../../tools/images/images.ts'
import { renderBundle } from '../../tools/images/olm.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { story } from '../support/harness/story.ts'
import { bundleSource, listOf, unpackBundle } from '../support/installation/olm-bundle.ts'
import { read } from '../support/repository/source.ts'
import { type Cluster, skipWithoutNodes } from './support/cluster.ts'
import { LOST_AT_MOST } from './support/customer.ts'
import { openServedCluster, type ServedCluster } from './support/served-cluster.ts'

const OWN = ['-n', 'metallb-system']
const NEXT: Images = {
  ferrule: 'registry.example.com/ferrule:v2',
  frr: 'registry.example.com/ferrule-frr:v2',
}

/** The nodes know their images by tag, not by digest. */
function objectsWith({ ferrule, frr }: Images) {
  const text = read('manifests/operator.yaml')
    .replaceAll('ferrule:dev', ferrule)
    .replaceAll('ferrule-frr:dev', frr)
  const objects = unpackBundle(renderBundle(bundleSource(text)))
  return Object.groupBy(objects, ({ kind }) =>
    kind === 'CustomResourceDefinition' ? 'crds' : 'others',
  )
}

async function install({ server, images }: Cluster): Promise<void> {
  const { crds = [], others = [] } = objectsWith(images)
  await server.apply(read('manifests/namespace.yaml'))
  await server.apply(listOf([...crds, ...others]), ...OWN)
  await server.crdsEstablished()
  await server.apply(read('manifests/samples/operator/metallb.yaml'))
  const available = ['wait', 'metallb/metallb', '--for=condition=Available', '--timeout=300s']
  await server.kubectl(...OWN, ...available)
}

suite('the content of the OLM bundle', { skip: await skipWithoutNodes() }, () => {
  let served: ServedCluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    const bfd = { intervalMs: 300, multiplier: 3 }
    served = await openServedCluster({ bfd, tags: [NEXT], install })
  })
  after(() => served?.[Symbol.asyncDispose]())

  const get = (...what: string[]) => served.kubectl('get', ...OWN, ...what)
  const rolledOut = () =>
    served.kubectl(...OWN, 'rollout', 'status', 'daemonset/speaker', '--timeout=300s')

  step('the controller restores the caBundle of a CRD that is replaced', async () => {
    using folder = temporaryFolder({ 'crds.json': listOf(objectsWith(NEXT).crds!) })
    const caBundle = ['crd/bgppeers.metallb.io', '-o', 'jsonpath={..caBundle}']
    const before = await get(...caBundle)
    const replaced = await served.kubectl('replace', '-f', folder.path('crds.json'), '-o', 'json')
    assert.ok(before !== '' && !replaced.includes(before))
    await eventually(async () => assert.equal(await get(...caBundle), before))
    // Only the webhook can convert the peers to this version.
    await eventually(async () => assert.match(await get('bgppeers.v1beta1.metallb.io'), /v4/))
  })

  step('the next bundle upgrades all Pods, and clients hardly notice', async (t) => {
    // Kubernetes replaces all speakers at once while they are too new to count as available.
    await rolledOut()
    const seen = await served.during(async () => {
      await served.cluster.server.apply(listOf(objectsWith(NEXT).others!), ...OWN)
      await eventually(async () => {
        const images = await get('pods', '-o', 'jsonpath={..spec.containers[*].image}')
        assert.deepEqual(new Set(images.split(' ')), new Set(Object.values(NEXT)))
      }, 600_000)
      await rolledOut()
    })
    for (const [name, { tried, failed: value }] of seen) {
      const what = `upgrade: ${name}, failed of ${tried}`
      assertWithinLimit(t, { what, value, limit: LOST_AT_MOST, unit: 'connections' })
    }
  })
})
