// promtool complains only about names that MetalLB chose. src/metrics/catalogue.test.ts checks the samples.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ALL_METRICS } from '../tools/generate/metrics-page.ts'
import { promtool, skipWithoutPromtool } from './support/monitoring/promtool.ts'
import { wholeMetrics } from './support/monitoring/whole-metrics.ts'

const skip = await skipWithoutPromtool()
const whole = await wholeMetrics()

/**
 * MetalLB's names that break the rule that exactly the counters end in _total. They stay as they
 * are for compatibility.
 */
const KNOWN = ALL_METRICS.filter(
  ({ name, type }) =>
    name.startsWith('metallb_') && name.endsWith('_total') !== (type === 'counter'),
).map(({ name }) => name)

for (const [component, text] of Object.entries(whole)) {
  test(`promtool accepts the metrics of a ${component}`, { skip }, async () => {
    const { lines } = await promtool(['check', 'metrics'], text)
    const complaints = lines.filter((line) => {
      const [name = '', ...words] = line.split(' ')
      return !KNOWN.includes(name) || !/_total/.test(words.join(' '))
    })
    assert.deepEqual(complaints, [])
  })
}

test('promtool complains about a counter without _total', { skip }, async () => {
  const text = '# HELP ferrule_x Something.\n# TYPE ferrule_x counter\nferrule_x 1\n'
  const { exitCode, lines } = await promtool(['check', 'metrics'], text)
  assert.notEqual(exitCode, 0)
  assert.match(lines.join('\n'), /^ferrule_x .*_total/)
})
