// Checks which pages each port of a component serves, and to whom. A fake API server decides about tokens;
// test/kube asks a real one.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { request as requestPlain } from 'node:http'
import { request } from 'node:https'
import { networkInterfaces } from 'node:os'
import { text } from 'node:stream/consumers'
import test from 'node:test'
import { reply, startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import type { HttpRoute, HttpRoutes } from '../http/routes.ts'
import { openClient } from '../kube/client/client.ts'
import { listeningFlags, sharedFlags } from '../program/component-flags.ts'
import { onlyFlags, UsageError } from '../program/flags.ts'
import { openLog } from '../program/log.ts'
import { type ComponentPages, componentRoutes, openListeners, tlsOf } from './listening.ts'

const ROUTES = new Map<string, HttpRoute>([
  ['/metrics', { answer: () => ({ text: 'm' }), anonymous: () => ({ text: 'a' }) }],
  ['/plan.json', { answer: () => ({ text: 'p' }) }],
  ['/healthz', { isOpen: true, answer: () => ({ text: 'h' }) }],
])
const FLAGS = { ...sharedFlags, ...listeningFlags }

async function open(
  component: 'controller' | 'speaker' | 'of a folder',
  host = '',
  routes: HttpRoutes = ROUTES,
) {
  const stack = new AsyncDisposableStack()
  const api = stack.use(await startFakeApiServer())
  api.intercept = ({ body }, response) => {
    const { kind, spec } = body as { kind: string; spec: { token?: string; user?: string } }
    const user = { username: spec.token }
    const isTokenReview = kind === 'TokenReview'
    const status = isTokenReview ? { authenticated: true, user } : { allowed: spec.user === 'yes' }
    reply(response, 201, { status })
    return true
  }
  const ports = { https: await freePort(), plain: await freePort(), health: await freePort() }
  const args = Object.entries({
    port: ports.https,
    host,
    'metrics-plain-port': ports.plain,
    'health-probe-port': ports.health,
  }).map(([name, value]) => `--${name}=${value}`)
  const flags = onlyFlags(FLAGS, args, {})
  const client = stack.use(openClient(openAccess(api.url)))
  const cluster =
    component === 'of a folder' ? undefined : { client, flags, tls: tlsOf(flags), component }
  stack.use(await openListeners({ flags, routes, log: openLog('none'), cluster }))
  return { ports, [Symbol.asyncDispose]: () => stack.disposeAsync() }
}

const PATHS = ['/metrics', '/plan.json', '/healthz'] as const

/** Returns the statuses of the three pages; 0 when nothing listens. */
const plain = (port: number, host = '127.0.0.1') =>
  Promise.all(
    PATHS.map((path) =>
      fetch(`http://${host}:${port}${path}`).then(
        ({ status }) => status,
        () => 0,
      ),
    ),
  )

async function secured(port: number, token?: string): Promise<number[]> {
  const statuses: number[] = []
  for (const path of PATHS) {
    const headers = token ? { authorization: `Bearer ${token}` } : {}
    const at = { host: '127.0.0.1', port, path, headers, agent: false, rejectUnauthorized: false }
    const sent = request(at).end()
    const [response] = await once(sent, 'response')
    await text(response)
    statuses.push(response.statusCode)
  }
  return statuses
}

test('a component with a folder serves all pages on one port, without TLS', async () => {
  await using component = await open('of a folder')
  assert.deepEqual(await plain(component.ports.https), [200, 200, 200])
  assert.deepEqual(await plain(component.ports.plain), [0, 0, 0])
  assert.deepEqual(await plain(component.ports.health), [0, 0, 0])
})

test('a port on loopback rejects a request for another host name, as DNS rebinding sends it', async () => {
  await using component = await open('of a folder')
  const headers = { host: 'evil.example' }
  const at = { host: '127.0.0.1', port: component.ports.https, path: '/plan.json', headers }
  const [response] = await once(requestPlain({ ...at, agent: false }).end(), 'response')
  assert.equal(response.resume().statusCode, 403)
})

for (const component of ['speaker', 'controller'] as const) {
  test(`a ${component} in a cluster asks for a token only on the TLS port`, async () => {
    await using opened = await open(component)
    const { https, plain: open7472, health } = opened.ports
    assert.deepEqual(await secured(https), [401, 401, 200])
    assert.deepEqual(await secured(https, 'no'), [403, 403, 200])
    assert.deepEqual(await secured(https, 'yes'), [200, 200, 200])
    assert.deepEqual(await plain(https), [0, 0, 0])
    assert.deepEqual(await plain(open7472), [200, 404, 200])
    assert.deepEqual(await plain(health), [200, 200, 200])
  })
}

const address = Object.values(networkInterfaces())
  .flatMap((one) => one ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address
const reachable = { skip: address ? false : 'this machine has no address but loopback' }

test(
  'from another address, a controller serves only health pages, and a speaker only its plain port',
  reachable,
  async () => {
    await using controller = await open('controller')
    assert.deepEqual(await plain(controller.ports.health, address), [403, 403, 200])
    assert.deepEqual(await plain(controller.ports.plain, address), [0, 0, 0])
    await using speaker = await open('speaker', address)
    assert.deepEqual(await plain(speaker.ports.health, address), [0, 0, 0])
    assert.deepEqual(await plain(speaker.ports.plain, address), [200, 404, 200])
  },
)

for (const [flag, message] of [
  ['--tls-min-version=1.2', /--tls-min-version/],
  ['--tls-cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA', /--tls-cipher-suites/],
  ['--tls-curve-preferences=x', /--tls-curve-preferences/],
] as const) {
  test(`${flag} is rejected`, () => {
    assert.throws(() => tlsOf(onlyFlags(FLAGS, [flag], {})), {
      name: UsageError.name,
      message,
    })
  })
}

const PAGES: ComponentPages = {
  metrics: { contentType: 'text/x-metrics', text: async () => 'a 1\n' },
  unready: () => undefined,
  plan: () => '{"a":1}',
}

async function get(path: string, pages: Partial<ComponentPages> = {}) {
  const route = componentRoutes({ ...PAGES, ...pages }).get(path)
  assert.ok(route && 'answer' in route, path)
  return await route.answer(new URLSearchParams())
}

test('each page has its text and its content type', async () => {
  assert.deepEqual(await get('/metrics'), { type: 'text/x-metrics', text: 'a 1\n' })
  assert.deepEqual(await get('/plan.json'), { type: 'application/json', text: '{"a":1}' })
  assert.deepEqual(await get('/healthz'), { text: 'ok\n' })
  assert.deepEqual(await get('/readyz'), { text: 'ok\n' })
})

test('/readyz says why the component is not ready, while /healthz still succeeds', async () => {
  const pages = { unready: () => 'no pass yet', plan: () => undefined }
  assert.deepEqual(await get('/readyz', pages), { status: 503, text: 'no pass yet\n' })
  assert.deepEqual(await get('/plan.json', pages), { status: 503, text: 'there is no plan yet\n' })
  assert.deepEqual(await get('/healthz', pages), { text: 'ok\n' })
})

test('no port tells a client without a token a name, but the local one', async () => {
  const routes = componentRoutes({
    ...PAGES,
    metrics: { contentType: 'text/plain', text: async () => 'a{service="payroll"} 1\n' },
    unready: () => 'waiting for payroll',
    aliasKey: () => 'key',
  })
  await using opened = await open('speaker', '', routes)
  const tells = async (name: keyof typeof opened.ports, path: string, token?: string) => {
    const headers = token ? { authorization: `Bearer ${token}` } : {}
    const at = { host: '127.0.0.1', port: opened.ports[name], path, headers, agent: false }
    const sent = name === 'https' ? request({ ...at, rejectUnauthorized: false }) : requestPlain(at)
    const [response] = await once(sent.end(), 'response')
    return (await text(response)).includes('payroll')
  }
  for (const path of ['/metrics', '/readyz']) {
    const told = [
      await tells('plain', path),
      await tells('https', path),
      await tells('health', path),
    ]
    assert.deepEqual(told, [false, false, true], path)
  }
  assert.ok(await tells('https', '/metrics', 'yes'))
})

test('only the health pages need no token', () => {
  const open = [...componentRoutes(PAGES)].filter(([, { isOpen }]) => isOpen).map(([path]) => path)
  assert.deepEqual(open, ['/healthz', '/readyz'])
})
