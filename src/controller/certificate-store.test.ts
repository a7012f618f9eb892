// Uses a fake API server. test/kube/suites/webhook.ts does the same with a real one.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { openClient } from '../kube/client/client.ts'
import { getSecret, patchWhereNeeded, saveSecret } from './certificate-store.ts'

const SECRETS = '/api/v1/namespaces/ours/secrets'
const PLACE = { namespace: 'ours', name: 'cert' }
const stored = (data?: object) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'cert', namespace: 'ours' },
  ...(data ? { data } : {}),
})

async function start() {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const close = async () => {
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { server, client, [Symbol.asyncDispose]: close }
}

test('returns the decoded values of a Secret, none of an empty one, and undefined for a missing one', async () => {
  await using fake = await start()
  assert.equal(await getSecret(fake.client, PLACE), undefined)
  fake.server.put(SECRETS, stored())
  assert.deepEqual((await getSecret(fake.client, PLACE))?.data, {})
  fake.server.put(SECRETS, stored({ 'tls.crt': btoa('text') }))
  const secret = await getSecret(fake.client, PLACE)
  assert.deepEqual(secret?.data, { 'tls.crt': 'text' })
  const { resourceVersion } = fake.server.get(`${SECRETS}/cert`)!.metadata
  assert.equal(secret.resourceVersion, resourceVersion)
})

test('keeps the other keys of a Secret when it writes', async () => {
  await using fake = await start()
  fake.server.put(SECRETS, stored({ other: btoa('stays') }))
  const read = await getSecret(fake.client, PLACE)
  assert.equal(await saveSecret(fake.client, PLACE, { ...read!, data: { key: 'text' } }), true)
  const { data } = fake.server.get(`${SECRETS}/cert`)!
  assert.deepEqual(data, { other: btoa('stays'), key: btoa('text') })
})

test('creates a missing Secret', async () => {
  await using fake = await start()
  assert.equal(await saveSecret(fake.client, PLACE, { data: { key: 'text' } }), true)
  assert.deepEqual((await getSecret(fake.client, PLACE))?.data, { key: 'text' })
})

test('does not overwrite a Secret that has changed since it was read', async () => {
  await using fake = await start()
  fake.server.put(SECRETS, stored())
  const read = await getSecret(fake.client, PLACE)
  fake.server.put(SECRETS, stored({ key: btoa('theirs') }))
  assert.equal(await saveSecret(fake.client, PLACE, { ...read!, data: { key: 'ours' } }), false)
  assert.equal(await saveSecret(fake.client, PLACE, { data: { key: 'ours' } }), false)
  assert.deepEqual((await getSecret(fake.client, PLACE))?.data, { key: 'theirs' })
  fake.server.remove(`${SECRETS}/cert`)
  assert.equal(await saveSecret(fake.client, PLACE, { ...read!, data: { key: 'ours' } }), false)
  assert.equal(await getSecret(fake.client, PLACE), undefined)
})

test('patches an object only when steps are needed, and ignores a missing one', async () => {
  await using fake = await start()
  const path = `${SECRETS}/cert`
  const steps = [{ op: 'add', path: '/type', value: 'Opaque' }] as const
  assert.equal(await patchWhereNeeded(fake.client, path, () => steps), false)
  fake.server.put(SECRETS, stored())
  assert.equal(await patchWhereNeeded(fake.client, path, () => []), false)
  assert.equal(await patchWhereNeeded(fake.client, path, () => steps), true)
  assert.equal(fake.server.get(path)!.type, 'Opaque')
  const patches = fake.server.asked.filter(({ method }) => method === 'PATCH')
  assert.equal(patches.length, 1)
  assert.equal(patches[0]!.headers['content-type'], 'application/json-patch+json')
})

for (const [what, act] of [
  ['reading', (client: Fake) => getSecret(client, PLACE)],
  ['writing', (client: Fake) => saveSecret(client, PLACE, { data: {} })],
  ['patching', (client: Fake) => patchWhereNeeded(client, `${SECRETS}/cert`, () => [])],
] as const) {
  test(`throws when a permission is missing: ${what}`, async () => {
    await using fake = await start()
    fake.server.intercept = (_asked, response) => {
      reject(response, 403, 'Forbidden', 'no')
      return true
    }
    await assert.rejects(act(fake.client), /403 Forbidden/)
  })
}

type Fake = Awaited<ReturnType<typeof start>>['client']
