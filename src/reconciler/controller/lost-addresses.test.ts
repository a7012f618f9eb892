// A pool without retainFor remembers lost addresses, too. set-aside.test.ts has the strict form.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { fairShareOf } from '../../ipam/retained-entries.ts'

const DAY = 24 * 3_600_000
const lan = (more = {}) => pool('lan', { addresses: ['10.0.0.0/30'], ...more })
const of = (key: string, annotations = {}, ports = [80]) => {
  const [namespace, name] = key.split('/') as [string, string]
  return service(name, { ports }, { namespace, annotations })
}
const names = (address: string) => ({ 'metallb.io/loadBalancerIPs': address })

/** shop/web has had 10.0.0.0. */
function afterDeletion(...pools: ReturnType<typeof pool>[]) {
  const run = new ControllerRun(...pools, of('shop/web'))
  run.delete(of('shop/web'))
  return run
}

for (const restarts of [false, true]) {
  test(`a lost address returns to its Service${restarts ? ' after a restart' : ''}, although another one was faster`, () => {
    const run = afterDeletion(lan())
    if (restarts) run.restart()
    run.apply(of('lab/demo'), of('shop/other'))
    assert.deepEqual(run.apply(of('shop/web')), {
      'lab/demo': '10.0.0.1',
      'shop/other': '10.0.0.2',
      'shop/web': '10.0.0.0',
    })
    assert.equal(run.pool('lan').retained, undefined)
  })
}

test('a full pool gives out its lost addresses: those of the own namespace first, then the oldest', () => {
  const all = ['a/x', 'b/x', 'c/x', 'lab/x'].map((key) => of(key))
  const run = new ControllerRun(lan(), ...all)
  for (const at of [1, 0, 2, 3]) {
    run.now += 1000
    run.delete(all[at]!)
  }
  assert.equal(run.pool('lan').availableIPv4, 4n)
  run.restart()
  const given = ['1', '2', '3', '4', '5'].map(
    (name) => run.apply(of(`lab/s${name}`))[`lab/s${name}`],
  )
  assert.deepEqual(given, ['10.0.0.3', '10.0.0.1', '10.0.0.0', '10.0.0.2', 'noPoolFits'])
})

test('another namespace that names a lost address waits for a day', () => {
  const run = afterDeletion(lan())
  assert.equal(run.apply(of('lab/mine', names('10.0.0.0')))['lab/mine'], 'addressRetained')
  assert.match(
    run.decision('lab/mine').sentence!,
    /10.0.0.0 for shop\/web, until 2026-01-03T00:00:00.000Z; a reservation in pool "lan"/,
  )
  assert.equal(run.memory.retention.dueAt, run.now + DAY)
  assert.equal(run.restart()['lab/mine'], 'addressRetained')
  assert.equal(run.after(DAY - 1)['lab/mine'], 'addressRetained')
  assert.equal(run.after(1)['lab/mine'], '10.0.0.0')
})

const forLab = {
  reservations: [{ namespace: 'lab', serviceName: 'mine', addresses: ['10.0.0.0'] }],
}
for (const [title, key, spec] of [
  ['of the same namespace', 'shop/next', {}],
  ['in a pool that has no other', 'lab/mine', { addresses: ['10.0.0.0/32'] }],
  ['with a reservation', 'lab/mine', forLab],
] as const) {
  test(`a Service ${title} gets a lost address at once by naming it`, () => {
    const run = afterDeletion(lan())
    assert.equal(run.apply(lan(spec), of(key, names('10.0.0.0')))[key], '10.0.0.0')
    assert.equal(run.pool('lan').retained, undefined)
  })
}

test('after a day the status forgets a lost address, and a running controller still gives it back', () => {
  const run = afterDeletion(lan())
  assert.equal(run.pool('lan').retained?.length, 1)
  run.after(DAY)
  assert.equal(run.pool('lan').retained, undefined)
  assert.equal(run.memory.retention.dueAt, undefined)
  assert.equal(run.apply(of('lab/demo'))['lab/demo'], '10.0.0.1')
  assert.equal(run.apply(of('shop/web'))['shop/web'], '10.0.0.0')
})

test('a clock that is two days ahead for a moment erases no entry', () => {
  const run = afterDeletion(lan({ retainFor: '1h' }))
  run.after(2 * DAY)
  run.after(-2 * DAY)
  assert.equal(run.pool('lan').unusedRetained, 1)
})

test('after retainFor, the address is still guarded for the rest of the day', () => {
  const run = afterDeletion(lan({ retainFor: '1h' }))
  run.after(3_600_000)
  assert.equal(run.pool('lan').unusedRetained, 0)
  assert.equal(run.apply(of('lab/mine', names('10.0.0.0')))['lab/mine'], 'addressRetained')
})

test('another namespace does not take the port of a sharer that is away, but its own namespace may', () => {
  const key = { 'metallb.io/allow-shared-ip': 'k' }
  const run = new ControllerRun(lan(), of('shop/smtp', key, [25]), of('shop/imap', key, [993]))
  run.delete(of('shop/imap'))
  const guest = of('lab/guest', { ...key, ...names('10.0.0.0') }, [993])
  assert.partialDeepStrictEqual(run.apply(guest, of('shop/pop', key, [995])), {
    'lab/guest': 'addressRetained',
    'shop/pop': '10.0.0.0',
  })
})

test('a namespace that deletes thousands of Services pushes out only its own entries', () => {
  const run = afterDeletion(lan({ retainFor: '24h' }))
  const many = Array.from({ length: 1_200 }, (_, at) =>
    of(`lab/s${at}`, { 'metallb.io/allow-shared-ip': 'k' }, [at + 1]),
  )
  run.apply(...many)
  run.now += 1000
  run.delete(...many)
  const stored = Map.groupBy(run.pool('lan').retained!, ({ namespace }) => namespace)
  assert.deepEqual([stored.get('lab')?.length, stored.get('shop')?.length], [1_000, 1])
  run.restart()
  assert.equal(run.apply(of('lab/mine', names('10.0.0.0')))['lab/mine'], 'addressRetained')
})

test('in a full record, the largest namespaces lose their oldest entries', () => {
  const entries = [...'aaabbbcccdddeeef'].map((namespace, at) => ({ namespace, at }))
  const kept = fairShareOf(entries, 2).map(({ at }) => at)
  assert.deepEqual(kept, [0, 1, 3, 4, 6, 9, 12, 15])
})
