import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { type HandoverOffer, parseOffer, printOffer } from './offer.ts'
import { findHandoverLink } from './own-link.ts'
import { ALL_GROUPS } from './silent-nodes.ts'

const OFFER: HandoverOffer = {
  mac: '02:00:00:00:00:01',
  second: address('2001:db8:ffff:ffff:ffff:ffff:ffff:ffff'),
  groups: ALL_GROUPS,
  secret: '0123456789abcdef01234567',
  isStrict: true,
  isUntracked: true,
  needsTunnel: true,
}

/** As 0.3.0 has it. */
const EARLIER = /^((?:[0-9a-f]{2}:){5}[0-9a-f]{2})\|([0-9a-f.:]*)\|([\w-]{43})\|([\w-]{43})(?:\||$)/

test('an offer has a round trip, and 0.3.0 reads it', () => {
  const silent = {
    ...OFFER,
    second: undefined,
    groups: 6n,
    secret: undefined,
    isStrict: false,
    isUntracked: false,
    needsTunnel: false,
  }
  for (const offer of [OFFER, silent]) {
    const text = printOffer(offer)
    assert.deepEqual(parseOffer(text), offer)
    assert.deepEqual(parseOffer(`${text}|later`), offer)
    assert.match(text, EARLIER)
    assert.match(text, /^[^ ,]{1,175}$/)
  }
})

test('a cut offer has no secret, or is none', () => {
  const text = printOffer(OFFER)
  for (let length = 0; length < text.length; length++)
    assert.equal(parseOffer(text.slice(0, length))?.secret, undefined)
})

test('the link is the interface with the address of the gossip', () => {
  const row = (cidr: string) => ({ address: cidr.split('/')[0]!, cidr, mac: OFFER.mac })
  const interfaces = {
    'eth0:a': [row('10.0.0.1/24')],
    eth0: [row('2001:db8::1/64'), row('fe80::1/64')],
    'e"1': [row('10.1.0.1/24')],
  }
  const link = findHandoverLink(interfaces, address('10.0.0.1'))
  assert.ok(typeof link === 'object')
  assert.deepEqual(
    [link.name, link.subnet.text, link.second?.text],
    ['eth0', '10.0.0.0/24', 'fe80::1'],
  )
  assert.match(String(findHandoverLink(interfaces, address('10.9.9.9'))), /no working interface/)
  assert.match(String(findHandoverLink(interfaces, address('10.1.0.1'))), /cannot name/)
})
