import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hasWritten } from '../../api/field-managers.ts'
import { Corrections } from './corrections.ts'

/** Another program undoes every write at once. Returns the seconds at which Ferrule writes. */
function fight(corrections: Corrections, seconds: number): number[] {
  const writtenAt: number[] = []
  for (let now = 0; now < seconds * 1_000; now += 100) {
    // The first six writes go out at once, so there are two in some steps.
    while (corrections.waitMs('a', 'x', now) === 0) {
      corrections.wrote('a', 'x', now)
      writtenAt.push(now / 1_000)
    }
  }
  return writtenAt
}

test('five corrections go out at once, later ones with growing pauses of at most two minutes', () => {
  const writtenAt = fight(new Corrections(), 600)
  assert.deepEqual(writtenAt, [0, 0, 0, 0, 0, 0, 1, 5, 21, 85, 205, 325, 445, 565])
})

test('another content, another object and an object after a calm time do not wait', () => {
  const corrections = new Corrections()
  fight(corrections, 10)
  assert.ok(corrections.waitMs('a', 'x', 10_000) > 0)
  assert.equal(corrections.waitMs('a', 'y', 10_000), 0)
  assert.equal(corrections.waitMs('b', 'x', 10_000), 0)
  assert.equal(corrections.rivals(10_000).size, 1)
  assert.equal(corrections.rivals(200_000).size, 0)
  corrections.wrote('a', 'x', 200_000)
  assert.equal(corrections.waitMs('a', 'x', 200_000), 0)
})

test('a tool that applies its manifests every three minutes is no rival', () => {
  const corrections = new Corrections()
  for (let now = 0; now < 3_600_000; now += 180_000) corrections.wrote('a', 'x', now)
  assert.equal(corrections.rivals(3_420_000).size, 0)
})

test('names the program that has written the same field last', () => {
  const corrections = new Corrections(hasWritten('f:loadBalancer'))
  const status = { 'f:status': { 'f:loadBalancer': {} } }
  const managedFields = [
    { manager: 'k3s', time: '2026-01-01T00:00:02Z', fieldsV1: status },
    { manager: 'once', time: '2026-01-01T00:00:01Z', fieldsV1: status },
    { manager: 'ferrule', time: '2026-01-01T00:00:03Z', fieldsV1: status },
    { manager: 'kubectl', time: '2026-01-01T00:00:03Z', fieldsV1: { 'f:spec': {} } },
  ]
  fight(corrections, 1)
  assert.deepEqual([...corrections.rivals(1_000)], [['a', 'another program']])
  corrections.see('a', { managedFields })
  assert.deepEqual([...corrections.rivals(1_000)], [['a', '"k3s"']])
})
