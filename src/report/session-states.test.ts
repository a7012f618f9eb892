import assert from 'node:assert/strict'
import test from 'node:test'
import { BgpSessionStateStatus } from '../api/status-kinds.ts'
import { type PeerSession, placeKey, type SessionFall } from '../frr/sessions/sessions.ts'
import { SessionStates } from './session-states.ts'

const session = (change: Partial<PeerSession> = {}): PeerSession => ({
  vrf: 'default',
  peer: '192.0.2.1',
  name: 'tor',
  port: 179,
  families: [4],
  connectSeconds: 5,
  state: 'Active',
  isUp: false,
  established: 0,
  dropped: 0,
  sent: { 4: 0, 6: 0 },
  wanted: { 4: 0, 6: 0 },
  ...change,
})
const up = session({ state: 'Established', isUp: true })
/** The objects of a node at each time. */
function states(node = 'n1') {
  const tracker = new SessionStates('metallb-system')
  return (session: PeerSession, now = 0, reset?: SessionFall) => {
    const resets = new Map(reset ? [[placeKey(session), reset]] : [])
    const { objects, nextAt } = tracker.of({ node, sessions: [session], resets, now })
    return { object: objects[0]!, nextAt }
  }
}

for (const [name, change, peer, vrf] of [
  ['IPv4', {}, '192.0.2.1', ''],
  ['IPv6', { peer: '2001:db8::1' }, '2001-0db8-0000-0000-0000-0000-0000-0001', ''],
  ['unnumbered', { peer: 'eth0.100' }, 'eth0.100', ''],
  ['in a VRF', { vrf: 'red' }, '192.0.2.1', 'red'],
] as const) {
  test(`a BGPSessionState describes its session: ${name}`, () => {
    const { object: one } = states()(session(change))
    const status = {
      bgpStatus: 'Active',
      bfdStatus: 'N/A',
      node: 'n1',
      peer,
      vrf,
      bgpPeer: 'tor',
      sentRoutes: { ipv4: 'None' },
    }
    assert.deepEqual(BgpSessionStateStatus.parse(one.status), status)
    assert.partialDeepStrictEqual(one.metadata.labels, {
      'frrk8s.metallb.io/node': 'n1',
      'frrk8s.metallb.io/peer': peer,
      'frrk8s.metallb.io/vrf': vrf,
    })
    assert.match(one.metadata.name, /^n1-[0-9a-f]{12}$/)
  })
}

test('labels are valid, however long or unusual the names are', () => {
  const node = `${'n'.repeat(62)}.${'m'.repeat(176)}.${'o'.repeat(13)}`
  const { object: one } = states(node)(session({ peer: 'eth0:1@' }))
  assert.ok(one.metadata.name.length <= 253)
  assert.doesNotMatch(one.metadata.name, /\.-/)
  for (const value of Object.values(one.metadata.labels)) {
    assert.match(value, /^([A-Za-z0-9][\w.-]{0,61})?[A-Za-z0-9]$|^$/)
  }
})

test('an unchanged BGPSessionState stays the same object, and a changed one keeps its name', () => {
  const stateOf = states()
  const first = stateOf(session()).object
  assert.equal(stateOf(session(), 1).object, first)
  const second = stateOf(up, 2).object
  assert.notEqual(second, first)
  assert.equal(second.metadata.name, first.metadata.name)
})

test('up, down and BFD are reported at once, and attempts to connect once a minute', () => {
  const stateOf = states()
  const reportAt = (one: PeerSession, now: number) => {
    const { object, nextAt } = stateOf(one, now)
    return [object.status.bgpStatus, object.status.bfdStatus, nextAt]
  }
  assert.deepEqual(reportAt(up, 0), ['Established', 'N/A', undefined])
  assert.deepEqual(reportAt(session({ state: 'Idle' }), 1_000), ['Idle', 'N/A', undefined])
  assert.deepEqual(reportAt(session({ state: 'Connect' }), 2_000), ['Idle', 'N/A', 61_000])
  const bfd = { profile: 'fast', status: 'down' }
  assert.deepEqual(reportAt(session({ bfd }), 3_000), ['Active', 'down', undefined])
  assert.deepEqual(reportAt(session({ bfd, state: 'Idle' }), 4_000), ['Active', 'down', 63_000])
  assert.deepEqual(reportAt(session({ bfd, state: 'Idle' }), 63_000), ['Idle', 'down', undefined])
  assert.deepEqual(reportAt(up, 63_001), ['Established', 'N/A', undefined])
})

test('the time of an earlier fall is replaced as soon as FRR has answered', () => {
  const stateOf = states()
  const down = session({ dropped: 2 })
  stateOf(up)
  stateOf(down, 1, { because: 'Bad Peer AS', at: 1_000 })
  const { status } = stateOf(down, 2, { because: 'Hold Timer Expired', at: 99_000 }).object
  assert.deepEqual(
    [status.downSince, status.lastReset],
    ['1970-01-01T00:01:39Z', 'Hold Timer Expired'],
  )
})

test('a session that went down is reported at once, and again with the reason', () => {
  const stateOf = states()
  const at = Date.UTC(2026, 4, 17, 3, 12, 5, 400)
  const down = session({ dropped: 1 })
  const reasonAt = (now: number, because?: string) => {
    const { status } = stateOf(
      down,
      now,
      because === undefined ? undefined : { because, at },
    ).object
    return [status.downSince, status.lastReset]
  }
  stateOf(up)
  assert.deepEqual(reasonAt(1), [undefined, undefined])
  const told = ['2026-05-17T03:12:05Z', 'Hold Timer Expired']
  assert.deepEqual(reasonAt(2, 'Hold Timer Expired'), told)
  assert.deepEqual(reasonAt(3, 'Peer closed the session'), told)
  assert.equal(
    stateOf(up, 4, { because: 'Hold Timer Expired', at }).object.status.lastReset,
    undefined,
  )
})

test('a fall gets its reason at once, also after an edit has reset the count of drops', () => {
  const stateOf = states()
  stateOf(up)
  stateOf(session(), 1)
  const { status } = stateOf(session(), 2, { because: 'Bad Peer AS', at: 1_000 }).object
  assert.deepEqual([status.downSince, status.lastReset], ['1970-01-01T00:00:01Z', 'Bad Peer AS'])
})

test('attempts of a session that was never up give a reason once a minute', () => {
  const stateOf = states()
  stateOf(session())
  const reasonAt = (now: number) =>
    stateOf(session(), now, { because: 'Bad Peer AS' }).object.status.lastReset
  assert.deepEqual([reasonAt(1), reasonAt(60_000)], [undefined, 'Bad Peer AS'])
})

test('a BGPSessionState says of which IP family routes are missing, once that has lasted', () => {
  const half = {
    isUp: true,
    families: [4, 6] as const,
    sent: { 4: 2, 6: 0 },
    wanted: { 4: 2, 6: 1 },
  }
  const cause = { reason: 'PrefixesMissing', text: '', remedy: '' }
  const sentOf = (change: Partial<PeerSession>) =>
    states()(session(change)).object.status.sentRoutes
  assert.deepEqual(sentOf(half), { ipv4: 'All', ipv6: 'All' })
  assert.deepEqual(sentOf({ ...half, cause }), { ipv4: 'All', ipv6: 'None' })
  assert.deepEqual(sentOf({ ...half, cause, sent: { 4: 1, 6: 1 } }), { ipv4: 'Some', ipv6: 'All' })
})
