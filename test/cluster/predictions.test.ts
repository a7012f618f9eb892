// Drill: reports. Alone. Draws edits and drains. SEED=… repeats a run, and ROUNDS=… sets the number of edits.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { together } from '../../src/tasks/at-once.ts'
import { seededRandom } from '../sim/random.ts'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { NAMES } from './support/objects.ts'
import { type Draws, drawEdit, fixedEdit } from './support/predictions/edits.ts'
import { OPENINGS } from './support/predictions/openings.ts'
import { playDrain, playEdit, type Round, steadyWire } from './support/predictions/rounds.ts'
import { openPredictionSite } from './support/predictions/site.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 200)
/** A round mostly waits for timers. */
const CLUSTERS = OPENINGS.length
const EDITS_PER_DRAIN = 5

const skip = await skipWithoutCluster()

test(`seed ${SEED}: each preview equals what routers and a client then show`, {
  skip,
}, async (t) => {
  const counts: Record<string, number> = {}
  let hasFailed = false
  async function counted(title: string, playing: Promise<Round>) {
    const { wire, effects } = await playing.catch((cause: Error) => {
      hasFailed = true
      throw new Error(`${title}: ${cause.message}`, { cause })
    })
    console.log(`${title}: ${effects.join('; ')}`)
    const fields = title.match(/\w+=/g) ?? []
    for (const [word = ''] of [title, ...fields, ...effects].map((text) => text.split(' '))) {
      counts[word] = (counts[word] ?? 0) + 1
    }
    return { wire, effects }
  }

  async function play(at: number): Promise<void> {
    const seed = SEED + at
    await using site = await openPredictionSite()
    const random = seededRandom(seed)
    let draws: Draws = new Map()
    await site.write(draws)
    let wire = await steadyWire(site, ({ sessions, services }) => {
      assert.equal(Object.keys(sessions).length, 2 * NAMES.length)
      const all = Object.values(services).flatMap((addresses) => Object.values(addresses))
      assert.equal(all.filter(({ layer2 }) => layer2.length === 1).length, 12)
      assert.equal(all.filter(({ bgp }) => bgp.length > 0).length, 15)
      assert.deepEqual(services['shop/both-sharer-c'], {
        '192.0.2.175': { bgp: ['n2'], layer2: ['n2'] },
      })
    })
    for (let round = 1; round <= ROUNDS / CLUSTERS && !hasFailed; round++) {
      const [key, value, expected] = OPENINGS[at]![round - 1] ?? []
      const edit = key ? fixedEdit(draws, key, value) : drawEdit(random, draws)
      const title = `edit ${seed}/${round} ${edit.title}`
      const played = await counted(title, playEdit(site, edit, { draws, wire }))
      if (expected) assert.match(played.effects.join('; '), expected)
      wire = played.wire
      if (!edit.isReverted) draws = edit.draws
      if (round % EDITS_PER_DRAIN > 0) continue
      const node = random.oneOf(NAMES)
      wire = (await counted(`drain ${seed}/${round} ${node}`, playDrain(site, node, wire))).wire
    }
  }
  await together(Array.from({ length: CLUSTERS }, (_, at) => play(at)))
  t.diagnostic(JSON.stringify(counts))
})
