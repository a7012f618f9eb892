// A node dies for good while another one is cut off. The others deal with the death, and forget the name after half
// a minute. Then the cut-off node returns and still takes the dead one for alive. Nobody may believe it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isMember } from '../../src/membership/swim/ring.ts'
import type { Cluster, SimMember } from './cluster.ts'
import { settledCluster } from './settled.ts'

const IS_LONG = process.env.SIM === 'all'
const SEEDS = IS_LONG ? 20 : 1
const AWAY_MS = IS_LONG ? [40_000, 70_000] : [40_000]

interface Return {
  readonly size: number
  readonly seed: number
  readonly awayMs: number
  /** How many nodes are cut off together. */
  readonly cutOff: number
  readonly end: 'crash' | 'leave'
}

/** How long others believe that the dead node lives, and how long the returned nodes do. */
function believedMs({ size, seed, awayMs, cutOff, end }: Return) {
  const believed = { others: 0, returned: 0 }
  const cluster: Cluster = settledCluster({ size, seed })
  const { clock, network, members } = cluster
  const [dead, ...rest] = members
  const returned = new Set(rest.slice(0, cutOff))
  const sees = ({ ring }: SimMember) => {
    const entry = ring?.table.get(dead!.name)
    return entry !== undefined && isMember(entry)
  }
  network.cut(new Set([...returned].map(({ index }) => index)))
  clock.runUntil(clock.now + 500)
  cluster[end](dead!)
  clock.runUntil(clock.now + awayMs)
  network.cut(new Set())
  for (const until = clock.now + 40_000; clock.now < until;) {
    clock.runUntil(clock.now + 50)
    const believers = rest.filter(sees)
    if (believers.some((one) => returned.has(one))) believed.returned += 50
    if (believers.some((one) => !returned.has(one))) believed.others += 50
  }
  return believed
}

/** The cut-off nodes join others every five seconds, and ask about the dead node then. */
const CORRECTED_MS = 7_000

for (const cutOff of [1, 4])
  for (const end of ['crash', 'leave'] as const)
    test(`a node ends by "${end}" while ${cutOff} of 30 are cut off: it stays dead`, () => {
      for (let seed = 1; seed <= SEEDS; seed++)
        for (const awayMs of AWAY_MS) {
          const believed = believedMs({ size: 30, seed, awayMs, cutOff, end })
          const run = `seed ${seed}, cut off for ${awayMs} ms: ${JSON.stringify(believed)}`
          assert.equal(believed.others, 0, run)
          assert.ok(believed.returned <= CORRECTED_MS, run)
        }
    })
