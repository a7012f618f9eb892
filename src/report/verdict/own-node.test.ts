import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import type { Family } from '../../net/address.ts'
import { OwnNodeView, type OwnPlan } from './own-node.ts'

const [KEY, V4, V6] = ['default/web', '192.0.2.1', '2001:db8::1']
const ROW = { key: KEY, addresses: [V4, V6], bgp: { announce: true } }
const PLAN: OwnPlan = {
  node: 'n1',
  services: [ROW],
  bgpStatuses: [{ service: KEY, receivedBy: ['r1'] }],
}

/** The view reads no other field. */
const session = (state: string, ...families: Family[]) =>
  ({
    name: 'r1',
    state,
    isUp: state === 'Established',
    families,
  }) as Partial<PeerSession> as PeerSession

for (const [title, sessions, expected] of [
  ['one family has a session', [session('Established', 6)], undefined],
  [
    'the first of two sessions of a peer is up',
    [session('Established', 4), session('Idle', 4)],
    undefined,
  ],
  ['the second one is up', [session('Idle', 4), session('Established', 4)], undefined],
  ['IPv4 has no peer, and the session of IPv6 is down', [session('Idle', 6)], 'sessionsDown'],
  ['no family has a peer', [session('Established')], 'noPeers'],
] as const) {
  test(`why a speaker sends no route when ${title}: ${expected}`, () => {
    assert.equal(new OwnNodeView(PLAN, sessions).whyNoRoute(ROW), expected)
  })
}

const ANSWERING = { announce: true }
const NO_NDP = { ...ANSWERING, unanswered: [{ address: V6, why: 'no NDP' }] }
const IN_SLOTS = {
  ...ANSWERING,
  slots: [V4, V6].map((address) => ({ addresses: [address], l2: ANSWERING })),
}
const DEAD = { announce: false, unanswered: [{ address: V4, why: 'no carrier' }] }

for (const [title, l2, claimed, expected] of [
  ['it has a status', ANSWERING, [V4, V6], [undefined, undefined]],
  ['it has no status yet', ANSWERING, undefined, ['probing', 'probing']],
  ['its status leaves out an address', ANSWERING, [V6], ['addressOfNode', undefined]],
  ['its status leaves out a slot', IN_SLOTS, [V6], ['probing', undefined]],
  ['it cannot answer for one family', NO_NDP, [V4, V6], [undefined, 'noWorkingInterface']],
  ['it cannot answer at all', DEAD, undefined, ['noWorkingInterface']],
] as const) {
  test(`why a speaker does not answer for each address when ${title}`, () => {
    const row = { ...ROW, bgp: { announce: false }, l2 }
    const statuses = claimed ? [{ service: KEY, interfaces: [], addresses: claimed }] : []
    const view = new OwnNodeView({ ...PLAN, services: [row], l2: { statuses } }, [])
    assert.deepEqual(
      view.addressesOf(row).map(({ because }) => because),
      expected,
    )
  })
}
