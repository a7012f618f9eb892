import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { KINDS } from '../api/kinds.ts'
import type { Client } from '../kube/client/client.ts'
import { resourceOf } from '../kube/client/resources.ts'
import { gatherCluster } from './cluster-part.ts'
import { Collection } from './collection.ts'
import { Redactor } from './redactor.ts'

async function listedResources(): Promise<string[]> {
  const listed: string[] = []
  const request = async ({ path }: { path: string }) => {
    listed.push(resourceOf(path))
    return { items: [] }
  }
  await gatherCluster(new Collection(new Redactor()), {
    client: { request } as unknown as Client,
    access: openAccess('http://127.0.0.1'),
    namespace: 'metallb-system',
    signal: new AbortController().signal,
    say: () => {},
  })
  return listed
}

test('gathers every kind that Ferrule reads or writes', async () => {
  const listed = await listedResources()
  const omitted = KINDS.filter(({ plural }) => !listed.includes(plural)).map(({ kind }) => kind)
  assert.deepEqual(omitted, [])
})

test('gathers the kinds with passwords first', async () => {
  const first = ['secrets', 'bgppeers', 'frrconfigurations', 'configmaps']
  assert.deepEqual((await listedResources()).slice(0, first.length), first)
})
