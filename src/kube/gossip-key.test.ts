import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { openClient } from './client/client.ts'
import { changeGossipKey } from './gossip-key.ts'

const SECRETS = '/api/v1/namespaces/metallb-system/secrets'
const NOW = Date.parse('2030-01-01T00:00:00Z')

test('a new key stands beside the previous one, by the server’s clock, and a third key has to wait or be forced', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const metadata = { name: 'memberlist', namespace: 'metallb-system' }
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    data: { secretkey: btoa('old'), x: 'eQ==' },
  }
  server.put(SECRETS, secret)
  const change = (now: number, isForced = false) => {
    server.intercept = (_, response) => {
      response.setHeader('date', new Date(now).toUTCString())
      return false
    }
    return changeGossipKey({
      client,
      namespace: 'metallb-system',
      name: 'memberlist',
      isForced,
      previousForMs: 3_600_000,
    })
  }
  const keys = () => {
    const { data } = server.get(`${SECRETS}/memberlist`) as { data?: Record<string, string> }
    return Object.fromEntries(Object.entries(data ?? {}).map(([name, text]) => [name, atob(text)]))
  }
  assert.equal(await change(NOW), '2030-01-01T01:00:00Z')
  const { secretkey: first, ...rest } = keys()
  assert.match(first ?? '', /^[A-Za-z0-9+/]{22}$/)
  const until = '2030-01-01T01:00:00Z'
  assert.deepEqual(rest, { x: 'y', 'secretkey-previous': 'old', 'secretkey-previous-until': until })
  await assert.rejects(
    change(NOW + 3_599_000),
    /^Error: the key is being changed already: .* until 2030-01-01T01:00:00Z/,
  )
  assert.equal(keys().secretkey, first)
  await change(NOW + 3_600_000)
  assert.equal(keys()['secretkey-previous'], first)
  const second = keys().secretkey
  assert.equal(await change(NOW + 3_660_000, true), '2030-01-01T02:01:00Z')
  assert.equal(keys()['secretkey-previous'], second)
  assert.notEqual(keys().secretkey, second)
})
