// Every way to install Ferrule creates the same objects: kustomize, install.yaml, the Helm chart and the operator, with
// and without settings. install.test.ts applies them to a real API server.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { parseAllDocuments, stringify } from 'yaml'
import { readBase } from '../../src/operator/base.ts'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import type { InstallSettings } from '../../src/operator/settings.ts'
import { temporaryFolder } from '../support/folder.ts'
import { installCases } from '../support/install-cases.ts'
import { ROOT, read } from '../support/source.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { programPath, skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const CHART = join(ROOT, 'charts/ferrule')
const BASE = readBase()
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

function objectsIn(yaml: string): KubeObject[] {
  const documents = parseAllDocuments(yaml)
  const all = 'empty' in documents ? [] : documents
  return all.map((one) => one.toJS() as KubeObject | null).filter((one) => one !== null)
}

const byKey = (objects: readonly KubeObject[]) =>
  new Map(objects.map((one): [string, unknown] => [installKey(one), normalized(one)]).toSorted())

/** Helm does not create the namespace, so the comparison with the chart ignores it. */
const byHelm = (objects: readonly KubeObject[]) =>
  byKey(objects.filter(({ kind }) => kind !== 'Namespace'))

/**
 * Removes empty maps and lists, because the API server treats them like missing fields. Also removes the annotation
 * that only Helm uses.
 */
function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalized)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value)
    .filter(([key]) => key !== 'helm.sh/resource-policy')
    .map(([key, one]) => [key, normalized(one)] as const)
  return Object.fromEntries(entries.filter(([key, one]) => KEPT_EMPTY.has(key) || !isEmpty(one)))
}

/** `emptyDir: {}` defines a volume, so it has a meaning although it is empty. */
const KEPT_EMPTY = new Set(['emptyDir'])
const isEmpty = (value: unknown) =>
  value === undefined ||
  value === null ||
  (typeof value === 'object' && Object.keys(value).length === 0)

suite('ways to install', { skip }, () => {
  const folder = temporaryFolder()
  let helm: Helm
  before(async () => {
    helm = await openHelm(folder.path('helm'))
  })
  after(() => folder[Symbol.dispose]())

  const template = async (...args: string[]) =>
    objectsIn(await helm.run(['template', 'any', CHART, '-n', 'metallb-system', ...args]))

  test('kustomize and install.yaml yield the same objects as the operator without settings', async () => {
    const kubectl = await programPath('kubectl')
    const { stdout } = await execa(kubectl, ['kustomize', join(ROOT, 'manifests')])
    const plain = byKey(buildObjects(BASE, {}))
    assert.deepEqual(byKey(objectsIn(stdout)), plain)
    assert.deepEqual(byKey(objectsIn(read('manifests/install.yaml'))), plain)
  })

  test('the chart without values yields the same objects', async () => {
    assert.deepEqual(byHelm(await template()), byHelm(buildObjects(BASE, {})))
  })

  for (const { name, path, settings } of installCases()) {
    test(`the chart with values ${name} yields the same objects as the operator with those settings`, async () => {
      assert.deepEqual(byHelm(await template('-f', path)), byHelm(buildObjects(BASE, settings)))
    })
  }

  test('the chart yields the same objects in another namespace, including alerts', async () => {
    const settings: InstallSettings = { prometheus: { prometheusRule: { enabled: true } } }
    folder.write('alerts.yaml', stringify(settings))
    const values = ['-n', 'load-balancer', '-f', folder.path('alerts.yaml')]
    const wanted = buildObjects(BASE, { ...settings, namespace: 'load-balancer' })
    assert.deepEqual(byHelm(await template(...values)), byHelm(wanted))
  })

  test('helm lint reports no problem', async () => {
    const output = await helm.run(['lint', '--strict', CHART])
    assert.match(output, /1 chart\(s\) linted, 0 chart\(s\) failed/)
    assert.doesNotMatch(output, /WARNING|ERROR/)
  })

  test('helm uninstall keeps only the CRDs', async () => {
    const objects = await template()
    const staying = objects.filter(
      ({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'] === 'keep',
    )
    assert.deepEqual(
      staying.map(installKey),
      objects.filter(({ kind }) => kind === 'CustomResourceDefinition').map(installKey),
    )
  })

  const rejection = async (values: object): Promise<string> => {
    folder.write('refused.yaml', stringify(values))
    return await template('-f', folder.path('refused.yaml')).then(
      () => 'accepted',
      (error: Error) => error.message,
    )
  }

  for (const [values, message] of [
    [{ nameOverride: 'other' }, /nameOverride: names are fixed/],
    [{ frrk8s: { enabled: true } }, /frrk8s\.enabled: there is no frr-k8s/],
    [{ speaker: { frr: { enabled: false } } }, /speaker\.frr\.enabled: there is no native mode/],
    [{ speaker: { frr: { metricsPort: 9200 } } }, /speaker\.frr\.metricsPort: /],
    [{ controller: { enabled: false } }, /controller\.enabled: the controller is required/],
    [{ controller: { command: '/controller' } }, /controller\.command: /],
    [
      { speaker: { bgpDebounceTimeout: 100 } },
      /speaker\.bgpDebounceTimeout: the speaker does not delay/,
    ],
    [{ prometheus: { podMonitor: { enabled: true } } }, /there is no PodMonitor/],
    [
      { speaker: { image: { repository: 'quay.io/metallb/speaker' } } },
      /quay\.io\/metallb\/speaker is MetalLB's image/,
    ],
    [{ speaker: { readinessProbe: { port: 1234 } } }, /both probes use one port/],
    // An unknown value is probably misspelled.
    [{ speaker: { loglevel: 'debug' } }, /additional properties 'loglevel' not allowed/],
    [{ controller: { logLevel: 'loud' } }, /controller\/logLevel/],
    [{ controller: { replicas: 0 } }, /controller\/replicas/],
    [{ loadBalancerClass: 'a b' }, /loadBalancerClass/],
  ] as const) {
    test(`Helm rejects ${JSON.stringify(values)}`, async () => {
      assert.match(await rejection(values), message)
    })
  }

  test('one error names all rejected values', async () => {
    const message = await rejection({ nameOverride: 'other', frrk8s: { external: true } })
    assert.match(message, /nameOverride: /)
    assert.match(message, /frrk8s\.external: /)
  })

  test('the chart accepts the values.yaml of MetalLB’s chart, except its images and its backend', async () => {
    const objects = await template('-f', join(ROOT, 'test/install/metallb.yaml'))
    const wanted = buildObjects(BASE, {
      prometheus: { scrapeAnnotations: false },
      controller: { strategy: { type: 'RollingUpdate' }, ...probes },
      speaker: { updateStrategy: { type: 'RollingUpdate' }, ...probes },
    })
    assert.deepEqual(byHelm(objects), byHelm(wanted))
  })
})

const probe = { failureThreshold: 3, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 1 }
const probes = { livenessProbe: probe, readinessProbe: probe }
