// Installs manifests/install.yaml and the Helm chart at a real API server. Everything is accepted in one step,
// installing again changes nothing, and an upgrade or removal keeps what the controller and the users wrote.
// The suites that need a whole installation run in between. install-again.test.ts has more steps with Helm.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, suite, test } from 'node:test'
import { readBase } from '../../src/operator/base.ts'
import { installKey } from '../../src/operator/kube-object.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import { installCases } from '../support/installation/install-cases.ts'
import { ROOT, read } from '../support/repository/source.ts'
import { manifestsSuite } from './suites/manifests.ts'
import { permissionsSuite } from './suites/permissions.ts'
import { CONTROLLER, webhookSuite } from './suites/webhook.ts'
import type { ApiServer } from './support/api-server.ts'
import {
  asYaml,
  CHART,
  defaultObjectsIn,
  keysOf,
  OBJECTS,
  RELEASE,
  versionsOf,
  writeAsController,
} from './support/default-objects.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'
import { apiServerVersion } from './support/releases.ts'
import { shareServer } from './support/shared-server.ts'

const FILE = join(ROOT, 'manifests/install.yaml')
const BASE = readBase()
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

const POOL = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name: 'first', namespace: 'metallb-system' },
  spec: { addresses: ['192.0.2.0/24'] },
}

test('the oldest API server has the oldest version that the chart accepts', () => {
  const [, oldest] = /^kubeVersion: ">= (\d+\.\d+)\./m.exec(read('charts/ferrule/Chart.yaml')) ?? []
  assert.equal(apiServerVersion({ TEST_KUBE: 'oldest' }), oldest)
})

suite(`installing at API server ${apiServerVersion()}`, { skip }, () => {
  const shared = shareServer({ users: [CONTROLLER] })
  let server: ApiServer
  let helm: Helm

  before(async () => {
    server = shared().server
    helm = await openHelm(shared().folder.path('helm'), server.kubeconfig)
    await server.kubectl('apply', '--server-side', '-f', FILE)
    await server.crdsEstablished()
  })

  const installedObjects = () => defaultObjectsIn(shared())

  test('install.yaml installs everything in one step, and a second apply changes nothing', async () => {
    const first = await installedObjects()
    assert.deepEqual(keysOf(first), OBJECTS.map(installKey).toSorted())
    await server.kubectl('apply', '--server-side', '-f', FILE)
    assert.deepEqual(await installedObjects(), first)
  })

  test('the API server accepts every object that the settings can produce', async () => {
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

  suite('the manifests', () => manifestsSuite(shared))
  suite('the permissions of the roles', () => permissionsSuite(shared))

  test('Helm takes over an installation from install.yaml without creating any object again', async () => {
    await server.apply(JSON.stringify(POOL))
    const uids = (await installedObjects()).map((one) => one.metadata!.uid)
    await helm.run(['install', ...RELEASE, CHART, '--take-ownership'])
    assert.deepEqual(
      (await installedObjects()).map((one) => one.metadata!.uid),
      uids,
    )
  })

  test('an upgrade with a new value changes only that value, and keeps what the controller wrote', async () => {
    await writeAsController(shared())
    const others = async () =>
      versionsOf(await installedObjects()).filter((one) => !one.startsWith('Deployment/'))
    const before = await others()
    await helm.run(['upgrade', ...RELEASE, CHART, '--set', 'controller.replicas=3'])
    assert.deepEqual(await others(), before)
    const show = ['-n', 'metallb-system', '-o', 'jsonpath={.spec.replicas}']
    assert.equal(await server.kubectl('get', 'deployment/controller', ...show), '3')
  })

  // After the comparisons, because it changes the installed objects.
  suite('the webhook of the controller', () => webhookSuite(shared))

  test('after helm uninstall the CRDs and the users’ objects still exist', async () => {
    const output = await helm.run(['uninstall', ...RELEASE])
    assert.match(output, /kept due to the resource policy/)
    const crds = OBJECTS.filter(({ kind }) => kind === 'CustomResourceDefinition')
    const left = (await installedObjects()).filter(({ kind }) => kind !== 'Namespace')
    assert.deepEqual(keysOf(left), crds.map(installKey).toSorted())
    const pool = await server.kubectl('get', '-n', 'metallb-system', 'ipaddresspool/first')
    assert.match(pool, /first/)
  })
})
