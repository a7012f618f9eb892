import assert from 'node:assert/strict'
import { test } from 'node:test'
import { onlyFlags } from '../../program/flags.ts'
import { l2OptionsOf, layer2Flags } from './layer2-flags.ts'

test('--gratuitous-arp-interval sets the period of the refreshes, and 0 keeps the default', () => {
  const periodOf = (seconds: string) =>
    l2OptionsOf(onlyFlags(layer2Flags, [`--gratuitous-arp-interval=${seconds}`])).refreshEveryMs
  assert.deepEqual(['0', '5', '9999999'].map(periodOf), [undefined, 5000, 86_400_000])
  assert.throws(() => periodOf('5s'), /--gratuitous-arp-interval: "5s" is not a number/)
})

test('the speaker probes a new address unless --l2-skip-probe is given', () => {
  const skips = (args: string[]) => l2OptionsOf(onlyFlags(layer2Flags, args)).skipsProbe
  assert.deepEqual([[], ['--l2-skip-probe']].map(skips), [false, true])
})
