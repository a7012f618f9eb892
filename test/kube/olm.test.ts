// Drill: release. The Operator Framework's validators judge the bundle, and an API server with OLM's CRDs judges the
// objects for OLM. Then the API server gets the kind of OpenShift's constraints, without its admission.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { after, before, suite, test } from 'node:test'
import { checkCatalogServer, createCatalogServer } from '../../tools/images/catalog/server.ts'
import { renderBundle } from '../../tools/images/olm.ts'
import { buildOffer, renderCatalog, renderSubscription } from '../../tools/images/olm-catalog.ts'
import { writeImageFiles } from '../../tools/images/olm-push.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import {
  bundleSource,
  isCsv,
  listOf,
  manifestsOf,
  pushedAs,
  unpackBundle,
} from '../support/installation/olm-bundle.ts'
import { runOlmTool, skipWithoutOlmTool } from './support/olm.ts'
import {
  INSTALLATION,
  NAMESPACE,
  type OperatedCluster,
  startOperatedCluster,
} from './support/operated-cluster.ts'
import { USER_OBJECTS } from './support/operator-objects.ts'
import { skipWithoutControllers } from './support/programs.ts'

const SOURCE = bundleSource()
const BUNDLE = renderBundle(SOURCE)
const CONSTRAINTS = 'securitycontextconstraints/ferrule-speaker'
const CONSTRAINTS_CRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: securitycontextconstraints.security.openshift.io }
spec:
  group: security.openshift.io
  scope: Cluster
  names: { kind: SecurityContextConstraints, plural: securitycontextconstraints }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true }
`

const skip = (await skipWithoutOlmTool()) || (await skipWithoutControllers())

suite('OLM and OpenShift', { skip }, () => {
  const folder = temporaryFolder()
  let cluster: OperatedCluster

  before(async () => {
    const crds = listOf(JSON.parse(await runOlmTool('crds')))
    cluster = await startOperatedCluster(folder.path('cluster'))
    await cluster.server.apply(crds)
    await cluster.server.apply(CONSTRAINTS_CRD)
    await cluster.server.crdsEstablished()
  })
  after(async () => {
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  test('the validators find no error, and warn only of the permission for CRDs and of old versions without examples', async () => {
    await writeImageFiles(BUNDLE, folder.path('bundle'))
    const findings = await runOlmTool('validate', folder.path('bundle'))
    const [permission, ...others] = findings.split('\n').sort()
    // The validator takes `patch` on two named CRDs for a permission to create any.
    assert.match(permission!, /^Warning: .* permissions to create CRD/)
    assert.deepEqual(
      others,
      ['v1alpha1, Kind=AddressPool', 'v1beta1, Kind=BGPPeer'].map(
        (old) => `Warning: Value metallb.io/${old}: provided API should have an example annotation`,
      ),
    )
  })

  test('the validators find a missing CRD', async () => {
    await writeImageFiles(BUNDLE, folder.path('broken'))
    folder.remove('broken/manifests/communities.metallb.io.customresourcedefinition.yaml')
    assert.match(await runOlmTool('validate', folder.path('broken')), /^Error: .*Community/m)
  })

  test('the API server knows every field of olm.yaml and of the ClusterServiceVersion', async () => {
    const strict = ['-n', NAMESPACE, '--validate=strict']
    await cluster.server.apply(renderSubscription(SOURCE, pushedAs('catalog', 'd')), ...strict)
    await cluster.server.apply(listOf(manifestsOf(BUNDLE).filter(isCsv)), ...strict)
    const kinds = 'catalogsources,operatorgroups,subscriptions,clusterserviceversions'
    assert.equal((await cluster.get(kinds)).items.length, 4)
  })

  test('the catalogue answers the client of OLM as opm does with its files', async () => {
    const bundle = pushedAs('bundle', 'c')
    await writeImageFiles(renderCatalog(SOURCE, bundle, {}), folder.path('catalog'))
    const expected = JSON.parse(
      await runOlmTool('opm', folder.path('catalog/configs'), folder.path('cache')),
    )
    assert.match(expected.GetBundleForChannel.csvJson, /"displayName":"Ferrule"/)
    await using server = createCatalogServer(buildOffer(SOURCE, bundle)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    assert.deepEqual(JSON.parse(await runOlmTool('ask', `127.0.0.1:${port}`)), expected)
    await checkCatalogServer(port)
  })

  const constraintsExist = () =>
    eventually(async () => {
      const { users } = await cluster.get(CONSTRAINTS)
      assert.deepEqual(users, [`system:serviceaccount:${NAMESPACE}:speaker`])
    })

  const { step, runSteps } = story()
  test('the constraints follow the MetalLB object', runSteps)

  step('the operator creates the constraints, with the permissions of its account', async () => {
    await cluster.start('operator')
    await cluster.server.apply(JSON.stringify(INSTALLATION))
    await constraintsExist()
  })

  step('deleted constraints return when Kubernetes replaces a speaker', async () => {
    const inNamespace = (...args: string[]) => cluster.server.kubectl('-n', NAMESPACE, ...args)
    await inNamespace('wait', 'metallb/metallb', '--for=condition=Available', '--timeout=120s')
    await inNamespace('delete', CONSTRAINTS)
    await inNamespace('delete', 'pods', '-l', 'component=speaker')
    await constraintsExist()
  })

  step('the constraints go with the MetalLB object', async () => {
    await cluster.server.delete(JSON.stringify(INSTALLATION))
    await eventually(async () => {
      assert.deepEqual((await cluster.get('securitycontextconstraints')).items, [])
    })
  })
})

suite('the content of the bundle in another namespace', {
  skip: await skipWithoutControllers(),
}, () => {
  const OTHER = 'balancer'
  const folder = temporaryFolder()
  let cluster: OperatedCluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await startOperatedCluster(folder.dir, {
      namespace: OTHER,
      objects: unpackBundle(BUNDLE, OTHER),
    })
  })
  after(async () => {
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const metallb = JSON.stringify({
    ...INSTALLATION,
    metadata: { name: 'metallb', namespace: OTHER },
  })
  /** OLM sends this request before it updates the CRD. */
  const listOldVersion = async () =>
    assert.equal((await cluster.get('bgppeers.v1beta1.metallb.io')).items.length, 1)
  const convertsHere = () =>
    eventually(async () => {
      const { conversion } = (await cluster.get('crd', 'bgppeers.metallb.io')).spec
      assert.equal(conversion.webhook?.clientConfig.service.namespace, OTHER)
    })

  step('without a controller, the operator lets OLM list peers in every version', async () => {
    await cluster.server.apply(USER_OBJECTS.replaceAll(NAMESPACE, OTHER))
    await assert.rejects(listOldVersion(), /conversion webhook/)
    await cluster.start('operator', '--olm')
    await eventually(listOldVersion)
  })

  step(
    'a MetalLB object starts the Pods, and the CRDs call the webhook of this namespace',
    async () => {
      await cluster.server.apply(metallb)
      await cluster.server.kubectl(
        '-n',
        OTHER,
        'wait',
        'metallb/metallb',
        '--for=condition=Available',
        '--timeout=120s',
      )
      await convertsHere()
    },
  )

  step('the accounts have their permissions, and FRR gets no token', async () => {
    for (const account of ['controller', 'speaker']) {
      await cluster.server.kubectl(
        'get',
        'services',
        '-A',
        `--as=system:serviceaccount:${OTHER}:${account}`,
      )
    }
    const { spec } = (await cluster.get('daemonset', 'speaker')).spec.template
    assert.equal(spec.automountServiceAccountToken, false)
  })

  step('after the MetalLB object is deleted, OLM can install again', async () => {
    await cluster.server.delete(metallb)
    await eventually(listOldVersion)
    await cluster.server.apply(metallb)
    await convertsHere()
  })
})
