import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as z from 'zod'
import {
  INSTALLATION_FIELDS,
  valueAt,
} from '../../test/support/installation/installation-fields.ts'
import { MetalLbSpec } from '../api/specs/metallb.ts'
import { readBase } from './base.ts'
import {
  fieldsWithoutEffect,
  type OperatorEnvironment,
  settingsOf,
  unservedBackend,
} from './installation.ts'
import { installKey, isOperated } from './kube-object.ts'
import { buildObjects } from './objects.ts'
import { InstallSettings } from './settings.ts'

const GIVEN: OperatorEnvironment = {
  namespace: 'metallb-system',
  controllerImage: 'registry.example:5000/ferrule:v1',
  speakerImage: 'registry.example:5000/ferrule@sha256:0123',
  frrImage: 'registry.example/ferrule-frr',
  pullSecrets: [],
  memberlistPort: 7946,
  metricsPort: 9120,
  healthPort: 17472,
  olm: false,
  tlsMinVersion: '',
  tlsCipherSuites: '',
  tlsCurvePreferences: '',
}
const BASE = readBase()

function installed(spec: object, given: Partial<OperatorEnvironment> = {}) {
  const settings = settingsOf(MetalLbSpec.parse(spec), { ...GIVEN, ...given })
  assert.equal(InstallSettings.safeParse(settings).error, undefined)
  return new Map(buildObjects(BASE, settings).map((one) => [installKey(one), one]))
}
const specOf = (workload: string, ...from: Parameters<typeof installed>) =>
  valueAt(installed(...from).get(workload), ['spec', 'template', 'spec'])

for (const { field, spec, shows, note } of INSTALLATION_FIELDS) {
  test(`${field} changes only the expected objects`, () => {
    const before = installed({})
    const after = installed(spec)
    for (const { object, path, value } of shows) {
      assert.deepEqual(valueAt(after.get(object), path), value)
    }
    const changed = [...after].filter(
      ([key, object]) =>
        isOperated(object) && JSON.stringify(object) !== JSON.stringify(before.get(key)),
    )
    const objects = [...new Set(shows.map(({ object }) => object))]
    assert.deepEqual(changed.map(([key]) => key).toSorted(), objects.toSorted())
    assert.deepEqual(fieldsWithoutEffect(MetalLbSpec.parse(spec)), note ? [note] : [])
  })
}

test('the table has every field of the MetalLB object', () => {
  const names = fieldsIn(MetalLbSpec)
  assert.deepEqual(INSTALLATION_FIELDS.map(({ field }) => field).toSorted(), names.toSorted())
})

/** Names of fields, with those of groups. A type of Kubernetes counts as one field. */
function fieldsIn(schema: z.ZodObject): string[] {
  return Object.entries<z.ZodType>(schema.shape).flatMap(([name, field]) => {
    const inner = field instanceof z.ZodOptional ? (field.unwrap() as z.ZodType) : field
    if (!(inner instanceof z.ZodObject) || inner.meta()?.title) return [name]
    return fieldsIn(inner).map((one) => `${name}.${one}`)
  })
}

test('flags of the operator set images, ports, TLS and pull secrets', () => {
  const given = {
    pullSecrets: ['registry'],
    memberlistPort: 7947,
    metricsPort: 9200,
    healthPort: 17473,
    tlsMinVersion: 'VersionTLS12',
    tlsCipherSuites: 'TLS_A,TLS_B',
  }
  const speaker = specOf('DaemonSet/speaker', {}, given)
  assert.deepEqual(valueAt(speaker, ['imagePullSecrets']), [{ name: 'registry' }])
  assert.equal(valueAt(speaker, ['containers', 0, 'image']), GIVEN.speakerImage)
  assert.equal(valueAt(speaker, ['containers', 1, 'image']), 'registry.example/ferrule-frr:latest')
  assert.equal(valueAt(speaker, ['containers', 0, 'livenessProbe', 'httpGet', 'port']), 17473)
  const ports = valueAt(speaker, ['containers', 0, 'ports']) as { containerPort: number }[]
  assert.deepEqual(
    ports.map(({ containerPort }) => containerPort),
    [7472, 9200, 7947, 7947],
  )
  const controller = specOf('Deployment/controller', {}, given)
  assert.equal(valueAt(controller, ['containers', 0, 'image']), GIVEN.controllerImage)
  const args = valueAt(controller, ['containers', 0, 'args']) as string[]
  for (const flag of [
    '--port=9200',
    '--tls-min-version=VersionTLS12',
    '--tls-cipher-suites=TLS_A,TLS_B',
  ]) {
    assert.ok(args.includes(flag), `${flag} in ${args}`)
  }
})

test('the operator does not write permissions, accounts and CRDs', () => {
  const kinds = new Set([...installed({}).values()].filter(isOperated).map(({ kind }) => kind))
  assert.deepEqual([...kinds].toSorted(), [
    ...['ConfigMap', 'DaemonSet', 'Deployment', 'PodDisruptionBudget', 'Secret', 'Service'],
    'ValidatingWebhookConfiguration',
  ])
})

test('no field changes the selectors of the workloads', () => {
  for (const { spec } of INSTALLATION_FIELDS) {
    const objects = installed(spec)
    for (const key of ['Deployment/controller', 'DaemonSet/speaker']) {
      const component = key.split('/')[1]
      const selector = valueAt(objects.get(key), ['spec', 'selector', 'matchLabels'])
      assert.deepEqual(selector, { app: 'metallb', component })
    }
  }
})

for (const [spec, expected] of [
  [{}, undefined],
  [{ bgpBackend: 'frr-k8s' }, undefined],
  [
    { bgpBackend: 'frr-k8s-external', frrk8sConfig: { namespace: 'frr' } },
    /namespace frr would contend .* Nothing was changed/,
  ],
] as const) {
  test(`${JSON.stringify(spec)} is ${expected ? 'rejected' : 'accepted'}`, () => {
    const message = unservedBackend(MetalLbSpec.parse(spec), { namespace: 'metallb-system' })
    if (expected) assert.match(message ?? '', expected)
    else assert.equal(message, undefined)
  })
}
