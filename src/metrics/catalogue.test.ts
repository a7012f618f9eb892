// Every metric of the catalogue has a description and samples. A metric with a new source needs data in
// test/support/monitoring/whole-metrics.ts.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wholeMetrics } from '../../test/support/monitoring/whole-metrics.ts'
import { ALL_METRICS } from '../../tools/generate/metrics-page.ts'

const whole = await wholeMetrics()

test('each metric is in the catalogue once, with a description of one sentence', () => {
  const names = ALL_METRICS.map(({ name }) => name)
  assert.deepEqual(names, [...new Set(names)])
  for (const { name, help } of ALL_METRICS) {
    assert.match(name, /^(?:metallb|ferrule|process)_[a-z0-9_]+$/)
    assert.match(
      help,
      /^\S[^\n|]*\.$/,
      `${name} needs a description of one sentence that fits into a table`,
    )
  }
})

test('each metric has samples with the labels of the catalogue', () => {
  const samples = Object.values(whole).join('\n').split('\n')
  for (const { name, type, labels } of ALL_METRICS) {
    const series = type === 'histogram' ? `${name}_count` : name
    const own = samples.filter((line) => line.split(/[{ ]/)[0] === series)
    assert.ok(own.length > 0, `${name} has no sample`)
    for (const line of own) {
      const used = [...line.matchAll(/(\w+)="/g)].map(([, label]) => label)
      assert.deepEqual(used.toSorted(), labels.toSorted(), line)
    }
  }
})
