// Runs several controllers as processes at a real API server. One leads and allocates addresses, and all serve the
// webhook. When the leader ends, every Service keeps its address. controller-failures.test.ts stops and kills the leader.

import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { assertNoDeprecatedApi } from './suites/deprecated-apis.ts'
import { assertReplacesMetallb } from './suites/metallb-replacement.ts'
import type { ApiServer } from './support/api-server.ts'
import {
  addressByService,
  addressesIn,
  assertKept,
  installForControllers,
  POOL,
  servicesFrom,
  TAKEOVER_MS,
} from './support/controller-cluster.ts'
import { CALLS_LOCALHOST, Controllers } from './support/controllers.ts'
import { skipWithoutKube } from './support/programs.ts'
import { shareServer } from './support/shared-server.ts'

suite('two controllers', { skip: await skipWithoutKube() }, () => {
  const shared = shareServer({ flags: CALLS_LOCALHOST })
  let server: ApiServer
  let controllers: Controllers
  const webhookPorts = new Map<string, number>()

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(() => {
    server = shared().server
    controllers = new Controllers(server)
  })
  after(() => controllers?.[Symbol.asyncDispose]())

  const get = async (...args: string[]) => (await server.kubectl('get', ...args)).trim()
  const leader = () => controllers.leader()

  step('the API server accepts the replacement of each object of MetalLB', () =>
    assertReplacesMetallb(shared()),
  )

  step('both controllers become ready', async () => {
    await installForControllers(server)
    for (const name of ['one', 'two']) webhookPorts.set(name, await controllers.start(name))
  })

  step('no process and no command of Ferrule requests a deprecated API', () =>
    assertNoDeprecatedApi(shared()),
  )

  step(
    'one controller leads: it allocates addresses, counts the pool and writes events',
    async () => {
      await eventually(leader, TAKEOVER_MS)
      await server.apply(`${POOL}---${servicesFrom(0, 1)}`)
      await eventually(async () => assert.deepEqual(await addressesIn(shared()), ['192.0.2.0']))
      await eventually(async () => {
        const assigned = ['-o', 'jsonpath={.status.assignedIPv4} {.status.availableIPv4}']
        assert.equal(
          await get('ipaddresspool', 'pool', '-n', 'metallb-system', ...assigned),
          '1 1279',
        )
        const about = ['-n', 'default', '--field-selector=involvedObject.name=web-0']
        const events = await get('events', ...about, '-o', 'jsonpath={.items[*].reason}')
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
      const before = await addressByService(shared())
      const first = await leader()
      const ended = controllers.end(first, 'SIGTERM')
      await server.apply(servicesFrom(1, 1))
      await ended
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      await eventually(async () => {
        assert.equal((await addressesIn(shared())).length, 2)
      }, TAKEOVER_MS)
      await assertKept(shared(), before)
    },
  )
})
