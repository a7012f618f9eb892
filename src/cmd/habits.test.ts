// The habits of kubectl's users. Tests with standard input, signals or another name of the program start a process.
import assert from 'node:assert/strict'
import { existsSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { after, test } from 'node:test'
import { execa } from 'execa'
import { parse } from 'yaml'
import { wrongFerrule } from '../../test/support/docs/ferrule-line.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { type CommandResult, runCommand } from '../../test/support/harness/run-command.ts'
import { MAIN } from '../../test/support/repository/program.ts'
import { ROOT } from '../../test/support/repository/source.ts'
import { COMMAND_GROUPS, COMMANDS, completeWords, FIRST_EXAMPLES } from './commands.ts'

const POOL =
  'apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: {name: a}\nspec: {addresses: [192.0.2.0/24]}\n'
const WRONG = POOL.replace('/24', '/240')
const ASKS_FOR_POOL =
  'apiVersion: v1\nkind: Service\nmetadata: {name: web, annotations: {metallb.io/address-pool: a}}\nspec: {type: LoadBalancer, clusterIP: 10.96.0.1}\n'
const NODE = 'apiVersion: v1\nkind: Node\nmetadata: {name: n1}\n'
const files = temporaryFolder({
  'pool.yaml': POOL,
  'node.yaml': NODE,
  'web.yaml': serviceYaml('web'),
})
after(() => files[Symbol.dispose]())

const start = (args: string[], input = '', main = MAIN) =>
  execa(process.execPath, [main, ...args], { input, cwd: files.dir, reject: false })

async function runWithFile(text: string, name: string, ...args: string[]): Promise<CommandResult> {
  using own = temporaryFolder({ 'objects.yaml': text })
  return await runCommand(name, ...args, '-f', own.path('objects.yaml'))
}

test('check reads files and standard input, and names the place of a mistake', async () => {
  const { stdout, exitCode } = await start(
    ['check', '-f', 'pool.yaml', '-f', '-', '-oyaml'],
    'a: [\r\n',
  )
  assert.partialDeepStrictEqual(
    [exitCode, parse(stdout)],
    [1, [{ kind: 'File', name: 'standard input' }]],
  )
})

for (const command of ['render', 'plan']) {
  test(`${command} names what it leaves out, and fails only with --strict`, async () => {
    const usual = await runWithFile(WRONG, command, '--node', 'n1')
    const strict = await runWithFile(WRONG, command, '--node', 'n1', '--strict')
    assert.match(usual.stderr, /^left out: IPAddressPool metallb-system\/a spec.addresses/)
    assert.deepEqual([usual.exitCode, strict.exitCode, strict.stdout], [0, 1, usual.stdout])
  })
}

test('explain -w prints the answer again when it changes', async () => {
  using own = temporaryFolder({ 'web.yaml': serviceYaml('web') })
  const watching = start(['-n', 'default', 'explain', 'svc/web', '-w', '--objects', own.dir])
  let printed = ''
  watching.stdout.on('data', (data) => (printed += data))
  await eventually(() => assert.match(printed, /<pending>/))
  own.write('pool.yaml', POOL)
  await eventually(() =>
    assert.match(printed, /\n--- .* UTC\nService default\/web\n\nAddress: 192.0.2.0/),
  )
  watching.kill('SIGINT')
  assert.equal((await watching).exitCode, 0)
})

test('ui serves only its own user, and leaves no file behind', async (t) => {
  writeFileSync(files.path('browser'), '#!/bin/sh\necho "$@" > opened\n', { mode: 0o755 })
  const serving = start(['ui', '--objects', files.dir, '--browser', './browser'])
  t.after(() => serving.kill())
  const url = String((await serving[Symbol.asyncIterator]().next()).value)
  const token = /^http:\/\/127\.0\.0\.1:\d+\/(\w{32})\/$/.exec(url)![1]!
  const opened = () => readFileSync(files.path('opened'), 'utf8').trim()
  await eventually(() => assert.ok(readFileSync(opened(), 'utf8').includes(url)))
  assert.ok(!opened().includes(token), 'every user can read the arguments of the browser')
  assert.equal(statSync(opened()).mode & 0o077, 0)
  const wrong = ['', `${token.slice(1)}/`, `${token}0/`, `${'0'.repeat(32)}/`]
  for (const page of ['', 'status.json', 'events', 'explain?service=default/web', 'unknown']) {
    for (const prefix of wrong) {
      const answer = await fetch(new URL(`/${prefix}${page}`, url))
      assert.equal(answer.status, 403)
      assert.doesNotMatch(await answer.text(), new RegExp(`${token}|web`))
    }
  }
  serving.kill('SIGINT')
  await serving
  assert.ok(!existsSync(dirname(opened())))
})

test('ui serves a page with the verdict of status', async () => {
  const serving = start(['ui', '--objects', files.dir, '--browser', 'none'])
  const { value: url } = await serving[Symbol.asyncIterator]().next()
  const { headline } = (await (await fetch(`${url}status.json`)).json()) as {
    headline: { text: string }
  }
  serving.kill('SIGINT')
  assert.deepEqual([headline.text, (await serving).exitCode], ['No node announces default/web', 0])
  const { stdout, exitCode } = await runCommand('status', '--objects', files.dir, '--strict')
  assert.deepEqual([stdout.includes('UTC  no node announces default/web\n'), exitCode], [true, 1])
})

test('status --all lists the Services, also as JSON', async () => {
  const args = ['--all', '--objects', files.dir]
  const text = await runCommand('status', ...args)
  const json = await runCommand('status', ...args, '--json')
  assert.match(text.stdout, /^Services: 1\n.*\ndefault\/web +192\.0\.2\.0 +a +none: /m)
  assert.partialDeepStrictEqual(JSON.parse(json.stdout).allServices, [
    {
      service: 'default/web',
      addresses: ['192.0.2.0'],
      pool: 'a',
      verdicts: [{ state: 'notAnnounced' }],
    },
  ])
})

test('check says neither "no problems" nor "ferrule check" below a Service without an address', async () => {
  const [alone, invalid] = await Promise.all([
    start(['check', '-f-'], serviceYaml('web')),
    runWithFile(`${WRONG}---\n${ASKS_FOR_POOL}`, 'check'),
  ])
  assert.deepEqual(
    [alone.exitCode, alone.stdout],
    [0, 'no errors, but 1 Service gets no address; 1 object read'],
  )
  assert.match(invalid.stderr, /gets no address: the pool is invalid: "a"/)
})

test('under the names of a plugin, the help says "kubectl ferrule" and kubectl gets completions', async () => {
  const named = async (name: string, ...args: string[]) => {
    symlinkSync(MAIN, files.path(name))
    return (await start(args, '', files.path(name))).stdout
  }
  assert.match(await named('kubectl-ferrule', 'version', '-h'), /^Usage: kubectl ferrule version/)
  assert.equal(await named('kubectl_complete-ferrule', 'exp'), 'explain\n:4')
})

for (const [line, expected] of [
  ['status --cl', ['--cluster']],
  ['plan -o y', ['yaml']],
  ['completion ', ['bash', 'zsh', 'fish']],
  ['check -f ', []],
  ['nonsense -', []],
] as const) {
  test(`completes "${line}"`, async () =>
    assert.deepEqual(await completeWords(line.split(' ')), expected))
}

test('each command for users has examples, and each example has real flags', async () => {
  const lines = Object.keys(FIRST_EXAMPLES)
  const { Daemons, 'Build and test Ferrule': tools } = COMMAND_GROUPS
  for (const [name, { load }] of COMMANDS) {
    const { help } = await load()
    const own = Object.keys((typeof help !== 'string' && help.examples) || {})
    assert.ok(own.length > 0 || name in { ...Daemons, ...tools }, `${name} has no example`)
    for (const line of own) assert.equal(line.split(' ')[0], name)
    lines.push(...own)
  }
  for (const line of lines)
    assert.equal(await wrongFerrule(line.split(' | ')[0]!.split(' ')), undefined, line)
})

test('the help begins with what users need, and ends with what they share', async () => {
  const [all, explain] = await Promise.all([start(['--help']), start(['explain', '--help'])])
  assert.match(all.stdout, /^ {2}status .*^Daemons:\n {2}controller .*^Examples:\n {2}# /ms)
  assert.match(explain.stdout, /^Examples:\n.*^Flags:\n {2}-n, .*\n {2}--probe\n/ms)
  assert.match(explain.stdout, /--watch\n.*^Connection flags:\n {2}--kubeconfig /ms)
})

const inNamespace = (namespace: string, object: string) =>
  object.replace('{name: a}', `{name: a, namespace: ${namespace}}`)
const webIn = (namespace: string) =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: ${namespace}}\nspec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}\n`

for (const [asked, poolIn, websIn, expected] of [
  ['web', 'metallb-system', ['default', 'shop'], 'shop/web'],
  ['shop/web', 'metallb-system', ['shop'], 'shop/web'],
  ['web', 'shop', ['shop'], 'shop/web'],
  ['web', 'shop', ['default', 'shop'], 'default/web'],
  ['web', 'shop', ['default'], 'default/web'],
] as const) {
  test(`explain ${asked} --namespace shop, with the pool in ${poolIn} and a web in ${websIn.join(' and ')}`, async () => {
    const objects = [inNamespace(poolIn, POOL), ...websIn.map(webIn)].join('---\n')
    const { stdout } = await runWithFile(objects, 'explain', asked, '--namespace', 'shop')
    assert.match(stdout, new RegExp(`^Service ${expected}\n\nAddress: 192.0.2.\\d from pool a\n`))
  })
}

test('explain names the Services that a shared address serves, and how to serve the other', async () => {
  const objects = `${ROOT}/test/cases/shared-address-local-apart`
  const { stdout } = await runCommand('explain', 'default/b', '--objects', objects)
  assert.match(
    stdout.replaceAll(/\s+/g, ' '),
    /\(served: default\/a on node n1\)\. To fix: .*podAffinity/,
  )
})
