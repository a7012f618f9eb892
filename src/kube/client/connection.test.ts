import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import { createServer } from 'node:https'
import {
  type AddressInfo,
  connect,
  createServer as createTcpServer,
  type Server,
  type Socket,
} from 'node:net'
import { pipeline } from 'node:stream'
import { text } from 'node:stream/consumers'
import test, { type TestContext } from 'node:test'
import { gzipSync } from 'node:zlib'
import {
  certificates,
  type FakeServerOptions,
  startFakeApiServer,
} from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { execInPod } from '../../gather/pod-exec.ts'
import { describe } from '../../net/describe.ts'
import { makeCa, makeServer } from '../../webhook/x509.ts'
import { kubeconfigAccess, podAccess } from './access.ts'
import { openClient } from './client.ts'
import { Connection } from './connection.ts'

const NODES = { path: '/api/v1/nodes' }

/** A server, and a client with so many watches that are open. */
async function watching(count: number, options: FakeServerOptions = {}) {
  const server = await startFakeApiServer({ isModern: true, ...options })
  const client = openClient(server.access)
  const watches = Array.from({ length: count }, async (_, at) => {
    const lines = client.lines({ path: `/api/v1/kind${at}`, query: { watch: 1 } })
    for await (const _ of lines);
  })
  await eventually(() => assert.equal(server.watchCount, count))
  return {
    server,
    client,
    [Symbol.asyncDispose]: async () => {
      client[Symbol.dispose]()
      await Promise.allSettled(watches)
      await server[Symbol.asyncDispose]()
    },
  }
}

test('one connection carries all requests and watches', async () => {
  await using running = await watching(20)
  const { server, client } = running
  await Promise.all([client.request(NODES), client.request(NODES)])
  assert.equal(server.connections, 1)
})

test('opens another connection when the server takes no more requests on one', async () => {
  await using running = await watching(5, { streamsMax: 2 })
  assert.equal(running.server.connections, 3)
})

test('leaves a connection when the server asks for it, and its watches continue', async () => {
  await using running = await watching(1)
  const { server, client } = running
  server.sendGoaway()
  await eventually(async () => {
    await client.request(NODES)
    assert.equal(server.connections, 2)
  })
  assert.equal(server.watchCount, 1)
})

test('repeats a request on a new connection when the old one was lost', async () => {
  await using running = await watching(0)
  const { server, client } = running
  let isFirst = true
  server.intercept = () => {
    if (isFirst) server.breakConnections()
    const isLost = isFirst
    isFirst = false
    return isLost
  }
  await client.request(NODES)
  assert.equal(server.connections, 2)
})

test('reads an answer that arrived whole before anybody read it', async () => {
  await using server = await startFakeApiServer({ isModern: true })
  const credentials = await server.access.credentials()
  using connection = new Connection(server.access.server, credentials)
  const url = new URL(NODES.path, server.access.server)
  const request = { url, method: 'GET', headers: { ...credentials.headers }, connectMs: 60_000 }
  const first = await connection.send(request)
  // The second answer follows the whole first one on the same connection.
  const second = await connection.send(request)
  assert.equal(await text(first.body), await text(second.body))
  assert.equal(server.connections, 1)
})

test('replaces a connection on request', async () => {
  await using running = await watching(0)
  const { server, client } = running
  await client.request(NODES)
  client.reconnect()
  await client.request(NODES)
  assert.equal(server.connections, 2)
})

test('replaces a connection on which the server no longer answers', async (t) => {
  await using server = await startFakeApiServer({ isModern: true })
  const sockets: Socket[] = []
  const relay = createTcpServer((near) => {
    const far = connect(Number(new URL(server.url).port), '127.0.0.1')
    sockets.push(near, far)
    for (const socket of [near, far]) socket.on('error', () => socket.destroy())
    near.pipe(far).pipe(near)
  })
  const port = await listening(t, relay)
  using client = openClient({ ...server.access, server: new URL(`https://localhost:${port}`) })
  await client.request(NODES)
  for (const socket of sockets) socket.unpipe().pause()
  await assert.rejects(client.request({ ...NODES, timeoutMs: 100 }))
  await client.request(NODES)
  assert.equal(server.connections, 2)
})

const kubeconfigFor = (server: string, ca: unknown, more: object = {}): string =>
  JSON.stringify({
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    clusters: [
      { name: 'c', cluster: { server, 'certificate-authority-data': btoa(String(ca)), ...more } },
    ],
    users: [{ name: 'u', user: { token: 't' } }],
  })

for (const [what, isOldServer, isOldAuthority] of [
  ['address', true, false],
  ['authority', false, true],
] as const) {
  test(`reads a kubeconfig again whose ${what} has changed`, async () => {
    await using server = await startFakeApiServer({ isModern: true })
    const { ca } = (await server.access.credentials()).tls
    const oldUrl = isOldServer ? 'https://localhost:1' : server.url
    using files = temporaryFolder({
      config: kubeconfigFor(oldUrl, isOldAuthority ? certificates().ca : ca),
    })
    using client = openClient(await kubeconfigAccess(files.path('config')))
    await assert.rejects(client.request(NODES))
    files.write('config', kubeconfigFor(server.url, ca))
    await eventually(() => client.request(NODES))
  })
}

test('needs no kubeconfig after an outage of the same server', async () => {
  await using server = await startFakeApiServer({ isModern: true })
  const { ca } = (await server.access.credentials()).tls
  using files = temporaryFolder({ config: kubeconfigFor(server.url, ca) })
  using client = openClient(await kubeconfigAccess(files.path('config')))
  await server.stop()
  await assert.rejects(client.request(NODES))
  rmSync(files.path('config'))
  await server.start()
  await client.request(NODES)
})

async function listening(t: TestContext, server: Server): Promise<number> {
  t.after(() => server.close())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

/** A proxy that leads every client to this port. */
async function startProxy(t: TestContext, port: number) {
  const asked: (string | undefined)[] = []
  const proxy = createHttpServer().on('connect', ({ url }, near: Socket) => {
    asked.push(url)
    const far = connect(port, '127.0.0.1')
    near.write('HTTP/1.1 200 OK\r\n\r\n')
    pipeline(near, far, near, () => far.destroy())
  })
  return { asked, field: { 'proxy-url': `http://127.0.0.1:${await listening(t, proxy)}` } }
}

test('speaks HTTP/2 through the proxy of a kubeconfig', async (t) => {
  await using server = await startFakeApiServer({ isModern: true })
  const { asked, field } = await startProxy(t, Number(new URL(server.url).port))
  const { tls } = await server.access.credentials()
  using files = temporaryFolder({ config: kubeconfigFor(server.url, tls.ca, field) })
  using client = openClient(await kubeconfigAccess(files.path('config')))
  await Promise.all([client.request(NODES), client.request(NODES)])
  assert.deepEqual(asked, [new URL(server.url).host])
  assert.equal(server.connections, 1)
})

for (const [protocol, serve] of [
  ['HTTP/2', createSecureServer],
  ['HTTP/1.1', createServer],
] as const) {
  for (const way of ['Pod', 'kubeconfig', 'proxy'] as const) {
    test(`trusts an intermediate authority without its root, and no other: ${protocol}, ${way}`, async (t) => {
      const validity = { notBefore: 0, notAfter: Date.now() + 3_600_000 }
      const root = makeCa({ commonName: 'root' }, 'root', validity).authority
      const own = makeCa({ commonName: 'cluster' }, 'cluster', validity, { issuer: root })
      const other = makeCa({ commonName: 'other' }, 'other', validity, { issuer: root })
      const { certificate: cert, key } = makeServer('localhost', validity, own.authority)
      const options = { cert, key, allowHTTP1: true }
      const server = (serve as typeof createServer)(options, (_, response) => response.end('{}'))
      server.on('upgrade', (_, socket) => socket.end('HTTP/1.1 403 No\r\n\r\n'))
      const port = await listening(t, server)
      const more = way === 'proxy' ? (await startProxy(t, port)).field : {}
      const ask = async (ca: string) => {
        const config = kubeconfigFor(`https://localhost:${port}`, ca, more)
        using files = temporaryFolder({ config, 'ca.crt': ca, token: 't' })
        const access =
          way === 'Pod'
            ? podAccess({ host: 'localhost', port: String(port), dir: files.dir })
            : await kubeconfigAccess(files.path('config'))
        using client = openClient(access)
        const program = { namespace: 'n', pod: 'p', container: 'c', argv: ['true'] }
        const exec = execInPod(access, program, { timeoutMs: 30_000, bytesMax: 1 })
        const answers = [client.request(NODES).then(() => 'answered'), exec]
        return await Promise.all(answers.map((answer) => answer.catch(describe)))
      }
      assert.match((await ask(own.certificate)).join(), /^answered,no permission/)
      for (const failure of await ask(other.certificate)) assert.match(failure, /certificate/)
    })
  }
}

test('speaks HTTP/1.1 with a server that speaks nothing else', async (t) => {
  const { ca, cert, key } = certificates()
  const versions: string[] = []
  const server = createServer({ cert, key }, (request, response) => {
    versions.push(request.httpVersion)
    response.end('{}')
  })
  const port = await listening(t, server)
  const access = openAccess(`https://localhost:${port}`)
  using client = openClient({ ...access, credentials: async () => ({ headers: {}, tls: { ca } }) })
  for (let times = 0; times < 2; times++) await client.request(NODES)
  assert.deepEqual(versions, ['1.1', '1.1'])
})

test('unpacks a compressed answer', async () => {
  await using running = await watching(0)
  const { server, client } = running
  server.intercept = ({ headers }, response) => {
    assert.equal(headers['accept-encoding'], 'gzip')
    response.writeHead(200, { 'content-encoding': 'gzip' })
    response.end(gzipSync('{"a":1}'))
    return true
  }
  assert.deepEqual(await client.request(NODES), { a: 1 })
})
