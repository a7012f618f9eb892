// Scenarios with rings of two to nine members. A seed that fails is printed with the command to replay it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkScenario } from './invariants.ts'
import { scenarioOf } from './scenario.ts'

const SEEDS = process.env.SIM === 'all' ? 2_000 : 40

test(`${SEEDS} small rings agree once all is quiet, and accuse no member that answers`, () => {
  const failed: string[] = []
  let accusations = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const result = checkScenario(scenarioOf(seed))
    accusations += result.accusations
    if (result.violations.length > 0)
      failed.push(`seed ${seed}, replay with node test/sim/replay.ts ${seed}`, ...result.violations)
  }
  assert.equal(failed.join('\n'), '')
  // Without accusations the scenarios would prove nothing.
  assert.ok(accusations > SEEDS, `only ${accusations} accusations`)
})
