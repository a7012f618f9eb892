// Runs several controllers as processes at a real API server. One leads and allocates addresses, and all serve the
// webhook. When the leader ends, or is killed while it handles many Services, every Service keeps its own address.

import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { CALLS_LOCALHOST, Controllers } from './support/controllers.ts'
import { skipWithoutKube } from './support/programs.ts'

const ROOT = join(import.meta.dirname, '../..')
const SERVICES = 500
/** A stand-by that has just started takes over 15 s after the last renewal of the Lease. */
const TAKEOVER_MS = 60_000

const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [192.0.2.0/24, 198.51.100.0/22] }
`
const servicesFrom = (first: number, count: number): string =>
  Array.from({ length: count }, (_, at) => serviceText(`web-${first + at}`)).join('---\n')

const serviceText = (name: string) => `
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`

suite('two controllers', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let controllers: Controllers
  const webhookPorts = new Map<string, number>()

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.dir, flags: CALLS_LOCALHOST })
    await server.installCrds()
    await server.kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    for (const file of ['certificate', 'service', 'validation']) {
      await server.kubectl('apply', '-f', join(ROOT, `manifests/webhook/${file}.yaml`))
    }
    await server.apply(POOL)
    controllers = new Controllers(server)
    for (const name of ['one', 'two']) webhookPorts.set(name, await controllers.start(name))
  })
  after(async () => {
    await controllers?.[Symbol.asyncDispose]()
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const get = async (...args: string[]) => (await server.kubectl('get', ...args)).trim()
  const leader = () => controllers.leader()
  const addresses = async (): Promise<string[]> => {
    const ip = 'jsonpath={range .items[*]}{.status.loadBalancer.ingress[0].ip}{"\\n"}{end}'
    return (await get('services', '-n', 'default', '-o', ip)).split('\n').filter(Boolean)
  }
  /** Name of the Service → its address, at present. */
  const addressByService = async (): Promise<Map<string, string>> => {
    const ip = '{.metadata.name} {.status.loadBalancer.ingress[*].ip}{"\\n"}'
    const lines = await get(
      'services',
      '-n',
      'default',
      '-o',
      `jsonpath={range .items[*]}${ip}{end}`,
    )
    const pairs = lines.split('\n').map((line) => line.split(' ') as [string, string])
    return new Map(pairs.filter(([, address]) => address))
  }
  /** Checks that Services kept the addresses that they had, and that no two Services have the same one. */
  async function assertKept(before: ReadonlyMap<string, string>): Promise<void> {
    const now = await addressByService()
    for (const [name, address] of before) assert.equal(now.get(name), address, name)
    assert.equal(new Set(now.values()).size, now.size, 'no two Services have the same address')
  }

  step(
    'one controller leads: it allocates addresses, counts the pool and writes events',
    async () => {
      await eventually(leader, TAKEOVER_MS)
      await server.apply(servicesFrom(0, 1))
      await eventually(async () => assert.deepEqual(await addresses(), ['192.0.2.0']))
      await eventually(async () => {
        const assigned = ['-o', 'jsonpath={.status.assignedIPv4} {.status.availableIPv4}']
        assert.equal(
          await get('ipaddresspool', 'pool', '-n', 'metallb-system', ...assigned),
          '1 1279',
        )
        const events = await get('events', '-n', 'default', '-o', 'jsonpath={.items[*].reason}')
        assert.match(events, /IPAllocated/)
      })
    },
  )

  step('the controller writes the CA of its webhook into the cluster', async () => {
    const bundle = '-o=jsonpath={..clientConfig.caBundle}'
    await eventually(async () => {
      const name = 'metallb-webhook-configuration'
      const bundles = (await get('validatingwebhookconfiguration', name, bundle)).split(' ')
      assert.equal(new Set(bundles).size, 1)
      assert.notEqual(bundles[0], '')
      assert.equal(await get('crd', 'bgppeers.metallb.io', bundle), bundles[0])
    }, TAKEOVER_MS)
  })

  step('the webhook names other objects only to an address that has created one', async () => {
    const port = webhookPorts.get(await leader())!
    await controllers.callAt(port)
    const poolOf = (name: string, range: string) => ({
      apiVersion: 'metallb.io/v1beta1',
      kind: 'IPAddressPool',
      metadata: { name, namespace: 'metallb-system' },
      spec: { addresses: [range], autoAssign: false },
    })
    const overlapping = poolOf('second', '203.0.113.0/25')
    await server.apply(JSON.stringify(poolOf('payroll', '203.0.113.0/24')))
    await eventually(() =>
      assert.rejects(
        server.apply(JSON.stringify(overlapping), '--dry-run=server'),
        /"203.0.113.0\/24" of pool "payroll"/,
      ),
    )
    const kind = { group: 'metallb.io', version: 'v1beta1', kind: 'IPAddressPool' }
    const object = { ...overlapping, metadata: { ...overlapping.metadata, uid: randomUUID() } }
    const request = { uid: '1', kind, namespace: 'metallb-system', operation: 'CREATE', object }
    const forged = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    const url = `https://127.0.0.1:${port}/validate-metallb-io-v1beta1-ipaddresspool`
    const asStranger = ['-sk', '--interface', '127.0.0.9', '--json', JSON.stringify(forged), url]
    const { response } = JSON.parse((await execa('curl', asStranger)).stdout)
    assert.match(response.status.message, /"203.0.113.0\/24" of pool "\*\*\*"/)
    assert.doesNotMatch(JSON.stringify(response), /payroll/)
    await server.kubectl('delete', '-n', 'metallb-system', 'ipaddresspool', 'payroll')
  })

  step('the stand-by rejects a mistyped range until the write confirms it', async () => {
    await controllers.callAt(webhookPorts.get((await leader()) === 'one' ? 'two' : 'one')!)
    const mistyped = POOL.replace('192.0.2.', '192.0.20.')
    const tryOut = (text: string) => server.apply(text, '--force-conflicts', '--dry-run=server')
    await eventually(() => assert.rejects(tryOut(mistyped), /lose an address: default\/web-0/))
    await tryOut(mistyped.replace('name: pool', 'name: pool, annotations: {ferrule.dev/change: a}'))
  })

  step(
    'when the leader ends normally, it releases the Lease at once, and all addresses stay',
    async () => {
      const before = await addressByService()
      const first = await leader()
      const ended = controllers.end(first, 'SIGTERM')
      await server.apply(servicesFrom(1, 1))
      await ended
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      await eventually(async () => {
        assert.equal((await addresses()).length, 2)
      }, TAKEOVER_MS)
      await assertKept(before)
    },
  )

  step(
    'a leader that was stopped and continues gives no address that the next leader has given',
    async () => {
      await controllers.start('four')
      const first = await leader()
      controllers.signal(first, 'SIGSTOP')
      await server.apply(servicesFrom(1000, 10))
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      const before = await addressByService()
      await server.apply(servicesFrom(1010, 10))
      controllers.signal(first, 'SIGCONT')
      await eventually(async () => assert.equal((await addresses()).length, 22), TAKEOVER_MS)
      await assertKept(before)
      const names = Array.from({ length: 20 }, (_, at) => `web-${1000 + at}`)
      await server.kubectl('delete', 'service', '-n', 'default', ...names)
      await controllers.end(first, 'SIGTERM')
    },
  )

  step(
    'when the leader is killed while Services are created, each Service gets its own address',
    async () => {
      await controllers.start('three')
      const first = await leader()
      await server.apply(servicesFrom(2, SERVICES / 2))
      const before = await eventually(async () => {
        const some = await addressByService()
        assert.ok(some.size > 2, 'the leader has handled some of the new Services')
        return some
      }, TAKEOVER_MS)
      const killed = controllers.end(first, 'SIGKILL')
      await server.apply(servicesFrom(2 + SERVICES / 2, SERVICES / 2))
      await killed
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      await eventually(async () => {
        assert.equal((await addresses()).length, SERVICES + 2)
      }, TAKEOVER_MS)
      await assertKept(before)
    },
  )
})
