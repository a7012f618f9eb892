// Runs the webhook beside a fake API server, and checks its objects, its certificate, its readiness and its log.
// In test/kube/suites/webhook.ts a real API server calls the webhook.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { suite, test } from 'node:test'
import { connect } from 'node:tls'
import {
  type FakeApiServer,
  reject,
  startFakeApiServer,
} from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { openClient } from '../kube/client/client.ts'
import { openLog } from '../program/log.ts'
import { vouchesFor } from '../webhook/ca-bundle.ts'
import { renewCertificates } from '../webhook/certs.ts'
import type { AdmissionContext } from '../webhook/review.ts'
import { WebhookRunner } from './webhook-runner.ts'

const SECRETS = '/api/v1/namespaces/ours/secrets'
const CONFIGURATIONS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const CONFIGURATION = `${CONFIGURATIONS}/metallb-webhook-configuration`
const DNS_NAME = 'hook.ours.svc'
const NOTHING = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }

const secret = (data: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'cert', namespace: 'ours' },
  data,
})
const configuration = (caBundle?: string, annotations: object = {}) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'metallb-webhook-configuration', annotations },
  webhooks: [{ name: 'a', clientConfig: caBundle === undefined ? {} : { caBundle } }],
})
const definition = (name: string) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name },
  spec: { conversion: { webhook: { clientConfig: {} } } },
})

interface Fields {
  readonly [field: string]: Fields
}
const decode = (text: unknown) => atob(String(text ?? ''))

async function start(prepare: (server: FakeApiServer) => void, certDir?: string) {
  const server = await startFakeApiServer()
  prepare(server)
  const client = openClient(openAccess(server.url))
  const logged: string[] = []
  const port = await freePort()
  const runner = new WebhookRunner({
    client,
    settings: {
      namespace: 'ours',
      secret: 'cert',
      dnsName: DNS_NAME,
      certDir,
      heardMs: 50,
      host: '127.0.0.1',
      port,
      tls: { minVersion: 'TLSv1.3' },
    },
    admissionContext: () => ({}) as AdmissionContext,
    log: openLog('info', { write: (line) => logged.push(line) }),
  })
  const stored = () => ((server.get(`${SECRETS}/cert`) as unknown as Fields)?.data ?? {}) as Fields
  const bundles = () => {
    const { webhooks } = server.get(CONFIGURATION) as unknown as { webhooks: Fields[] }
    const crd = server.get(`${DEFINITIONS}/bgppeers.metallb.io`) as unknown as Fields | undefined
    const withBundle = [webhooks[0], ...(crd ? [crd.spec!.conversion!.webhook] : [])]
    return withBundle.map((one) => decode(one!.clientConfig!.caBundle))
  }
  const served = async (): Promise<string> => {
    const socket = connect({ host: '127.0.0.1', port, servername: DNS_NAME, ca: bundles()[0] })
    await once(socket, 'secureConnect')
    const pem = socket.getPeerX509Certificate()!.toString()
    socket.destroy()
    return pem
  }
  const ready = () => eventually(() => assert.equal(runner.unready(), undefined))
  const end = async () => {
    await runner[Symbol.asyncDispose]()
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { server, runner, logged, stored, bundles, served, ready, [Symbol.asyncDispose]: end }
}

function install(server: FakeApiServer): void {
  server.put(SECRETS, secret())
  server.put(CONFIGURATIONS, configuration())
  server.put(DEFINITIONS, definition('bgppeers.metallb.io'))
  server.put(DEFINITIONS, definition('addresspools.metallb.io'))
}

suite('the webhook and its certificate', () => {
  test('a new installation gets its certificate and caBundles once, and then nothing more is written', async () => {
    await using fake = await start(install)
    assert.match(fake.runner.unready() ?? '', /no certificate yet/)
    await fake.ready()
    const certificate = await fake.served()
    assert.equal(decode(fake.stored()['tls.crt']), certificate)
    for (const bundle of fake.bundles()) assert.ok(vouchesFor(bundle, certificate))
    // Each write comes back as a watch event, which starts a check. None of these checks writes.
    await eventually(() => assert.equal(fake.server.watchCount, 4))
    const writes = () => fake.server.asked.filter(({ method }) => method === 'PATCH').length
    assert.equal(writes(), 4)
  })

  test('an object that may not be written does not keep the others from their caBundle', async () => {
    await using fake = await start((server) => {
      install(server)
      server.intercept = ({ method, path }, response) => {
        if (method !== 'PATCH' || path !== CONFIGURATION) return false
        reject(response, 403, 'Forbidden', 'a policy says no')
        return true
      }
    })
    await eventually(() => {
      const [rejected, crd] = fake.bundles()
      assert.deepEqual([rejected, crd !== ''], ['', true])
    })
  })

  test('the controller restores a caBundle that is emptied or replaced', async () => {
    await using fake = await start(install)
    await fake.ready()
    const [before] = fake.bundles()
    fake.server.put(CONFIGURATIONS, configuration())
    await eventually(() => assert.equal(fake.bundles()[0], before))
    fake.server.put(CONFIGURATIONS, configuration(btoa('-----BEGIN other-----')))
    await eventually(() => assert.equal(fake.bundles()[0], before))
    fake.server.put(DEFINITIONS, definition('bgppeers.metallb.io'))
    await eventually(() => assert.equal(fake.bundles()[1], before))
    await fake.ready()
  })

  test('while an object has another caBundle, the webhook is not ready and names the object', async () => {
    await using fake = await start(install)
    await fake.ready()
    fake.server.intercept = ({ method, path }, response) => {
      if (method !== 'PATCH' || path !== CONFIGURATION) return false
      response.destroy()
      return true
    }
    fake.server.put(CONFIGURATIONS, configuration())
    await eventually(() => {
      assert.match(
        fake.runner.unready() ?? '',
        /^metallb-webhook-configuration has a caBundle that does not match/,
      )
      assert.match(fake.logged.join(''), /cannot check the certificate of the webhook/)
    })
    fake.server.intercept = () => false
    await fake.ready()
    await eventually(() => assert.match(fake.logged.join(''), /the webhook works again/))
  })

  for (const [what, act] of [
    ['emptied', (server: FakeApiServer) => void server.put(SECRETS, secret())],
    ['deleted', (server: FakeApiServer) => server.remove(`${SECRETS}/cert`)],
  ] as const) {
    test(`after the Secret is ${what}, the webhook serves a certificate of a new authority that the caBundle verifies`, async () => {
      await using fake = await start(install)
      await fake.ready()
      const before = await fake.served()
      act(fake.server)
      await eventually(() => assert.match(decode(fake.stored()['tls.crt']), /CERTIFICATE/))
      const next = decode(fake.stored()['tls.crt'])
      assert.notEqual(next, before)
      await eventually(async () => {
        // `served` fails while the caBundle does not verify the served certificate.
        assert.equal(await fake.served(), next)
      })
      await fake.ready()
    })
  }

  test('the controller leaves an object to cert-manager, and writes the caBundle of the others', async () => {
    const annotations = { 'cert-manager.io/inject-ca-from': 'ours/cert' }
    await using fake = await start((server) => {
      install(server)
      server.put(CONFIGURATIONS, configuration(btoa('theirs'), annotations))
    })
    await eventually(() => assert.match(fake.bundles()[1]!, /CERTIFICATE/))
    await eventually(() =>
      assert.match(fake.runner.unready() ?? '', /caBundle that does not match/),
    )
    assert.equal(fake.bundles()[0], 'theirs')
  })

  test('after five corrections the controller waits before it restores a caBundle again, and names the other program', async () => {
    await using fake = await start(install)
    await fake.ready()
    const fieldsV1 = { 'f:webhooks': { 'k:{}': { 'f:clientConfig': { 'f:caBundle': {} } } } }
    const emptied = configuration()
    const metadata = { ...emptied.metadata, managedFields: [{ manager: 'argocd', fieldsV1 }] }
    await eventually(() => {
      if (fake.bundles()[0] !== '') fake.server.put(CONFIGURATIONS, { ...emptied, metadata })
      assert.match(
        fake.logged.join(''),
        /\\"argocd\\" keeps changing the caBundle of metallb-webhook-configuration; tell it/,
      )
    })
    const patches = () => fake.server.asked.filter((one) => one.method === 'PATCH')
    assert.equal(patches().filter(({ path }) => path === CONFIGURATION).length, 6)
    // Once the other program has stopped, the controller restores the caBundle.
    await fake.ready()
  })

  test('the webhook is ready without the CRDs', async () => {
    await using fake = await start((server) => {
      server.put(SECRETS, secret())
      server.put(CONFIGURATIONS, configuration())
    })
    await fake.ready()
  })
})

suite('--disable-cert-rotation', () => {
  const make = () => renewCertificates(Date.now(), NOTHING, DNS_NAME)
  const [one, two] = [make(), make()]
  const folderWith = ({ 'tls.crt': crt, 'tls.key': key }: typeof one) =>
    temporaryFolder({ 'tls.crt': crt, 'tls.key': key })

  test('the webhook serves the certificate of the files, follows their changes, and writes no object', async () => {
    using folder = folderWith(one)
    const both = btoa(one['ca.crt'] + two['ca.crt'])
    await using fake = await start((server) => {
      server.put(CONFIGURATIONS, configuration(both))
    }, folder.dir)
    await fake.ready()
    assert.equal(await fake.served(), one['tls.crt'])
    folder.write('tls.crt', two['tls.crt'])
    await eventually(() => assert.match(fake.logged.join(''), /are not a pair/))
    assert.equal(await fake.served(), one['tls.crt'])
    folder.write('tls.key', two['tls.key'])
    await eventually(async () => assert.equal(await fake.served(), two['tls.crt']))
    const changing = fake.server.asked.filter(({ method }) => method !== 'GET')
    assert.deepEqual(changing, [])
  })

  test('the webhook is not ready while a caBundle does not verify its certificate', async () => {
    using folder = folderWith(two)
    await using fake = await start((server) => {
      server.put(CONFIGURATIONS, configuration(btoa(one['ca.crt'])))
    }, folder.dir)
    await eventually(() =>
      assert.match(fake.runner.unready() ?? '', /caBundle that does not match/),
    )
    // Without a caBundle the API server trusts its own list of authorities, which Ferrule does not know.
    fake.server.put(CONFIGURATIONS, configuration())
    await fake.ready()
  })
})
