// When other members declare a running member dead, it must learn of that, because they may have taken over its
// addresses. This also holds when it refuted a suspicion before the news of its death arrived.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Cluster, type SimMember } from './cluster.ts'
import { playScenario, type Scenario, scenarioOf } from './scenario.ts'

const SEEDS = process.env.SIM === 'all' ? 1_500 : 40
/** Members forget a dead node and its death after 30 s. */
const REMEMBERED_MS = 29_000
const SETTLE_MS = 20_000
/** Each member tells a returned one only once, and a bad network loses all of these packets now and then. */
const LOST_MAX = 0.002

interface FalseDeath {
  /** The member that held the other one dead. */
  readonly by: SimMember
  readonly victim: SimMember
  readonly incarnation: number
  readonly at: number
}

/** The false deaths that ended while they were remembered. */
function falseDeathsIn(scenario: Scenario): FalseDeath[] {
  const { seed, size, slow, lagMs, steps, quietAt } = scenario
  const current = new Map<string, FalseDeath>()
  const ended: FalseDeath[] = []
  const cluster: Cluster = new Cluster({
    seed,
    size,
    slow,
    lagMs,
    onEvent: (by, event) => {
      if (event.kind !== 'left' && event.kind !== 'joined') return
      const victim = cluster.members.find(({ name }) => name === event.node)!
      if (by === victim || !by.ring || !victim.ring) return
      const { now: at } = cluster.clock
      const key = `${by.name} ${victim.name}`
      const death = current.get(key)
      current.delete(key)
      if (event.kind === 'left') {
        const { incarnation } = by.ring.table.get(victim.name)!
        current.set(key, { by, victim, incarnation, at })
      } else if (death && at - death.at < REMEMBERED_MS) ended.push(death)
    },
  })
  // Without these steps no member ends, so every death is a false one.
  const harmless = steps.filter(({ what }) => !['crash', 'leave', 'move'].includes(what))
  playScenario(cluster, { ...scenario, steps: harmless })
  cluster.clock.runUntil(quietAt + SETTLE_MS)
  return ended
}

test('a member that others held dead learns of it when it returns', () => {
  const missed: string[] = []
  let deaths = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const all = falseDeathsIn(scenarioOf(seed))
    deaths += all.length
    for (const { by, victim, incarnation } of all) {
      if (victim.ring!.calledDead >= incarnation) continue
      missed.push(`seed ${seed}: ${victim.name} does not know that ${by.name} held it dead`)
    }
  }
  assert.ok(deaths > SEEDS, `only ${deaths} false deaths`)
  assert.ok(missed.length <= deaths * LOST_MAX, `of ${deaths}:\n${missed.join('\n')}`)
})
