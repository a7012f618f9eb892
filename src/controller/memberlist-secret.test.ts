import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { SIDE_BY_SIDE } from '../../test/support/harness/side-by-side.ts'
import { problemsOfController } from '../config/concerned.ts'
import { printProblem } from '../config/problem.ts'
import { openClient } from '../kube/client/client.ts'
import { openMemberlistSecret } from './memberlist-secret.ts'

const SECRETS = '/api/v1/namespaces/metallb-system/secrets'
const SECRET = `${SECRETS}/memberlist`
const DEPLOYMENTS = '/apis/apps/v1/namespaces/metallb-system/deployments'

const named = (kind: string, name: string, fields: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'metallb-system' },
  ...fields,
})

async function start({ deployment = 'controller', leads = true } = {}) {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const reports: string[] = []
  const fence = { leads, leftMs: () => (fence.leads ? 1000 : 0) }
  const open = () =>
    openMemberlistSecret({
      client,
      fence,
      namespace: 'metallb-system',
      name: 'memberlist',
      deployment,
      onMade: (how) => reports.push(how),
      onError: ({ message, cause }) =>
        reports.push(`${message}: ${(cause as Error)?.message ?? ''}`),
    })
  const key = () => (server.get(SECRET)?.data as { secretkey?: string } | undefined)?.secretkey
  const writes = () => server.asked.filter(({ method }) => method !== 'GET').length
  const close = async () => {
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { server, reports, fence, open, key, writes, [Symbol.asyncDispose]: close }
}

suite('the Secret for gossip', SIDE_BY_SIDE, () => {
  test('creates the Secret once, with the Deployment as owner and a key in MetalLB’s form', async () => {
    await using fake = await start()
    fake.server.put(DEPLOYMENTS, named('Deployment', 'controller'))
    await using _secret = fake.open()
    const text = atob(await eventually(() => fake.key() ?? assert.fail('not made')))
    assert.match(text, /^[A-Za-z0-9+/]{22}$/)
    const { ownerReferences } = fake.server.get(SECRET)!.metadata
    const { uid } = fake.server.get(`${DEPLOYMENTS}/controller`)!.metadata
    const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'controller', uid }
    assert.deepEqual(ownerReferences, [owner])
    await eventually(() => assert.deepEqual(fake.reports, ['a new key']))
    assert.ok(!JSON.stringify(fake.reports).includes(text))
  })

  test('does not change an existing Secret, also not one without a key', async () => {
    await using fake = await start()
    fake.server.put(SECRETS, named('Secret', 'memberlist'))
    await using _secret = fake.open()
    await eventually(() => assert.match(fake.reports.join(), /has no secretkey/))
    fake.server.put(SECRETS, named('Secret', 'memberlist', { data: { secretkey: 'a2V5' } }))
    assert.equal(fake.writes(), 0)
    assert.equal(fake.key(), 'a2V5')
  })

  test('restores a deleted Secret with the same key, which the speakers still use', async () => {
    await using fake = await start({ deployment: '' })
    await using _secret = fake.open()
    await eventually(() => assert.deepEqual(fake.reports, ['a new key']))
    const first = fake.key()
    await eventually(() => assert.ok(fake.server.watchCount > 0))
    fake.server.remove(SECRET)
    assert.equal(await eventually(() => fake.key() ?? assert.fail('not made again')), first)
    const changed = { data: { secretkey: 'b3RoZXI' } }
    fake.server.put(SECRETS, named('Secret', 'memberlist', changed))
    await using _other = fake.open()
    await eventually(() => assert.equal(fake.server.watchCount, 2))
    fake.server.remove(SECRET)
    assert.equal(await eventually(() => fake.key() ?? assert.fail('not made again')), 'b3RoZXI')
  })

  test('restores both keys when the Secret is deleted while its key is being changed', async () => {
    await using fake = await start({ deployment: '' })
    const data = {
      secretkey: 'bmV3',
      'secretkey-previous': 'b2xk',
      'secretkey-previous-until': 'MjEwMA==',
    }
    fake.server.put(SECRETS, named('Secret', 'memberlist', { data: { ...data, other: 'eA==' } }))
    await using _secret = fake.open()
    await eventually(() => assert.ok(fake.server.watchCount > 0))
    fake.server.remove(SECRET)
    await eventually(() => assert.deepEqual(fake.server.get(SECRET)?.data, data))
  })

  test('creates nothing before it leads', async () => {
    await using fake = await start({ deployment: '', leads: false })
    await using secret = fake.open()
    await eventually(() => assert.ok(fake.server.watchCount > 0))
    assert.equal(fake.writes(), 0)
    fake.fence.leads = true
    secret.look()
    await eventually(() => assert.ok(fake.key()))
  })

  test('two controllers that create it at once end with one key', async () => {
    await using fake = await start({ deployment: '' })
    await using _one = fake.open()
    await using _two = fake.open()
    await eventually(() => assert.ok(fake.key()))
    // Both controllers have looked for the Secret, and the API server has rejected the slower one because it exists.
    await eventually(() => assert.equal(fake.server.watchCount, 2))
    await eventually(() => assert.deepEqual(fake.reports, ['a new key']))
  })

  test('tries again after a rejection, and reports it once', async () => {
    await using fake = await start()
    let left = 3
    fake.server.intercept = ({ method }, response) => {
      if (method === 'GET' || left-- <= 0) return false
      reject(response, 403, 'Forbidden', 'no')
      return true
    }
    fake.server.put(DEPLOYMENTS, named('Deployment', 'controller'))
    await using _secret = fake.open()
    await eventually(() => assert.ok(fake.key()))
    await eventually(() => assert.equal(fake.reports.at(-1), 'a new key'))
    assert.equal(fake.reports.length, 2)
    assert.match(fake.reports[0]!, /cannot make Secret memberlist: .*403 Forbidden/)
  })

  test('has a problem for the controller while the Secret is missing and may not be created', async () => {
    await using fake = await start({ deployment: '' })
    fake.server.intercept = ({ method }, response) => {
      if (method !== 'GET') reject(response, 403, 'Forbidden', 'no')
      return method !== 'GET'
    }
    await using secret = fake.open()
    let reported: string[] = []
    secret.onChange(() => {
      reported = problemsOfController({ problems: secret.problems(), nodes: new Map() }).map(
        printProblem,
      )
    })
    await eventually(() =>
      assert.match(
        reported.join(),
        /^Secret metallb-system\/memberlist: .* may not create .*resourceNames/,
      ),
    )
    fake.server.put(SECRETS, named('Secret', 'memberlist', { data: { secretkey: 'a2V5' } }))
    await eventually(() => assert.deepEqual(reported, []))
  })

  test('creates nothing while the Deployment is being deleted', async () => {
    await using fake = await start()
    await using secret = fake.open()
    await eventually(() => assert.match(fake.reports.join(), /deployments\/controller: 404/))
    const going = named('Deployment', 'controller')
    const metadata = { ...going.metadata, deletionTimestamp: '2026-11-22T00:00:00Z' }
    fake.server.put(DEPLOYMENTS, { ...going, metadata })
    secret.look()
    const asked = () => fake.server.asked.filter(({ path }) => path.includes('/deployments/'))
    const before = asked().length
    await eventually(() => assert.ok(asked().length > before + 1, 'looked again'))
    assert.equal(fake.writes(), 0)
  })
})
