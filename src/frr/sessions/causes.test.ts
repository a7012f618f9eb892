import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attempt } from '../../../test/support/frr/attempt.ts'
import { machine } from '../../../test/support/objects/machine.ts'
import type { SessionAttempt } from './attempts.ts'
import { type CauseEvidence, decideCause } from './causes.ts'

const NODE = {
  ...machine({}),
  interfaces: {
    eth0: [
      { address: '192.0.2.11', cidr: '192.0.2.11/24' },
      { address: 'fe80::11', cidr: 'fe80::11/64' },
    ],
  },
}
const ALIVE = { session: { port: 179, bfd: { profile: 'fast', status: 'up' } } }
const WORKED = { port: 179, dropped: 1 }
const NO_PATH = { state: 'Active', lacksRoute: true }
const NO_ROUTE_IN_RED = { ...NO_PATH, vrf: 'red' }
const withEth0In = (vrf: string) => ({
  ...ALIVE,
  machine: { ...NODE, vrfOf: (name: string) => (name === 'eth0' ? vrf : name) },
})
const told = (code: string, more = {}) => ({
  hasConnected: true,
  notification: { isSent: false, code, reason: '', ...more },
})

const ROWS: [string, Partial<SessionAttempt>, Partial<CauseEvidence>, string | undefined][] = [
  [
    'the node rejects the AS number',
    told('0202', { isSent: true, routerAs: 1 }),
    {},
    'WrongPeerASN',
  ],
  ['that number is corrected', told('0202', { isSent: true, routerAs: 64512 }), {}, 'RouterPauses'],
  ['the router rejects the AS number', told('0202'), {}, 'WrongMyASN'],
  ['the router ID', told('0203'), {}, 'SameRouterID'],
  ['the hold time', told('0206'), {}, 'HoldTimeRejected'],
  ['the prefix limit', told('0601'), {}, 'PrefixLimit'],
  ['a change on the router says nothing about the next attempt', told('0606'), {}, 'RouterCloses'],
  [
    'an old notification, and no connection now',
    { ...told('0601'), hasConnected: false },
    { knock: 'refused' },
    'PortClosed',
  ],
  [
    'a router that has dropped the password with the session',
    { ...told('0601'), hasConnected: false },
    { knock: 'closed' },
    'PrefixLimit',
  ],
  ['no route', {}, { knock: 'noRoute' }, 'NoRoute'],
  [
    'a far router behind the default route',
    { ...NO_PATH, peer: '10.9.9.9' },
    { knock: 'open' },
    'NoRoute',
  ],
  [
    'a far router that answers, and may be far',
    { ...NO_PATH, peer: '10.9.9.9', isSingleHop: false },
    { knock: 'open' },
    undefined,
  ],
  ['FRR 10.7 says the same of a missing neighbor', NO_PATH, { knock: 'noMachine' }, 'NoMachine'],
  ['zebra has lost a network of a VRF', NO_ROUTE_IN_RED, withEth0In('red'), 'FRRLacksRoute'],
  ['only another VRF has the network', NO_ROUTE_IN_RED, withEth0In('blue'), 'NoRoute'],
  ['the peer does not name the VRF of its network', NO_PATH, withEth0In('red'), 'NoRoute'],
  [
    'the VRFs of the node are unknown',
    NO_ROUTE_IN_RED,
    { machine: { ...NODE, vrfOf: () => undefined } },
    'NoAnswer',
  ],
  [
    'a link-local address needs no route',
    { ...NO_ROUTE_IN_RED, peer: 'fe80::1' },
    { machine: withEth0In('red').machine },
    'NoAnswer',
  ],
  ['a password only on the node', { hasPassword: true }, { knock: 'open' }, 'Password'],
  [
    'the router is back, and FRR has not tried yet',
    { state: 'Active' },
    { knock: 'open' },
    undefined,
  ],
  [
    'a router that has closed its session and gone',
    {},
    { knock: 'silent', session: WORKED },
    'NoAnswer',
  ],
  [
    'an edit of a session that has worked',
    {},
    { knock: 'silent', session: WORKED, isEdited: true },
    'Password',
  ],
  [
    'a silent gateway hides whether a far router exists',
    { peer: '10.9.9.9' },
    { knock: 'silent' },
    'NoAnswer',
  ],
  ['a firewall rejects the port', {}, { knock: 'rejected' }, 'PortFiltered'],
  ['a machine that ignores TCP', {}, { knock: 'silent' }, 'Password'],
  ['the same in a VRF, where BFD shows it', {}, ALIVE, 'Password'],
  [
    'a router that has just died',
    { lastReset: 'BFD down received' },
    { knock: 'silent' },
    'NoAnswer',
  ],
  [
    'the same after an edit',
    { lastReset: 'BFD down received' },
    { knock: 'silent', isEdited: true },
    'Password',
  ],
  [
    'BFD goes on, and keepalives have stopped',
    { lastReset: 'Hold Timer Expired' },
    { ...ALIVE, knock: 'silent' },
    'PortFiltered',
  ],
  [
    'a router with a password ignores the knock while FRR waits',
    { hasPassword: true, state: 'Active' },
    { knock: 'silent' },
    undefined,
  ],
  ['a missing VRF', { vrf: 'red' }, {}, 'NodeLacksDevice'],
  ['a loopback address', { peer: '127.0.0.1' }, {}, 'LoopbackPeer'],
  ['no IPv6', { isEndedForIpv6: true }, {}, 'NoIPv6'],
  ['raw text', { state: 'Idle (Admin)' }, {}, 'ShutDownHere'],
]

for (const [what, facts, evidence, reason] of ROWS) {
  test(`${reason ?? 'no cause'}: ${what}`, () =>
    assert.equal(
      decideCause({ session: { port: 179 }, machine: NODE, attempt: attempt(facts), ...evidence })
        ?.reason,
      reason,
    ))
}

test('a session that has worked and lost its route points at the link, not at peerAddress', () => {
  const remedyOf = (session: CauseEvidence['session']) =>
    decideCause({ session, machine: NODE, attempt: attempt(), knock: 'noRoute' })!.remedy
  assert.match(remedyOf(WORKED), /^check the link(?!.*peerAddress)/)
  assert.match(remedyOf({ port: 179 }), /correct peerAddress/)
})
