import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Gauge, Registry } from 'prom-client'
import { ALL_METRICS } from '../../tools/generate/metrics-page.ts'
import { withAliases } from './aliases.ts'

test('of all labels in the catalogue, exactly those with names get aliases', () => {
  const labels = new Set(ALL_METRICS.flatMap(({ labels }) => labels))
  const hidden = [...labels].filter(
    (label) => !withAliases(`m{${label}="x"} 1`, 'k').includes('"x"'),
  )
  const expected = ['bgppeer', 'ip', 'node', 'peer', 'pool', 'prefix', 'service', 'vrf']
  assert.deepEqual(hidden.sort(), expected)
})

test('any name becomes an alias that is its own, and depends on the key', async () => {
  const name = fc.array(fc.constantFrom('a', '"', '\\', ',', '{', '\n', 'kind="'), { minLength: 1 })
  const names = fc.uniqueArray(
    name.map((parts) => parts.join('')),
    { minLength: 1 },
  )
  const SERIES = /^m\{pool="(hidden-\w{12})",vrf="",reason="full",node="\1"\} 1$/
  await fc.assert(
    fc.asyncProperty(names, async (pools) => {
      const registry = new Registry()
      const labelNames = ['pool', 'vrf', 'reason', 'node']
      const gauge = new Gauge({ name: 'm', help: 'M.', labelNames, registers: [registry] })
      for (const pool of pools) gauge.set({ pool, vrf: '', reason: 'full', node: pool }, 1)
      const text = await registry.metrics()
      const series = ['one', 'two']
        .flatMap((key) => withAliases(text, key).split('\n'))
        .filter((line) => /^[^#]/.test(line))
      for (const line of series) assert.match(line, SERIES)
      assert.equal(new Set(series).size, 2 * pools.length)
    }),
  )
})
