// Proves how a process takes, waits for and releases the Lease. With a folder there is no Lease, so component.test.ts
// does not cover this.
import assert from 'node:assert/strict'
import test from 'node:test'
import {
  type FakeApiServer,
  reply,
  startFakeApiServer,
} from '../../test/support/api-server/fake-api-server.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { Metrics } from '../metrics/record.ts'
import { sharedFlags } from '../program/component-flags.ts'
import { onlyFlags } from '../program/flags.ts'
import { openLog } from '../program/log.ts'
import type { ProcessComponent } from './component.ts'
import { openSource } from './object-source.ts'
import { runComponents } from './run.ts'

const LEASES = '/apis/coordination.k8s.io/v1/namespaces/metallb-system/leases'
const HELD = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  metadata: { name: 'controller', namespace: 'metallb-system' },
  spec: { holderIdentity: 'another', leaseDurationSeconds: 3600 },
}

const kubeconfig = (server: string) => `
apiVersion: v1
kind: Config
current-context: fake
clusters: [{ name: fake, cluster: { server: '${server}' } }]
users: [{ name: fake, user: {} }]
contexts: [{ name: fake, context: { cluster: fake, user: fake } }]
`

async function start(server: FakeApiServer, args: readonly string[], leads = true) {
  const folder = temporaryFolder({ kubeconfig: kubeconfig(server.url) })
  const given = ['--kubeconfig', folder.path('kubeconfig'), '--pod-name', 'we', '--port=0']
  const flags = onlyFlags(sharedFlags, [...given, ...args], {})
  const logged: string[] = []
  const log = openLog('info', { write: (line) => logged.push(JSON.parse(line).msg) })
  const stop = new AbortController()
  const { signal } = stop
  const opening = openSource({ flags, log, component: 'controller', signal, leads })
  const run = async (components: readonly ProcessComponent[]) => {
    await using opened = await opening
    const { source } = opened
    return await runComponents({ source, flags, log, metrics: new Metrics({}), components, signal })
  }
  return { stop, logged, opening, run, [Symbol.dispose]: () => folder[Symbol.dispose]() }
}

test('--once waits for the Lease and logs this, and a signal ends the wait', async () => {
  await using server = await startFakeApiServer()
  server.put(LEASES, HELD)
  using once = await start(server, ['--once'])
  let passes = 0
  const component = { name: 'one', pass: async () => void passes++, plan: () => undefined }
  const code = once.run([component])
  await eventually(() => assert.ok(server.asked.some(({ path }) => path.startsWith(LEASES))))
  assert.match(once.logged.join(), /waiting for the Lease metallb-system\/controller/)
  once.stop.abort()
  assert.equal(await code, 1)
  assert.equal(passes, 0)
  const lease = server.get(`${LEASES}/controller`)!.spec as { holderIdentity: string }
  assert.equal(lease.holderIdentity, 'another')
})

test('a signal also ends --once while the objects cannot be read', async () => {
  await using server = await startFakeApiServer()
  server.intercept = ({ path }) => path.endsWith('/services')
  using once = await start(server, ['--once'])
  const code = once.run([])
  await eventually(() => assert.match(once.logged.join(), /has the Lease/))
  await eventually(() => assert.ok(server.asked.some(({ path }) => path.endsWith('/services'))))
  once.stop.abort()
  assert.equal(await code, 1)
  assert.match(once.logged.join(), /stopped before the pass began/)
})

test('the leader tells every listener about changes, and releases the Lease at its end', async () => {
  await using server = await startFakeApiServer()
  using running = await start(server, [])
  const opened = await running.opening
  const { leadership } = opened
  const notified: string[] = []
  for (const name of ['a', 'b']) leadership.onChange(() => notified.push(name))
  await eventually(() => assert.ok(leadership.isLeading && leadership.leftMs() > 0))
  await opened[Symbol.asyncDispose]()
  assert.deepEqual(notified.slice(-2), ['a', 'b'])
  assert.deepEqual([leadership.isLeading, leadership.leftMs()], [false, 0])
  assert.equal(running.logged.at(-1), 'leading', 'a process that stops does not stand by')
})

test('a process that only serves webhooks does not use the Lease', async () => {
  await using server = await startFakeApiServer()
  using running = await start(server, [], false)
  const opened = await running.opening
  await opened.source.ready
  await opened[Symbol.asyncDispose]()
  assert.deepEqual(
    server.asked.filter(({ path }) => path.startsWith(LEASES)),
    [],
  )
})

test('--once fails when its controller does not lead at the end', async () => {
  await using server = await startFakeApiServer()
  using once = await start(server, ['--once'])
  const status = () => ({ kind: 'controller', isLeading: false }) as const
  const component = { name: 'controller', pass: async () => {}, plan: () => undefined, status }
  assert.equal(await once.run([component]), 1)
  assert.ok(once.logged.includes('the pass failed'))
})

test('a controller with the Lease leads only when it has listed the Services again', async () => {
  await using server = await startFakeApiServer()
  server.put(LEASES, HELD)
  using started = await start(server, [])
  await using opened = await started.opening
  await opened.source.ready
  const asked = Promise.withResolvers<() => void>()
  server.intercept = (request, response) => {
    if (request.path !== '/api/v1/services' || request.query.has('watch')) return false
    asked.resolve(() => reply(response, ...server.answer(request)))
    return true
  }
  server.put(LEASES, { ...HELD, spec: { holderIdentity: '' } })
  const answer = await asked.promise
  assert.deepEqual([opened.leadership.leftMs() > 0, opened.leadership.isLeading], [true, false])
  const led = new Promise<void>((resolve) => opened.leadership.onChange(resolve))
  answer()
  await led
  assert.ok(opened.leadership.isLeading)
})
