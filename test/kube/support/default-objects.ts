// The objects of an installation without settings, as a real API server has them. The tests of install.yaml, of the
// manifests and of the chart compare them before and after a step.
import { join } from 'node:path'
import type { KubernetesObject } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import { pathOf } from '../../../src/kube/client/resources.ts'
import { readBase } from '../../../src/operator/base.ts'
import { installKey, type KubeObject } from '../../../src/operator/kube-object.ts'
import { buildObjects } from '../../../src/operator/objects.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { SharedServer } from './shared-server.ts'

export const CHART = join(ROOT, 'charts/ferrule')
export const RELEASE = ['ferrule', '-n', 'metallb-system']
export const OBJECTS = buildObjects(readBase(), {})

export const asYaml = (objects: readonly KubeObject[]): string =>
  objects.map((one) => stringify(one, { aliasDuplicateObjects: false })).join('---\n')

/** Those of the objects that exist at present, with their versions and the owner of each field. */
export async function defaultObjectsIn({ admin }: SharedServer): Promise<KubernetesObject[]> {
  const read = (object: KubeObject) =>
    admin.request<KubernetesObject>({ path: pathTo(object) }).catch((error) => {
      if (isStatus(error, 404)) return undefined
      throw error
    })
  return (await Promise.all(OBJECTS.map(read))).filter((object) => object !== undefined)
}

/** The plurals of all these kinds are regular. */
const pathTo = ({ apiVersion, kind, metadata }: KubeObject): string =>
  pathOf({ apiVersion, plural: `${kind.toLowerCase()}s` }, metadata)

export const keysOf = (objects: readonly KubernetesObject[]): string[] =>
  objects.map((one) => `${one.kind}/${one.metadata!.name}`).toSorted()

export const versionsOf = (objects: readonly KubernetesObject[]): string[] =>
  objects.map((one) => `${one.kind}/${one.metadata!.name} ${one.metadata!.resourceVersion}`)

/** Writes the fields that the controller adds to installed objects. */
export async function writeAsController({ server, admin }: SharedServer): Promise<void> {
  const authority = btoa((await server.access()).authority)
  const query = { fieldManager: 'controller' }
  const pathOfKey = (key: string) => pathTo(OBJECTS.find((object) => installKey(object) === key)!)
  const peers = 'CustomResourceDefinition/bgppeers.metallb.io'
  const conversion = '/spec/conversion/webhook/clientConfig/caBundle'
  const webhooks = 'ValidatingWebhookConfiguration/metallb-webhook-configuration'
  for (const [key, field, value] of [
    ['Secret/metallb-webhook-cert', '/data', { 'tls.crt': btoa('made later') }],
    [webhooks, '/webhooks/0/clientConfig/caBundle', authority],
    [webhooks, '/webhooks/3/clientConfig/caBundle', authority],
    [peers, conversion, authority],
    ['CustomResourceDefinition/addresspools.metallb.io', conversion, authority],
  ] as const) {
    const body = [{ op: 'add', path: field, value }]
    await admin.request({ method: 'PATCH', patch: 'json', path: pathOfKey(key), query, body })
  }
  const body = { metadata: { annotations: { 'example.com/seen': 'yes' } } }
  await admin.request({ method: 'PATCH', patch: 'merge', path: pathOfKey(peers), query, body })
}
