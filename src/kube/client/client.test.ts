import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import test from 'node:test'
import {
  reject,
  reply,
  startFakeApiServer,
} from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { describe } from '../../net/describe.ts'
import { sendWrite } from '../write/write.ts'
import { ApiError } from './api-error.ts'
import { type ApiRequest, type Client, openClient } from './client.ts'
import type { Access } from './credentials.ts'

const TOKEN = 'Bearer top-secret'

const failureOf = (work: Promise<unknown>): Promise<Error> =>
  work.then(
    () => assert.fail('it succeeded'),
    (error: Error) => error,
  )

test('an error response names the request and the server’s words, and no token', async () => {
  await using server = await startFakeApiServer()
  server.intercept = (_, response) => {
    reject(response, 403, 'Forbidden', 'services is forbidden', { 'retry-after': '3' })
    return true
  }
  using client = openClient(openAccess(server.url, { authorization: TOKEN }))
  const error = await failureOf(client.request({ path: '/api/v1/services' }))
  assert.ok(error instanceof ApiError)
  assert.equal(error.message, 'GET /api/v1/services: 403 Forbidden: services is forbidden')
  assert.deepEqual([error.status, error.reason, error.retryAfterMs], [403, 'Forbidden', 3000])
  assert.equal(server.asked[0]?.headers.authorization, TOKEN)
  assert.doesNotMatch(JSON.stringify(error) + error.stack, /top-secret/)
})

for (const [name, body, expected] of [
  ['an error page of a proxy', '<html>nobody home</html>', /502 Unknown: <html>nobody home/],
  ['nothing', '', /502 Unknown$/],
] as const) {
  test(`an error response without a Status: ${name}`, async () => {
    await using server = await startFakeApiServer()
    server.intercept = (_, response) => {
      response.writeHead(502).end(body)
      return true
    }
    using client = openClient(openAccess(server.url))
    assert.match((await failureOf(client.request({ path: '/x' }))).message, expected)
  })
}

test('an error about invalid JSON does not quote it, because it may be a Secret', async () => {
  await using server = await startFakeApiServer()
  server.intercept = (_, response) => {
    response.writeHead(200).end('{"data": top-secret')
    return true
  }
  using client = openClient(openAccess(server.url))
  const error = await failureOf(client.request({ path: '/x' }))
  assert.equal(describe(error), 'GET /x: the answer is no JSON')
})

test('gives up when the server does not answer in time', async () => {
  await using server = await startFakeApiServer()
  server.intercept = () => true
  using client = openClient(openAccess(server.url))
  const error = await failureOf(client.request({ path: '/x', timeoutMs: 20 }))
  assert.equal(describe(error), 'GET /x: no answer within 0.02 s')
  const lines = client.lines({ path: '/y', timeoutMs: 20 })
  assert.match(describe(await failureOf(lines.next())), /GET \/y: no answer within 0.02 s/)
})

test('sends and receives numbers beyond 2^53 exactly', async () => {
  await using server = await startFakeApiServer()
  const large = 2n ** 63n - 1n
  server.intercept = ({ body }, response) => {
    reply(response, 200, body)
    return true
  }
  using client = openClient(openAccess(server.url))
  const body = { large, small: 7, text: '9223372036854775807' }
  const answer = await client.request({ method: 'PUT', path: '/x', body, exact: true })
  assert.deepEqual(answer, body)
})

test('adds the path of a request to the path of the server', async () => {
  await using server = await startFakeApiServer()
  server.intercept = (_, response) => {
    reply(response, 200, {})
    return true
  }
  using client = openClient(openAccess(`${server.url}/k8s/clusters/c-1/`))
  await client.request({ path: '/api/v1/nodes', query: { limit: 5, continue: undefined } })
  const [asked] = server.asked
  assert.equal(`${asked?.path}?${asked?.query}`, '/k8s/clusters/c-1/api/v1/nodes?limit=5')
})

test('reads the credentials again after a 401', async () => {
  await using server = await startFakeApiServer()
  server.intercept = ({ headers }, response) => {
    if (headers.authorization === 'Bearer 2') reply(response, 200, {})
    else reject(response, 401, 'Unauthorized', '')
    return true
  }
  let token = 1
  const access: Access = {
    server: new URL(server.url),
    credentials: async () => ({ headers: { authorization: `Bearer ${token}` }, tls: {} }),
    forget: () => {
      token++
    },
  }
  using client = openClient(access)
  assert.match((await failureOf(client.request({ path: '/x' }))).message, /401 Unauthorized/)
  assert.deepEqual(await client.request({ path: '/x' }), {})
})

test('counts requests by their result', async () => {
  const server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  await client.request({ path: '/api/v1/nodes' })
  await failureOf(client.request({ method: 'DELETE', path: '/api/v1/nodes/n1' }))
  await server.stop()
  await failureOf(client.request({ path: '/api/v1/nodes' }))
  assert.deepEqual(Object.fromEntries(client.requests), {
    'GET nodes 200': 1,
    'DELETE nodes 404': 1,
    'GET nodes error': 1,
  })
})

test('reports once that the server is back after an outage', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  let recoveries = 0
  const forget = client.onBack(() => recoveries++)
  const ask = () => client.request({ path: '/api/v1/nodes' })
  await ask()
  await failureOf(client.request({ path: '/api/v1/nodes/n1' }))
  const stop = AbortSignal.abort()
  await failureOf(client.request({ path: '/api/v1/nodes', signal: stop }))
  await ask()
  assert.equal(recoveries, 0, 'an error response or an aborted request is no outage')
  await server.stop()
  for (let times = 0; times < 2; times++) await failureOf(ask())
  await server.start()
  for (let times = 0; times < 2; times++) await ask()
  assert.equal(recoveries, 1)
  forget()
  await server.stop()
  await failureOf(ask())
  await server.start()
  await ask()
  assert.equal(recoveries, 1)
})

const PEERS = '/apis/metallb.io/v1beta2/namespaces/m/bgppeers'

/** Answers the first request, a list of BGPPeers, with 429 and this `Retry-After`. Notes when each request arrives. */
async function pausedClient(seconds: string) {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const askedAt: number[] = []
  server.intercept = (_, response) => {
    askedAt.push(performance.now())
    if (server.asked.length > 1) reply(response, 200, {})
    else reject(response, 429, 'TooManyRequests', 'try later', { 'retry-after': seconds })
    return true
  }
  await failureOf(client.request({ path: PEERS, repeatAfter: [] }))
  const close = async () => {
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { client, server, askedAt, [Symbol.asyncDispose]: close }
}

test('holds back every request for a resource until the pause is over that the server demanded', async () => {
  await using paused = await pausedClient('0.2')
  await Promise.all([PEERS, `${PEERS}/a`].map((path) => paused.client.request({ path })))
  const [first = 0, ...later] = paused.askedAt
  assert.deepEqual(
    later.map((at) => at - first >= 200),
    [true, true],
  )
})

test('during a long pause, sends only urgent requests and those for other resources', async () => {
  await using paused = await pausedClient('3600')
  const { client, server } = paused
  const error = await failureOf(client.request({ path: PEERS, timeoutMs: 10_000 }))
  assert.match(error.message, /^GET \S+bgppeers: 429 TooManyRequests: try later$/)
  assert.ok(error instanceof ApiError && error.retryAfterMs! <= 30_000, 'a pause has a limit')
  assert.equal(server.asked.length, 1)
  await client.request({ path: PEERS, isUrgent: true })
  await client.request({ path: '/api/v1/services', timeoutMs: 10_000 })
  assert.equal(server.asked.length, 3)
})

interface Busy {
  readonly status?: number
  readonly retryAfter?: string | undefined
  /** The number of requests that the server rejects. Absent: all. */
  readonly times?: number
}

async function busyClient({ status = 429, retryAfter, times = Number.POSITIVE_INFINITY }: Busy) {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const headers: Record<string, string> =
    retryAfter === undefined ? {} : { 'retry-after': retryAfter }
  server.intercept = (_, response) => {
    if (server.asked.length > times)
      reply(response, 200, { metadata: { resourceVersion: '1' }, items: [] })
    else reject(response, status, 'Busy', 'storage is (re)initializing', headers)
    return true
  }
  const close = async () => {
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { client, server, [Symbol.asyncDispose]: close }
}

for (const [name, ask] of [
  ['a read', (client) => client.request({ path: PEERS })],
  ['a POST', (client) => client.request({ method: 'POST', path: PEERS, body: {} })],
  ['a list in parts', (client) => Array.fromAsync(client.list({ path: PEERS }))],
  ['a request for lines', (client) => Array.fromAsync(client.lines({ path: PEERS }))],
] satisfies [string, (client: Client) => Promise<unknown>][]) {
  test(`repeats ${name} until the server has filled its cache`, async () => {
    await using busy = await busyClient({ retryAfter: '0.01', times: 2 })
    await ask(busy.client)
    assert.equal(busy.server.asked.length, 3)
  })
}

for (const [name, answer, request, attempts] of [
  ['429', { retryAfter: '0' }, {}, 11],
  ['503 with a time', { status: 503, retryAfter: '0' }, {}, 11],
  ['503 without a time', { status: 503 }, {}, 1],
  ['504, after which a write may still take effect', { status: 504, retryAfter: '0' }, {}, 1],
  ['429 with a pause beyond the time limit', { retryAfter: '20' }, { timeoutMs: 10_000 }, 1],
  ['429 for a caller that repeats it', { retryAfter: '0' }, { repeatAfter: [] }, 1],
] satisfies [string, Busy, Partial<ApiRequest>, number][]) {
  test(`reports a lasting ${name} after attempt ${attempts}`, async () => {
    await using busy = await busyClient(answer)
    const error = await failureOf(busy.client.request({ path: PEERS, ...request }))
    assert.match(error.message, /Busy: storage is \(re\)initializing$/)
    assert.equal(busy.server.asked.length, attempts)
  })
}

test('repeats a request after the 429 of a proxy that names no time', async () => {
  await using busy = await busyClient({ times: 1 })
  await busy.client.request({ path: PEERS })
  assert.equal(busy.server.asked.length, 2)
})

test('a signal ends the wait for the next attempt', async () => {
  await using busy = await busyClient({ retryAfter: '25' })
  const stop = new AbortController()
  const failure = failureOf(busy.client.request({ path: PEERS, signal: stop.signal }))
  await eventually(() => assert.equal(busy.client.requests.get('GET bgppeers 429'), 1))
  stop.abort()
  assert.equal((await failure).name, 'AbortError')
  assert.deepEqual([...busy.client.requests], [['GET bgppeers 429', 1]])
})

test('does not repeat a write when the Lease was lost during the pause', async () => {
  await using busy = await busyClient({ retryAfter: '0.01', times: 1 })
  const { client, server } = busy
  const fence = { leftMs: () => (server.asked.length === 0 ? 60_000 : 0) }
  const write = sendWrite({ client, fence }, { method: 'PATCH', path: `${PEERS}/a`, body: {} })
  assert.match(describe(await failureOf(write)), /another controller leads$/)
  assert.equal(server.asked.length, 1)
})

test('gives up a connection attempt sooner than a request', async (t) => {
  // This server accepts connections but never answers the TLS handshake.
  const deaf = createTcpServer()
  t.after(() => deaf.close())
  await new Promise<void>((resolve) => deaf.listen(0, '127.0.0.1', resolve))
  const { port } = deaf.address() as AddressInfo
  using client = openClient(openAccess(`https://127.0.0.1:${port}`))
  const error = await failureOf(client.request({ path: '/x', connectMs: 20 }))
  assert.equal(describe(error), 'GET /x: no connection within 0.02 s')
})

/** Sends these pieces, each as a packet, and returns the lines that the client finds. */
async function streamOf(pieces: readonly (string | Buffer)[]) {
  const server = createServer(async (_, response) => {
    for (const piece of pieces) await new Promise((resolve) => response.write(piece, resolve))
    response.end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  using client = openClient(
    openAccess(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
  )
  const found: string[] = []
  for await (const lines of client.lines({ path: '/' })) found.push(...lines)
  server.close()
  return found
}

const umlaut = Buffer.from('ü')
for (const [name, pieces, expected] of [
  ['one by one', ['a\n', 'b\n'], ['a', 'b']],
  ['together', ['a\nb\nc\n'], ['a', 'b', 'c']],
  ['in pieces', ['a', 'b', 'c\nd', '\n'], ['abc', 'd']],
  ['a character in two', [umlaut.subarray(0, 1), umlaut.subarray(1), '\n'], ['ü']],
  ['empty ones', ['\n\na\n\n'], ['a']],
  ['the last one cut off', ['a\nb'], ['a']],
  ['none', [], []],
] as const) {
  test(`lines of an answer: ${name}`, async () =>
    assert.deepEqual(await streamOf(pieces), expected))
}
