// Runs the program as users do: the bundle that ships, and once the sources, which start more slowly. The tests of what a
// command prints run it in this process.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test, { after, before } from 'node:test'
import { execa } from 'execa'
import { parse } from 'yaml'
import { startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { runCommand } from '../../test/support/harness/run-command.ts'
import { putBundle } from '../../test/support/repository/bundle.ts'
import { DESCRIPTORS } from '../api/kinds.ts'
import type { Problem } from '../config/problem.ts'
import { pathOf, type ServedKind } from '../kube/client/resources.ts'
import { versionAndCommit } from '../program/commit.ts'

const ROOT = join(import.meta.dirname, '../..')
const shipped = temporaryFolder()
const MAIN = shipped.path('dist/main.js')
before(async () => {
  await putBundle(shipped.path('dist'))
  for (const name of ['templates', 'package.json']) {
    cpSync(join(ROOT, name), shipped.path(name), { recursive: true })
  }
})
after(() => shipped[Symbol.dispose]())

const POOL = `---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: pool}
spec: {addresses: [192.0.2.0/24]}
`
const SCRIPT = 'text/javascript; charset=utf-8'
const PEER = `---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: tor}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1}
`
const BAD_PEER = PEER.replace('10.0.0.1}', '10.0.0.1, holdTime: 1x}')

/** Hides the kubeconfig and the Pod of the user who runs the tests. */
const NO_CLUSTER = {
  METALLB_NAMESPACE: '',
  KUBECONFIG: '',
  KUBERNETES_SERVICE_HOST: '',
  HOME: shipped.dir,
}

async function ferrule(args: readonly string[], main = MAIN) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [main, ...args], {
    cwd: '/',
    reject: false,
    env: NO_CLUSTER,
  })
  return { exitCode, stdout, stderr }
}

test('without a command the program lists the commands and fails', async () => {
  const { exitCode, stderr } = await ferrule([])
  assert.equal(exitCode, 2)
  assert.match(stderr, /^ {2}controller +give addresses/m)
})

for (const [args, expected] of [
  [['--help'], /^Usage: ferrule COMMAND/],
  [['help'], /^Usage: ferrule COMMAND/],
  [['help', 'check'], /^Usage: ferrule check/],
  [['speaker', '-help'], /--node-name, --node NAME/],
  [['controller', '--once', '--help'], /--webhook-mode/],
  [['--version'], /^ferrule \d+\.\d+\.\d+/],
] as const) {
  test(`prints help or the version: ${args.join(' ')}`, async () => {
    const { exitCode, stdout } = await ferrule(args)
    assert.equal(exitCode, 0)
    assert.match(stdout, expected)
  })
}

test('the bundle names the commit that it was built from', async () => {
  const { stdout } = await ferrule(['--version'])
  assert.equal(stdout, `ferrule ${versionAndCommit()}`)
  const { stdout: id } = await execa('git', ['rev-parse', '--short=12', 'HEAD'], { cwd: ROOT })
  assert.ok(stdout.endsWith(` (commit ${id})`), stdout)
})

for (const [args, expected] of [
  [['chekc'], 'ferrule: unknown command "chekc"; did you mean "check"?'],
  [
    ['check'],
    'ferrule: say where the objects are: --objects DIR for a folder, --kubeconfig FILE for a cluster (there is no ~/.kube/config)',
  ],
  [['speaker', '--objects', '/tmp'], 'ferrule: say which node this is: --node-name NAME'],
] as const) {
  test(`the error names the mistake on the command line: ${args.join(' ')}`, async () => {
    assert.deepEqual(await ferrule(args), { exitCode: 2, stdout: '', stderr: expected })
  })
}

for (const [[name, ...args], message] of [
  [['check', '--object=x'], 'unknown flag --object; did you mean --objects?'],
  [['check', '--watch'], '--watch needs a folder: --objects DIR'],
  [['explain', 'a', 'b'], 'say what to explain: NAMESPACE/NAME, svc/NAME or an address'],
  [['explain', 'service'], 'say what to explain: NAMESPACE/NAME, svc/NAME or an address'],
] as const) {
  test(`the command rejects a mistake on the command line: ${name} ${args.join(' ')}`, async () => {
    await assert.rejects(runCommand(name, ...args), { name: 'UsageError', message })
  })
}

test('check groups problems by object and fails, and succeeds without problems', async () => {
  using files = temporaryFolder({ 'a.yaml': `${POOL}${BAD_PEER}`, 'b.yaml': 'kind: [\n' })
  const bad = await runCommand('check', '--objects', files.dir)
  assert.equal(bad.exitCode, 1)
  assert.match(
    bad.stdout,
    /^BGPPeer metallb-system\/tor\n {2}spec\.holdTime: "1x" is not a duration/m,
  )
  assert.match(bad.stdout, /^File b\.yaml\n {2}line \d+, column \d+: /m)
  assert.match(bad.stdout, /2 problems in 2 objects; 2 objects read$/)
  files.write('a.yaml', POOL)
  files.remove('b.yaml')
  const good = await runCommand('check', '--objects', files.dir)
  assert.deepEqual(good, { exitCode: 0, stdout: 'no problems; 1 object read', stderr: '' })
})

test('check fails for a warning only with --strict, and tells it from a problem', async () => {
  const advertisement = `---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: l2}
spec: {ipAddressPools: [pol]}
`
  using files = temporaryFolder({ 'a.yaml': `${POOL}${advertisement}${serviceYaml('web')}` })
  const check = (...more: string[]) => runCommand('check', '--objects', files.dir, ...more)
  const { exitCode, stdout, stderr } = await check()
  assert.deepEqual([exitCode, stdout], [0, 'no errors; 3 objects read'])
  assert.match(
    stderr,
    /^L2Advertisement metallb-system\/l2\n {2}warning: spec\.ipAddressPools\[0\]: /m,
  )
  assert.match(stderr, /\n\n2 warnings in 2 objects, 1 note in 1 object$/)
  assert.equal((await check('--strict')).exitCode, 1)
  assert.equal((await check('--json')).stdout, '[]')
  const strict = JSON.parse((await check('--json', '--strict')).stdout)
  assert.deepEqual(
    strict.map(({ severity, code }: Record<string, string>) => [severity, code]),
    [
      ['warning', 'not-announced'],
      ['warning', 'unknown-name'],
    ],
  )
})

test('the controller reports a warning in its log and its status, and the configuration stays valid', async () => {
  const advertisement = POOL.replace('IPAddressPool', 'L2Advertisement').replace(
    'addresses: [192.0.2.0/24]',
    'ipAddressPools: [pol]',
  )
  using files = temporaryFolder({ 'a.yaml': `${POOL}${advertisement}` })
  const ports = ['--port', '0', '--health-probe-port', '0']
  const { exitCode, stdout, stderr } = await ferrule([
    'controller',
    '--once',
    '--objects',
    files.dir,
    ...ports,
  ])
  assert.equal(exitCode, 0)
  assert.match(stdout + stderr, /"event":"warning","msg":"L2Advertisement .*there is no pool/)
  const state = readFileSync(
    join(files.dir, '.status/ConfigurationState/metallb-system/controller.yaml'),
    'utf8',
  )
  assert.match(state, /result: Valid/)
  assert.match(state, /warning: L2Advertisement/)
})

test('check passes over the files of other programs in a folder for GitOps, with notes', async () => {
  using files = temporaryFolder({
    'a.yaml': POOL,
    'values.yaml': 'image: {tag: v1}\nname: web\n',
    'kustomization.yaml': 'namespace: shop\nresources: [a.yaml]\n',
    'b.yaml.txt': POOL,
    'web.yaml': 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n',
  })
  const { exitCode, stdout, stderr } = await runCommand('check', '--strict', '--objects', files.dir)
  assert.deepEqual([exitCode, stdout], [0, 'no problems; 1 object read'])
  assert.match(stderr, /note: passed over kustomization\.yaml and 2 more: no object there /)
  assert.match(stderr, /^File b\.yaml\.txt\n {2}note: passed over; only /m)
  assert.match(stderr, /\n\n2 notes in 2 objects$/)
})

test('check says how to check objects for an installation in another namespace', async () => {
  using files = temporaryFolder({
    'a.yaml': POOL.replace('name: pool', 'name: pool, namespace: kube-system'),
  })
  mkdirSync(files.path('.status'))
  const { exitCode, stdout, stderr } = await runCommand('check', '--objects', files.dir)
  assert.equal(exitCode, 1)
  assert.match(stdout, /\n1 problem in 1 object; 1 object read$/)
  assert.match(stderr, /^Speakers that accepted an earlier version /m)
  assert.match(
    stderr,
    /\nIf Ferrule runs in the namespace kube-system, check with --namespace kube-system\.$/,
  )
})

test('a folder that 0.1.0 accepted, and no API server would, has warnings and keeps its peers', async () => {
  const own = (apiVersion: string, kind: string, name: string, rest = '') =>
    `---\n{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: ${name}, namespace: metallb-system}, ${rest}}\n`
  const secret = (name: string, data: string) =>
    own('v1', 'Secret', name, `type: kubernetes.io/basic-auth, ${data}`)
  const sealed = (name: string) => own('bitnami.com/v1alpha1', 'SealedSecret', name)
  const peers = ['unpadded', 'here', 'there'].map((name, at) =>
    PEER.replace('tor', name).replace('.1}', `.${at + 1}, passwordSecret: {name: ${name}}}`),
  )
  using files = temporaryFolder({
    'a.yaml': [
      ...peers,
      secret('unpadded', 'data: {password: czNjcmV0IQ}'),
      sealed('here'),
      secret('here', 'stringData: {password: of-this-file}'),
      own('external-secrets.io/v1', 'ExternalSecret', 'here'),
      sealed('there'),
      own('v1', 'Service', 'web', 'spec: {ports: [{port: 80, protocol: tcp}]}'),
      own('v1', 'ConfigMap', 'config', "data: {config: 'address-pools: []'}"),
      own('discovery.k8s.io/v1beta1', 'EndpointSlice', 'web'),
    ].join(''),
    'b.yaml': secret('there', 'stringData: {password: of-another-file}'),
  })
  const { exitCode, stderr } = await runCommand('check', '--objects', files.dir)
  assert.equal(exitCode, 0)
  assert.match(stderr, /\n4 warnings in 1 object$/)
  const { stdout } = await runCommand(
    'render',
    '--objects',
    files.dir,
    '--node=n1',
    '--show-secrets',
  )
  assert.deepEqual(stdout.match(/(?<= password )\S+/g), [
    's3cret!',
    'of-this-file',
    'of-another-file',
  ])
})

/** For each object with fields in a schema: a value that has one more field there, and the path of that field. */
function* withNewField(schema: CrdSchema, path: string): Generator<[unknown, string]> {
  if (schema.items) {
    for (const [item, at] of withNewField(schema.items, `${path}[0]`)) yield [[item], at]
  }
  if (schema.properties) yield [{ future: 1 }, `${path}.future`]
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    for (const [value, at] of withNewField(field, `${path}.${name}`)) yield [{ [name]: value }, at]
  }
}
interface CrdSchema {
  readonly items?: CrdSchema
  readonly properties?: Readonly<Record<string, CrdSchema>>
}

test('check names every field in a cluster that Ferrule’s CRDs would drop', async () => {
  await using server = await startFakeApiServer()
  const expected: string[] = []
  for (const file of globSync(join(ROOT, 'manifests/crds/*.io_*.yaml'))) {
    const { spec: crd } = parse(readFileSync(file, 'utf8'))
    const { kind, apiVersion, plural, role, onlyName } = DESCRIPTORS[crd.names.kind as ServedKind]
    if (role === 'status') continue
    const { schema } = crd.versions.find(({ name }: { name: string }) => apiVersion.endsWith(name))
    for (const [spec, path] of withNewField(schema.openAPIV3Schema.properties.spec, 'spec')) {
      const metadata = { name: onlyName ?? `n${expected.length}`, namespace: 'metallb-system' }
      const list = pathOf({ apiVersion, plural }, { namespace: metadata.namespace })
      if (server.get(`${list}/${metadata.name}`)) continue
      server.put(list, { apiVersion, kind, metadata, spec })
      expected.push(`${kind} ${path}`)
    }
  }
  using files = temporaryFolder({
    config: `{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: '${server.url}'}}]}`,
  })
  const flags = ['--strict', '--json', '--kubeconfig', files.path('config')]
  const { stdout } = await runCommand('check', ...flags)
  const named = (JSON.parse(stdout) as Problem[])
    .filter(({ code }) => code === 'unknown-field')
    .map(({ kind, path }) => `${kind} ${path}`)
  assert.ok(expected.length > 40)
  assert.deepEqual(named.sort(), expected.sort())
})

test('check names each FRRConfiguration in a note', async () => {
  const left = (name: string) =>
    `---\n{apiVersion: frrk8s.metallb.io/v1beta1, kind: FRRConfiguration, metadata: {name: ${name}}}\n`
  using files = temporaryFolder({ 'a.yaml': left('a') + left('b') })
  const { exitCode, stderr } = await runCommand('check', '--strict', '--objects', files.dir)
  assert.equal(exitCode, 0)
  assert.match(
    stderr,
    /^FRRConfiguration metallb-system\/a\n {2}note: .*--ignore-frr-configurations/,
  )
  assert.match(stderr, /\n2 notes in 2 objects$/)
  const ignored = await runCommand('check', '--ignore-frr-configurations', '--objects', files.dir)
  assert.deepEqual([ignored.stdout, ignored.stderr], ['no problems; 0 objects read', ''])
})

test('a Service with one family keeps its stored address when it gets the second one', async () => {
  const spec = 'type: LoadBalancer, ports: [{port: 80}], ipFamilies: [IPv6]'
  const service = (more: string) =>
    `---\n{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {${spec}, ${more}}}\n`
  using files = temporaryFolder({ 'pool.yaml': POOL.replace('/24', '/24, 2001:db8::/120') })
  const addressesWith = async (more: string) => {
    files.write('web.yaml', service(more))
    await ferrule([
      'controller',
      '--once',
      '--objects',
      files.dir,
      '--port=0',
      '--health-probe-port=0',
    ])
    const stored = readFileSync(files.path('.status/Service/default/web.yaml'), 'utf8')
    return stored.match(/(?<=ip: )\S+/g)?.sort()
  }
  assert.deepEqual(await addressesWith('loadBalancerIP: 2001:db8::7'), ['2001:db8::7'])
  assert.deepEqual(await addressesWith('ipFamilyPolicy: PreferDualStack'), [
    '192.0.2.0',
    '2001:db8::7',
  ])
})

test('check warns about a folder without objects', async () => {
  using files = temporaryFolder({ 'notes.txt': 'hello' })
  const { exitCode, stderr } = await runCommand('check', '--strict', '--objects', files.dir)
  assert.equal(exitCode, 1)
  assert.match(stderr, /warning: no file here has an object that Ferrule reads/)
})

test('convert prints objects that check accepts, instead of the ConfigMap of MetalLB before 0.13', async () => {
  const configMap = readFileSync(
    join(ROOT, 'test/cases/folder-configuration-before-0.13/input.yaml'),
    'utf8',
  )
  using files = temporaryFolder({ 'old.yaml': configMap })
  const old = join(files.dir, 'old.yaml')
  const { exitCode, stdout } = await runCommand('convert', old)
  assert.equal(exitCode, 0)
  files.write('old.yaml', stdout)
  const checked = await runCommand('check', '--strict', '--objects', files.dir)
  assert.deepEqual(checked, { exitCode: 0, stdout: 'no problems; 2 objects read', stderr: '' })
  const again = await ferrule(['convert', old])
  assert.deepEqual([again.exitCode, again.stdout], [1, ''])
  assert.match(again.stderr, /has no configuration of MetalLB before 0\.13/)
})

test('check --watch checks again after each change of a file, until it is interrupted', async () => {
  using files = temporaryFolder({ 'a.yaml': BAD_PEER })
  const child = spawn(process.execPath, [MAIN, 'check', '--watch', '--objects', files.dir])
  let output = ''
  child.stdout.on('data', (chunk) => {
    output += chunk
  })
  const ended = once(child, 'exit')
  await eventually(() => assert.match(output, /1 problem in 1 object/))
  files.write('a.yaml', POOL)
  await eventually(() => assert.match(output, /no problems; 1 object read/))
  child.kill('SIGINT')
  assert.equal((await ended)[0], 0)
})

test('check --json prints the problems as JSON', async () => {
  using files = temporaryFolder({ 'a.yaml': BAD_PEER })
  const { exitCode, stdout } = await runCommand('check', '--json', '--objects', files.dir)
  assert.equal(exitCode, 1)
  const [problem, ...others] = JSON.parse(stdout)
  const { message, ...rest } = problem
  assert.deepEqual(others, [])
  assert.match(message, /not a duration/)
  assert.deepEqual(rest, {
    kind: 'BGPPeer',
    namespace: 'metallb-system',
    name: 'tor',
    path: 'spec.holdTime',
    code: 'invalid-duration',
  })
})

test('explain finds a Service by name, or suggests a similar name', async () => {
  using files = temporaryFolder({ 'a.yaml': `${POOL}${serviceYaml('web')}` })
  const explain = (name: string) => runCommand('explain', '--objects', files.dir, name)
  const { stdout } = await explain('web')
  assert.match(stdout, /^Service default\/web\n\nAddress: 192\.0\.2\.0 from pool pool/)
  for (const [name, hint] of [
    ['wbe', 'did you mean "default/web"?'],
    ['shop/web', 'there is default/web'],
  ] as const) {
    const message = new RegExp(`^no Service ".*" among the objects; .*${RegExp.escape(hint)}$`)
    await assert.rejects(explain(name), { name: 'UsageError', message })
  }
})

test('controller --once gives addresses and ends', async () => {
  const service = serviceYaml('web', 'status: {}\n')
  using files = temporaryFolder({ 'a.yaml': `${POOL}${service}` })
  const { exitCode, stdout } = await ferrule(['controller', '--objects', files.dir, '--once'])
  assert.equal(exitCode, 0)
  assert.match(stdout, /"event":"IPAllocated","service":"default\/web"/)
  assert.ok(existsSync(files.path('.status/Service/default/web.yaml')))
})

test('standalone without FRR gives addresses, logs the missing socket once, and ends on a signal', async () => {
  // Without a peer the node would need no FRR.
  using files = temporaryFolder({ 'a.yaml': `${POOL}${PEER}${serviceYaml('web')}` })
  mkdirSync(files.path('.run'))
  const dirs = ['--frr-run-dir', files.path('.run'), '--frr-config-dir', files.path('.run')]
  const args = ['standalone', '--objects', files.dir, '--node', 'n1', '--port', '0', ...dirs]
  const child = spawn(process.execPath, [MAIN, ...args])
  const ended = new Promise((resolve) => child.on('exit', resolve))
  let log = ''
  child.stdout.on('data', (chunk: Buffer) => {
    log += chunk.toString()
  })
  try {
    await eventually(() => assert.match(log, /bgpd\.vty/))
    await eventually(() => assert.ok(existsSync(files.path('.status/Service/default/web.yaml'))))
    // A change causes another pass at once. The missing socket is not logged again.
    files.write('b.yaml', serviceYaml('second'))
    await eventually(() => assert.ok(existsSync(files.path('.status/Service/default/second.yaml'))))
    assert.equal(log.match(/"op":"pass"/g)?.length, 1, log)
  } finally {
    child.kill('SIGTERM')
  }
  assert.equal(await ended, 0)
})

test('the bundle serves the status page', async () => {
  using files = temporaryFolder({ 'a.yaml': `${POOL}${serviceYaml('web')}` })
  const port = String(await freePort())
  const args = ['controller', '--objects', files.dir, '--port', port]
  const child = spawn(process.execPath, [MAIN, ...args], { stdio: 'ignore' })
  const ended = new Promise((resolve) => child.on('exit', resolve))
  const get = async (path: string) => await fetch(`http://127.0.0.1:${port}${path}`)
  try {
    const status = await eventually(async () => await (await get('/status.json')).text())
    assert.match(status, /"who":"controller"/)
    const page = await (await get('/')).text()
    const [, script] = /<script type="module" src="([^"]+)"/.exec(page) ?? []
    assert.equal((await get(`/${script}`)).headers.get('content-type'), SCRIPT)
  } finally {
    child.kill('SIGTERM')
  }
  assert.equal(await ended, 0)
})

test('the bundle finds its templates from any working directory', async () => {
  using files = temporaryFolder({ 'a.yaml': BAD_PEER.replace('1x', '90s') })
  const { stdout } = await ferrule(['render', '--objects', files.dir, '--node', 'n1'])
  assert.match(stdout, /neighbor 10\.0\.0\.1 remote-as 64513/)
})

test('the sources run without a build', async () => {
  using files = temporaryFolder({ 'a.yaml': BAD_PEER })
  const source = join(ROOT, 'src/main.ts')
  const { exitCode, stdout } = await ferrule(['check', '--objects', files.dir], source)
  assert.equal(exitCode, 1)
  assert.match(stdout, /spec\.holdTime/)
})
