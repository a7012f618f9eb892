// One check over many files is one test, and its failure lists everything to fix.
import assert from 'node:assert/strict'

export function none(offenders: readonly string[], what: string): void {
  assert.deepEqual(offenders, [], `${what}:\n  ${offenders.join('\n  ')}\n`)
}
