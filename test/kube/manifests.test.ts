// Applies manifests/ to a real API server. It accepts all of them, a second apply changes nothing and keeps what the
// controller wrote, and the namespace admits the Pods. The permissions are in manifests-permissions.test.ts.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { KubernetesObject } from '@kubernetes/client-node'
import { temporaryFolder } from '../support/harness/folder.ts'
import { installed, type Manifest } from '../support/installation/manifests.ts'
import { read } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'
import { apiServerVersion, minorIn } from './support/releases.ts'

const MANIFESTS = join(import.meta.dirname, '../../manifests')

test('the oldest API server has the oldest version that the chart accepts', () => {
  const [, oldest] = /^kubeVersion: ">= (\d+\.\d+)\./m.exec(read('charts/ferrule/Chart.yaml')) ?? []
  assert.equal(apiServerVersion({ TEST_KUBE: 'oldest' }), oldest)
})

suite(`the manifests at API server ${apiServerVersion()}`, {
  skip: await skipWithoutKube(),
}, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let rendered: string
  before(async () => {
    server = await startApiServer({ dir: folder.path('server') })
    rendered = await server.kubectl('kustomize', MANIFESTS)
    await server.apply(rendered)
    for (const one of strictNamespace()) await server.apply(JSON.stringify(one))
    await server.crdsEstablished()
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  /** The installed objects at present, with their versions and the owner of each field. */
  async function installedObjects(): Promise<KubernetesObject[]> {
    folder.write('installed.yaml', rendered)
    const show = ['-o', 'json', '--show-managed-fields']
    return JSON.parse(await server.kubectl('get', ...show, '-f', folder.path('installed.yaml')))
      .items
  }

  test('the server has that version', async () => {
    const { gitVersion } = JSON.parse(await server.kubectl('get', '--raw', '/version'))
    assert.equal(minorIn(gitVersion), apiServerVersion())
  })

  test('every object exists, and installing again changes none', async () => {
    const before = await installedObjects()
    assert.deepEqual(
      before.map(({ kind, metadata }) => `${kind} ${metadata!.name}`).toSorted(),
      installed()
        .map(({ kind, name }) => `${kind} ${name}`)
        .toSorted(),
    )
    await server.apply(rendered)
    assert.deepEqual(await installedObjects(), before)
    // `kubectl diff` shows no change either.
    assert.equal(
      await server.kubectl('diff', '--server-side', '-f', folder.path('installed.yaml')),
      '',
    )
  })

  for (const [what, path, value] of [
    ['secret/metallb-webhook-cert', '/data', { 'tls.crt': btoa('made later') }],
    [
      'validatingwebhookconfiguration/metallb-webhook-configuration',
      '/webhooks/0/clientConfig/caBundle',
      'authority',
    ],
    ['crd/bgppeers.metallb.io', '/spec/conversion/webhook/clientConfig/caBundle', 'authority'],
    ['crd/addresspools.metallb.io', '/spec/conversion/webhook/clientConfig/caBundle', 'authority'],
  ] as const) {
    test(`installing again leaves ${path} of ${what} as the controller wrote it`, async () => {
      const authority = btoa((await server.access()).authority)
      const patch = [{ op: 'add', path, value: value === 'authority' ? authority : value }]
      const given = ['--type=json', '-p', JSON.stringify(patch), '--field-manager=controller']
      await server.kubectl('patch', '-n', 'metallb-system', what, ...given)
      const before = await installedObjects()
      await server.apply(rendered)
      assert.deepEqual(await installedObjects(), before)
    })
  }

  for (const [name, namespace, passes] of [
    ['controller', 'metallb-system', true],
    ['speaker', 'metallb-system', true],
    // namespace.yaml says why its level is not the strictest: only the controller would pass that.
    ['controller', 'strict', true],
    ['speaker', 'strict', false],
  ] as const) {
    test(`namespace ${namespace} ${passes ? 'admits' : 'rejects'} a Pod of the ${name}`, async () => {
      const { template } = workload(name).object.spec
      const pod = { ...object('Pod', `trial-${name}`, namespace), spec: template.spec }
      const trial = server.apply(JSON.stringify(pod), '--dry-run=server')
      if (passes) assert.match(await trial, /serverside-applied/)
      else await assert.rejects(trial, /violates PodSecurity "restricted:latest"/)
    })
  }
})

/** A namespace with the strictest level of Pod security, and Ferrule's accounts. */
function strictNamespace(): object[] {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
  const accounts = ['controller', 'speaker'].map((one) => object('ServiceAccount', one, 'strict'))
  const namespace = object('Namespace', 'strict')
  return [{ ...namespace, metadata: { ...namespace.metadata, labels } }, ...accounts]
}

const workload = (wanted: string): Manifest =>
  installed().find(({ kind, name }) => /Deployment|DaemonSet/.test(kind) && name === wanted)!

const object = (kind: string, name: string, namespace?: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace },
})
