import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { type HandoverOffer, parseOffer, printOffer } from './offer.ts'
import { findHandoverLink } from './own-link.ts'

const OFFER: HandoverOffer = {
  mac: '02:00:00:00:00:01',
  second: address('2001:db8:ffff:ffff:ffff:ffff:ffff:ffff'),
  secret: '0123456789abcdef01234567',
  isStrict: true,
  isUntracked: true,
  needsTunnel: true,
}

/** The pattern of 0.5.0. It takes an offer without the last two fields for that of a node that answers no question. */
const PREVIOUS =
  /^((?:[0-9a-f]{2}:){5}[0-9a-f]{2})\|([0-9a-f.:]*)\|([\w-]{43})\|[\w-]{43}(?:\|([a-z]*)\|#([0-9a-f]{24}))?(?:\||$)/

test('an offer has a round trip, also without its padding, and 0.5.0 reads it', () => {
  const plain = {
    ...OFFER,
    second: undefined,
    isStrict: false,
    isUntracked: false,
    needsTunnel: false,
  }
  for (const offer of [OFFER, plain]) {
    const text = printOffer(offer)
    for (const variant of [text, `${text}|later`, text.replaceAll(/\|A{43}/g, '')])
      assert.deepEqual(parseOffer(variant), offer)
    assert.equal(PREVIOUS.exec(text)?.[5], offer.secret)
    assert.match(text, /^[^ ,]{1,175}$/)
  }
})

test('a cut offer is none', () => {
  const text = printOffer(OFFER)
  for (let length = 0; length < text.length; length++)
    assert.equal(parseOffer(text.slice(0, length)), undefined)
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
