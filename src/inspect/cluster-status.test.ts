import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { BgpSessionStateStatus } from '../api/status-kinds.ts'
import { type ClusterObservation, clusterStatus, layoutClusterStatus } from './cluster-status.ts'
import { paint } from './terminal.ts'

const NOW = Date.UTC(2026, 4, 17, 3, 24, 10)
const session = (node: string, peer: string, change: BgpSessionStateStatus = {}) => ({
  status: { node, peer, vrf: '', bgpStatus: 'Established', bfdStatus: 'N/A', ...change },
})
const ready = (...nodes: string[]) => nodes.map((node) => ({ node, isReady: true }))
const HEALTHY: ClusterObservation = {
  at: NOW,
  sessions: ['n1', 'n2', 'n3'].map((node) => session(node, '203.0.113.9')),
  problems: [],
  speakers: ready('n1', 'n2', 'n3'),
}
const drawn = (change: Partial<ClusterObservation>) =>
  layoutClusterStatus(clusterStatus({ ...HEALTHY, ...change }), 100).map((one) => paint(one, false))

test('a healthy cluster needs two lines', () => {
  assert.deepEqual(drawn({}), ['All nodes  03:24:10 UTC  all is well', '', 'Sessions: 3 of 3 up'])
})

test('sessions that are down are listed with their node, since when and why', () => {
  const lastReset = 'Hold Timer Expired'
  const downSince = '2026-05-17T03:12:05Z'
  const peer = '2001-0db8-0000-0000-0000-0000-0000-0001'
  const down = [
    session('n3', peer, { vrf: 'red', bgpStatus: 'Unknown' }),
    session('n2', '203.0.113.9', { bgpStatus: 'Active', downSince, lastReset }),
  ]
  assert.deepEqual(drawn({ sessions: [...down, ...HEALTHY.sessions] }), [
    'All nodes  03:24:10 UTC  1 thing wrong',
    '! 2 BGP sessions are down',
    '',
    'Sessions: 3 of 5 up',
    'NODE  NEIGHBOR             STATE    DOWN FOR  LAST RESET',
    'n2    203.0.113.9          Active   12m5s     Hold Timer Expired',
    'n3    2001:db8::1 vrf red  Unknown',
  ])
})

test('problems that controller and speakers report are listed once, with those that report them', () => {
  const conflict = 'Service default/web: another machine answers'
  const invalid = 'BGPPeer metallb-system/r1 spec.myASN: is required'
  const reporters = [
    'controller',
    ...['n3', 'n1', 'n2', 'n4', 'n5'].map((node) => `speaker-${node}`),
  ]
  const problems = [
    { reporter: 'speaker-n3', message: conflict },
    ...reporters.map((reporter) => ({ reporter, message: invalid })),
  ]
  assert.deepEqual(
    drawn({ problems }).map((line) => line.slice(0, 66)),
    [
      'All nodes  03:24:10 UTC  2 things wrong',
      `! node n3: ${conflict}`,
      '! controller, node n1, node n2, node n3, node n4, 1 more: BGPPeer ',
      '',
      'Sessions: 3 of 3 up',
    ],
  )
})

test('without the permission to read these problems, nobody can say that all is well', () =>
  assert.match(
    drawn({ problems: undefined }).join('\n'),
    /1 thing wrong\n! the ConfigurationStates/,
  ))

for (const [what, speakers, expected] of [
  ['may not be read', undefined, []],
  ['do not exist', [], ['there is no Pod of a speaker in this namespace']],
  ['restart', [{ node: 'n1', isReady: false }, ...ready('n1')], []],
  [
    'are not ready',
    [...ready('n1'), ...['n3', 'n2'].map((node) => ({ node, isReady: false }))],
    ['speakers that are not ready, so that their reports may be old: n2, n3'],
  ],
] as const) {
  test(`Pods of speakers that ${what}`, () =>
    assert.deepEqual(clusterStatus({ ...HEALTHY, speakers }).wrong, expected))
}
