import assert from 'node:assert/strict'
import { renameSync, writeFileSync } from 'node:fs'
import test from 'node:test'
import { pino } from 'pino'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { followExcludedInterfaces, readExcludedInterfaces } from './excluded-interfaces.ts'

function read(text: string): readonly string[] {
  using files = temporaryFolder({ 'excludel2.yaml': text })
  return readExcludedInterfaces(files.path('excludel2.yaml'))
}

test('patterns are read unchanged', () => {
  const text = 'announcedInterfacesToExclude: ["^docker.*", ^lo$]\n'
  assert.deepEqual(read(text), ['^docker.*', '^lo$'])
})

for (const [name, text] of [
  ['an empty file', ''],
  ['an empty list', 'announcedInterfacesToExclude: []'],
  ['a key without a list', 'announcedInterfacesToExclude:'],
] as const) {
  test(`nothing is excluded by ${name}`, () => assert.deepEqual(read(text), []))
}

test('without the file nothing is excluded', () => {
  assert.deepEqual(readExcludedInterfaces('/nowhere/excludel2.yaml'), [])
})

for (const [name, text, expected] of [
  ['an invalid pattern', 'announcedInterfacesToExclude: ["^lo$", "eth("]', /\[1\]: "eth\("/],
  [
    'an empty pattern, which would match every interface',
    'announcedInterfacesToExclude: [""]',
    /ToExclude\.0: /,
  ],
  ['a word instead of a list', 'announcedInterfacesToExclude: eth0', /ToExclude: .*expected array/],
  ['an unknown key', 'excluded: [eth0]', /Unrecognized key/],
  ['invalid YAML', 'announcedInterfacesToExclude: [', /excludel2\.yaml/],
] as const) {
  test(`the error names the file: ${name}`, () => {
    assert.throws(() => read(text), expected)
    assert.throws(() => read(text), /excludel2\.yaml \(--l2-exclude-file\)/)
  })
}

test('a file that cannot be read is an error, unlike a missing one', () => {
  using files = temporaryFolder({ 'excludel2.yaml/inside': '' })
  assert.throws(() => readExcludedInterfaces(files.path('excludel2.yaml')), /cannot read/)
})

test('a changed file takes effect, and a wrong one leaves all as it was', async () => {
  using files = temporaryFolder({ 'excludel2.yaml': '' })
  const path = files.path('excludel2.yaml')
  const excluded: string[] = []
  const errors: string[] = []
  const log = pino(
    {},
    { write: (line) => errors.push(...(JSON.parse(line).level > 40 ? [line] : [])) },
  )
  const l2 = { exclude: (patterns: readonly string[]) => excluded.push(patterns.join()) }
  using _ = followExcludedInterfaces({ path, excluded: [], l2, log, everyMs: 5 })
  const change = (text: string) => {
    // Kubernetes replaces the file as a whole.
    writeFileSync(files.path('draft'), text)
    renameSync(files.path('draft'), path)
  }
  change('announcedInterfacesToExclude: ["^eth1$"]')
  await eventually(() => assert.deepEqual(excluded, ['^eth1$']))
  change('announcedInterfacesToExclude: ["("]')
  await eventually(() => assert.equal(errors.length, 1))
  change('announcedInterfacesToExclude: ["^eth2$"]')
  await eventually(() => assert.deepEqual(excluded, ['^eth1$', '^eth2$']))
})
