import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import {
  type FakeApiServer,
  reject,
  startFakeApiServer,
} from '../../../test/support/api-server/fake-api-server.ts'
import { type FakeCluster, fakeCluster } from '../../../test/support/api-server/fake-cluster.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import type { Labels } from '../../api/fields/selector.ts'
import { shortLabel } from '../../api/short-name.ts'
import { openClient } from '../client/client.ts'
import { isRival } from '../source.ts'
import { listReports, watchHolders } from './layer2-holders.ts'

const STATUSES = '/apis/metallb.io/v1beta1/namespaces/ours/servicel2statuses'

function statusOf(name: string, service: string, node: string) {
  const [namespace, of] = service.split('/')
  const labels = {
    'metallb.io/node': node,
    'metallb.io/service-name': of,
    'metallb.io/service-namespace': namespace,
  }
  const apiVersion = 'metallb.io/v1beta1'
  const metadata = { name, namespace: 'ours', labels }
  return { apiVersion, kind: 'ServiceL2Status', metadata }
}

/** The oldest claim comes first. */
const print = (nodes: ReadonlyMap<string, { since: number }>) =>
  [...nodes]
    .sort(([, a], [, b]) => a.since - b.since)
    .map(([node]) => node)
    .join(' ')

async function start(t: TestContext, prepare: (server: FakeApiServer) => void) {
  const server = await startFakeApiServer()
  t.after(() => server[Symbol.asyncDispose]())
  prepare(server)
  const client = openClient(openAccess(server.url))
  t.after(() => client[Symbol.dispose]())
  const rejected: string[] = []
  const onRejected = ({ message }: Error) => rejected.push(message)
  const watching = watchHolders({ client, namespace: 'ours', onRejected })
  t.after(() => watching[Symbol.asyncDispose]())
  let changes = 0
  watching.on('change', () => changes++)
  const known = () => {
    const holders = watching.known()
    return holders && [...holders].map(([of, nodes]) => `${of}: ${print(nodes)}`).sort()
  }
  const says = (...expected: string[]) => eventually(() => assert.deepEqual(known(), expected))
  return { server, watching, rejected, says, known, changes: () => changes }
}

test('the labels of the statuses say which node holds which Service', async (t) => {
  const at = await start(t, (server) => {
    server.put(STATUSES, statusOf('l2-2', 'shop/web', 'n2'))
    server.put(STATUSES, statusOf('l2-1', 'shop/web', 'n1'))
    server.put(STATUSES, statusOf('l2-3', 'shop/api', 'n1'))
    const { metadata, ...rest } = statusOf('l2-4', 'shop/db', 'n3')
    const status = { node: 'n3', serviceName: 'db', serviceNamespace: 'shop' }
    server.put(STATUSES, { ...rest, metadata: { ...metadata, labels: {} }, status })
    server.put(STATUSES, { ...rest, metadata: { ...metadata, name: 'l2-5', labels: {} } })
  })
  assert.equal(at.watching.known(), undefined, 'unknown before the first list is complete')
  await at.says('shop/api: n1', 'shop/db: n3', 'shop/web: n2 n1')
  assert.equal(at.changes(), 1)
})

test('changes are reported, and do not alter a result that was returned earlier', async (t) => {
  const at = await start(t, (server) => server.put(STATUSES, statusOf('l2-1', 'shop/web', 'n1')))
  await at.says('shop/web: n1')
  const before = at.watching.known()
  at.server.put(STATUSES, { ...statusOf('l2-1', 'shop/web', 'n1'), status: { node: 'n1' } })
  at.server.put(STATUSES, statusOf('l2-2', 'shop/api', 'n2'))
  await at.says('shop/api: n2', 'shop/web: n1')
  assert.equal(before!.size, 1, 'the earlier result is unchanged')
  at.server.remove(`${STATUSES}/l2-1`)
  await at.says('shop/api: n2')
})

test('an empty list is a result', async (t) => {
  const at = await start(t, () => {})
  await at.says()
})

test('refresh finds changes that a dead connection did not deliver', async (t) => {
  const at = await start(t, (server) => {
    server.put(STATUSES, statusOf('l2-1', 'shop/web', 'n1'))
    server.put(STATUSES, statusOf('l2-2', 'shop/api', 'n1'))
    // A watch that never delivers anything, like one whose network has failed.
    server.intercept = ({ query }, response) => {
      if (query.get('watch') === null) return false
      response.writeHead(200).flushHeaders()
      return true
    }
  })
  await at.says('shop/api: n1', 'shop/web: n1')
  await eventually(() => assert.equal(watchesOf(at.server), 1))
  at.server.put(STATUSES, statusOf('l2-3', 'shop/web', 'n2'))
  at.server.remove(`${STATUSES}/l2-1`)
  at.watching.refresh()
  await at.says('shop/api: n1', 'shop/web: n2')
})

const watchesOf = ({ asked }: FakeApiServer) =>
  asked.filter(({ query }) => query.get('watch') !== null).length

test('a missing permission is reported once, and the holders stay unknown', async (t) => {
  const at = await start(t, (server) => {
    server.intercept = (_, response) => {
      reject(response, 403, 'Forbidden', 'not yours')
      return true
    }
  })
  await eventually(() => assert.ok(at.server.asked.length > 1))
  assert.equal(at.rejected.length, 1)
  assert.equal(at.known(), undefined)
})

test('without the kind there are no holders, until it is installed', async (t) => {
  const at = await start(t, (server) => {
    server.put(STATUSES, statusOf('l2-1', 'shop/web', 'n1'))
    server.intercept = (_, response) => {
      reject(response, 404, 'NotFound', 'no such kind')
      return true
    }
  })
  await at.says()
  assert.equal(at.rejected.length, 1)
  at.server.intercept = () => false
  await at.says('shop/web: n1')
})

test('listing once returns every page, or undefined where the kind may not be read', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  for (let at = 0; at < 501; at++) {
    server.put(STATUSES, statusOf(`l2-${at}`, `shop/web-${at}`, 'n1'))
  }
  const { signal } = new AbortController()
  const look = () => listReports({ client, namespace: 'ours', kind: 'ServiceL2Status', signal })
  assert.equal((await look())?.length, 501)
  for (const [code, reason] of [
    [403, 'Forbidden'],
    [404, 'NotFound'],
  ] as const) {
    server.intercept = (_, response) => {
      reject(response, code, reason, 'no')
      return true
    }
    assert.equal(await look(), undefined)
  }
  server.intercept = (_, response) => {
    reject(response, 500, 'InternalError', 'oh')
    return true
  }
  await assert.rejects(look(), /500|oh/)
})

const labelsOf = (node: string, service: string) => ({
  'metallb.io/node': node,
  'metallb.io/service-namespace': 'shop',
  'metallb.io/service-name': service,
})
const TAKEOVER = { node: 'n1', services: new Set(['shop/web']) }

for (const [name, labels, expected] of [
  ['another node and a Service that this node took over', labelsOf('n2', 'web'), true],
  ['this node', labelsOf('n1', 'web'), false],
  ['another node and another Service', labelsOf('n2', 'api'), false],
  ['nothing', {}, false],
] as [string, Labels, boolean][]) {
  test(`a status whose labels name ${name} is ${expected ? 'a' : 'no'} rival`, () =>
    assert.equal(isRival(labels, TAKEOVER), expected))
}

const putStatuses = ({ put }: Omit<FakeCluster, 'cluster'>) => {
  for (const [node, service] of [
    ['n1', 'web'],
    ['n2', 'web'],
    ['n3', 'web'],
    ['n2', 'api'],
  ] as const) {
    put('ServiceL2Status', `${node}-${service}`, {}, { labels: labelsOf(node, service) })
  }
}

test('removes the statuses of other nodes about the Services that this node took over', async () => {
  await using fake = await fakeCluster({ component: 'speaker' }, putStatuses)
  await fake.cluster.writes.removeRivals('ServiceL2Status', TAKEOVER)
  const deleted = fake.server.asked.filter(({ method }) => method === 'DELETE')
  const names = deleted.map(({ path }) => path.slice(path.lastIndexOf('/') + 1))
  assert.deepEqual(names.sort(), ['n2-web', 'n3-web'])
  const [list] = fake.server.asked.filter(({ path }) => path.endsWith('/servicel2statuses'))
  const selector = 'metallb.io/node!=n1,metallb.io/service-name in (web)'
  assert.equal(list?.query.get('labelSelector'), selector, 'reads no other statuses')
})

test('a node with a long name does not take its own status for a rival', async () => {
  const node = 'n'.repeat(64)
  await using fake = await fakeCluster({ component: 'speaker' }, ({ put }) => {
    put('ServiceL2Status', 'own', {}, { labels: labelsOf(shortLabel(node), 'web') })
    put('ServiceL2Status', 'rival', {}, { labels: labelsOf('n2', 'web') })
  })
  assert.equal(isRival(labelsOf(shortLabel(node), 'web'), { ...TAKEOVER, node }), false)
  await fake.cluster.writes.removeRivals('ServiceL2Status', { ...TAKEOVER, node })
  const isLeft = (name: string) => fake.server.get(fake.path('ServiceL2Status', name)) !== undefined
  assert.deepEqual(['own', 'rival'].map(isLeft), [true, false])
})

test('a rival that is already deleted is no failure; a missing permission is one', async () => {
  let status = 404
  await using fake = await fakeCluster({ component: 'speaker' }, (base) => {
    putStatuses(base)
    base.server.intercept = ({ method }, response) => {
      if (method !== 'DELETE') return false
      reject(response, status, status === 404 ? 'NotFound' : 'Forbidden', 'no')
      return true
    }
  })
  await fake.cluster.writes.removeRivals('ServiceL2Status', TAKEOVER)
  status = 403
  await assert.rejects(
    fake.cluster.writes.removeRivals('ServiceL2Status', TAKEOVER),
    /writes failed/,
  )
})
