import assert from 'node:assert/strict'
import { once } from 'node:events'
import { suite, test } from 'node:test'
import {
  type FakeApiServer,
  type FakeServerOptions,
  type Intercept,
  reject,
  startFakeApiServer,
} from '../../../test/support/api-server/fake-api-server.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { SIDE_BY_SIDE } from '../../../test/support/harness/side-by-side.ts'
import { type Client, openClient } from '../client/client.ts'
import type { VersionedObject } from '../client/resources.ts'
import { type ListWatchOptions, type Sink, watch } from './watch.ts'

const NODES = '/api/v1/nodes'
const node = (name: string, labels: Record<string, string> = {}) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels },
})

/** A copy of the nodes by name, kept by the watch under test. */
class Copy implements Sink {
  readonly known = new Map<string, VersionedObject>()
  readonly failures: string[] = []
  syncedCount = 0
  recoveredCount = 0
  flushes = 0
  expiredCount = 0
  #listed: Set<string> | undefined

  begin() {
    this.#listed = new Set()
  }
  put(object: VersionedObject) {
    this.known.set(object.metadata.name, object)
    this.#listed?.add(object.metadata.name)
  }
  remove(object: VersionedObject) {
    this.known.delete(object.metadata.name)
  }
  sweep() {
    for (const name of this.known.keys()) if (!this.#listed?.has(name)) this.known.delete(name)
    this.#listed = undefined
  }
  synced() {
    this.syncedCount++
  }
  flush() {
    this.flushes++
  }
  failed({ message }: { message: string }) {
    this.failures.push(message)
  }
  recovered() {
    this.recoveredCount++
  }
  expired() {
    this.expiredCount++
  }

  becomes(...names: string[]): Promise<void> {
    return eventually(() => assert.deepEqual([...this.known.keys()].sort(), names))
  }
}

interface Running extends AsyncDisposable {
  readonly server: FakeApiServer
  readonly copy: Copy
  readonly client: Client
}

type WatchingOptions = Partial<ListWatchOptions> & { intercept?: Intercept }

/** A server with these nodes, and a watch of them. */
async function startWatching(
  serverOptions: FakeServerOptions,
  names: readonly string[],
  options: WatchingOptions = {},
): Promise<Running> {
  const server = await startFakeApiServer(serverOptions)
  if (options.intercept) server.intercept = options.intercept
  for (const name of names) server.put(NODES, node(name))
  const client = openClient(server.access)
  const copy = new Copy()
  const stop = new AbortController()
  const done = watch({
    client,
    selection: { path: NODES },
    sink: copy,
    signal: stop.signal,
    ...options,
  })
  return {
    server,
    copy,
    client,
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await done
      client[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

/** Waits until a watch is open, and at least `times` watches have been opened. */
const isOpen = (server: FakeApiServer, times = 1) =>
  eventually(() => {
    const opened = server.asked.filter(({ query }) => query.has('watch')).length
    assert.ok(opened >= times && server.watchCount === 1, 'a watch is open')
  })

/** Rejects the first requests that the predicate selects. The server answers the others. */
function rejecting(times: number, isMeant: (query: URLSearchParams) => boolean, status: number) {
  let left = times
  const intercept: Intercept = ({ query }, response) => {
    if (!isMeant(query) || left === 0) return false
    left--
    reject(response, status, status === 410 ? 'Expired' : 'Broken', 'try again', {
      'retry-after': '0',
    })
    return true
  }
  return intercept
}

// The tests mostly wait for the next attempt, so they run side by side.
const protocols = [
  ['HTTP/1.1', {}],
  ['HTTP/2', { isModern: true }],
] as const
for (const [protocol, serverOptions] of protocols) {
  suite(`a watch over ${protocol}`, SIDE_BY_SIDE, () => {
    const watching = (names: readonly string[], options?: WatchingOptions) =>
      startWatching(serverOptions, names, options)

    test('lists the objects, and then reports created, changed and deleted ones', async () => {
      await using running = await watching(['a', 'b', 'c'], { mayBeOld: true })
      const { server, copy } = running
      await copy.becomes('a', 'b', 'c')
      assert.equal(server.asked[0]!.query.get('resourceVersion'), '0')
      server.put(NODES, node('d'))
      server.remove(`${NODES}/a`)
      await copy.becomes('b', 'c', 'd')
      server.put(NODES, node('d', { new: 'yes' }))
      await eventually(() => {
        const { labels } = { labels: undefined, ...copy.known.get('d')?.metadata }
        assert.deepEqual(labels, { new: 'yes' })
      })
      assert.equal(copy.syncedCount, 1)
      const opened = server.asked.find(({ query }) => query.has('watch'))!.query
      assert.equal(opened.get('allowWatchBookmarks'), 'true')
      const seconds = Number(opened.get('timeoutSeconds'))
      assert.ok(seconds >= 300 && seconds < 600, `${seconds} s`)
    })

    for (const how of ['close', 'reset'] as const) {
      test(`continues after a ${how} from the last version, without a new list`, async () => {
        await using running = await watching(['a'])
        const { server, copy } = running
        await isOpen(server)
        server.endWatches(NODES, how)
        server.put(NODES, node('b'))
        await copy.becomes('a', 'b')
        assert.equal(server.asked.filter(({ query }) => !query.has('watch')).length, 1)
      })
    }

    test('continues from the version of a bookmark', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      await isOpen(server)
      // A change of another kind raises the version. Then the server forgets older versions.
      server.put('/api/v1/pods', node('x'))
      const { flushes } = copy
      server.bookmark()
      await eventually(() => assert.ok(copy.flushes > flushes, 'the bookmark was read'))
      server.forget()
      server.endWatches(NODES, 'close')
      server.put(NODES, node('b'))
      await copy.becomes('a', 'b')
      assert.equal(server.asked.filter(({ query }) => !query.has('watch')).length, 1)
    })

    test('lists again after an expired version, and removes objects deleted meanwhile', async () => {
      await using running = await watching(['a', 'b'])
      const { server, copy } = running
      await isOpen(server)
      await server.stop()
      server.remove(`${NODES}/a`)
      server.put(NODES, node('c'))
      server.forget()
      await server.start()
      await copy.becomes('b', 'c')
      assert.deepEqual([copy.syncedCount, copy.expiredCount], [1, 1])
    })

    test('does not report an expired version as a failure', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      await isOpen(server)
      server.put('/api/v1/pods', node('x'))
      server.forget()
      server.endWatches(NODES, 'close')
      await eventually(() => assert.equal(copy.expiredCount, 1))
      server.put(NODES, node('b'))
      await copy.becomes('a', 'b')
      assert.doesNotMatch(copy.failures.join(), /too old/)
    })

    test('reports the recovery also for a kind without changes', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      await isOpen(server)
      server.endWatches(NODES, 'reset')
      await eventually(() => assert.equal(copy.recoveredCount, 1))
      assert.equal(copy.failures.length, 1)
    })

    test('keeps all objects during an outage, and continues after it', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      await isOpen(server)
      await server.stop()
      await eventually(() => assert.ok(copy.failures.length >= 3, 'several attempts'))
      assert.deepEqual([...copy.known.keys()], ['a'])
      await server.start()
      server.put(NODES, node('b'))
      await copy.becomes('a', 'b')
      await eventually(() => assert.ok(copy.recoveredCount >= 1))
    })

    for (const [what, isMeant] of [
      ['list', (query: URLSearchParams) => !query.has('watch')],
      ['watch', (query: URLSearchParams) => query.has('watch')],
    ] as const) {
      for (const status of [410, 500, 503]) {
        test(`continues after a ${what} was answered with ${status}`, async () => {
          const intercept = rejecting(2, isMeant, status)
          await using running = await watching(['a'], { intercept })
          const { server, copy } = running
          await isOpen(server)
          server.put(NODES, node('b'))
          await copy.becomes('a', 'b')
          // One expired version is ordinary; the second in a row is a failure.
          assert.deepEqual(
            [copy.expiredCount, copy.failures.length],
            status === 410 ? [1, 1] : [0, 2],
          )
          assert.match(copy.failures[0]!, new RegExp(`GET ${NODES}: ${status} `))
        })
      }

      test(`counts a ${what} that is answered with 429 as one failure when the client gives up`, async () => {
        await using running = await watching(['a'], { intercept: rejecting(13, isMeant, 429) })
        const { server, copy } = running
        await isOpen(server)
        server.put(NODES, node('b'))
        await copy.becomes('a', 'b')
        assert.equal(copy.failures.length, 1)
      })
    }

    test('continues after an ERROR event and after an unreadable line', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      const status = { kind: 'Status', code: 500, reason: 'InternalError', message: 'etcd is slow' }
      await isOpen(server)
      server.write(NODES, `${JSON.stringify({ type: 'ERROR', object: status })}\n`)
      await eventually(() => assert.match(copy.failures[0] ?? '', /InternalError: etcd is slow/))
      await isOpen(server, 2)
      server.write(NODES, '{"type":"ADDED","object":{"meta\n')
      await eventually(() => assert.match(copy.failures[1] ?? '', /no event/))
      server.put(NODES, node('b'))
      await copy.becomes('a', 'b')
    })

    test('reads a line that arrives in many pieces', async () => {
      await using running = await watching([])
      const { server, copy } = running
      await isOpen(server)
      const object = { ...node('ä'), metadata: { name: 'ä', resourceVersion: '999' } }
      for (const letter of JSON.stringify({ type: 'ADDED', object })) server.write(NODES, letter)
      assert.equal(copy.known.size, 0)
      server.write(NODES, '\n')
      await copy.becomes('ä')
    })

    test('ignores a line that the end of the connection has cut', async () => {
      await using running = await watching(['a'])
      const { server, copy } = running
      await isOpen(server)
      server.write(
        NODES,
        '{"type":"DELETED","object":{"metadata":{"name":"a","resourceVersion":"999"}}}',
      )
      server.endWatches(NODES, 'close')
      server.put(NODES, node('b'))
      await copy.becomes('a', 'b')
    })

    test('opens a silent watch again after it had bookmarks', async () => {
      await using running = await watching(['a'], { silenceMs: 50 })
      const { server } = running
      await isOpen(server)
      server.bookmark()
      await isOpen(server, 2)
      assert.deepEqual(running.copy.failures, [])
    })

    test('treats an answer that is no list as a failure, not as an empty list', async () => {
      let isFirst = true
      const intercept: Intercept = (_, response) => {
        if (!isFirst) return false
        isFirst = false
        response.end('{}')
        return true
      }
      await using running = await watching(['a'], { intercept })
      await running.copy.becomes('a')
      assert.match(running.copy.failures[0]!, /the answer is no list/)
    })

    test('delivers changes that arrive together before one flush', async () => {
      await using running = await watching([])
      const { server, copy } = running
      await isOpen(server)
      const lines = ['a', 'b', 'c'].map((name, at) => {
        const object = { ...node(name), metadata: { name, resourceVersion: String(900 + at) } }
        return `${JSON.stringify({ type: 'ADDED', object })}\n`
      })
      const seen: number[] = []
      copy.flush = () => {
        seen.push(copy.known.size)
      }
      server.write(NODES, lines.join(''))
      await copy.becomes('a', 'b', 'c')
      await eventually(() => assert.deepEqual(seen, [3]))
    })
  })
}

/** A server that cannot be reached. `back` reports that it answers again. */
class Unreachable implements Client {
  readonly requests = new Map<string, number>()
  asked = 0
  readonly #listeners = new Set<() => void>()

  request(): never {
    assert.fail('a watch only lists')
  }
  // biome-ignore lint/correctness/useYield: it fails first
  async *list(): AsyncGenerator<never, void> {
    this.asked++
    throw new Error('nobody answers')
  }
  lines(): never {
    assert.fail('there is no list to watch on from')
  }
  reconnect(): void {}
  onBack(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
  back(): void {
    for (const listener of this.#listeners) listener()
  }
  [Symbol.dispose](): void {}
}

test('ends a long wait when the server has answered another request', async () => {
  const client = new Unreachable()
  const stop = new AbortController()
  const waits: number[] = []
  // Short waits end at once, a long one only when it is aborted.
  const pause = async (ms: number, signal: AbortSignal) => {
    waits.push(ms)
    if (ms > 10_000) await once(signal, 'abort')
    signal.throwIfAborted()
  }
  const options = { client, selection: { path: NODES }, sink: new Copy(), signal: stop.signal }
  const done = watch({ ...options, pause })
  await eventually(() => assert.ok(waits.at(-1)! > 10_000, 'the waits grow'))
  const { asked } = client
  client.back()
  await eventually(() => assert.ok(client.asked > asked, 'another attempt'))
  assert.ok(waits[asked]! <= 1_000)
  stop.abort()
  await done
})

test('a watch that waits for its connection does not end a row of failures', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const stop = new AbortController()
  const sink = new Copy()
  const client = {
    onBack: () => () => {},
    async *list() {
      yield { items: [], resourceVersion: '1' }
    },
    lines() {
      now += 5_000
      t.mock.timers.tick(5_000)
      throw new Error('no connection')
    },
  } as unknown as Client
  const pause = async () => {
    if (sink.failures.length === 2) stop.abort()
  }
  await watch({ client, selection: { path: NODES }, sink, signal: stop.signal, pause })
  assert.deepEqual([sink.failures.length, sink.recoveredCount], [2, 0])
})
