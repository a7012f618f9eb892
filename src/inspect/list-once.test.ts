import assert from 'node:assert/strict'
import type { ServerResponse } from 'node:http'
import { suite, test } from 'node:test'
import {
  type Asked,
  type FakeApiServer,
  type FakeObject,
  reject,
  startFakeApiServer,
} from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { SIDE_BY_SIDE } from '../../test/support/harness/side-by-side.ts'
import { NAMESPACE } from '../../test/support/objects/build.ts'
import { openClient } from '../kube/client/client.ts'
import { kindsOf, pathOf, RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import { type ClusterListing, type ListOptions, listOnce } from './list-once.ts'

const LB = { spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'], ports: [{ port: 80 }] } }

function put(server: FakeApiServer, kind: ServedKind, name: string, namespace?: string): void {
  const { apiVersion } = RESOURCES[kind]
  const metadata = { name, ...(namespace ? { namespace } : {}) }
  const body = kind === 'Service' ? LB : { spec: { addresses: ['192.0.2.0/24'] } }
  server.put(pathOf(RESOURCES[kind], { namespace }), {
    apiVersion,
    kind,
    metadata,
    ...body,
  } as FakeObject)
}

async function list(
  server: FakeApiServer,
  options: Partial<ListOptions> = {},
): Promise<ClusterListing> {
  using client = openClient(openAccess(server.url))
  const { signal } = new AbortController()
  const kinds = kindsOf('speaker')
  return await listOnce({ client, namespace: NAMESPACE, kinds, signal, ...options })
}

const names = ({ changes }: ClusterListing): string[] =>
  changes.map(({ ref }) => `${ref.kind} ${ref.namespace}/${ref.name}`).sort()
const unread = ({ unread }: ClusterListing): string[] =>
  unread.map(({ kind, status, readIn }) => [kind, status, readIn ?? ''].join(' ').trim()).sort()

/** Rejects the requests that the predicate selects, at most `left` times. */
function rejecting(
  server: FakeApiServer,
  [code, reason]: readonly [number, string],
  names: (asked: Asked) => boolean,
  left = Number.POSITIVE_INFINITY,
): void {
  server.intercept = (asked: Asked, response: ServerResponse) => {
    if (!names(asked) || left-- <= 0) return false
    reject(response, code, reason, 'says the server')
    return true
  }
}

const FORBIDDEN = [403, 'Forbidden'] as const

suite('listing the objects of a cluster once', SIDE_BY_SIDE, () => {
  test('reads every kind, and watches nothing', async () => {
    await using server = await startFakeApiServer()
    for (const name of ['a', 'b', 'c']) put(server, 'IPAddressPool', name, NAMESPACE)
    put(server, 'Service', 'web', 'default')
    const listed = await list(server)
    const pools = ['a', 'b', 'c'].map((name) => `IPAddressPool ${NAMESPACE}/${name}`)
    assert.deepEqual(names(listed), [...pools, 'Service default/web'])
    assert.deepEqual(unread(listed), [])
    assert.ok(server.asked.every(({ method, query }) => method === 'GET' && !query.has('watch')))
  })

  test('reads only the requested kinds', async () => {
    await using server = await startFakeApiServer()
    await list(server, { kinds: ['Service', 'Node'] })
    const asked = server.asked.map(({ path }) => path).sort()
    assert.deepEqual(asked, ['/api/v1/nodes', '/api/v1/services'])
  })

  test('names a kind that may not be read, and reads the rest', async () => {
    await using server = await startFakeApiServer()
    put(server, 'Service', 'web', 'default')
    rejecting(server, FORBIDDEN, ({ path }) => path.endsWith('/secrets'))
    const listed = await list(server)
    assert.deepEqual(names(listed), ['Service default/web'])
    assert.deepEqual(unread(listed), ['Secret 403'])
    assert.match(listed.unread[0]!.message, /GET .*\/secrets: 403 Forbidden: says the server/)
  })

  test('names the namespace of FRRConfigurations when only that may not be read', async () => {
    await using server = await startFakeApiServer()
    const [own, other] = [NAMESPACE, 'frr-k8s-system']
    put(server, 'Secret', 'tor', own)
    rejecting(server, FORBIDDEN, ({ path }) => path.includes(other))
    const listed = await list(server, { frrk8sNamespace: other })
    assert.deepEqual(names(listed), [`Secret ${own}/tor`])
    assert.deepEqual(
      listed.unread.map(({ kind, namespace }) => `${kind} ${namespace}`),
      [`FRRConfiguration ${other}`, `Secret ${other}`, `FRRK8sConfiguration ${other}`],
    )
  })

  test('reads Services in one namespace when the user may not read all namespaces', async () => {
    await using server = await startFakeApiServer()
    put(server, 'Service', 'web', 'shop')
    put(server, 'Service', 'other', 'default')
    rejecting(server, FORBIDDEN, ({ path }) => path === '/api/v1/services')
    assert.deepEqual(unread(await list(server)), ['Service 403'])
    const listed = await list(server, { within: 'shop' })
    assert.deepEqual(names(listed), ['Service shop/web'])
    assert.deepEqual(unread(listed), ['Service 403 shop'])
  })

  test('names Services as unread when that namespace is forbidden too', async () => {
    await using server = await startFakeApiServer()
    rejecting(server, FORBIDDEN, ({ path }) => path.endsWith('/services'))
    assert.deepEqual(unread(await list(server, { within: 'shop' })), ['Service 403'])
  })

  test('names a kind that is not installed, except for the legacy AddressPool', async () => {
    await using server = await startFakeApiServer()
    rejecting(server, [404, 'NotFound'], ({ path }) => /addresspools|bgppeers/.test(path))
    assert.deepEqual(unread(await list(server)), ['BGPPeer 404', 'IPAddressPool 404'])
  })

  test('asks a busy server again', async () => {
    await using server = await startFakeApiServer()
    put(server, 'Service', 'web', 'default')
    rejecting(server, [503, 'ServiceUnavailable'], ({ path }) => path.endsWith('/services'), 1)
    assert.deepEqual(names(await list(server, { kinds: ['Service'] })), ['Service default/web'])
  })

  for (const [name, [code, reason], says] of [
    ['rejected credentials', [401, 'Unauthorized'], /rejects the credentials: GET .*401/],
    ['an unexpected error', [405, 'MethodNotAllowed'], /cannot read the cluster: GET .*405/],
    ['a server that stays busy', [503, 'Busy'], /cannot read the cluster: GET .*503/],
  ] as const) {
    test(`fails as a whole after ${name}`, async () => {
      await using server = await startFakeApiServer()
      rejecting(server, [code, reason], ({ path }) => path.endsWith('/nodes'))
      await assert.rejects(list(server), says)
    })
  }

  test('fails at once when the server cannot be reached', async () => {
    const server = await startFakeApiServer()
    await server.stop()
    await assert.rejects(list(server), /cannot read the cluster: GET .*ECONNREFUSED/)
  })

  test('stops when the caller aborts', async () => {
    await using server = await startFakeApiServer()
    const stop = new AbortController()
    server.intercept = () => {
      stop.abort(new Error('enough'))
      return true
    }
    await assert.rejects(list(server, { signal: stop.signal }), /enough/)
  })
})
