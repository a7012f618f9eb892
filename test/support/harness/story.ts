// Tests that build on each other are one test with steps. The first step that fails ends the test,
// and the error names it. Use this only where a set-up for each test would take too long.
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'

/** A step has no hooks or mocks of its own, because they would outlast it. */
export type StepContext = Pick<TestContext, 'name' | 'diagnostic'>

export interface Story {
  step(name: string, run: (t: StepContext) => unknown): void
  /** The file passes this to `test` itself, because `node:test` reports the caller's file. */
  runSteps(t: Pick<TestContext, 'diagnostic'>): Promise<void>
}

export function story(): Story {
  const steps: Parameters<Story['step']>[] = []
  let hasBegun = false
  return {
    step(name, run) {
      assert.ok(!hasBegun, `this step comes after the test has begun: ${name}`)
      steps.push([name, run])
    },
    async runSteps(t) {
      hasBegun = true
      assert.ok(steps.length > 0, 'the test has no steps')
      for (const [at, [name, run]] of steps.entries()) {
        try {
          await run({ name, diagnostic: (message) => t.diagnostic(message) })
        } catch (cause) {
          throw new Error(`step ${at + 1} of ${steps.length} failed: ${name}`, { cause })
        }
      }
    },
  }
}
