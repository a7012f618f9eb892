import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attempt } from '../../../test/support/frr/attempt.ts'
import { machine } from '../../../test/support/objects/machine.ts'
import { UP_SETTLES_MS } from '../../frr/sessions/causes.ts'
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import type { InterfaceWatchOptions } from '../../net/interfaces.ts'
import type { KnockAnswer } from '../../net/knock.ts'
import { AGAIN_MS, CauseWatch, DOWN_SETTLES_MS, KNOCK_PAUSE_MAX_MS } from './cause-watch.ts'

const NONE = { 4: 0, 6: 0 }
const DOWN: PeerSession = {
  name: 'tor',
  vrf: 'default',
  peer: '192.0.2.1',
  port: 179,
  families: [4],
  connectSeconds: 5,
  state: 'Active',
  isUp: false,
  established: 0,
  dropped: 0,
  sent: NONE,
  wanted: NONE,
  settings: [1],
}
const REJECTED = attempt({
  hasConnected: true,
  notifications: 1,
  notification: { isSent: false, code: '0202', reason: '' },
})

function watch() {
  let now = 0
  let reading: InterfaceWatchOptions | undefined
  const router = {
    attempt: REJECTED,
    answer: 'refused' as KnockAnswer,
    knocks: 0,
    afterKnock: undefined as typeof REJECTED | undefined,
  }
  const causes = new CauseWatch({
    clock: () => now,
    attempt: async () => router.attempt,
    knock: async () => {
      router.knocks++
      router.attempt = router.afterKnock ?? router.attempt
      return router.answer
    },
    watchMachine: (options) => {
      reading = options
      return { [Symbol.dispose]: () => (reading = undefined) }
    },
  })
  async function reasonAfter(ms: number) {
    now += ms
    reading?.onRead(machine({}))
    await new Promise(setImmediate)
    return causes.found.values().next().value?.reason
  }
  return { router, causes, reasonAfter }
}

test('a session that comes up in time gets no cause, and its router no knock', async () => {
  const { causes, reasonAfter, router } = watch()
  router.attempt = attempt()
  causes.follow([DOWN])
  assert.equal(await reasonAfter(DOWN_SETTLES_MS - 1), undefined)
  causes.follow([{ ...DOWN, isUp: true }])
  assert.deepEqual([await reasonAfter(60_000), router.knocks], [undefined, 0])
})

test('an edit drops the cause at once, and only a new notification brings it back', async () => {
  const { causes, reasonAfter, router } = watch()
  causes.follow([DOWN])
  assert.equal(await reasonAfter(DOWN_SETTLES_MS), 'WrongMyASN')
  causes.follow([{ ...DOWN, settings: [2] }])
  assert.equal(causes.found.size, 0)
  assert.equal(await reasonAfter(DOWN_SETTLES_MS), 'RouterPauses')
  router.attempt = { ...REJECTED, notifications: 2 }
  assert.deepEqual([await reasonAfter(AGAIN_MS), router.knocks], ['WrongMyASN', 0])
})

test('a notification from before the router was away does not come back', async () => {
  const { causes, reasonAfter, router } = watch()
  router.attempt = { ...REJECTED, hasConnected: false }
  causes.follow([DOWN])
  assert.equal(await reasonAfter(DOWN_SETTLES_MS), 'PortClosed')
  router.attempt = REJECTED
  assert.equal(await reasonAfter(AGAIN_MS), 'RouterCloses')
})

test('BFD gets time to come up after BGP', async () => {
  const { causes, reasonAfter } = watch()
  causes.follow([{ ...DOWN, isUp: true, bfd: { profile: 'fast', status: 'down' } }])
  assert.deepEqual(
    [await reasonAfter(UP_SETTLES_MS - 1), await reasonAfter(1)],
    [undefined, 'BFDOneSided'],
  )
})

test('no prefixes are missing as long as FRR sends more', async () => {
  const { causes, reasonAfter } = watch()
  for (const sent of [1, 2]) {
    causes.follow([{ ...DOWN, isUp: true, sent: { 4: sent, 6: 0 }, wanted: { 4: 3, 6: 0 } }])
    assert.equal(await reasonAfter(UP_SETTLES_MS - 1), undefined)
  }
  assert.equal(await reasonAfter(1), 'PrefixesMissing')
})

test('silence after a knock does not count if FRR has connected meanwhile', async () => {
  const { causes, reasonAfter, router } = watch()
  Object.assign(router, {
    attempt: attempt({ hasPassword: true }),
    answer: 'silent',
    afterKnock: REJECTED,
  })
  causes.follow([DOWN])
  assert.equal(await reasonAfter(DOWN_SETTLES_MS), 'WrongMyASN')
})

test('a session that is shut down on this node gets no knock', async () => {
  const { causes, reasonAfter, router } = watch()
  router.attempt = attempt({ state: 'Idle (Admin)' })
  causes.follow([DOWN])
  assert.deepEqual([await reasonAfter(DOWN_SETTLES_MS), router.knocks], ['ShutDownHere', 0])
})

test('the pause between knocks grows while the answer stays, and another answer is found all the same', async () => {
  const { causes, reasonAfter, router } = watch()
  router.attempt = attempt()
  causes.follow([DOWN])
  for (let ms = 0; ms < 600_000; ms += AGAIN_MS)
    assert.equal(await reasonAfter(AGAIN_MS), 'PortClosed')
  assert.equal(router.knocks, 9)
  router.answer = 'noMachine'
  assert.equal(await reasonAfter(KNOCK_PAUSE_MAX_MS), 'NoMachine')
})
