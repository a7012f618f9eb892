// Proves that a folder and a cluster behave the same as sources. The API server is a fake;
// `test/kube/suites/source.ts` uses a real one.
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { stringify } from 'yaml'
import type { FakeObject } from '../../test/support/api-server/fake-api-server.ts'
import { fakeCluster } from '../../test/support/api-server/fake-cluster.ts'
import {
  type SourceUnderTest,
  sourceContract,
} from '../../test/support/api-server/source-contract.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { NAMESPACE } from '../../test/support/objects/build.ts'
import type { RawObject } from '../api/kinds.ts'
import { openFolder } from '../folder/folder.ts'
import { printExact } from './client/exact-json.ts'
import type { ServedKind } from './client/resources.ts'

sourceContract('a folder', async (before): Promise<SourceUnderTest> => {
  const files = temporaryFolder()
  const fileOf = ({ kind, metadata }: RawObject) => `${kind}-${metadata.name}.yaml`
  const put = (object: RawObject) => files.write(fileOf(object), stringify(object))
  for (const object of before) put(object)
  const source = openFolder({ dir: files.dir, namespace: NAMESPACE, onError: assert.fail })
  return {
    source,
    put,
    remove: (kind, name) => files.remove(`${kind}-${name}.yaml`),
    status: (kind, name) => {
      const namespace = kind === 'Service' ? 'default' : NAMESPACE
      const path = files.path(`.status/${kind}/${namespace}/${name}.yaml`)
      return existsSync(path) ? readFileSync(path, 'utf8') : undefined
    },
    [Symbol.asyncDispose]: async () => {
      await source[Symbol.asyncDispose]()
      files[Symbol.dispose]()
    },
  }
})

sourceContract('a cluster', async (before): Promise<SourceUnderTest> => {
  const fake = await fakeCluster({}, ({ put }) => {
    for (const { kind, metadata, ...rest } of before) put(kind as ServedKind, metadata.name, rest)
  })
  const { server, path } = fake
  return {
    source: fake.cluster,
    // Like an apply, keeps the fields of other writers.
    put: ({ kind, metadata, ...rest }) => {
      const stands = server.get(path(kind as ServedKind, metadata.name))
      const fields = { ...rest, status: stands?.status }
      fake.put(kind as ServedKind, metadata.name, fields, { ...stands?.metadata })
    },
    remove: (kind, name) => server.remove(path(kind as ServedKind, name)),
    status: (kind, name) => {
      const object: FakeObject | undefined = server.get(path(kind as ServedKind, name))
      return object && printExact(object.status)
    },
    [Symbol.asyncDispose]: () => fake[Symbol.asyncDispose](),
  }
})
