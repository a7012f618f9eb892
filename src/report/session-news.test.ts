import assert from 'node:assert/strict'
import test from 'node:test'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import { type SessionsSeen, sessionChanges } from './session-news.ts'

const base: PeerSession = {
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
}
const session = (change: Partial<PeerSession> = {}): PeerSession => ({ ...base, ...change })
const up = (change: Partial<PeerSession> = {}) =>
  session({ state: 'Established', isUp: true, established: 1, ...change })
const bfd = (status: string) => ({ bfd: { profile: 'fast', status } })
const unknown = (lastSeen: PeerSession) => session({ state: 'Unknown', lastSeen })
const beforeFirstLook = (...sessions: PeerSession[]): SessionsSeen => ({
  sessions,
  hasPolled: false,
})
const afterLook = (...sessions: PeerSession[]): SessionsSeen => ({ sessions, hasPolled: true })

for (const [name, before, now, expected] of [
  ['a peer is added', beforeFirstLook(), beforeFirstLook(session()), ['peerAdded']],
  [
    'a session is up at the first look',
    beforeFirstLook(session()),
    afterLook(up()),
    ['sessionStands'],
  ],
  ['a session is down at the first look', beforeFirstLook(session()), afterLook(session()), []],
  [
    'an edit has restarted a session between two looks',
    afterLook(up({ startedAt: 1_000 })),
    afterLook(up({ startedAt: 60_000 })),
    ['sessionDown', 'sessionUp'],
  ],
  ['a session comes up', afterLook(session()), afterLook(up()), ['sessionUp']],
  ['a session goes down', afterLook(up()), afterLook(session()), ['sessionDown']],
  [
    'a peer is added, and its session is up already',
    afterLook(),
    afterLook(up()),
    ['peerAdded', 'sessionUp'],
  ],
  [
    'a session that is down changes its state',
    afterLook(session()),
    afterLook(session({ state: 'Connect' })),
    [],
  ],
  ['bgpd hangs', afterLook(up()), afterLook(unknown(up())), ['sessionUnknown']],
  ['it goes on hanging', afterLook(unknown(up())), afterLook(unknown(up())), []],
  ['it answers again', afterLook(unknown(up())), afterLook(up()), []],
  [
    'it has lost the session meanwhile',
    afterLook(unknown(up())),
    afterLook(up({ established: 2, dropped: 1 })),
    ['sessionDown', 'sessionUp'],
  ],
  ['it is killed', afterLook(unknown(up())), afterLook(unknown(session())), ['sessionDown']],
  [
    'bfdd hangs',
    afterLook(up(bfd('up'))),
    afterLook(up({ ...bfd('unknown'), lastSeen: up(bfd('up')) })),
    [],
  ],
  ['nothing changes', afterLook(up()), afterLook(up()), []],
  [
    'a session goes down and up between two looks',
    afterLook(up()),
    afterLook(up({ established: 2, dropped: 1 })),
    ['sessionDown', 'sessionUp'],
  ],
  ['BFD finds the neighbour', afterLook(up(bfd('down'))), afterLook(up(bfd('up'))), ['bfdUp']],
  [
    'BFD loses the neighbour',
    afterLook(up(bfd('up'))),
    afterLook(session(bfd('down'))),
    ['bfdDown', 'sessionDown'],
  ],
  [
    'a peer gets another address',
    afterLook(up()),
    afterLook(session({ peer: '192.0.2.2' })),
    ['peerRemoved removedFromConfig', 'peerAdded'],
  ],
] as const) {
  test(`changes of sessions: ${name}`, () => {
    const kinds = sessionChanges(before, now, []).map((one) =>
      one.kind === 'peerRemoved' ? `${one.kind} ${one.reason}` : one.kind,
    )
    assert.deepEqual(kinds, expected)
  })
}

for (const [because, reason] of [
  ['nodeNotSelected', 'filteredByNodeSelector'],
  ['refusedByFrr', 'refusedByFrr'],
  [undefined, 'removedFromConfig'],
] as const) {
  test(`a removed peer has the reason ${reason}`, () => {
    const peers = because ? [{ name: 'tor', session: false, because }] : []
    const [change] = sessionChanges(afterLook(up()), afterLook(), peers)
    assert.ok(change?.kind === 'peerRemoved')
    assert.equal(change.reason, reason)
  })
}
