// Long. Everything that users wrote against a release keeps working: this checkout has the surface of each release, and
// gives the same answers to its cases. CONTRIBUTING.md says what to do when this test fails.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'yaml'
import { ROOT, read } from '../support/repository/source.ts'
import { type AcceptedDifference, excusedFor } from './accepted.ts'
import { differences } from './differences.ts'
import { observe } from './observe.ts'
import { readRecords, releasedCharts } from './record.ts'

const records = readRecords()
const changelog = read('CHANGELOG.md')
const accepted = parse(read('test/promises/accepted.yaml')) as AcceptedDifference[]
const released = records.map(({ version }) => version)
// Most cases are equal in several releases, so each text is asked once.
const inputs = records.flatMap((record) => Object.values(record.inputs))
const today = await observe(ROOT, Object.fromEntries(inputs.map((it) => [JSON.stringify(it), it])))
const found = new Map<string, readonly string[]>()
for (const record of records) {
  const answers = Object.entries(record.inputs).map(([name, input]) => [
    name,
    today.answers[JSON.stringify(input)],
  ])
  found.set(record.version, differences(record, { ...today, answers: Object.fromEntries(answers) }))
}

for (const [version, lines] of found) {
  test(`nothing of ${version} is lost, changed or newly demanded`, () => {
    const excused = excusedFor(version, accepted)
    const open = lines.filter((line) => !excused.includes(line))
    assert.ok(open.length === 0, `differences from ${version}:\n${open.join('\n')}\n`)
  })
}

test('accepted.yaml has only differences that exist', () => {
  const all = [...found.values()].flat()
  assert.deepEqual(
    accepted.flatMap(({ lines }) => lines).filter((line) => !all.includes(line)),
    [],
  )
})

test('every released version of the changelog since 0.5.0 has a record', () => {
  const headings = changelog
    .slice(0, changelog.indexOf('\n## 0.4.0'))
    .matchAll(/^## (\S+)(?!.*unreleased)(?: .*)?$/gm)
  const versions = [...headings].map(([, version]) => version)
  assert.deepEqual(released.toSorted(), versions.sort())
  assert.deepEqual(
    releasedCharts()
      .map(({ version }) => version)
      .sort(),
    versions,
  )
})
