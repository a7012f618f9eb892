// Checks of manifests/ that an API server does not make: every reference has its object, and the
// kustomizations list all files. manifests-permissions.test.ts checks what containers and accounts
// may do.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { test } from 'node:test'
import type { IntOrString, V1PolicyRule, V1Volume } from '@kubernetes/client-node'
import { CONFIGURATION_KINDS } from '../src/api/kinds.ts'
import { help as controllerHelp } from '../src/cmd/controller.ts'
import { help as speakerHelp } from '../src/cmd/speaker.ts'
import { onlyFlags } from '../src/program/flags.ts'
import { gossipFlags } from '../src/speaker/layer2/gossip.ts'
import { temporaryFolder } from './support/harness/folder.ts'
import { none } from './support/harness/offenders.ts'
import {
  containersOf,
  installed,
  kustomizations,
  type Manifest,
  NOT_SOURCES,
  optional,
  podOf,
} from './support/installation/manifests.ts'
import { find } from './support/repository/source.ts'

const NAMESPACE = 'metallb-system'
const ALL = [...installed(), ...optional()]
const of = (...kinds: string[]) => ALL.filter(({ kind }) => kinds.includes(kind))
const WORKLOADS = of('Deployment', 'DaemonSet')
const CONTAINERS = WORKLOADS.flatMap(containersOf)
const CONVERTED = of('CustomResourceDefinition').filter(
  ({ object }) => object.spec.conversion?.strategy === 'Webhook',
)
const FLAGS = { controller: controllerHelp.flags, speaker: speakerHelp.flags }

const EXISTING = new Set(ALL.map(({ kind, name }) => `${kind} ${name}`))
/** The first exists in every cluster; the controller creates the second. */
const MADE_ELSEWHERE = ['ConfigMap kube-root-ca.crt', 'Secret memberlist']

function assertExist(wanted: readonly string[], path: string) {
  const missing = wanted.filter((one) => !EXISTING.has(one) && !MADE_ELSEWHERE.includes(one))
  assert.deepEqual(missing, [], `${path} refers to objects that do not exist`)
}

test('the manifests contain both workloads with all their containers', () => {
  assert.deepEqual(
    WORKLOADS.map(({ kind, name }) => `${kind} ${name}`),
    ['Deployment controller', 'DaemonSet speaker'],
  )
  assert.deepEqual(
    CONTAINERS.map(({ name }) => name),
    ['controller', 'cp-frr-files', 'speaker', 'frr'],
  )
})

test('every kustomization lists every file beside it', () => {
  const wrong = kustomizations().flatMap(({ path, dir, resources }) => {
    const files = find(`${dir}/*.yaml`)
      .map((file) => basename(file))
      .filter((file) => !NOT_SOURCES.includes(file))
    const listed = resources.filter((one) => one.endsWith('.yaml') && !one.includes('/'))
    return listed.toSorted().join() === files.join() ? [] : `${path} must list ${files.join(', ')}`
  })
  none(wrong, 'kustomizations with other files')
})

const whole = () => kustomizations().find(({ dir }) => dir === 'manifests')!

test('manifests/kustomization.yaml lists all CRDs and folders that every cluster supports', () => {
  const crds = find('manifests/crds/*.yaml').map((path) => path.slice('manifests/'.length))
  const folders = ['controller', 'speaker', 'webhook']
  assert.deepEqual(whole().resources, ['namespace.yaml', ...crds, ...folders])
})

test('manifests/kustomization.yaml sets every image, and no image names a registry', () => {
  const used = new Set(CONTAINERS.map(({ image }) => image))
  assert.deepEqual(
    [...used].toSorted(),
    whole()
      .images.map(({ name }) => `${name}:dev`)
      .toSorted(),
  )
  for (const image of used) assert.doesNotMatch(image!, /\//)
})

test("every object has MetalLB's labels and namespace", () => {
  const clusterWide = /^(?:Namespace|Cluster|CustomResourceDefinition|ValidatingWebhook)/
  const homeOf = (path: string) =>
    path.startsWith('manifests/frr-k8s-namespace/') ? 'frr-k8s-system' : NAMESPACE
  const stray = ALL.filter(
    ({ kind, namespace, path }) =>
      namespace !== (clusterWide.test(kind) ? undefined : homeOf(path)),
  )
  const unlabelled = ALL.filter(({ kind, object }) => {
    const { app, 'app.kubernetes.io/name': name } = object.metadata.labels ?? {}
    return kind !== 'CustomResourceDefinition' && (app !== 'metallb' || name !== 'metallb')
  })
  assert.deepEqual(
    [stray, unlabelled].map((list) => list.map(({ path }) => path)),
    [[], []],
  )
})

test('the role and the accounts of every binding exist', () => {
  for (const { path, object } of of('RoleBinding', 'ClusterRoleBinding')) {
    // The account of Prometheus is not part of the manifests.
    const accounts = object.subjects.filter((one: Manifest) => one.namespace !== 'monitoring')
    const subjects = accounts.map((one: Manifest) => {
      assert.equal(one.namespace, NAMESPACE, path)
      return `${one.kind} ${one.name}`
    })
    assertExist([`${object.roleRef.kind} ${object.roleRef.name}`, ...subjects], path)
  }
})

for (const workload of WORKLOADS) {
  const { path, name, object } = workload
  const { template } = object.spec
  const { serviceAccountName, volumes = [], topologySpreadConstraints = [] } = podOf(workload)

  test(`${name}: its account, ConfigMaps and Secrets exist`, () => {
    assertExist([`ServiceAccount ${serviceAccountName}`, ...volumes.flatMap(namedBy)], path)
  })

  test(`${name}: kubectl uses the container ${name} by default`, () => {
    const { containers } = podOf(workload)
    const meant = template.metadata.annotations['kubectl.kubernetes.io/default-container']
    assert.equal(meant, containers.length > 1 ? name : undefined)
  })

  test(`${name}: its selectors match its Pods`, () => {
    const spread = topologySpreadConstraints.map(({ labelSelector }) => labelSelector)
    for (const selector of [object.spec.selector, ...spread]) {
      assert.partialDeepStrictEqual(template.metadata.labels, selector.matchLabels)
    }
  })

  test(`${name}: every mount has a volume, and every volume is mounted`, () => {
    const mounts = containersOf(workload).flatMap(({ volumeMounts = [] }) => volumeMounts)
    assert.deepEqual(
      [...new Set(mounts.map((mount) => mount.name))].toSorted(),
      volumes.map((volume) => volume.name).toSorted(),
    )
  })

  test(`${name}: its flags are valid, and its ports are those on which it listens`, () => {
    const container = podOf(workload).containers.find((one) => one.name === name)!
    const [command, ...args] = container.args!
    assert.equal(command, name)
    const flags = onlyFlags(FLAGS[name as keyof typeof FLAGS], args, {})
    assert.equal(portOf(container, 'metricshttps'), flags.port)
    assert.equal(portOf(container, 'monitoring'), flags.metricsPlainPort)
    const { annotations } = template.metadata
    assert.equal(annotations['prometheus.io/port'], `${flags.metricsPlainPort}`)
    for (const { httpGet } of [container.livenessProbe!, container.readinessProbe!]) {
      const { host, port } = httpGet!
      assert.equal(portOf(container, port) ?? port, flags.healthProbePort)
      // The speaker uses the node's network, so it answers probes on loopback only.
      assert.equal(host, podOf(workload).hostNetwork ? '127.0.0.1' : undefined)
    }
  })
}

/** Users create optional objects themselves, so these are left out. */
const namedBy = ({ secret, configMap, projected }: V1Volume): string[] => [
  ...(secret ? [`Secret ${secret.secretName}`] : []),
  ...[{ configMap }, ...(projected?.sources ?? [])].flatMap((source) =>
    source.configMap && !source.configMap.optional ? [`ConfigMap ${source.configMap.name}`] : [],
  ),
]

test('the flags of the gossip protocol fit the labels, ports and mounts of the speaker', () => {
  const workload = WORKLOADS.find(({ name }) => name === 'speaker')!
  const container = podOf(workload).containers.find(({ name }) => name === 'speaker')!
  const env = Object.fromEntries((container.env ?? []).map(({ name, value }) => [name, value]))
  const flags = onlyFlags(gossipFlags, [], env)
  const { labels } = workload.object.spec.template.metadata
  const selected = flags.mlLabels.split(',').map((one) => one.split('='))
  assert.partialDeepStrictEqual(labels, Object.fromEntries(selected))
  const gossiping = container.ports!.filter(
    ({ containerPort }) => containerPort === flags.mlBindport,
  )
  assert.deepEqual(gossiping.map(({ protocol }) => protocol).toSorted(), ['TCP', 'UDP'])
  const mounted = container.volumeMounts!.map(({ mountPath }) => mountPath)
  for (const dir of [flags.mlSecretKeyPath, dirname(flags.mlConfigFile)]) {
    assert.ok(mounted.includes(dir), dir)
  }
})

const portOf = (
  { ports = [] }: { ports?: { name?: string; containerPort: number }[] },
  name: IntOrString,
) => ports.find((port) => port.name === name)?.containerPort

for (const { name, object } of of('Service')) {
  test(`Service ${name} selects Pods that have its port`, () => {
    const behind = WORKLOADS.filter(({ object: { spec } }) =>
      matches(spec.template.metadata.labels, object.spec.selector),
    )
    assert.equal(behind.length, 1)
    const container = podOf(behind[0]!).containers[0]!
    for (const { targetPort } of object.spec.ports) assert.ok(portOf(container, targetPort))
  })
}

test('the disruption budget selects the controllers', () => {
  const [budget] = of('PodDisruptionBudget')
  const controller = WORKLOADS[0]!.object.spec.template.metadata.labels
  assert.partialDeepStrictEqual(controller, budget!.object.spec.selector.matchLabels)
})

/** A ServiceMonitor as guides to MetalLB show it, for a Prometheus in another namespace. */
const GUIDES = {
  selector: { matchLabels: { 'app.kubernetes.io/name': 'metallb' } },
  namespaceSelector: { matchNames: ['metallb-system'] },
  endpoints: [{ port: 'monitoring', interval: '30s' }],
}

for (const [what, spec] of [
  ["Ferrule's", of('ServiceMonitor')[0]!.object.spec],
  ['from a guide to MetalLB', GUIDES],
] as const) {
  test(`a ServiceMonitor finds both roles on a port with its scheme: ${what}`, () => {
    const { selector, namespaceSelector, endpoints } = spec
    assert.deepEqual(namespaceSelector.matchNames, [NAMESPACE])
    const monitored = of('Service').filter(
      ({ object }) =>
        matches(object.metadata.labels, selector.matchLabels) &&
        object.spec.ports.some((port: { name: string }) => port.name === endpoints[0].port),
    )
    assert.deepEqual(
      monitored.map(({ name }) => name),
      ['controller-monitor-service', 'speaker-monitor-service'],
    )
    const isSecured = endpoints[0].port === 'metricshttps'
    assert.equal('scheme' in endpoints[0] && endpoints[0].scheme === 'https', isSecured)
    assert.equal('bearerTokenFile' in endpoints[0], isSecured)
  })
}

const matches = (labels: Record<string, string>, selector: Record<string, string>) =>
  Object.entries(selector).every(([key, value]) => labels[key] === value)

test('the Service of all webhooks and conversions exists', () => {
  const webhooks = of('ValidatingWebhookConfiguration').flatMap(({ object }) => object.webhooks)
  assert.ok(webhooks.length >= CONFIGURATION_KINDS.length)
  const conversions = CONVERTED.map(({ object }) => object.spec.conversion.webhook)
  for (const { clientConfig } of [...webhooks, ...conversions]) {
    assert.equal(clientConfig.service.namespace, NAMESPACE)
    assertExist([`Service ${clientConfig.service.name}`], 'a webhook')
  }
})

test('the controller may write caBundle for every webhook and conversion', () => {
  const role = ALL.find(({ name }) => name === 'metallb-system:controller')!
  const patched = (role.object.rules as V1PolicyRule[])
    .filter(({ resourceNames, verbs }) => resourceNames && verbs.includes('patch'))
    .flatMap(({ resourceNames }) => resourceNames!)
  const asked = [...of('ValidatingWebhookConfiguration'), ...CONVERTED]
  assert.deepEqual(patched.toSorted(), asked.map(({ name }) => name).toSorted())
})

test('a webhook receives the version that is stored', () => {
  for (const { rules } of of('ValidatingWebhookConfiguration')[0]!.object.webhooks) {
    const [{ apiGroups, apiVersions, resources }] = rules
    const crd = ALL.find(({ name }) => name === `${resources[0]}.${apiGroups[0]}`)
    const versions = crd?.object.spec.versions.filter((one: { storage: boolean }) => one.storage)
    assert.deepEqual(
      versions?.map((one: { name: string }) => one.name),
      apiVersions,
    )
  }
})

test('after a reboot FRR does not start with the routes of before', () => {
  const STARTUP = { daemons: 'bgpd=yes', 'vtysh.conf': '', 'frr.conf': 'log stdout' }
  using folder = temporaryFolder({
    ...Object.fromEntries(Object.entries(STARTUP).map(([name, text]) => [`startup/${name}`, text])),
    'frr/frr.conf': 'router bgp 64513',
  })
  const { command = [] } = CONTAINERS.find(({ name }) => name === 'cp-frr-files')!
  const [file = '', ...args] = command.map((word) =>
    word
      .replaceAll('/etc/frr-startup/', folder.path('startup/'))
      .replaceAll('/etc/frr/', folder.path('frr/')),
  )
  execFileSync(file, args)
  assert.equal(readFileSync(folder.path('frr/frr.conf'), 'utf8'), STARTUP['frr.conf'])
})
