import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildOutageReport } from './without-api-server.ts'

const gossip = { members: new Set(['f', 'e', 'd', 'c', 'b', 'a']), withoutApiServer: ['b'] }

test('three speakers that reach the API server report the others', () => {
  const reporters = [...gossip.members].filter((node) =>
    buildOutageReport(gossip, { node, now: 0 }),
  )
  assert.deepEqual(reporters, ['d', 'c', 'a'])
})

test('the report changes only with its names', () => {
  const first = buildOutageReport(gossip, { node: 'a', now: 0 })!
  const later = (...withoutApiServer: string[]) =>
    buildOutageReport({ ...gossip, withoutApiServer }, { node: 'a', now: 5_000 }, first)
  assert.equal(later('b'), first)
  assert.ok(later('c')!.since > first.since)
  assert.equal(later(), undefined)
})
