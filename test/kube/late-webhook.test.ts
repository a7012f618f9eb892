// Drill: kube. An admission webhook of somebody else never answers for one Service. The controller's other writes
// must not wait for it, and the users of that Service must learn why it has no address.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { certificates } from '../support/api-server/fake-api-server.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { MAIN } from '../support/repository/program.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Takes every review and answers none. */
async function startSilentWebhook() {
  const { ca, cert, key } = certificates()
  const reviews = { count: 0, open: 0 }
  const server = createServer({ cert, key }, (request) => {
    reviews.count++
    reviews.open++
    request.socket.once('close', () => reviews.open--)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const configuration = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: silent }
webhooks:
  - name: silent.example.com
    clientConfig: { url: "https://localhost:${port}/", caBundle: ${btoa(ca)} }
    rules: [{ apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [services/status] }]
    objectSelector: { matchLabels: { reviewed: "yes" } }
    timeoutSeconds: 30
    sideEffects: None
    admissionReviewVersions: [v1]
`
  const close = async () => {
    server.closeAllConnections()
    server.close()
  }
  return { reviews, configuration, [Symbol.asyncDispose]: close }
}

const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [192.0.2.0/24] }
`
const service = (name: string, reviewed: string) => `
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default, labels: { reviewed: "${reviewed}" } }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`

suite('an admission webhook never answers for one Service', {
  skip: await skipWithoutKube(),
}, () => {
  test('another Service gets its address meanwhile, and an event names the cause', async () => {
    using folder = temporaryFolder()
    await using server = await startApiServer({ dir: folder.dir })
    await using webhook = await startSilentWebhook()
    const { reviews } = webhook
    const kubectl = (...args: string[]) => server.kubectl(...args)
    await server.installCrds()
    await kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    await server.apply([POOL, webhook.configuration, service('late', 'yes')].join('---\n'))
    const patch = ['--subresource=status', '--type=merge', '-p', '{"status":{"conditions":[]}}']
    await eventually(async () => {
      await kubectl('patch', 'service', 'late', '--request-timeout=1s', ...patch).catch(() => {})
      assert.ok(reviews.count > 0)
    })

    const flags = ['--port=0', '--health-probe-port=0', '--webhook-mode=disabled']
    const argv = [MAIN, 'controller', '--kubeconfig', server.kubeconfig, ...flags]
    const controller = spawn(process.execPath, argv, { cwd: ROOT, stdio: 'ignore' })
    const ended = once(controller, 'exit')
    const addressOf = (name: string) =>
      kubectl('get', 'service', name, '-o', 'jsonpath={.status.loadBalancer.ingress[*].ip}')
    try {
      let round = 0
      await eventually(async () => {
        assert.equal(reviews.open, 1)
        const { count } = reviews
        const name = `web-${round++}`
        await server.apply(service(name, 'no'))
        await eventually(async () => assert.notEqual(await addressOf(name), ''))
        assert.deepEqual(reviews, { count, open: 1 }, 'it had to wait for the review')
      })
      await eventually(async () => {
        const described = await kubectl('describe', 'service', 'late')
        assert.match(described, /Warning +StatusRejected .*(silent\.example\.com|webhook may hang)/)
      })
      assert.equal(await addressOf('late'), '')
    } finally {
      controller.kill('SIGTERM')
      await ended
    }
  })
})
