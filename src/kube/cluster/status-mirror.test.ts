// Tests cases that need a certain order or time of answers and events. `cluster.test.ts` has the others.

import assert from 'node:assert/strict'
import test from 'node:test'
import { startFakeApiServer } from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { type ApiRequest, type Client, openClient } from '../client/client.ts'
import type { ListPart } from '../client/list-items.ts'
import { pathOf, RESOURCES } from '../client/resources.ts'
import { NO_FENCE } from '../write/write.ts'
import { StatusMirror } from './status-mirror.ts'

const LABELS = { node: 'n1' }
const object = (resourceVersion: string, status: object) => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'ServiceBGPStatus',
  status,
  metadata: { name: 'a', namespace: 'ours', labels: LABELS, resourceVersion },
})

/** A server whose watch delivers another writer's edit before the first write of a status is answered. */
class Hasty implements Client {
  readonly requests = new Map<string, number>()
  readonly written: unknown[] = []
  readonly #edit = Promise.withResolvers<void>()
  readonly #delivered = Promise.withResolvers<void>()

  async request<T>({ method = 'GET', body }: ApiRequest): Promise<T> {
    if (method === 'POST') return object('2', {}) as T
    const { status } = body as { status: object }
    this.written.push(status)
    if (this.written.length > 1) return object('5', status) as T
    this.#edit.resolve()
    await this.#delivered.promise
    return object('3', status) as T
  }

  async *list<T>(): AsyncGenerator<ListPart<T>, void> {
    yield { items: [], resourceVersion: '1' }
  }

  async *lines({ signal }: ApiRequest): AsyncGenerator<string[], void> {
    await this.#edit.promise
    yield [JSON.stringify({ type: 'MODIFIED', object: object('4', { peers: [] }) })]
    // The consumer asks for more lines, so it has taken the first one.
    this.#delivered.resolve()
    await new Promise((_, reject) => signal?.addEventListener('abort', reject))
  }

  onBack(): () => void {
    return () => {}
  }
  reconnect(): void {}
  [Symbol.dispose](): void {}
}

test('corrects a status that another writer edits during the write', async () => {
  const client = new Hasty()
  const status = { peers: ['r1'] }
  await using mirror = new StatusMirror({
    client,
    fence: NO_FENCE,
    resource: RESOURCES.ServiceBGPStatus,
    namespace: 'ours',
    labels: LABELS,
    owner: async () => undefined,
    trouble: { failed: assert.fail, recovered: () => {}, expired: assert.fail },
    onChange: assert.fail,
  })
  const { resourceVersion: _none, ...metadata } = object('', {}).metadata
  mirror.set([{ ...object('', {}), metadata, status }])
  await eventually(() => assert.deepEqual(client.written, [status, status]))
})

test('creates an object that was deleted again when its time has come', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const resource = RESOURCES.FRRNodeState
  const path = pathOf(resource, { name: 'n1' })
  await using mirror = new StatusMirror({
    client,
    fence: NO_FENCE,
    resource,
    labels: LABELS,
    createEveryMs: 300,
    owner: async () => undefined,
    trouble: { failed: assert.fail, recovered: () => {}, expired: assert.fail },
    onChange: assert.fail,
  })
  const { apiVersion, kind } = resource
  const status = { lastReloadResult: 'success' }
  // Taken before the write: on a busy machine its answer may come long after the object was created.
  const startedAt = performance.now()
  mirror.set([{ apiVersion, kind, metadata: { name: 'n1', labels: LABELS }, status }])
  await mirror.flush()
  server.remove(path)
  await eventually(() => assert.deepEqual(server.get(path)?.status, status))
  assert.ok(performance.now() - startedAt >= 300, 'not at once')
})

test('removes a field inside an object of the status', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const resource = RESOURCES.BGPSessionState
  const metadata = { name: 'n1', namespace: 'ours', labels: LABELS }
  await using mirror = new StatusMirror({
    client,
    fence: NO_FENCE,
    resource,
    namespace: 'ours',
    labels: LABELS,
    owner: async () => undefined,
    trouble: { failed: assert.fail, recovered: () => {}, expired: assert.fail },
    onChange: assert.fail,
  })
  const { apiVersion, kind } = resource
  for (const sentRoutes of [{ ipv4: 'All', ipv6: 'All' }, { ipv4: 'All' }]) {
    mirror.set([{ apiVersion, kind, metadata, status: { sentRoutes } }])
    await eventually(() =>
      assert.deepEqual(server.get(pathOf(resource, metadata))?.status, { sentRoutes }),
    )
  }
})
