import assert from 'node:assert/strict'
import test from 'node:test'
import { service, world } from '../../../test/support/objects/build.ts'
import { DecisionTable } from './decision-table.ts'

test('a table decides about 1,000 Services in one step', () => {
  let decided = 0
  const table = new DecisionTable((_: object, { key }) => {
    decided++
    return { key }
  })
  const objects = world(Array.from({ length: 2_500 }, (_, at) => service(`web-${at}`)))
  const pauses = [...table.inSteps({}, objects).map(() => decided)]
  assert.deepEqual([...pauses, decided], [0, 1_000, 2_000, 2_500])
  const keys = table.of({}, objects).map(({ key }) => key)
  assert.deepEqual(keys, [...objects.services.keys()])
})
