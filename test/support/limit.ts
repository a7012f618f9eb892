// A test that measures something also limits it. The runner prints each figure, so a run shows how close it came.
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'

export interface Figure {
  readonly what: string
  readonly value: number
  readonly limit: number
  readonly unit: 'ms' | 'connections' | 'packets' | 'times'
}

export function assertWithinLimit(t: TestContext, { what, value, limit, unit }: Figure): void {
  const figure = `${what}: ${Math.round(value)} ${unit} (limit ${limit})`
  assert.ok(value <= limit, figure)
  t.diagnostic(figure)
}
