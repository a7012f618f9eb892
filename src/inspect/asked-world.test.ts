import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import test from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { nodeFlags, sharedFlags } from '../program/component-flags.ts'
import { onlyFlags, UsageError } from '../program/flags.ts'
import { nodeIn, readServiceReports, readWorld as readWorldOf } from './asked-world.ts'
import { openReader } from './object-reader.ts'
import { accessTo, objectsFlags } from './objects-flags.ts'

const { signal } = new AbortController()
const table = { ...objectsFlags, nodeName: nodeFlags.nodeName, lbClass: sharedFlags.lbClass }
const flagsOf = (args: string[], env = {}) => onlyFlags(table, args, env)

async function readWorld(flags: ReturnType<typeof flagsOf>, asked: { within?: string } = {}) {
  using reader = await openReader(flags, signal)
  const read = await readWorldOf(reader, flags, asked)
  const { count } = await reader.objects()
  return { ...read, ...(await readServiceReports(reader, read, 'default/web')), count }
}

const kubeconfig = (server: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'lab',
    contexts: [{ name: 'lab', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server } }],
    users: [{ name: 'u', user: { token: 't' } }],
  })

/** Starts a cluster with a pool and a Service that waits for its address. */
async function startCluster() {
  const server = await startFakeApiServer()
  const files = temporaryFolder({ config: kubeconfig(server.url) })
  const apiVersion = 'metallb.io/v1beta1'
  server.put(`/apis/${apiVersion}/namespaces/metallb-system/ipaddresspools`, {
    apiVersion,
    kind: 'IPAddressPool',
    spec: { addresses: ['192.0.2.0/24'] },
    metadata: { name: 'a', namespace: 'metallb-system' },
  })
  server.put('/api/v1/namespaces/default/services', {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', namespace: 'default' },
    spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'], ports: [{ port: 80 }] },
  })
  return {
    server,
    flags: flagsOf(['--kubeconfig', files.path('config')]),
    [Symbol.asyncDispose]: async () => {
      files[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

const ingress = ({ world }: Awaited<ReturnType<typeof readWorld>>) =>
  world.services.get('default/web')?.status.loadBalancer.ingress.map(({ ip }) => ip)

test('a cluster is shown with its present addresses, and the plan has the ones to come', async () => {
  await using cluster = await startCluster()
  const asked = await readWorld(cluster.flags)
  assert.ok(asked.isLive)
  assert.deepEqual(ingress(asked), [])
  assert.deepEqual(asked.allocation.decisions[0]?.fresh, ['192.0.2.0'])
  assert.deepEqual(
    cluster.server.asked.filter(({ method }) => method !== 'GET'),
    [],
  )
})

test('a folder is shown with the addresses that the controller would give', async () => {
  const pool = 'apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: {name: a}\n'
  const text = `${pool}spec: {addresses: [192.0.2.0/24]}\n${serviceYaml('web')}`
  using files = temporaryFolder({ 'a.yaml': text })
  const asked = await readWorld(flagsOf(['--objects', files.dir]))
  assert.equal(asked.isLive, false)
  assert.deepEqual(ingress(asked), ['192.0.2.0'])
})

test('an object of a folder with a mistake counts in its version in force, and once', async () => {
  const pool = (address: string) =>
    `apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: {name: a}\nspec: {addresses: [${address}]}\n`
  using files = temporaryFolder({
    'a.yaml': pool('192.0.2.0/240'),
    '.status/.valid/a.yaml': pool('192.0.2.0/24'),
    'b.yaml': serviceYaml('web'),
  })
  const flags = flagsOf(['--objects', files.dir])
  const asked = await readWorld(flags)
  assert.deepEqual(ingress(asked), ['192.0.2.0'])
  assert.match(
    asked.world.problems[0]?.message ?? '',
    /; the version accepted last stays in force$/,
  )
  assert.equal(asked.count, 2)
})

test('a question changes nothing in a folder', async () => {
  const kept = '.status/.valid/a.yaml'
  using files = temporaryFolder({ 'a.yaml': serviceYaml('web'), [kept]: serviceYaml('old') })
  await readWorld(flagsOf(['--objects', files.dir]))
  assert.ok(existsSync(files.path(kept)))
})

const report = (service: string, node: string, status: object) => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'ServiceBGPStatus',
  metadata: {
    name: `${service}-${node}`,
    namespace: 'metallb-system',
    labels: {
      'metallb.io/node': node,
      'metallb.io/service-name': service,
      'metallb.io/service-namespace': 'default',
    },
  },
  status,
})
const REPORTS = [
  report('web', 'n1', { peers: ['r1', 'r2'], receivedBy: ['r1'] }),
  report('web', 'n2', { peers: ['r1'] }),
  report('web', 'n3', { peers: ['r1'], receivedBy: [] }),
]
const REPORTED = [
  { service: 'default/web', node: 'n1', receivedBy: ['r1'], peers: ['r1', 'r2'] },
  { service: 'default/web', node: 'n2', receivedBy: ['r1'] },
  { service: 'default/web', node: 'n3', receivedBy: [], peers: ['r1'] },
]
const SESSION = {
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'BGPSessionState',
  metadata: { name: 'n1', namespace: 'metallb-system' },
  status: { node: 'n1', peer: '10.0.0.1', vrf: '', bgpStatus: 'Active' },
}

test('the reports of the speakers come from the folder or the cluster', async () => {
  await using cluster = await startCluster()
  const statuses = '/apis/metallb.io/v1beta1/namespaces/metallb-system/servicebgpstatuses'
  for (const one of REPORTS) cluster.server.put(statuses, one)
  const states = '/apis/frrk8s.metallb.io/v1beta1/namespaces/metallb-system/bgpsessionstates'
  cluster.server.put(states, SESSION)
  const ofCluster = await readWorld(cluster.flags)
  assert.deepEqual(ofCluster.routes, REPORTED)
  assert.deepEqual(ofCluster.sessions?.[0]?.status, SESSION.status)
  using files = temporaryFolder({ 'a.yaml': serviceYaml('web') })
  for (const one of REPORTS) {
    const path = `.status/ServiceBGPStatus/metallb-system/${one.metadata.name}.yaml`
    files.write(path, JSON.stringify(one))
  }
  files.write('.status/BGPSessionState/metallb-system/n1.yaml', JSON.stringify(SESSION))
  const ofFolder = await readWorld(flagsOf(['--objects', files.dir]))
  assert.deepEqual(ofFolder.routes, REPORTED)
  assert.deepEqual(ofFolder.sessions?.[0]?.status, SESSION.status)
  assert.deepEqual(ofFolder.owners, [])
})

test('a command takes the flags of the running speakers, unless the user gives others', async () => {
  await using cluster = await startCluster()
  const args = ['--lb-class', 'edge', '-ignore-exclude-lb', '--drain-on=$(CAUSES)', '--port=7472']
  cluster.server.put('/api/v1/namespaces/metallb-system/pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a', namespace: 'metallb-system', labels: { component: 'speaker' } },
    spec: { nodeName: 'n1', containers: [{ name: 'speaker', args }] },
  })
  const taken = await readWorld(cluster.flags)
  assert.deepEqual(taken.running, { lbClass: 'edge', ignoreExcludeLb: true })
  assert.equal(taken.world.lbClass, 'edge')
  assert.equal((await readWorld({ ...cluster.flags, lbClass: 'mine' })).world.lbClass, 'mine')
  const state = {
    kind: 'ConfigurationState',
    metadata: { name: 'speaker-n1' },
    status: { lbClass: 'edge' },
  }
  using files = temporaryFolder({ '.status/ConfigurationState/a/n1.yaml': JSON.stringify(state) })
  assert.equal((await readWorld(flagsOf(['--objects', files.dir]))).world.lbClass, 'edge')
})

test('a kind that the user may not read is listed as a problem', async () => {
  await using cluster = await startCluster()
  cluster.server.intercept = ({ path }, response) => {
    if (!path.endsWith('/secrets')) return false
    reject(response, 403, 'Forbidden', 'no')
    return true
  }
  const { unread, world } = await readWorld(cluster.flags)
  assert.deepEqual(
    unread.map(({ kind, name, code }) => [kind, name, code]),
    [['API', 'secrets', 'forbidden']],
  )
  assert.deepEqual(world.problems, unread)
})

test('FRRConfigurations count in the namespace that a flag names, and are a warning without it', async () => {
  await using cluster = await startCluster()
  const apiVersion = 'frrk8s.metallb.io/v1beta1'
  cluster.server.put(`/apis/${apiVersion}/namespaces/frr-k8s-system/frrconfigurations`, {
    apiVersion,
    kind: 'FRRConfiguration',
    metadata: { name: 'tor', namespace: 'frr-k8s-system' },
    spec: {},
  })
  const answer = async (frrk8sNamespace: string) => {
    const { world } = await readWorld({ ...cluster.flags, frrk8sNamespace })
    const warnings = world.remarks!().filter(({ code }) => code === 'wrong-namespace')
    return [world.config.frrConfigurations.length, warnings.length]
  }
  assert.deepEqual(await answer(''), [0, 1])
  assert.deepEqual(await answer('frr-k8s-system'), [1, 0])
})

test('the command fails when it cannot read Services', async () => {
  await using cluster = await startCluster()
  cluster.server.intercept = ({ path }, response) => {
    if (!path.endsWith('/services')) return false
    reject(response, 403, 'Forbidden', 'no')
    return true
  }
  await assert.rejects(
    readWorld(cluster.flags, { within: 'default' }),
    /^Error: Services cannot be read: .*403 Forbidden/,
  )
})

test('the cluster comes from the flag, the variable, the usual file or the Pod, in this order', async () => {
  using files = temporaryFolder({
    one: kubeconfig('https://one.example'),
    two: kubeconfig('https://two.example'),
    '.kube/config': kubeconfig('https://usual.example'),
  })
  const [one, two] = [files.path('one'), files.path('two')]
  const pod = { KUBERNETES_SERVICE_HOST: '10.96.0.1' }
  for (const [args, env, home, host] of [
    [['--kubeconfig', one], { KUBECONFIG: two, ...pod }, files.dir, 'one.example'],
    [[], { KUBECONFIG: two, ...pod }, files.dir, 'two.example'],
    [[], pod, files.dir, 'usual.example'],
    [[], pod, '/nowhere', '10.96.0.1'],
  ] as const) {
    const { server } = await accessTo(flagsOf([...args], env), home)
    assert.equal(server.hostname, host)
  }
  await assert.rejects(accessTo(flagsOf([]), '/nowhere'), /say where the objects are/)
})

test('a command waits for the login of a plugin before its first request, which has a time limit', async () => {
  const script = `touch "$(dirname "$0")/logged-in"; echo '{"status":{"token":"t"}}'`
  using files = temporaryFolder({ login: script })
  const config = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: 'https://k8s.example' } }],
    users: [{ name: 'u', user: { exec: { command: 'sh', args: [files.path('login')] } } }],
  }
  files.write('config', JSON.stringify(config))
  await accessTo(flagsOf(['--kubeconfig', files.path('config')]))
  assert.ok(existsSync(files.path('logged-in')), 'the plugin has not run')
})

test('a command without the flag --objects does not advise it', async () => {
  const { objects: _, ...flags } = flagsOf([])
  await assert.rejects(accessTo(flags, '/nowhere'), /this command needs a cluster: --kubeconfig/)
})

test('--context needs a kubeconfig that has this context', async () => {
  using files = temporaryFolder({ config: kubeconfig('https://one.example') })
  const ofConfig = flagsOf(['--kubeconfig', files.path('config'), '--context', 'gone'])
  await assert.rejects(accessTo(ofConfig), /has no context "gone"; there is lab/)
  await assert.rejects(accessTo(flagsOf(['--context', 'x']), '/nowhere'), UsageError)
  const ofFolder = flagsOf(['--objects', files.dir, '--context', 'x'])
  await assert.rejects(readWorld(ofFolder), /cannot be used with --objects/)
})

test('nodeIn() returns the only node or the named one, and suggests a similar name otherwise', async () => {
  await using cluster = await startCluster()
  const put = (name: string) =>
    cluster.server.put('/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name } })
  const read = async () => (await readWorld(cluster.flags)).world
  assert.equal(nodeIn(await read(), 'any'), 'any')
  put('worker-a')
  assert.equal(nodeIn(await read(), ''), 'worker-a')
  for (let at = 0; at < 20; at++) put(`other-${at}`)
  const world = await read()
  assert.equal(nodeIn(world, 'worker-a'), 'worker-a')
  assert.throws(() => nodeIn(world, 'worker-b'), /did you mean "worker-a"\?/)
  assert.throws(() => nodeIn(world, ''), /one of other-0, .* and 9 more$/)
})
