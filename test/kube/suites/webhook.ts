// The controller's webhook with the permissions from manifests/, called by a real API server. When a user removes a
// part of its certificate, the controller restores it, and admission works again. One test covers the gossip key.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { openMemberlistSecret } from '../../../src/controller/memberlist-secret.ts'
import { WebhookRunner } from '../../../src/controller/webhook-runner.ts'
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { pathOf, RESOURCES } from '../../../src/kube/client/resources.ts'
import { openLog } from '../../../src/program/log.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { story } from '../../support/harness/story.ts'
import { configObjects } from '../../support/objects/build.ts'
import type { Access } from '../support/access.ts'
import {
  CONFIGURATION_PATH as CONFIGURATION,
  crdPath,
  create,
  type WebhookConfiguration,
} from '../support/admission.ts'
import type { ApiServer } from '../support/api-server.ts'
import type { SharedServer } from '../support/shared-server.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')
const NAMESPACE = 'metallb-system'
export const CONTROLLER = `system:serviceaccount:${NAMESPACE}:controller`
const PEERS = crdPath('bgppeers.metallb.io')
const secretPath = (name: string): string =>
  pathOf(RESOURCES.Secret, { namespace: NAMESPACE, name })
const SECRET = secretPath('metallb-webhook-cert')
const MEMBERLIST = secretPath('memberlist')
const DEPLOYMENT = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/controller`

interface StoredObject {
  readonly metadata: { readonly uid: string; readonly ownerReferences?: readonly { uid: string }[] }
  readonly data?: Readonly<Record<string, string>>
}

/** A CRD has one webhook in its spec, and a configuration has a list. */
interface WithWebhooks extends Partial<WebhookConfiguration> {
  readonly spec: {
    readonly conversion: { readonly webhook: WebhookConfiguration['webhooks'][number] }
  }
}

/** An object that only the webhook rejects. */
const BACKWARDS = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name: 'backwards', namespace: NAMESPACE },
  spec: { addresses: ['192.0.2.9-192.0.2.1'] },
}

export function webhookSuite(shared: () => SharedServer): void {
  const log: string[] = []
  let server: ApiServer
  let admin: Access
  let client: Client
  let runner: WebhookRunner

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = shared().server
    admin = await server.access()
    const port = await freePort()
    await callThisProcess(port)
    const { kubeconfig } = await server.access(CONTROLLER)
    client = openClient(await kubeconfigAccess(kubeconfig))
    runner = new WebhookRunner({
      client,
      settings: {
        namespace: NAMESPACE,
        secret: 'metallb-webhook-cert',
        dnsName: 'localhost',
        host: '',
        port,
        tls: { minVersion: 'TLSv1.3' },
      },
      admissionContext: () => ({ objects: configObjects([]) }),
      log: openLog('info', { write: (line) => log.push(line) }),
    })
  })
  after(async () => {
    await runner?.[Symbol.asyncDispose]()
    client?.[Symbol.dispose]()
  })

  /** Makes the API server call the webhook by an address of this machine, because no Pod backs its Service. */
  async function callThisProcess(port: number): Promise<void> {
    const at = `https://localhost:${port}`
    const { webhooks } = await get<WebhookConfiguration>(CONFIGURATION)
    const steps = webhooks.flatMap(({ clientConfig }, index) => {
      const value = { url: at + clientConfig.service!.path }
      return [
        { op: 'replace', path: `/webhooks/${index}/clientConfig`, value },
        // With `Ignore`, a test would not notice that the webhook does not answer.
        { op: 'replace', path: `/webhooks/${index}/failurePolicy`, value: 'Fail' },
      ]
    })
    await patch(CONFIGURATION, steps)
    const path = '/spec/conversion/webhook/clientConfig'
    await patch(PEERS, [{ op: 'replace', path, value: { url: `${at}/convert` } }])
  }

  const get = <T = StoredObject>(path: string) => shared().admin.request<T>({ path })
  const patch = (path: string, body: object[]) =>
    shared().admin.request({ method: 'PATCH', patch: 'json', path, body })
  const remove = (path: string) => shared().admin.request({ method: 'DELETE', path })
  /** The distinct bundles of all webhooks of the object. One that lacks its bundle adds an empty text. */
  async function bundlesOf(path: string): Promise<Set<string>> {
    const { spec, webhooks = [spec.conversion.webhook] } = await get<WithWebhooks>(path)
    return new Set(webhooks.map(({ clientConfig }) => clientConfig.caBundle ?? ''))
  }
  const caBundle = async () => (await get(SECRET)).data?.['ca.crt'] ?? ''
  const configurationVersion = async () =>
    (await get<WebhookConfiguration>(CONFIGURATION)).metadata.resourceVersion

  /** Checks that the API server calls the webhook and trusts its certificate. */
  const isCalled = async () => {
    const { status, message } = await create(admin, BACKWARDS)
    assert.match(message, /denied the request/)
    assert.equal(status, 403)
  }
  const ready = () => eventually(() => assert.equal(runner.unready(), undefined))

  step(
    'after the installation the webhook becomes ready, and the API server calls it',
    async () => {
      await ready()
      await eventually(isCalled)
      assert.doesNotMatch(log.join(''), /"level":"error"/)
    },
  )

  for (const [what, object, path] of [
    ['one webhook', CONFIGURATION, '/webhooks/1/clientConfig/caBundle'],
    ['a conversion', PEERS, '/spec/conversion/webhook/clientConfig/caBundle'],
  ] as const) {
    step(`a CA bundle that a user removes from ${what} is restored`, async () => {
      await patch(object, [{ op: 'remove', path }])
      await eventually(async () => {
        assert.deepEqual([...(await bundlesOf(object))], [await caBundle()])
      })
      await eventually(isCalled)
      await ready()
    })
  }

  step('a CA bundle that a user replaces is restored', async () => {
    const stranger = btoa(admin.authority)
    const path = '/webhooks/0/clientConfig/caBundle'
    await patch(CONFIGURATION, [{ op: 'add', path, value: stranger }])
    await eventually(async () => {
      assert.ok(!(await bundlesOf(CONFIGURATION)).has(stranger))
    })
    await ready()
  })

  step('applying the manifests again keeps the certificate and causes no write', async () => {
    const version = await configurationVersion()
    await server.kubectl(
      'apply',
      '--server-side',
      '-f',
      join(MANIFESTS, 'webhook/certificate.yaml'),
    )
    assert.notEqual(await caBundle(), '')
    assert.equal(await configurationVersion(), version)
  })

  for (const [what, act] of [
    ['emptied', () => patch(SECRET, [{ op: 'remove', path: '/data' }])],
    ['deleted', () => remove(SECRET)],
  ] as const) {
    step(
      `when the Secret is ${what}, the webhook gets a new CA and answers all the time`,
      async () => {
        const before = await caBundle()
        const changes = () => log.filter((line) => line.includes('with a new certificate')).length
        const changesBefore = changes()
        await act()
        await eventually(async () => {
          const now = await caBundle()
          assert.ok(now !== '' && now !== before)
        })
        // The API server must trust the webhook before and after the change to the new certificate.
        await eventually(async () => {
          await isCalled()
          assert.ok(changes() > changesBefore)
        })
        await isCalled()
        await ready()
      },
    )
  }

  step(
    'the gossip key belongs to the Deployment, and a deleted Secret gets the same key again',
    async () => {
      const made: string[] = []
      const errors: string[] = []
      await using _secret = openMemberlistSecret({
        client,
        fence: { leftMs: () => 1_000 },
        namespace: NAMESPACE,
        name: 'memberlist',
        deployment: 'controller',
        onMade: (how) => made.push(how),
        onError: ({ message }) => errors.push(message),
      })
      const key = async () => (await get(MEMBERLIST)).data!.secretkey!
      const first = await eventually(key)
      assert.match(atob(first), /^[A-Za-z0-9+/]{22}$/)
      const owners = (await get(MEMBERLIST)).metadata.ownerReferences?.map(({ uid }) => uid)
      assert.deepEqual(owners, [(await get(DEPLOYMENT)).metadata.uid])
      await eventually(() => assert.equal(made.length, 1))
      await remove(MEMBERLIST)
      assert.equal(await eventually(key), first)
      await eventually(() => assert.deepEqual(made, ['a new key', 'the key that stood there']))
      assert.deepEqual(errors, [])
    },
  )
}
