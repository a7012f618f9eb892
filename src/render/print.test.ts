import assert from 'node:assert/strict'
import { test } from 'node:test'
import { printPlan } from './print.ts'

test('raw texts lose their secrets, and a sentence stays whole', () => {
  const planWith = (line: string) => ({
    frr: { extras: line, texts: [{ part: 'own', text: line }] },
    headline: { text: 'All is well' },
  })
  assert.deepEqual(
    JSON.parse(printPlan(planWith('neighbor 192.0.2.1 pass hush'))),
    planWith('neighbor 192.0.2.1 ***'),
  )
})
