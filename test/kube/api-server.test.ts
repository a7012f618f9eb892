// The suites that need only Ferrule's CRDs, at one real API server. Each suite finds it without objects.
import assert from 'node:assert/strict'
import { before, suite, test } from 'node:test'
import { CUSTOM_KINDS, type RawObject } from '../../src/api/kinds.ts'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import { isWantedEtcd } from '../../tools/setup/etcd.ts'
import { NAMESPACE } from '../support/objects/build.ts'
import { admissionSuite } from './suites/admission.ts'
import { crdSuite } from './suites/crds.ts'
import { folderObjectsSuite } from './suites/folder-objects.ts'
import { ENGINEER, mustGatherSuite } from './suites/must-gather.ts'
import { CONTROLLER, sourceSuite } from './suites/source.ts'
import { skipWithoutKube } from './support/programs.ts'
import { apiServerVersion, minorIn } from './support/releases.ts'
import { shareServer } from './support/shared-server.ts'

const { Service, Secret, Node } = RESOURCES

suite(`API server ${apiServerVersion()}`, { skip: await skipWithoutKube() }, () => {
  const shared = shareServer({ users: [CONTROLLER, ENGINEER] })
  before(() => shared().server.installCrds(NAMESPACE))

  test('it has that version, and its etcd has the version of a cluster', async () => {
    const { server, admin } = shared()
    const { gitVersion } = await admin.request<{ gitVersion: string }>({ path: '/version' })
    assert.equal(minorIn(gitVersion), apiServerVersion())
    const etcd = await server.etcdVersion()
    assert.ok(isWantedEtcd(etcd), etcd)
  })

  for (const [name, define] of [
    ['a cluster as the source of objects', sourceSuite],
    ['a folder and the API server read the same', folderObjectsSuite],
    ['the CRDs', crdSuite],
    ['must-gather', mustGatherSuite],
    // The last one, because its webhook stays registered.
    ['admission', admissionSuite],
  ] as const) {
    suite(name, () => {
      before(deleteObjects)
      define(shared)
    })
  }

  async function deleteObjects(): Promise<void> {
    const { admin } = shared()
    for (const kind of [...CUSTOM_KINDS, Service, Secret, Node]) {
      const { items } = await admin.request<{ items: RawObject[] }>({ path: pathOf(kind) })
      for (const { metadata } of items.filter(({ metadata }) => metadata.name !== 'kubernetes')) {
        await admin.request({ method: 'DELETE', path: pathOf(kind, metadata) })
      }
    }
  }
})
