// Drill: kube. Runs the commands that answer and exit against a real API server, as users with different
// permissions. Each user gets the answer that a folder with the same objects gives, or a list of what that user may not
// read.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from '../support/harness/folder.ts'
import { freePort } from '../support/harness/free-port.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { writeKubeconfig } from './support/access.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const NAMESPACE = 'metallb-system'
/** A user who may read everything that a role of Ferrule reads, except Secrets. */
const ENGINEER = 'engineer'
/** A user who may read the configuration, and the Services and endpoints of one namespace. */
const TENANT = 'tenant'
const STRANGER = 'stranger'
const SPEAKER = 'speaker'
const PASSWORD = 'not-for-everybody'

const OBJECTS = `
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {rack: a}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2, labels: {rack: b}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: blue, namespace: ${NAMESPACE}}
spec: {addresses: [192.0.2.1/32]}
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: all, namespace: ${NAMESPACE}}
spec: {localPref: 200, communities: ['64512:7']}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: r1, namespace: ${NAMESPACE}}
spec: {myASN: 64512, peerASN: 64512, peerAddress: 10.0.0.1, passwordSecret: {name: r1}}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: r2, namespace: ${NAMESPACE}}
spec:
  {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.2, nodeSelectors: [{matchLabels: {rack: b}}]}
---
apiVersion: v1
kind: Secret
metadata: {name: r1, namespace: ${NAMESPACE}}
type: kubernetes.io/basic-auth
stringData: {username: bgp, password: ${PASSWORD}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 5432}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, namespace: shop, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
endpoints: [{addresses: [10.1.0.1], nodeName: n1, conditions: {ready: true}}]
`
const READ = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: read-configuration}
rules:
  - {apiGroups: [metallb.io], resources: ['*'], verbs: [list]}
  - {apiGroups: [''], resources: [configmaps, pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: read-services}
rules:
  - {apiGroups: [''], resources: [services], verbs: [list]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: read-places}
rules:
  - {apiGroups: [''], resources: [nodes, namespaces], verbs: [list]}
`
const KINDS = [
  ...['nodes', 'namespaces', 'services', 'endpointslices', 'secrets', 'configmaps'],
  ...['ipaddresspools', 'bgpadvertisements', 'bgppeers'].map((kind) => `${kind}.metallb.io`),
]

suite('asking a cluster', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  before(async () => {
    server = await startApiServer({ dir: folder.dir, users: [ENGINEER, TENANT, STRANGER, SPEAKER] })
    await server.installCrds(NAMESPACE)
    await server.kubectl('create', 'namespace', 'shop')
    await server.apply(OBJECTS)
    const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } })
    const patch = ['--subresource=status', '--type=merge', '-p', status]
    await server.kubectl('patch', 'service', 'web', '-n', 'shop', ...patch)
    await server.apply(READ)
    for (const role of ['read-services', 'read-places']) await bind(role, ENGINEER)
    await bind('read-configuration', ENGINEER, NAMESPACE)
    await bind('read-configuration', TENANT, NAMESPACE)
    await bind('read-services', TENANT, 'shop')
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  async function bind(role: string, user: string, namespace?: string): Promise<void> {
    const kind = namespace === undefined ? ['clusterrolebinding'] : ['rolebinding', '-n', namespace]
    const names = [`${role}-${user}`, `--clusterrole=${role}`, `--user=${user}`]
    await server.kubectl('create', ...kind, ...names)
  }

  async function ferrule(args: readonly string[], user?: string) {
    const { kubeconfig: KUBECONFIG } = await server.access(user)
    return await run(args, { KUBECONFIG })
  }

  /** Copies every object of the server to a folder. */
  async function copyObjects() {
    const files = temporaryFolder()
    for (const kind of KINDS) {
      const { items } = JSON.parse(await server.kubectl('get', kind, '-A', '-o', 'json'))
      const texts = (items as unknown[]).map((item) => JSON.stringify(item))
      files.write(`${kind}.yaml`, texts.join('\n---\n'))
    }
    return files
  }

  test('a cluster gives the same answer as a folder with the same objects, and stderr names the cluster', async () => {
    using files = await copyObjects()
    for (const args of [
      ['explain', 'service', 'shop/db', '--node', 'n1', '--json'],
      ['explain', 'shop/db', '--json'],
      ['plan', '--node', 'n2', '--json'],
      ['render', '--node', 'n2'],
    ]) {
      const live = await ferrule(args)
      assert.match(
        live.stderr,
        /^cluster https:.* \(context test of .*\), configuration in metallb/,
      )
      const { stdout } = await run([...args, '--objects', files.dir], {})
      assert.equal(live.stdout, stdout, args.join(' '))
    }
  })

  test('explain takes --namespace for that of the Service, also from a tenant', async () => {
    for (const user of [undefined, TENANT]) {
      const { stdout } = await ferrule(['explain', 'web', '--namespace', 'shop'], user)
      assert.match(stdout, /^Service shop\/web\n\nAddress: 192\.0\.2\.1 from pool blue\n/)
    }
  })

  test('explain shows the address, that no speaker runs, the peers of each node, and why another Service is pending', async () => {
    const { stdout } = await ferrule(['explain', 'shop/web'])
    assert.equal(
      stdout,
      [
        'Service shop/web',
        '',
        'Address: 192.0.2.1 from pool blue',
        'Ports: 80:30080/TCP',
        'Endpoints: ready on n1',
        '',
        'Not announced: none of its nodes has a speaker that is ready (nodes n1, n2). To fix: check the',
        '  Pods of their speakers; on a node with a taint, the speaker needs a toleration',
        '',
        'Node n1: not announced, no speaker is ready on this node',
        '  192.0.2.1/32',
        '    PEER  NEIGHBOR  AS     LOCAL-PREF  COMMUNITIES  ADVERTISEMENT',
        '    r1    10.0.0.1  64512  200         64512:7      all',
        '    not to r2: its nodeSelectors leave this node out',
        '',
        'Node n2: not announced, no speaker is ready on this node',
        '  192.0.2.1/32',
        '    PEER  NEIGHBOR  AS     LOCAL-PREF  COMMUNITIES  ADVERTISEMENT',
        '    r1    10.0.0.1  64512  200         64512:7      all',
        '    r2    10.0.0.2  64513  200         64512:7      all',
      ].join('\n'),
    )
    const pending = await ferrule(['explain', 'shop/db'])
    assert.match(pending.stdout, /Address: <pending>\n.*\n {2}pool blue: all addresses .* in use/)
    assert.match(pending.stdout, /^Nodes n1, n2: not announced, no address is allocated yet$/m)
  })

  test('the service account of a speaker may ask, too, so the commands work in its Pod', async () => {
    const files = ['role', 'cluster-role'].map((name) =>
      join(ROOT, `manifests/speaker/${name}.yaml`),
    )
    await server.kubectl('apply', ...files.flatMap((file) => ['-f', file]))
    const subject = `--user=${SPEAKER}`
    const cluster = ['clusterrolebinding', 'ask', '--clusterrole=metallb-system:speaker', subject]
    await server.kubectl('create', ...cluster)
    await server.kubectl('create', 'rolebinding', 'ask', '-n', NAMESPACE, '--role=speaker', subject)
    for (const args of [['explain', 'shop/web'], ['check']]) {
      const { stdout, exitCode } = await ferrule(args, SPEAKER)
      const whole = await ferrule(args)
      assert.deepEqual([stdout, exitCode], [whole.stdout, whole.exitCode])
    }
    const kind = 'bgpsessionstates.frrk8s.metallb.io'
    const metadata = `metadata: {name: n1, namespace: ${NAMESPACE}}`
    await server.apply(
      `{apiVersion: frrk8s.metallb.io/v1beta1, kind: BGPSessionState, ${metadata}}`,
    )
    const down = { downSince: '2026-05-17T03:12:05Z', lastReset: 'Bad Peer AS' }
    const status = { node: 'n1', peer: '10.0.0.1', vrf: '', bgpStatus: 'Active', ...down }
    const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })]
    await server.kubectl('patch', kind, 'n1', '-n', NAMESPACE, ...patch)
    const { stdout, exitCode } = await ferrule(['status', '--cluster'], SPEAKER)
    assert.match(
      stdout,
      /^n1 +10\.0\.0\.1 +Active +\w+ +no cause is known yet; earlier, FRR said "Bad Peer AS"$/m,
    )
    assert.doesNotMatch(stdout, /cannot be read/)
    assert.equal(exitCode, 1)
    await server.kubectl('delete', kind, 'n1', '-n', NAMESPACE)
  })

  test('a user who may not read Secrets gets the same answer, and a note about what is missing', async () => {
    const whole = await ferrule(['explain', 'shop/web'])
    const { exitCode, stdout } = await ferrule(['explain', 'shop/web'], ENGINEER)
    assert.equal(exitCode, 0)
    assert.ok(stdout.startsWith(whole.stdout))
    const more = stdout.slice(whole.stdout.length)
    assert.match(
      more,
      /^\n\nKinds that you may not read, and the effect on this answer:\n {2}secrets: the passwords/,
    )
    assert.match(more.replaceAll(/\s+/g, ' '), /403 Forbidden: .*User "engineer"/)
    assert.doesNotMatch(more, /Objects that do not count/)
  })

  test('render shows a password only to users who ask and may read it, and the other commands never show it', async () => {
    const password = /^ *neighbor 10\.0\.0\.1 password (\S+)$/m
    const admin = await ferrule(['render', '--node', 'n1', '--show-secrets'])
    assert.equal(password.exec(admin.stdout)?.[1], PASSWORD)
    const engineer = await ferrule(['render', '--node', 'n1', '--show-secrets'], ENGINEER)
    assert.equal(password.exec(engineer.stdout)?.[1], '<not-readable>')
    assert.match(engineer.stderr, /^not read: secrets: the passwords/m)
    for (const args of [
      ['explain', 'shop/web', '--json'],
      ['plan', '--node', 'n1', '--json'],
      ['render', '--node', 'n1'],
    ]) {
      const { stdout, stderr } = await ferrule(args)
      assert.doesNotMatch(stdout + stderr, new RegExp(`${PASSWORD}|${btoa(PASSWORD)}`))
    }
  })

  test('a user with permissions for one namespace can explain its Services', async () => {
    const { exitCode, stdout } = await ferrule(['explain', 'shop/web', '--node', 'n2'], TENANT)
    assert.equal(exitCode, 0)
    assert.match(stdout, /^Address: 192\.0\.2\.1 from pool blue$/m)
    assert.match(stdout, /^ {4}r1 +10\.0\.0\.1 .* all$/m)
    assert.match(stdout, /^ {4}not to r2: .* \(in doubt: nodes could not be read\)$/m)
    for (const kind of ['secrets', 'nodes', 'namespaces']) {
      assert.match(stdout, new RegExp(`^ {2}${kind}: `, 'm'))
    }
    for (const kind of ['services', 'endpointslices']) {
      assert.match(stdout, new RegExp(`^ {2}${kind}: outside of namespace shop `, 'm'))
    }
    assert.deepEqual(
      stdout.split('\n').filter((line) => line.length > 100 && line.includes(' ', 8)),
      [],
    )
  })

  test('a user who may read nothing gets an error that says so', async () => {
    const { exitCode, stdout, stderr } = await ferrule(['explain', 'shop/web'], STRANGER)
    assert.equal(exitCode, 1)
    assert.equal(stdout, '')
    assert.match(stderr, /^ferrule: Services cannot be read: .*403 Forbidden: .*"stranger"/m)
  })

  test('the error for an unknown Service suggests the name that the user may have meant', async () => {
    for (const [name, says] of [
      ['shop/wep', 'did you mean "shop/web"?'],
      ['web', 'there is shop/web'],
    ] as const) {
      const { exitCode, stderr } = await ferrule(['explain', name])
      assert.equal(exitCode, 2)
      assert.ok(stderr.endsWith(says), stderr)
    }
  })

  test('check reports valid objects, a missing Secret and a kind that the user may not read', async (t) => {
    const good = await ferrule(['check'])
    assert.equal(good.exitCode, 0, good.stdout)
    assert.match(good.stdout, /^no errors, but 1 Service gets no address; \d+ objects read$/)
    const withoutSecrets = await ferrule(['check', '--json'], ENGINEER)
    assert.equal(withoutSecrets.exitCode, 1)
    const [problem, ...others] = JSON.parse(withoutSecrets.stdout)
    assert.deepEqual([problem.kind, problem.name, problem.code], ['API', 'secrets', 'forbidden'])
    assert.deepEqual(others, [])
    t.after(() => server.apply(OBJECTS))
    await server.kubectl('delete', 'secret', 'r1', '-n', NAMESPACE)
    const bad = await ferrule(['check'])
    assert.equal(bad.exitCode, 1)
    assert.match(bad.stdout, /^BGPPeer metallb-system\/r1\n {2}spec\.passwordSecret: Secret "r1"/m)
  })

  test('the error for an unreachable API server is one line', async () => {
    const KUBECONFIG = folder.path('unreachable.kubeconfig')
    const url = `https://127.0.0.1:${await freePort()}`
    await writeKubeconfig(KUBECONFIG, { ...(await server.access()), url })
    const { exitCode, stderr } = await run(['explain', 'shop/web'], { KUBECONFIG })
    assert.equal(exitCode, 1)
    assert.match(stderr, /\nferrule: cannot read the cluster: GET .*ECONNREFUSED[^\n]*$/)
  })
})

async function run(args: readonly string[], env: Readonly<Record<string, string>>) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, ...args], {
    reject: false,
    env: { METALLB_NAMESPACE: '', METALLB_NODE_NAME: '', ...env },
  })
  return { exitCode, stdout, stderr }
}
