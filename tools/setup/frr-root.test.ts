import assert from 'node:assert/strict'
import { test } from 'node:test'
import { suiteOfImages } from './frr-root.ts'

for (const [wanted, testing, suite] of [
  ['10.7', '10.7.1', 'forky'],
  ['10.7', '10.7', 'forky'],
  ['10.7', '10.8.0', 'trixie'],
  ['10.1', '10.10.0', 'trixie'],
  ['10.7', undefined, 'trixie'],
  ['', '10.7.1', 'trixie'],
] as const) {
  test(`images that ask for "${wanted}" while testing has ${testing} get the FRR of ${suite}`, () => {
    assert.equal(suiteOfImages(wanted, testing), suite)
  })
}
