// Applies manifests/ over the installation from install.yaml. The API server accepts all of them, the apply changes
// nothing and keeps what the controller wrote, and the namespace admits the Pods.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, test } from 'node:test'
import { installed, type Manifest } from '../../support/installation/manifests.ts'
import type { ApiServer } from '../support/api-server.ts'
import { defaultObjectsIn, writeAsController } from '../support/default-objects.ts'
import type { SharedServer } from '../support/shared-server.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')

export function manifestsSuite(shared: () => SharedServer): void {
  let server: ApiServer
  let rendered: string
  before(async () => {
    server = shared().server
    rendered = await server.kubectl('kustomize', MANIFESTS)
    await server.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: strictNamespace() }))
  })

  const installedObjects = () => defaultObjectsIn(shared())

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
    const { folder } = shared()
    folder.write('installed.yaml', rendered)
    assert.equal(
      await server.kubectl('diff', '--server-side', '-f', folder.path('installed.yaml')),
      '',
    )
  })

  test('installing again leaves the certificate and the CA bundles as the controller wrote them', async () => {
    await writeAsController(shared())
    const before = await installedObjects()
    await server.apply(rendered)
    assert.deepEqual(await installedObjects(), before)
  })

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
}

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
