// Drill: frr. An edit of a BGPPeer or BFDProfile must end as a fresh start with the same objects does. FRR has state that it
// does not print, so this compares behaviour.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { numberOf, playRounds } from './support/edits/edited-node.ts'
import { fieldsWithoutEdit, firstState, sweepRounds } from './support/edits/rounds.ts'

test('every field has edits', () => assert.deepEqual(fieldsWithoutEdit(), []))

for (const version of await frrVersions()) {
  test(`each field is set, changed and removed, with ${version.name}`, {
    skip: skipOf(version),
  }, async (t) => {
    const first = firstState(numberOf(version), 2)
    const edits = await playRounds(version, first, sweepRounds(first, numberOf(version)))
    t.diagnostic(`${edits} edits with ${version.name}`)
  })
}
