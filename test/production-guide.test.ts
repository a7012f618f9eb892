// The configurations for four router vendors in the production guide must agree with each other and
// with the guide's objects. test/net/production.test.ts runs those for FRR and BIRD. Those for
// Cisco and VyOS are only compared here.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { guideBlock, replaceParts } from './support/docs/production-guide.ts'
import { type RouterFacts, VENDORS } from './support/docs/router-facts.ts'
import { world } from './support/objects/build.ts'
import { givenIn } from './support/objects/world-of-files.ts'

const SECTIONS = { frr: 'FRR', bird: 'BIRD', cisco: 'Cisco IOS-XE', vyos: 'VyOS' } as const
type Vendor = keyof typeof SECTIONS

const textOf = (vendor: Vendor) => guideBlock(SECTIONS[vendor], vendor)
const factsIn = (vendor: Vendor, text = textOf(vendor)): RouterFacts => VENDORS.get(vendor)!(text)

const { config, problems } = world(givenIn(guideBlock('Objects', 'yaml'), 'the guide'))

test('the objects are valid', () => assert.deepEqual(problems, []))

for (const vendor of Object.keys(SECTIONS) as Vendor[]) {
  test(`${SECTIONS[vendor]} has the same settings as the others, except address and password`, () => {
    const common = ({ address: _, password: __, ...facts }: RouterFacts) => facts
    const [other] = VENDORS.keys().filter((one) => one !== vendor)
    assert.deepEqual(common(factsIn(vendor)), common(factsIn(other as Vendor)))
  })

  test(`${SECTIONS[vendor]} agrees with the objects`, () => {
    const facts = factsIn(vendor)
    const peer = config.peers.find(({ peerAddress }) => peerAddress?.text === facts.address)
    assert.ok(peer, `no BGPPeer has ${facts.address}`)
    assert.deepEqual(
      [facts.asn, facts.nodeAsn].map(Number),
      [peer.peerASN, peer.myASN],
      'AS numbers',
    )
    const { keepaliveSeconds, holdSeconds } = peer.timers!
    assert.deepEqual([facts.keepalive, facts.hold].map(Number), [keepaliveSeconds, holdSeconds])
    const { receiveInterval, transmitInterval, detectMultiplier } = peer.bfd!
    assert.deepEqual(facts.bfd.map(Number), [receiveInterval, transmitInterval, detectMultiplier])
    assert.equal(facts.password, peer.password?.reveal())
    const [pool] = config.pools
    assert.deepEqual(
      pool!.blocks.map(({ text }) => text),
      [facts.pool],
    )
    const ad = pool!.bgp.find(({ peers }) => peers.includes(peer.name))
    const known = facts.communities.map((rule) => rule.split(' ')[0])
    for (const { text } of ad!.communities)
      assert.ok(known.includes(text), `${text} has no local preference on the router`)
    assert.equal(String(ad!.aggregationLength), facts.length)
  })

  test(`${SECTIONS[vendor]} is passive, exports nothing, and accepts a route for every address of the pool`, () => {
    const { isPassive, exportsNothing, limit } = factsIn(vendor)
    assert.deepEqual([isPassive, exportsNothing], [true, true])
    const addresses = 2 ** (32 - Number(factsIn(vendor).pool.split('/')[1]))
    assert.equal(Number(limit), 2 * addresses)
  })
}

test('BIRD with GTSM has the same settings', () => {
  const text = replaceParts(textOf('bird'), guideBlock('GTSM', 'bird'))
  assert.deepEqual(factsIn('bird', text), factsIn('bird'))
})
