import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import type { BgpConnection } from '../../frr/sessions/connections.ts'
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import { DISPLACED_MS, DisplacementWatch } from './displacement-watch.ts'

/** The fake kernel answers at once, so the watch has its result in the next turn. */
const nextTurn = () => new Promise(setImmediate)

const DOWN = { vrf: 'default', peer: '192.0.2.1', port: 179, isUp: false } as PeerSession
const UP = { ...DOWN, isUp: true }
const of = (owner: BgpConnection['owner'], local = '192.0.2.11') => ({
  owner,
  local,
  peer: DOWN.peer,
})

/** The session comes up beside these connections. */
async function startAfter(...connections: BgpConnection[]) {
  const kernel = { connections, readings: 0 }
  const watch = new DisplacementWatch(async () => {
    kernel.readings++
    return kernel.connections
  })
  const see = async (session: PeerSession, ...now: BgpConnection[]) => {
    kernel.connections = now
    watch.follow([session])
    await nextTurn()
    return [...watch.found.values()].map(({ address }) => address)
  }
  await watch.lookBefore([DOWN])
  return { watch, kernel, see, found: await see(UP, of('frr')) }
}

test('a healthy session costs one reading, and its own closed connections do not count', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { watch, kernel, see, found } = await startAfter(of('closed'))
  await watch.lookBefore([DOWN])
  await see(UP, of('frr'))
  t.mock.timers.tick(10 * DISPLACED_MS)
  assert.deepEqual([found, kernel.readings], [[], 1])
})

test('the warning lasts while the other program keeps trying', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { watch, kernel, found } = await startAfter(of('other'))
  assert.deepEqual(found, ['192.0.2.11'])
  for (const [connections, size] of [
    [[of('frr'), of('closed')], 1],
    [[of('frr')], 0],
  ] as const) {
    kernel.connections = [...connections]
    t.mock.timers.tick(DISPLACED_MS)
    await nextTurn()
    assert.equal(watch.found.size, size)
  }
})

test('a program that comes later gets the warning, and another sourceAddress ends it', async () => {
  const { watch, see } = await startAfter()
  using _ = watch
  await see(DOWN, of('other'))
  assert.deepEqual(await see(UP, of('frr')), ['192.0.2.11'])
  await see(DOWN, of('other'))
  assert.deepEqual(await see(UP, of('other'), of('frr', '192.0.2.12')), [])
})

test('new sessions do not wait for a kernel that is slow to list its connections', async () => {
  using watch = new DisplacementWatch(() => new Promise(() => {}))
  let hasReturned = false
  void watch.lookBefore([DOWN]).then(() => (hasReturned = true))
  await eventually(() => assert.ok(hasReturned))
})
