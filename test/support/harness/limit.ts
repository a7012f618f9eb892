// A test that measures something also limits it. The runner prints each figure, so a run shows how close it came.
import assert from 'node:assert/strict'
import type { StepContext } from './story.ts'

export interface Figure {
  readonly what: string
  readonly value: number
  readonly limit: number
  readonly unit: 'ms' | 'kB' | 'MB' | 'connections' | 'packets' | 'times'
}

export function assertWithinLimit(t: StepContext, { what, value, limit, unit }: Figure): void {
  const figure = `${what}: ${value.toFixed(unit === 'times' ? 2 : 0)} ${unit} (limit ${limit})`
  assert.ok(value <= limit, figure)
  t.diagnostic(figure)
}
