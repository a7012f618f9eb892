import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { V1RoleBinding } from '@kubernetes/client-node'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import {
  bundleSource,
  documentsIn,
  isCsv,
  manifestsOf,
  pushedAs,
  unpackBundle,
} from '../../test/support/olm-bundle.ts'
import { renderBundle, renderCatalog, renderSubscription } from './olm.ts'

const SOURCE = bundleSource()
const BUNDLE = renderBundle(SOURCE)
const CSV = manifestsOf(BUNDLE).find(isCsv)
const INSTALLED = unpackBundle(BUNDLE)
const reference = (repository: string, digit: string) =>
  `registry.example:5000/${repository}@sha256:${digit.repeat(64)}`

/** One line for each account, scope and rule. */
function permissionsOf(objects: readonly KubeObject[]): string[] {
  const bindings = objects.filter(({ kind }) => kind.endsWith('RoleBinding'))
  const lines = (bindings as unknown as V1RoleBinding[]).flatMap(({ roleRef, subjects = [] }) => {
    const role = objects.find((object) => installKey(object) === `${roleRef.kind}/${roleRef.name}`)
    return subjects.flatMap(({ namespace, name }) =>
      (role!.rules as object[]).map((rule) => JSON.stringify([namespace, name, role!.kind, rule])),
    )
  })
  return lines.sort()
}

test('the bundle gives each account the permissions of operator.yaml', () => {
  assert.ok(permissionsOf(SOURCE.objects).length > 40)
  assert.deepEqual(permissionsOf(INSTALLED), permissionsOf(SOURCE.objects))
})

test('the bundle has the CRDs and the Deployment of operator.yaml, and declares no webhook', () => {
  const specs = (objects: readonly KubeObject[]) =>
    new Map(objects.filter(({ spec }) => spec).map((object) => [installKey(object), object.spec]))
  assert.deepEqual(specs(INSTALLED), specs(SOURCE.objects))
  assert.equal(CSV.spec.webhookdefinitions, undefined)
})

test('the accounts of controller and speaker mount no token, so FRR gets none', () => {
  const accounts = INSTALLED.filter((object) => object.automountServiceAccountToken === false)
  assert.deepEqual(accounts.map(installKey), [
    'ServiceAccount/controller',
    'ServiceAccount/speaker',
  ])
})

test('the name of each file can be a key of a ConfigMap', () => {
  for (const path of Object.keys(BUNDLE.files)) assert.match(path, /^\w+\/[\w.-]+$/)
})

test('the Subscription leads to the bundle, which replaces earlier versions and lists all images', () => {
  const catalog = renderCatalog(SOURCE, pushedAs('bundle', 'c'))
  const [[path, text]] = Object.entries(catalog.files) as [[string, string]]
  const [offer, channel, bundle] = documentsIn<Record<string, unknown>>(text)
  const objects = documentsIn(renderSubscription(SOURCE, pushedAs('catalog', 'd')))
  const [, source, , subscription] = objects
  assert.partialDeepStrictEqual(source!.spec, {
    image: reference('catalog', 'd'),
    grpcPodConfig: { extractContent: { catalogDir: `/${path.split('/')[0]}` } },
  })
  assert.deepEqual(subscription!.spec, {
    name: offer!.name,
    channel: channel!.name,
    source: source!.metadata.name,
    sourceNamespace: source!.metadata.namespace,
  })
  assert.deepEqual(channel!.entries, [{ name: 'ferrule-operator.v1.2.3', skipRange: '<1.2.3' }])
  assert.partialDeepStrictEqual(bundle, {
    name: CSV.metadata.name,
    image: reference('bundle', 'c'),
    relatedImages: [
      { image: reference('bundle', 'c') },
      { image: reference('ferrule', 'a') },
      { image: reference('ferrule-frr', 'b') },
    ],
  })
})
