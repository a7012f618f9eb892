import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service, world } from '../../test/support/objects/build.ts'
import type { Service } from '../api/core.ts'
import { planController, withAddressesGiven } from '../reconciler/controller/plan.ts'
import {
  BAD_NEWS_WAITS_MS,
  OLD_STATUS_MS,
  ServiceConditions,
  withoutConditions,
} from './service-conditions.ts'
import { FINDINGS } from './verdict/findings.ts'

const KEY = 'default/web'
type News = 'confirmed' | 'silent' | 'down' | 'unread'

/** One Service, whose writes succeed. */
function start(given: Service = service('web')) {
  const conditions = new ServiceConditions()
  const state = { service: given, dueAt: undefined as number | undefined }
  const worldAt = (now: number) => world([pool('a', ['192.0.2.0/24']), state.service], { now })
  function pass(now: number, news: News): string | undefined {
    const before = worldAt(now)
    const plan = planController(before)
    const finding =
      FINDINGS[news === 'confirmed' ? news : news === 'down' ? 'sessionsDown' : 'unconfirmed']
    const { state: said, cause } = finding
    const address = { address: '192.0.2.0', state: said, isConfirmed: !cause, bgp: [], layer2: [] }
    const verdict = { service: KEY, addresses: [{ ...address, ...(cause && { cause }) }] }
    const verdicts = { services: before.services, byService: new Map([[KEY, verdict]]) }
    const {
      writes: [write, ...more],
      dueAt,
    } = conditions.plan(before, plan, news === 'unread' ? undefined : verdicts)
    assert.deepEqual(more, [], 'address and conditions are one request')
    state.dueAt = dueAt
    if (!write) return undefined
    const after = withAddressesGiven(before, plan).services.get(KEY)!
    state.service = { ...after, status: { ...after.status, conditions: [...write.conditions!] } }
    return write.conditions!.map(({ status, reason }) => `${status} ${reason}`).join()
  }
  return { state, pass, worldAt }
}

const ANNOUNCED = 'True Assigned,True Announced'

function announced() {
  const started = start()
  assert.equal(started.pass(0, 'silent'), 'True Assigned,Unknown NotConfirmed')
  assert.equal(started.pass(1, 'silent'), undefined)
  assert.equal(started.pass(2, 'confirmed'), ANNOUNCED)
  return started
}

for (const [annotations, spec, expected] of [
  [{ 'ferrule.dev/address-count': '6' }, {}, 'False TooManyAddresses'],
  [{ 'metallb.io/loadBalancerIPs': '192.0.2.x' }, {}, 'False InvalidRequest'],
  [
    {},
    { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'PreferDualStack' },
    'True Assigned',
  ],
] as const) {
  test(`with one address and ${JSON.stringify({ ...annotations, ...spec })}, AddressAssigned is ${expected}`, () => {
    const { pass } = start(service('web', spec, { annotations, ips: ['192.0.2.0'] }))
    assert.equal(pass(0, 'silent')?.split(',')[0], expected)
  })
}

test('a Service without an address has the reason of the controller', () => {
  const { pass } = start(service('web', { loadBalancerIP: '10.0.0.1' }))
  assert.deepEqual(
    [pass(0, 'unread'), pass(1, 'silent')],
    ['False AddressNotInPool,False NoAddress', undefined],
  )
})

test('an idle hour, a short gap and unread reports cause no write', () => {
  const { pass } = announced()
  const steps: [number, News][] = [
    [3_600_000, 'confirmed'],
    [3_601_000, 'down'],
    [3_610_000, 'confirmed'],
    [3_612_000, 'silent'],
    [3_613_000, 'confirmed'],
    [4e6, 'unread'],
    [5e6, 'unread'],
  ]
  for (const step of steps) assert.equal(pass(...step), undefined, step.join())
})

test('bad news is written after ten seconds, and good news at once', () => {
  const { pass, state } = announced()
  assert.deepEqual(
    [pass(100, 'silent'), pass(200, 'down'), state.dueAt],
    [undefined, undefined, 100 + BAD_NEWS_WAITS_MS],
  )
  assert.equal(pass(state.dueAt!, 'down'), 'True Assigned,False SessionsDown')
  assert.equal(pass(20_000, 'down'), undefined)
  assert.equal(pass(20_001, 'confirmed'), ANNOUNCED)
})

test('a status about the last address does not confirm a new one', () => {
  const { pass, state } = announced()
  state.service = { ...state.service, spec: { ...state.service.spec, loadBalancerIP: '192.0.2.9' } }
  assert.equal(pass(100, 'confirmed'), 'True Assigned,Unknown NotConfirmed')
  assert.deepEqual([pass(200, 'confirmed'), state.dueAt], [undefined, 100 + OLD_STATUS_MS])
  assert.equal(pass(state.dueAt!, 'confirmed'), ANNOUNCED)
})

test('the conditions go with the type LoadBalancer, or with the flag, but not those of another class', () => {
  const { pass, state, worldAt } = announced()
  const removed = () =>
    withoutConditions(worldAt(0), planController(worldAt(0))).writes.map(
      ({ conditions }) => conditions,
    )
  assert.deepEqual(removed(), [[]])
  const { spec } = state.service
  state.service = { ...state.service, spec: { ...spec, loadBalancerClass: 'other' } }
  assert.deepEqual([removed(), pass(3, 'silent')], [[], undefined])
  state.service = { ...state.service, spec: { ...spec, type: 'ClusterIP' } }
  assert.deepEqual([pass(4, 'silent'), pass(5, 'silent')], ['', undefined])
})
