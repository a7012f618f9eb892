// Drill: install. Every way to install Ferrule creates the same objects: kustomize, install.yaml, the Helm chart and
// the operator, with and without settings. chart.test.ts compares the chart's defaults, and install.test.ts applies the
// objects to a real API server.

import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { stringify } from 'yaml'
import { readBase } from '../../src/operator/base.ts'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import type { InstallSettings } from '../../src/operator/settings.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { installCases } from '../support/installation/install-cases.ts'
import { ROOT, read } from '../support/repository/source.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { programPath, skipWithoutHelm, skipWithoutKube } from './support/programs.ts'
import { byHelm, byKey, objectsIn } from './support/rendered-objects.ts'

const CHART = join(ROOT, 'charts/ferrule')
const SUITE = 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'
const BASE = readBase()
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

const alert = { labels: { severity: 'alert' } }
const thresholds = [75, 85].map((percent) => ({ percent, labels: { severity: 'warning' } }))
/** The defaults that differ from test/install/metallb.yaml. */
const METALLB_DEFAULTS = {
  '0.13 to 0.15': {
    psp: { create: false },
    prometheus: {
      metricsPort: 7472,
      speakerMetricsTLSSecret: '',
      controllerMetricsTLSSecret: '',
      rbacProxy: { repository: 'registry.example/proxy', tag: 'v0.12.0', pullPolicy: null },
      prometheusRule: {
        addressPoolExhausted: alert,
        addressPoolUsage: { thresholds: [...thresholds, { percent: 95, ...alert }] },
        bgpSessionDown: alert,
      },
    },
    controller: {
      tlsMinVersion: 'VersionTLS12',
      tlsCipherSuites: '',
      image: { tag: null, pullPolicy: null },
    },
    speaker: { frr: { metricsPort: 7473 } },
  },
  '0.16': {
    speaker: { frr: { enabled: false }, gratuitousARPInterval: 0 },
    'frr-k8s': { prometheus: null },
  },
}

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

  test('the patch of docs/install.md replaces the hostPath', async () => {
    const [block] = /^# kustomization\.yaml$[^`]+/m.exec(read('docs/install.md'))!
    folder.write('own/installation/install.yaml', read('manifests/install.yaml'))
    folder.write('own/kustomization.yaml', block)
    const { stdout } = await execa(await programPath('kubectl'), ['kustomize', folder.path('own')])
    assert.match(stdout, /- emptyDir: \{\}\n +name: state\n/)
    assert.doesNotMatch(stdout, /hostPath:/)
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
    [{ frrk8s: { external: true } }, /frrk8s\.external: each speaker runs its own FRR/],
    [{ metallb: { speaker: {} } }, /replace its dependency with \{name: ferrule/],
    [{ enabled: false }, /enabled: only a parent chart/],
    [{ controller: { tlsMinVersion: 'VersionTLS11' } }, /tlsMinVersion: use tls\.minVersion/],
    [{ prometheus: { speakerMetricsTLSSecret: 'a' } }, /use tls\.speakerMetricsTLSSecret/],
    [{ controller: { enabled: false } }, /controller\.enabled: the controller is required/],
    [{ controller: { command: '/controller' } }, /controller\.command: /],
    [
      { speaker: { image: { repository: 'quay.io/metallb/speaker' } } },
      /quay\.io\/metallb\/speaker is MetalLB's image/,
    ],
    [{ speaker: { readinessProbe: { port: 1234 } } }, /both probes use one port/],
    // Each of these values is valid alone.
    [
      { prometheus: { metricsPort: 0, serviceMonitor: { enabled: true } } },
      /serviceMonitor\.enabled and prometheus\.metricsPort: /,
    ],
    [
      { prometheus: { plainMetricsPort: 0, podMonitor: { enabled: true } } },
      /podMonitor\.enabled and prometheus\.plainMetricsPort: /,
    ],
    [{ layer2Only: true, bgpPeers: { router: {} } }, /layer2Only: BGPPeer router needs FRR/],
    [
      { prometheus: { metricsPort: 8000, rbacProxy: { tag: 'v1' } } },
      /prometheus\.metricsPort: in MetalLB 0\.13 to 0\.15/,
    ],
    [
      { speaker: { memberlist: { mlBindPort: 9120 } } },
      /prometheus\.metricsPort and speaker\.memberlist\.mlBindPort: /,
    ],
    [
      { controller: { livenessProbe: { port: 9443 } } },
      /controller\.livenessProbe\.port and controller\.webhookMode/,
    ],
    [{ tls: { cipherSuites: SUITE } }, /tls\.cipherSuites and tls\.minVersion: /],
    [
      { controller: { securityContext: { runAsUser: 0 } } },
      /runAsUser and controller\.securityContext\.runAsNonRoot: /,
    ],
    [
      { speaker: { securityContext: { runAsNonRoot: true } } },
      /speaker\.securityContext\.runAsNonRoot: /,
    ],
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

  test('Helm accepts values that only seem to conflict', async () => {
    const extraArgs = ['--tls-min-version=VersionTLS12']
    const values = {
      tls: { cipherSuites: SUITE },
      prometheus: { metricsPort: 7472, plainMetricsPort: 0 },
      controller: { extraArgs, webhookMode: 'disabled', livenessProbe: { port: 9443 } },
      // The speaker serves its probes on loopback, and its metrics on the address of the node.
      speaker: {
        extraArgs,
        livenessProbe: { port: 7472 },
        memberlist: { enabled: false, mlBindPort: 7472 },
      },
    }
    assert.equal(await rejection(values), 'accepted')
  })

  const rendered = async (values: object, ...args: string[]): Promise<KubeObject[]> => {
    folder.write('values.yaml', stringify(values))
    return await template('-f', folder.path('values.yaml'), ...args)
  }

  test('values of MetalLB’s chart that do not matter change no object', async () => {
    const resources = { requests: { memory: '50Mi' } }
    const values = {
      frrk8s: { enabled: true },
      'frr-k8s': { frrk8s: { resources } },
      prometheus: { metricsPort: 7472 },
      speaker: { bgpDebounceTimeout: 100, frr: { enabled: false }, reloader: { resources } },
    }
    assert.deepEqual(byHelm(await rendered(values)), byHelm(buildObjects(BASE, {})))
  })

  test('the ServiceMonitor gets the labels of both of MetalLB’s', async () => {
    const serviceMonitor = {
      enabled: true,
      speaker: { additionalLabels: { release: 'prometheus' } },
      controller: { additionalLabels: { team: 'network' } },
    }
    const additionalLabels = { release: 'prometheus', team: 'network' }
    assert.deepEqual(
      byHelm(await rendered({ prometheus: { serviceMonitor } })),
      byHelm(
        buildObjects(BASE, { prometheus: { serviceMonitor: { enabled: true, additionalLabels } } }),
      ),
    )
  })

  for (const [values, prefix, name] of [
    [{ metallbNames: true }, 'any-metallb', 'metallb'],
    [{ nameOverride: 'an' }, 'any', 'an'],
    [{ fullnameOverride: 'edge' }, 'edge', 'metallb'],
  ] as const) {
    test(`with ${JSON.stringify(values)} the speakers have the names and the selector of MetalLB’s`, async () => {
      const objects = byKey(await rendered(values))
      const selector = {
        'app.kubernetes.io/name': name,
        'app.kubernetes.io/instance': 'any',
        'app.kubernetes.io/component': 'speaker',
      }
      assert.partialDeepStrictEqual(objects.get(`DaemonSet/${prefix}-speaker`), {
        spec: {
          selector: { matchLabels: selector },
          template: {
            metadata: { labels: { ...selector, app: 'metallb', component: 'speaker' } },
            spec: {
              serviceAccountName: `${prefix}-speaker`,
              volumes: [{ secret: { secretName: `${prefix}-memberlist` } }],
            },
          },
        },
      })
      assert.ok(objects.has(`Deployment/${prefix}-controller`))
      assert.ok(objects.has(`ServiceAccount/${prefix}-speaker`))
    })
  }

  test('the overlay layer2-only yields the same objects as the setting', async () => {
    cpSync(join(ROOT, 'manifests'), folder.path('layer2/manifests'), { recursive: true })
    folder.write(
      'layer2/kustomization.yaml',
      stringify({
        resources: ['manifests/install.yaml'],
        components: ['manifests/overlays/layer2-only'],
      }),
    )
    const { stdout } = await execa(await programPath('kubectl'), [
      'kustomize',
      folder.path('layer2'),
    ])
    assert.deepEqual(byKey(objectsIn(stdout)), byKey(buildObjects(BASE, { layer2Only: true })))
    assert.doesNotMatch(stdout, /- (SYS|NET)_ADMIN$/m)
  })

  test('a parent chart switches the chart on and off', async () => {
    cpSync(CHART, folder.path('parent/charts/ferrule'), { recursive: true })
    const dependencies = [{ name: 'ferrule', version: '*', condition: 'ferrule.enabled' }]
    folder.write(
      'parent/Chart.yaml',
      stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies }),
    )
    const render = async (isEnabled: boolean) => {
      const values = `--set=ferrule.enabled=${isEnabled},global.site=a`
      return objectsIn(
        await helm.run(['template', 'any', folder.path('parent'), '-n', 'metallb-system', values]),
      )
    }
    assert.deepEqual(byHelm(await render(true)), byHelm(buildObjects(BASE, {})))
    assert.deepEqual(await render(false), [])
  })

  test('one error names all rejected values', async () => {
    const message = await rejection({ enabled: false, frrk8s: { external: true } })
    assert.match(message, /enabled: only a parent/)
    assert.match(message, /frrk8s\.external: /)
  })

  for (const [versions, values] of Object.entries(METALLB_DEFAULTS)) {
    test(`the chart accepts the values.yaml of MetalLB’s chart ${versions}, except its images and its backend`, async () => {
      folder.write('version.yaml', stringify(values))
      const objects = await template(
        '-f',
        join(ROOT, 'test/install/metallb.yaml'),
        '-f',
        folder.path('version.yaml'),
      )
      const wanted = buildObjects(BASE, {
        prometheus: { scrapeAnnotations: false },
        controller: { strategy: { type: 'RollingUpdate' }, ...probes },
        speaker: { updateStrategy: { type: 'RollingUpdate' }, ...probes },
      })
      assert.deepEqual(byHelm(objects), byHelm(wanted))
    })
  }
})

const probe = { failureThreshold: 3, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 1 }
const probes = { livenessProbe: probe, readinessProbe: probe }
