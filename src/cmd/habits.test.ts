// The habits of kubectl's users, with the program as they start it.
import assert from 'node:assert/strict'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { after, test } from 'node:test'
import { execa } from 'execa'
import { parse } from 'yaml'
import { eventually } from '../../test/support/eventually.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/folder.ts'
import { MAIN } from '../../test/support/program.ts'
import { completeWords } from './commands.ts'

const POOL =
  'apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: {name: a}\nspec: {addresses: [192.0.2.0/24]}\n'
const WRONG = POOL.replace('/24', '/240')
const NODE = 'apiVersion: v1\nkind: Node\nmetadata: {name: n1}\n'
const files = temporaryFolder({
  'pool.yaml': POOL,
  'node.yaml': NODE,
  'web.yaml': serviceYaml('web'),
})
after(() => files[Symbol.dispose]())

const start = (args: string[], input = '', main = MAIN) =>
  execa(process.execPath, [main, ...args], { input, cwd: files.dir, reject: false })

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
    const args = [command, '-f-', '--node', 'n1']
    const [usual, strict] = await Promise.all([
      start(args, WRONG),
      start([...args, '--strict'], WRONG),
    ])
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

test('ui opens a page with the verdict of status', async () => {
  writeFileSync(files.path('browser'), '#!/bin/sh\necho "$1" > opened\n', { mode: 0o755 })
  const serving = start(['ui', '--objects', files.dir, '--browser', './browser'])
  const { value: url } = await serving[Symbol.asyncIterator]().next()
  await eventually(() => assert.equal(readFileSync(files.path('opened'), 'utf8'), `${url}\n`))
  const { headline } = (await (await fetch(`${url}status.json`)).json()) as {
    headline: { text: string }
  }
  serving.kill('SIGINT')
  assert.deepEqual([headline.text, (await serving).exitCode], ['No node announces default/web', 0])
  const { stdout, exitCode } = await start(['status', '--objects', files.dir, '--strict'])
  assert.deepEqual([stdout.includes('UTC  no node announces default/web\n'), exitCode], [true, 1])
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
