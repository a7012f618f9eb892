// The commands agree about a file, however an editor has saved it, and damage none.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { MAIN } from '../../test/support/repository/program.ts'

const NODE = 'apiVersion: v1\nkind: Node\nmetadata:\n  name: n1\n'
const formerConfig = (pool: string) => `apiVersion: v1
kind: ConfigMap
data:
  config: |
    # Zürich
    address-pools:
    - {name: ${pool}, protocol: layer2, addresses: [192.0.2.0/28]}
`

const latin1 = (text: string) => Buffer.from(text, 'latin1')
/** As `>` of Windows PowerShell writes it. */
const utf16 = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')

/** Runs a command on a folder with this one file. */
async function inFolder(bytes: Buffer, ...args: string[]) {
  using folder = temporaryFolder()
  writeFileSync(folder.path('node.yaml'), bytes)
  const argv = [MAIN, ...args, '--objects', folder.dir]
  const { exitCode, all } = await execa(process.execPath, argv, { reject: false, all: true })
  return { exitCode, all, after: readFileSync(folder.path('node.yaml')) }
}

const convert = (input: Buffer) =>
  execa(process.execPath, [MAIN, 'convert', '-'], { input, reject: false })

for (const [name, bytes] of [
  ['UTF-16', utf16(NODE)],
  ['Latin-1', latin1(`# Zürich\n${NODE}`)],
] as const) {
  test(`check reads a Node in ${name}, and drain finds it but does not edit the file`, async () => {
    const checked = await inFolder(bytes, 'check')
    assert.equal(checked.exitCode, 0, checked.all)
    const { exitCode, all, after } = await inFolder(bytes, 'drain', 'n1')
    assert.equal(exitCode, 1)
    assert.match(all, /node\.yaml: cannot add the label .*; save the file as UTF-8/)
    assert.deepEqual(after, bytes)
  })
}

test('check names the line of a value in Latin-1, but accepts U+FFFD in a comment', async () => {
  const bytes = Buffer.concat([
    Buffer.from(`# Z\ufffdrich\n${NODE}`),
    latin1('  annotations: {city: Zürich}\n'),
  ])
  const { exitCode, all } = await inFolder(bytes, 'check')
  assert.equal(exitCode, 1)
  assert.match(all, /node\.yaml.*line 6.*not UTF-8/s)
})

for (const encode of [utf16, latin1]) {
  test(`convert reads a ConfigMap in ${encode.name}`, async () => {
    const { stdout, stderr } = await convert(encode(formerConfig('lan')))
    assert.match(stdout, /kind: IPAddressPool\nmetadata:\n {2}name: lan\n/, stderr)
  })
}

for (const [name, bytes, says] of [
  ['a value in Latin-1', latin1(formerConfig('zürich')), /standard input: .* not UTF-8/],
  ['UTF-16 without its mark', utf16(formerConfig('lan')).subarray(2), /standard input: .* UTF-8/],
] as const) {
  test(`convert rejects ${name}`, async () => {
    const { exitCode, stdout, stderr } = await convert(bytes)
    assert.deepEqual([exitCode, stdout], [1, ''])
    assert.match(stderr, says)
  })
}
