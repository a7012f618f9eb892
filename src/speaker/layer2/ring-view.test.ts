import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import test from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { NO_MEMBER_FACTS } from '../../reconciler/speaker/election/l2-world.ts'
import { type Candidacy, RingView, type SpeakerRing } from './ring-view.ts'

/** Longer than any test. */
const NEVER_MS = 600_000

class FakeRing extends EventEmitter implements SpeakerRing {
  joined: readonly string[] = []
  hasLeft = false
  #states: Record<string, string> = { n1: 'alive' }
  #metadata: Record<string, string> = {}
  metallb: readonly string[] = []
  /** Nodes with a speaker of 0.5.0. */
  withoutHosts: readonly string[] = []
  published = ''
  isCutOff = () => false
  isMember = false
  isWatching = true

  /** Node n4 has the address 10.0.0.4. */
  become(states: Record<string, string>, metadata = this.#metadata): void {
    this.#states = states
    this.#metadata = metadata
    this.emit('change')
  }

  alive = () => new Set(this.#living())
  list = () =>
    Object.entries(this.#states).map(([name, state]) => ({
      name,
      isFerrule: !this.metallb.includes(name),
      electsByHosts: ![...this.metallb, ...this.withoutHosts].includes(name),
      address: `10.0.0.${name.slice(1)}`,
      state,
      meta: this.#metadata[name] ?? '',
    }))
  join = (addresses: readonly string[]) => {
    this.joined = addresses
  }
  setMeta = (meta: Uint8Array) => {
    this.published = Buffer.from(meta).toString()
    this.become(this.#states, { ...this.#metadata, n1: this.published })
  }
  setWatching = (isWatching: boolean) => {
    this.isWatching = isWatching
  }
  enter = () => {
    this.isMember = true
  }
  leave = async () => {
    this.isMember = false
    this.hasLeft = true
    this.become({ n1: 'left' })
  }

  #living(): string[] {
    const entries = Object.entries(this.#states)
    return entries.flatMap(([name, state]) => (state === 'dead' || state === 'left' ? [] : [name]))
  }
}

const ABLE: Candidacy = { unable: new Set(), lans: '', isMute: false }

function start({ meetMs = NEVER_MS, muteMs = NEVER_MS, metadata = '' } = {}) {
  const ring = new FakeRing()
  const view = new RingView(ring, { meetMs, muteMs, metadata })
  view.joinElection(ABLE)
  let changes = 0
  let regained = 0
  view.on('change', () => changes++)
  view.on('regained', () => regained++)
  return {
    ring,
    view,
    alive: () => [...view.alive()].join(' '),
    changes: () => changes,
    regained: () => regained,
    [Symbol.dispose]: () => view[Symbol.dispose](),
  }
}

test('no node counts as alive until all other speakers are met', () => {
  using it = start()
  it.view.meet(['10.0.0.1', '10.0.0.2', '10.0.0.3'])
  assert.deepEqual(it.ring.joined, ['10.0.0.1', '10.0.0.2', '10.0.0.3'])
  it.ring.become({ n1: 'alive', n2: 'alive' })
  assert.deepEqual([it.alive(), it.changes()], ['', 0])
  it.ring.become({ n1: 'alive', n2: 'alive', n3: 'suspect' })
  assert.deepEqual([it.alive(), it.changes()], ['n1 n2 n3', 1])
  it.ring.become({ n1: 'alive', n2: 'dead', n3: 'alive' })
  assert.deepEqual([it.alive(), it.changes()], ['n1 n3', 2])
})

test('a speaker without others counts as alive at once', () => {
  using it = start()
  assert.equal(it.alive(), '')
  it.view.meet(['10.0.0.1'])
  assert.deepEqual([it.alive(), it.changes()], ['n1', 1])
})

test('a speaker that cannot be met is only waited for during `meetMs`', async () => {
  using it = start({ meetMs: 10 })
  it.view.meet(['10.0.0.1', '10.0.0.2'])
  await eventually(() => assert.deepEqual([it.alive(), it.changes()], ['n1', 1]))
})

test('a speaker that appears later is joined, and the nodes alive so far stay', () => {
  using it = start()
  it.view.meet(['10.0.0.1'])
  it.view.meet(['10.0.0.1', '10.0.0.2'])
  assert.deepEqual(it.ring.joined, ['10.0.0.1', '10.0.0.2'])
  assert.equal(it.alive(), 'n1')
})

test('a speaker that leaves keeps its last view of the others', async () => {
  using it = start()
  it.ring.become({ n1: 'alive', n2: 'alive' })
  it.view.meet(['10.0.0.1', '10.0.0.2'])
  const before = it.changes()
  await it.view.leave()
  assert.ok(it.ring.hasLeft)
  assert.deepEqual([it.alive(), it.changes()], ['n1 n2', before])
})

const ALL_ALIVE = { n1: 'alive', n2: 'alive', n3: 'alive' }

test('isUnanimous() is true while all living speakers have the same metadata', async () => {
  using it = start({ metadata: 'x=1' })
  it.ring.become(ALL_ALIVE, { n1: 'x=1', n2: 'x=1', n3: 'x=1' })
  it.view.meet(['10.0.0.1', '10.0.0.2', '10.0.0.3'])
  assert.ok(it.view.isUnanimous())
  const before = it.changes()
  it.ring.become(ALL_ALIVE, { n1: 'x=1', n2: 'x=1', n3: 'x=12' })
  assert.deepEqual([it.view.isUnanimous(), it.changes()], [false, before + 1])
  it.ring.become({ ...ALL_ALIVE, n3: 'suspect' })
  assert.ok(!it.view.isUnanimous(), 'a suspected speaker counts as alive')
  it.ring.become({ ...ALL_ALIVE, n3: 'dead' })
  assert.ok(it.view.isUnanimous(), 'the metadata of a dead speaker does not count')
  it.ring.become(ALL_ALIVE, { n1: 'x=1', n2: 'x=1' })
  assert.ok(!it.view.isUnanimous(), 'a speaker of MetalLB has no metadata')
  await it.view.leave()
  it.ring.become({ n1: 'left', n2: 'alive', n3: 'dead' })
  assert.ok(!it.view.isUnanimous(), 'a speaker that leaves keeps its last view of the others')
})

test('the view passes on the event `revived` until the speaker leaves', async () => {
  using it = start()
  let revived = 0
  it.view.on('revived', () => revived++)
  it.ring.emit('revived')
  assert.equal(revived, 1)
  await it.view.leave()
  it.ring.emit('revived')
  assert.equal(revived, 1)
})

for (const [name, others, expected] of [
  ['one of two others died', { n2: 'dead' }, 1],
  ['all others died', { n2: 'dead', n3: 'dead' }, 1],
  ['one of three others died', { n2: 'dead', n4: 'alive' }, 0],
  ['one of three others left', { n2: 'left', n4: 'alive' }, 0],
  ['one of two others left', { n2: 'left' }, 0],
] as [string, Record<string, string>, number][]) {
  test(`${expected ? 'regained' : 'not regained'} when all are back after ${name}`, () => {
    using it = start()
    const all = {
      ...ALL_ALIVE,
      ...Object.fromEntries(Object.keys(others).map((n) => [n, 'alive'])),
    }
    it.ring.become(all)
    it.view.meet(['10.0.0.1'])
    assert.equal(it.regained(), 0, 'meeting the others for the first time does not count')
    it.ring.become({ ...all, ...others })
    assert.equal(it.regained(), 0)
    it.ring.become(all)
    assert.equal(it.regained(), expected)
  })
}

const out = (...keys: string[]): Candidacy => ({ unable: new Set(keys), lans: '', isMute: false })

test('all speakers hear which interfaces cannot answer, and the rule for owners stays agreed', () => {
  using it = start({ metadata: 'x=1' })
  it.ring.become(ALL_ALIVE, { n1: 'x=1', n2: 'x=1', n3: 'x=1' })
  it.view.meet(['10.0.0.1'])
  const none = it.view.facts().unable
  it.view.joinElection(out('eth1/4', 'eth1/6'))
  assert.equal(it.ring.published, 'x=1 off=eth1')
  assert.deepEqual([...it.view.facts().unable], [['n1', new Set(['eth1/4', 'eth1/6'])]])
  assert.equal(it.view.facts().unable, it.view.facts().unable, 'the same object until it changes')
  assert.ok(it.view.isUnanimous())
  it.view.joinElection(out())
  assert.equal(it.ring.published, 'x=1')
  assert.deepEqual(it.view.facts().unable, none)
})

test('beside a speaker of MetalLB, no speaker tells facts or elects by them', () => {
  using it = start({ metadata: 'x=1' })
  it.ring.metallb = ['n2']
  it.view.joinElection(out('eth1/4'))
  assert.equal(it.ring.published, 'x=1 off=eth1/4', 'the others are not known yet')
  const n3 = 'x=1 off=eth1,avoid=1,sick=1,lans=0'
  it.ring.become(ALL_ALIVE, { n1: it.ring.published, n3 })
  it.view.meet(['10.0.0.1'])
  assert.equal(it.ring.published, 'x=1')
  const beside = { ...NO_MEMBER_FACTS, metallbMembers: new Set(['n2']), ignoresNamespaces: true }
  assert.deepEqual([it.view.facts(), it.view.isUnanimous()], [beside, false])
  it.ring.become({ ...ALL_ALIVE, n2: 'dead' })
  assert.equal(it.ring.published, 'x=1 off=eth1/4')
  const { metallbMembers, unable, lans, avoided, unhealthy } = it.view.facts()
  assert.deepEqual(
    [metallbMembers, unable, lans, avoided, unhealthy].map((some) => [...some.keys()].join()),
    ['', 'n1,n3', 'n3', 'n3', 'n3'],
  )
  assert.ok(it.view.isUnanimous())
})

test('beside speakers of MetalLB, a node without any interface that can answer leaves until it has one', async () => {
  using it = start({ muteMs: 10 })
  it.ring.metallb = ['n2']
  it.ring.become(ALL_ALIVE)
  it.view.meet(['10.0.0.1'])
  assert.equal(it.alive(), 'n1 n2 n3')
  it.view.joinElection({ unable: new Set(['*/4']), lans: '', isMute: true })
  assert.ok(it.ring.isMember, 'the others may be lost as well')
  await eventually(() => assert.deepEqual([it.ring.isMember, it.alive()], [false, '']))
  it.ring.become({ n1: 'alive', n2: 'alive', n3: 'alive' })
  it.view.joinElection(out())
  assert.deepEqual([it.ring.isMember, it.alive()], [true, 'n1 n2 n3'])
  it.ring.metallb = []
  it.ring.become(ALL_ALIVE)
  it.view.joinElection({ unable: new Set(['*/4']), lans: '', isMute: true })
  assert.deepEqual([it.ring.isMember, it.alive()], [true, 'n1 n2 n3'])
})

test('a speaker is no member until it stands, although it knows the others', () => {
  const ring = new FakeRing()
  using view = new RingView(ring, { meetMs: NEVER_MS })
  view.meet(['10.0.0.1'])
  assert.deepEqual([ring.isMember, ring.joined, [...view.alive()]], [false, ['10.0.0.1'], []])
  view.joinElection(ABLE)
  assert.deepEqual([ring.isMember, [...view.alive()]], [true, ['n1']])
  view.joinElection(undefined)
  assert.deepEqual([ring.isMember, [...view.alive()]], [false, []])
})

test('the speakers are unknown until their addresses are', () => {
  using it = start()
  const { ring, view } = it
  ring.become({ n1: 'alive', n2: 'alive' })
  assert.deepEqual(view.speakers(), [])
  view.meet(['10.0.0.1', '10.0.0.2', '10.0.0.3'])
  assert.deepEqual(
    view.speakers().map(({ isHeard }) => isHeard),
    [true, true, false],
  )
})

const LANS = '0|10.0.0.0/24;100|10.100.0.0/24'

test('all speakers hear the LANs of the nodes', () => {
  using it = start({ metadata: 'x=1' })
  it.view.joinElection({ ...out('eth1/4'), lans: LANS })
  assert.equal(it.ring.published, `x=1 off=eth1/4,lans=${LANS}`)
  it.ring.become(ALL_ALIVE, { n1: it.ring.published, n2: 'x=1', n3: `x=1 off=lans=${LANS}` })
  it.view.meet(['10.0.0.1'])
  assert.ok(it.view.isUnanimous())
  const { unable, lans } = it.view.facts()
  assert.deepEqual([...unable], [['n1', new Set(['eth1/4'])]])
  assert.deepEqual([...lans.keys()], ['n1', 'n3'])
  it.ring.become({ ...ALL_ALIVE, n2: 'dead' })
  assert.equal(it.view.facts().lans, lans, 'the same object until it changes')
})

test('a node whose LANs do not fit into the metadata tells none of them', () => {
  using it = start()
  it.view.joinElection({ ...out('eth1/4'), lans: LANS })
  assert.equal(it.ring.published, `off=eth1/4,lans=${LANS}`)
  it.view.joinElection({ ...out('eth1/4'), lans: Array(16).fill(LANS).join(';') })
  assert.equal(it.ring.published, 'off=eth1/4')
})

test('a speaker tells that it is avoided, and its offer', () => {
  const ring = new FakeRing()
  using view = new RingView(ring, { meetMs: NEVER_MS })
  view.joinElection({ unable: new Set(['eth1/4']), lans: '', isMute: false, rank: 'drained' })
  view.setOffer('a|b')
  assert.equal(ring.published, 'off=eth1/4,avoid=1,pass=a|b')
  assert.deepEqual(
    [view.facts().avoided, view.facts().unable.get('n1')],
    [new Set(['n1']), new Set(['eth1/4'])],
  )
  assert.deepEqual(view.offers(), [{ name: 'n1', address: '10.0.0.1', offer: 'a|b' }])
  ring.metallb = ['n2']
  ring.become({ n1: 'alive', n2: 'alive' })
  assert.deepEqual([ring.published, view.offers()], ['', undefined])
})

test('an unhealthy node says that it is avoided, too', () => {
  const ring = new FakeRing()
  using view = new RingView(ring, { meetMs: NEVER_MS })
  ring.become({ n1: 'alive', n2: 'alive' }, { n2: 'off=avoid=1' })
  view.joinElection({ unable: new Set(), lans: '', isMute: false, rank: 'unhealthy' })
  assert.equal(ring.published, 'off=avoid=1,sick=1')
  const { avoided, unhealthy, unable } = view.facts()
  assert.deepEqual(
    [avoided, unhealthy, unable],
    [new Set(['n1', 'n2']), new Set(['n1']), new Map()],
  )
})

test('the election ignores namespaces only while a speaker of 0.5.0 lives', () => {
  using it = start()
  it.ring.withoutHosts = ['n2']
  const answers = ['alive', 'dead'].map((n2) => {
    it.ring.become({ n1: 'alive', n2 })
    return it.view.facts().ignoresNamespaces
  })
  assert.deepEqual(answers, [true, false])
})

test('the fast detector rests unless layer 2 is in use or a speaker takes part in the hand-over', () => {
  const { ring, view } = start()
  const both = { n1: 'alive', n2: 'alive' }
  view.meet([])
  assert.equal(ring.isWatching, true)
  view.joinElection({ ...ABLE, isLayer2Unused: true })
  assert.equal(ring.isWatching, false)
  view.setOffer('own')
  assert.equal(ring.isWatching, true)
  view.setOffer('')
  assert.equal(ring.isWatching, false)
  ring.become(both, { n2: 'off=pass=other' })
  assert.equal(ring.isWatching, true)
  ring.become(both, {})
  assert.equal(ring.isWatching, false)
  view.joinElection(ABLE)
  assert.equal(ring.isWatching, true)
  view[Symbol.dispose]()
})

test('a speaker announces again after it was alone, but not after another one was away', (t) => {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const { ring, view } = start()
  let revivals = 0
  view.on('revived', () => revivals++)
  view.meet([])
  const counts = ['alive', 'dead'].map((n2) => {
    ring.become({ n1: 'alive', n2: 'alive', n3: 'alive' })
    ring.become({ n1: 'alive', n2, n3: 'dead' })
    now += 5_000
    ring.become({ n1: 'alive', n2: 'alive', n3: 'alive' })
    return revivals
  })
  assert.deepEqual(counts, [0, 1])
})
