// Drill: edits. An edit of a BGPPeer or BFDProfile must end as a fresh start with the same objects does. FRR has state that it
// does not print, so this compares behaviour. SEED=… repeats the drawn edits, and ROUNDS=… sets their number.
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { suite, test } from 'node:test'
import { isOlderThan } from '../../src/frr/syntax/old-versions.ts'
import { seededRandom } from '../sim/random.ts'
import { EditedNode, numberOf } from './support/edits/edited-node.ts'
import type { SiteState } from './support/edits/lanes.ts'
import {
  drawnRounds,
  fieldsWithoutEdit,
  firstState,
  type Round,
  sweepRounds,
} from './support/edits/rounds.ts'
import { assertThere, type FrrVersion, frrVersions, skipOf } from './support/frr-versions.ts'

const SEED = Number(process.env.SEED ?? randomInt(1, 1_000_000))
const ROUNDS = Number(process.env.ROUNDS ?? 10)

async function play(version: FrrVersion, first: SiteState, rounds: Iterable<Round>): Promise<void> {
  assertThere(version)
  await using node = await EditedNode.open(version, first)
  const total = { edits: 0, faults: 0 }
  for (const round of rounds) {
    const { edits, faults } = await node.play(round)
    for (const fault of faults) console.log(fault)
    total.edits += edits
    total.faults += faults.length
    console.log(`${version.name}: ${total.edits} edits, ${total.faults} faults`)
  }
  assert.equal(total.faults, 0)
}

test('every field has edits', () => assert.deepEqual(fieldsWithoutEdit(), []))

for (const version of await frrVersions()) {
  const number = numberOf(version)
  const copies = isOlderThan(number, '10') ? 1 : 2
  suite(`edits of running sessions, with ${version.name}`, { skip: skipOf(version) }, () => {
    test('each field is set, changed and removed', async () => {
      const first = firstState(2 * copies)
      await play(version, first, sweepRounds(first, number))
    })

    test(`drawn edits from seed ${SEED}`, async () => {
      const first = firstState(copies)
      const draws = { random: seededRandom(SEED), count: ROUNDS }
      await play(version, first, drawnRounds(first, number, draws))
    })
  })
}
