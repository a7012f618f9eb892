// Runs the controller against a fake API server, which calls the webhook as Kubernetes does: only while the
// controller's Pod is ready, and for a moment after the Pod was told to end.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { request } from 'node:https'
import { test } from 'node:test'
import { startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { MAIN } from '../../test/support/repository/program.ts'

const NAMESPACE = 'metallb-system'
const FAILURE = {
  kind: 'Status',
  status: 'Failure',
  code: 500,
  message:
    'conversion webhook for metallb.io/v1beta1, Kind=BGPPeer failed: no endpoints available for service "metallb-webhook-service"',
}

/** A timer that the signal starts fires only when standard input ends, however slow the machine is. */
const HOLD_TIMERS = `process.prependListener('SIGTERM', () => {
  const real = setTimeout
  globalThis.setTimeout = (fire) => process.stdin.once('end', fire).resume()
  setImmediate(() => { globalThis.setTimeout = real; console.log('signal seen') })
})`

/** Resolves with the status of the answer. */
async function convert(port: number): Promise<number> {
  const options = { host: '127.0.0.1', port, path: '/convert', method: 'POST', agent: false }
  const sent = request({ ...options, rejectUnauthorized: false })
  sent.end('{}')
  const [response] = await once(sent, 'response')
  response.resume()
  return response.statusCode
}

test('BGPPeers stored in an old version are read, and the webhook outlives the signal to end', async () => {
  await using server = await startFakeApiServer()
  const [health, webhook] = [await freePort(), await freePort()]
  const isReady = () =>
    fetch(`http://127.0.0.1:${health}/readyz`).then(
      ({ status }) => status === 200,
      () => false,
    )
  server.intercept = ({ method, path, query }, response) => {
    if (method !== 'GET' || !path.endsWith('/bgppeers') || query.has('watch')) return false
    void isReady().then((ready) => {
      response.writeHead(ready ? 200 : 500, { 'content-type': 'application/json' })
      const list = { kind: 'List', metadata: { resourceVersion: '100' }, items: [] }
      response.end(JSON.stringify(ready ? list : FAILURE))
    })
    return true
  }
  using folder = temporaryFolder({
    kubeconfig: JSON.stringify({
      'current-context': 'a',
      clusters: [{ name: 'a', cluster: { server: server.url } }],
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      users: [{ name: 'a', user: { token: 'a' } }],
    }),
  })
  const flags = [
    `--kubeconfig=${folder.path('kubeconfig')}`,
    `--namespace=${NAMESPACE}`,
    `--health-probe-port=${health}`,
    `--webhook-port=${webhook}`,
    '--port=0',
    '--metrics-plain-port=0',
    '--log-level=none',
  ]
  const preload = `--import=data:text/javascript,${encodeURIComponent(HOLD_TIMERS)}`
  const controller = spawn(process.execPath, [preload, MAIN, 'controller', ...flags])
  const ended = once(controller, 'exit')
  try {
    await eventually(async () => {
      const answer = await fetch(`http://127.0.0.1:${health}/plan.json`)
      assert.equal(answer.status, 200, await answer.text())
    })
    controller.kill('SIGTERM')
    await once(controller.stdout, 'data')
    // A controller that ends at once can still answer the first request.
    for (let count = 0; count < 4; count++) assert.equal(await convert(webhook), 400)
    controller.stdin.end()
    assert.deepEqual(await ended, [0, null])
  } finally {
    controller.kill('SIGKILL')
  }
})
