import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { V1DeploymentSpec, V1RoleBinding } from '@kubernetes/client-node'
import { CONVERTED_CRDS } from '../../src/operator/crd-webhook.ts'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import {
  bundleSource,
  documentsIn,
  isCsv,
  manifestsOf,
  pushedAs,
  unpackBundle,
} from '../../test/support/installation/olm-bundle.ts'
import { renderBundle } from './olm.ts'
import { renderCatalog, renderCatalogSource, renderSubscription } from './olm-catalog.ts'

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

test('the bundle gives each account the permissions of operator.yaml, and the operator two more', () => {
  const [bundled, plain] = [INSTALLED, SOURCE.objects].map((all) => new Set(permissionsOf(all)))
  const rules = (lines: Set<string>) =>
    [...lines].map((line) => {
      const [, account, , { verbs, resources, resourceNames = ['*'] }] = JSON.parse(line)
      return `${account} ${verbs} ${resources} ${resourceNames}`
    })
  assert.ok(plain!.size > 40)
  assert.deepEqual(rules(plain!.difference(bundled!)), [
    'metallb-operator get namespaces metallb-system',
  ])
  assert.deepEqual(rules(bundled!.difference(plain!)), [
    'metallb-operator get namespaces *',
    'metallb-operator patch customresourcedefinitions addresspools.metallb.io,bgppeers.metallb.io',
  ])
})

test('the bundle has the CRDs and the Deployment of operator.yaml, and declares no webhook', () => {
  const specs = (objects: readonly KubeObject[]) =>
    new Map(objects.filter(({ spec }) => spec).map((object) => [installKey(object), object.spec]))
  const expected = structuredClone(specs(SOURCE.objects))
  const deployment = expected.get('Deployment/metallb-operator-controller-manager')
  const pod = (deployment as V1DeploymentSpec).template.spec!
  pod.containers[0]!.args!.push('--olm')
  pod.imagePullSecrets = [{ name: 'registry' }]
  assert.deepEqual(specs(INSTALLED), expected)
  assert.equal(CSV.spec.webhookdefinitions, undefined)
})

test('the operator turns the conversion of every CRD that has one', () => {
  const converted = SOURCE.objects.filter(({ spec }) => spec && 'conversion' in (spec as object))
  assert.deepEqual(
    converted.map(({ metadata }) => metadata.name),
    CONVERTED_CRDS,
  )
})

test('in another namespace, only the CRDs name the usual one', () => {
  const others = unpackBundle(BUNDLE, 'other').filter(
    ({ kind }) => kind !== 'CustomResourceDefinition',
  )
  assert.doesNotMatch(JSON.stringify(others), /metallb-system/)
})

test('the form of the console begins with an empty MetalLB object', () => {
  const examples: KubeObject[] = JSON.parse(CSV.metadata.annotations['alm-examples'])
  assert.deepEqual(examples.find(({ kind }) => kind === 'MetalLB')?.spec, {})
})

test('olm-catalog.yaml has the CatalogSource of olm.yaml, for any namespace', () => {
  const catalog = pushedAs('catalog', 'd')
  const [, source] = documentsIn(renderSubscription(SOURCE, catalog))
  const metadata = { name: source!.metadata.name }
  assert.deepEqual(documentsIn(renderCatalogSource(catalog)), [{ ...source, metadata }])
})

test('the name of each file can be a key of a ConfigMap', () => {
  for (const path of Object.keys(BUNDLE.files)) assert.match(path, /^\w+\/[\w.-]+$/)
})

test('the Subscription leads to the bundle, which replaces earlier versions and lists all images', () => {
  const catalog = renderCatalog(SOURCE, pushedAs('bundle', 'c'), {})
  const text = catalog.files['configs/ferrule-operator/catalog.yaml']!
  const [offer, channel, bundle] = documentsIn<Record<string, unknown>>(text)
  const objects = documentsIn(renderSubscription(SOURCE, pushedAs('catalog', 'd')))
  const [, source, , subscription] = objects
  // Without `extractContent`, which OpenShift up to 4.19 accepts only with a cache.
  assert.deepEqual(source!.spec, {
    displayName: 'Ferrule',
    sourceType: 'grpc',
    image: reference('catalog', 'd'),
    secrets: ['registry'],
    grpcPodConfig: { securityContextConfig: 'restricted' },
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
