import assert from 'node:assert/strict'
import test from 'node:test'
import { bfdOfPeer } from './sessions.ts'

const NUMBERED = { vrf: 'default', peer: '10.9.0.2', interface: 'eth0' }
const OTHER_VRF = { vrf: 'red', peer: 'fe80::3', interface: 'eth0' }
const LINK_LOCAL = { vrf: 'default', peer: 'fe80::1', interface: 'eth0' }
const NARROW = { vrf: 'default', peer: '10.9.1.1', interface: 'eth1' }
const OF_OSPF = { vrf: 'default', peer: '10.9.0.7', interface: 'eth0' }
const BFD = [NUMBERED, OF_OSPF, NARROW, OTHER_VRF, LINK_LOCAL]
const NEIGHBORS = ['10.9.0.2', 'eth0', 'eth1'].map((peer) => ({ vrf: 'default', peer }))

for (const [what, peer, expected] of [
  ['a neighbor with an address', '10.9.0.2', NUMBERED],
  ['an unnumbered neighbor beside it', 'eth0', LINK_LOCAL],
  ['an unnumbered neighbor in a network of two addresses', 'eth1', NARROW],
  ['an interface without BFD', 'eth2', undefined],
] as const) {
  test(`the BFD session of ${what}`, () => {
    assert.equal(bfdOfPeer({ vrf: 'default', peer }, BFD, NEIGHBORS), expected)
  })
}
