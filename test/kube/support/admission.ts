// Ferrule's webhooks in front of a real API server. They are registered as in the manifests, but with an address
// of this machine, and their certificate is created, stored and published through the API.

import { readFile } from 'node:fs/promises'
import { request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { parse, stringify } from 'yaml'
import {
  getSecret,
  patchWhereNeeded,
  saveSecret,
} from '../../../src/controller/certificate-store.ts'
import type { Client } from '../../../src/kube/client/client.ts'
import { configurationBundles, definitionBundles } from '../../../src/webhook/ca-bundle.ts'
import {
  type CertificateStore,
  ensureCertificate,
  renewCertificates,
} from '../../../src/webhook/certs.ts'
import { convert } from '../../../src/webhook/convert.ts'
import { type AdmissionContext, reviewWrite } from '../../../src/webhook/review.ts'
import { openWebhook, type Webhook } from '../../../src/webhook/server.ts'
import type { Login } from './access.ts'
import { APPLY, type ApiServer } from './api-server.ts'
import type { SharedServer } from './shared-server.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')
const NAMESPACE = 'metallb-system'
export const CONFIGURATION = 'metallb-webhook-configuration'
export const CONFIGURATION_PATH = `/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/${CONFIGURATION}`
export const crdPath = (name: string): string =>
  `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`
const NO_CERTIFICATE = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const CONVERTED = ['bgppeers.metallb.io', 'addresspools.metallb.io']
/** The API server calls the webhook by this name. */
export const DNS_NAME = 'localhost'

export interface WebhookConfiguration {
  readonly metadata: { readonly resourceVersion: string }
  readonly webhooks: readonly {
    readonly clientConfig: {
      readonly caBundle?: string
      readonly service?: { readonly path: string }
    }
  }[]
}

export interface Admission extends AsyncDisposable {
  readonly store: CertificateStore
  readonly webhook: Webhook
}

/**
 * The server must have the CRDs and the namespace. `readWorld` returns the objects in the cluster, for each review.
 * `failures` collects the webhook's errors.
 */
export async function openAdmission(
  { server, admin }: SharedServer,
  readWorld: () => AdmissionContext,
  failures: unknown[],
): Promise<Admission> {
  await server.kubectl(...APPLY, '-f', join(MANIFESTS, 'webhook/certificate.yaml'))
  // The port is known only when the webhook listens, and it cannot listen without a certificate.
  const first = renewCertificates(Date.now(), NO_CERTIFICATE, DNS_NAME)
  const webhook = await openWebhook(
    {
      host: '127.0.0.1',
      port: 0,
      tls: { minVersion: 'TLSv1.3' },
      certificate: {
        certificate: first['tls.crt'],
        key: first['tls.key'],
        caBundle: first['ca.crt'],
      },
    },
    {
      review: ({ body }) => reviewWrite(body, readWorld()),
      convert,
      onError: (error) => failures.push(error),
    },
  )
  await register(server, webhook.port)
  const store = storeIn(admin)
  webhook.use(await ensureCertificate(store, { now: Date.now(), dnsName: DNS_NAME }))
  return { store, webhook, [Symbol.asyncDispose]: () => webhook[Symbol.asyncDispose]() }
}

async function register(server: ApiServer, port: number): Promise<void> {
  const at = `https://${DNS_NAME}:${port}`
  const configuration = parse(await readFile(join(MANIFESTS, 'webhook/validation.yaml'), 'utf8'))
  for (const webhook of configuration.webhooks) {
    webhook.clientConfig = { url: at + webhook.clientConfig.service.path }
    // With `Ignore`, a test would not notice that the webhook does not answer.
    webhook.failurePolicy = 'Fail'
  }
  await server.apply(stringify(configuration))
  const clientConfig = { service: null, url: `${at}/convert` }
  const patch = JSON.stringify({ spec: { conversion: { webhook: { clientConfig } } } })
  for (const name of CONVERTED) {
    await server.kubectl('patch', 'crd', name, '--type=merge', '-p', patch)
  }
}

function storeIn(client: Client): CertificateStore {
  const place = { namespace: NAMESPACE, name: 'metallb-webhook-cert' }
  return {
    readSecret: async () => {
      const { data, resourceVersion } = (await getSecret(client, place))!
      return { data: { ...NO_CERTIFICATE, ...data }, resourceVersion: resourceVersion! }
    },
    writeSecret: ({ data, resourceVersion }) =>
      saveSecret(client, place, { data: { ...data }, resourceVersion }),
    patchCaBundle: async (wanted) => {
      await patchWhereNeeded(client, CONFIGURATION_PATH, (object) =>
        configurationBundles.patch(object, wanted),
      )
      for (const name of CONVERTED) {
        await patchWhereNeeded(client, crdPath(name), (crd) => definitionBundles.patch(crd, wanted))
      }
    },
  }
}

export interface WriteReply {
  readonly status: number
  readonly message: string
  readonly warnings: readonly string[]
}

const PLURALS: Readonly<Record<string, string>> = {
  IPAddressPool: 'ipaddresspools',
  AddressPool: 'addresspools',
  BGPPeer: 'bgppeers',
  BGPAdvertisement: 'bgpadvertisements',
  L2Advertisement: 'l2advertisements',
  Community: 'communities',
  BFDProfile: 'bfdprofiles',
  MetalLB: 'metallbs',
}

export interface WrittenObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name?: string; readonly namespace?: string }
}

/** Creates the object, or only tries to. The API server rejects unknown fields, as it does for kubectl. */
export async function create(
  login: Login,
  object: WrittenObject,
  how: 'for real' | 'dry run' = 'dry run',
): Promise<WriteReply> {
  const { url, authority, token } = login
  const namespace = object.metadata.namespace ?? NAMESPACE
  const path = `/apis/${object.apiVersion}/namespaces/${namespace}/${PLURALS[object.kind]}`
  const query = `fieldValidation=Strict${how === 'dry run' ? '&dryRun=All' : ''}`
  const { promise, resolve, reject } = Promise.withResolvers<WriteReply>()
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  const options = { method: 'POST', ca: authority, headers, agent: false }
  const sent = request(`${url}${path}?${query}`, options, (response) => {
    const warnings = [response.headers.warning ?? []].flat().flatMap(warningsIn)
    text(response).then((body) => {
      const message = JSON.parse(body).message ?? ''
      resolve({ status: response.statusCode ?? 0, message, warnings })
    }, reject)
  })
  sent.on('error', reject)
  sent.end(JSON.stringify(object))
  return promise
}

/** Reads `299 - "a \"quoted\" text"`. One header may hold several warnings. */
function warningsIn(header: string): string[] {
  return [...header.matchAll(/299 - ("(?:[^"\\]|\\.)*")/g)].map(([, text]) => JSON.parse(text!))
}
