// Installs manifests/install.yaml and the Helm chart at a real API server. Everything is accepted in one step,
// installing again changes nothing, and an upgrade or removal keeps what the controller and the users wrote.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { KubernetesObject } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import { readBase } from '../../src/operator/base.ts'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { installCases } from '../support/installation/install-cases.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const FILE = join(ROOT, 'manifests/install.yaml')
const CHART = join(ROOT, 'charts/ferrule')
const RELEASE = ['ferrule', '-n', 'metallb-system']
const BASE = readBase()
const OBJECTS = buildObjects(BASE, {})
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

const asYaml = (objects: readonly KubeObject[]) =>
  objects.map((one) => stringify(one, { aliasDuplicateObjects: false })).join('---\n')

const POOL = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name: 'first', namespace: 'metallb-system' },
  spec: { addresses: ['192.0.2.0/24'] },
}
/** Fields that the controller writes into installed objects. */
const CONTROLLER_FIELDS = [
  ['secret/metallb-webhook-cert', '/data', { 'tls.crt': btoa('made later') }],
  ['crd/bgppeers.metallb.io', '/metadata/annotations/example.com~1seen', 'yes'],
  [
    'validatingwebhookconfiguration/metallb-webhook-configuration',
    '/webhooks/3/clientConfig/caBundle',
    'authority',
  ],
  ['crd/bgppeers.metallb.io', '/spec/conversion/webhook/clientConfig/caBundle', 'authority'],
] as const

suite('installing at a real API server', { skip }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let helm: Helm
  let authority: string
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.path('server') })
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    authority = btoa((await server.access()).authority)
    folder.write('objects.yaml', asYaml(OBJECTS))
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  /** The installed objects at present, with their versions. */
  async function installedObjects(): Promise<KubernetesObject[]> {
    const show = ['-o', 'json', '--ignore-not-found', '--show-managed-fields']
    const shown = await server.kubectl('get', ...show, '-f', folder.path('objects.yaml'))
    return shown === '' ? [] : JSON.parse(shown).items
  }
  const keysOf = (objects: readonly KubernetesObject[]) =>
    objects.map((one) => `${one.kind}/${one.metadata!.name}`).toSorted()
  const versionsOf = (objects: readonly KubernetesObject[]) =>
    objects.map((one) => `${one.kind}/${one.metadata!.name} ${one.metadata!.resourceVersion}`)

  async function writeAsController(): Promise<void> {
    for (const [what, path, value] of CONTROLLER_FIELDS) {
      const patch = [{ op: 'add', path, value: value === 'authority' ? authority : value }]
      const as = ['--type=json', '-p', JSON.stringify(patch), '--field-manager=controller']
      await server.kubectl('patch', '-n', 'metallb-system', what, ...as)
    }
  }

  step(
    'install.yaml installs everything in one step, and a second apply changes nothing',
    async () => {
      await server.kubectl('apply', '--server-side', '-f', FILE)
      const first = await installedObjects()
      assert.deepEqual(keysOf(first), OBJECTS.map(installKey).toSorted())
      await server.kubectl('apply', '--server-side', '-f', FILE)
      assert.deepEqual(await installedObjects(), first)
    },
  )

  step('the API server accepts every object that the settings can produce', async () => {
    const plain = new Map(OBJECTS.map((one) => [installKey(one), JSON.stringify(one)]))
    const made = installCases()
      .flatMap(({ settings }) => buildObjects(BASE, settings))
      .filter((one) => plain.get(installKey(one)) !== JSON.stringify(one))
      // The CRDs of Prometheus' operator are missing here. install-paths.test.ts compares objects of its kinds.
      .filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.coreos.com/'))
    // That of frr-k8s, which the cluster has already.
    const others = new Set(made.map(({ metadata }) => metadata.namespace))
    for (const name of others.difference(new Set([undefined, 'metallb-system']))) {
      await server.kubectl('create', 'namespace', name!)
    }
    const output = await server.apply(asYaml(made), '--dry-run=server')
    assert.equal(output.trim().split('\n').length, made.length)
  })

  step(
    'Helm takes over an installation from install.yaml without creating any object again',
    async () => {
      await server.crdsEstablished()
      await server.apply(JSON.stringify(POOL))
      const uids = (await installedObjects()).map((one) => one.metadata!.uid)
      await helm.run(['install', ...RELEASE, CHART, '--take-ownership'])
      assert.deepEqual(
        (await installedObjects()).map((one) => one.metadata!.uid),
        uids,
      )
      await writeAsController()
    },
  )

  step('an upgrade without a change writes nothing', async () => {
    const before = versionsOf(await installedObjects())
    await helm.run(['upgrade', ...RELEASE, CHART])
    assert.deepEqual(versionsOf(await installedObjects()), before)
  })

  step(
    'an upgrade with a new value changes only that value, and keeps what the controller wrote',
    async () => {
      const others = async () =>
        versionsOf(await installedObjects()).filter((one) => !one.startsWith('Deployment/'))
      const before = await others()
      await helm.run(['upgrade', ...RELEASE, CHART, '--set', 'controller.replicas=3'])
      assert.deepEqual(await others(), before)
      const show = ['-n', 'metallb-system', '-o', 'jsonpath={.spec.replicas}']
      assert.equal(await server.kubectl('get', 'deployment/controller', ...show), '3')
    },
  )

  step('after helm uninstall the CRDs and the users’ objects still exist', async () => {
    const output = await helm.run(['uninstall', ...RELEASE])
    assert.match(output, /kept due to the resource policy/)
    const crds = OBJECTS.filter(({ kind }) => kind === 'CustomResourceDefinition')
    const left = (await installedObjects()).filter(({ kind }) => kind !== 'Namespace')
    assert.deepEqual(keysOf(left), crds.map(installKey).toSorted())
    const pool = await server.kubectl('get', '-n', 'metallb-system', 'ipaddresspool/first')
    assert.match(pool, /first/)
  })

  step('Helm can install again over the remaining CRDs', async () => {
    await helm.run(['install', ...RELEASE, CHART])
    assert.deepEqual(keysOf(await installedObjects()), OBJECTS.map(installKey).toSorted())
    await helm.run(['uninstall', ...RELEASE])
  })

  step(
    'without the CRD of ServiceMonitor, Helm reports an error and installs nothing',
    async () => {
      const set = ['--set', 'prometheus.serviceMonitor.enabled=true']
      const failed = helm.run(['install', ...RELEASE, CHART, ...set])
      await assert.rejects(failed, /no matches for kind "ServiceMonitor"/)
      const left = (await installedObjects()).map(({ kind }) => kind)
      assert.deepEqual([...new Set(left)].toSorted(), ['CustomResourceDefinition', 'Namespace'])
    },
  )

  step(
    'in an empty cluster Helm creates the namespace, and its notes name the next step',
    async () => {
      await server.kubectl('delete', 'crd', '--all')
      const [name, , namespace] = ['other', '-n', 'load-balancer']
      const args = ['install', name!, CHART, '-n', namespace!, '--create-namespace']
      assert.match(
        await helm.run(args),
        /runs in load-balancer\. It needs a pool.*ipAddressPools: /s,
      )
      const show = ['-n', 'load-balancer', '-o', 'name']
      const made = await server.kubectl('get', 'deployments,daemonsets', ...show)
      assert.equal(made.trim(), 'deployment.apps/controller\ndaemonset.apps/speaker')
    },
  )
})
