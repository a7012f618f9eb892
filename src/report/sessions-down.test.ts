import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeExplanation, PeerWithRoute } from './explain.ts'
import { faultySessionsIn, sessionDownLines } from './sessions-down.ts'

const peerWithRoute = (peer: string, neighbor: string, vrf?: string): PeerWithRoute => ({
  peer,
  neighbor,
  ...(vrf ? { vrf } : {}),
  remoteAs: '64512',
  advertisements: [],
  communities: [],
  largeCommunities: [],
})
const announcing = (node: string, ...peers: PeerWithRoute[]): NodeExplanation => ({
  node,
  announced: true,
  state: 'unknown',
  routes: ['192.0.2.1/32', '2001:db8::1/128'].map((prefix) => ({ prefix, peers, notTo: [] })),
})

test('finds each session once, on its node and in its VRF', () => {
  const peers = [peerWithRoute('r4', '10.0.0.1'), peerWithRoute('r6', '2001:db8::2', 'red')]
  const nodes = [announcing('n1', ...peers), announcing('n2', ...peers)]
  const r6 = { node: 'n2', peer: '2001-0db8-0000-0000-0000-0000-0000-0002' }
  const down = [
    { node: 'n1', peer: '10.0.0.1', vrf: '', bgpStatus: 'Active', lastReset: 'BFD down' },
    {
      ...r6,
      vrf: 'red',
      bgpStatus: 'Connect',
      lastReset: 'Hold Timer Expired',
      cause: 'no VRF red',
      remedy: 'add it',
    },
    { ...r6, vrf: '', bgpStatus: 'Idle' },
    { node: 'n2', peer: '10.0.0.9', vrf: '', bgpStatus: 'Idle' },
    { node: 'n2', peer: '10.0.0.1', vrf: '', bgpStatus: 'Established' },
  ]
  const reports = down.map((status) => ({ status }))
  const found = faultySessionsIn({ nodes }, reports)
  assert.deepEqual(sessionDownLines(found), [
    'node n1, peer r4 (10.0.0.1): no cause is known yet; earlier, FRR said "BFD down". To fix: ask again in ten seconds, then read the log of the router',
    'node n2, peer r6 (2001:db8::2 vrf red): no VRF red. To fix: add it',
  ])
})
