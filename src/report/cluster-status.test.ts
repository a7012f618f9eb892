import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../test/support/build.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { type ClusterObservation, examineCluster } from './cluster-status.ts'

const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
const web = (spec = {}, ips = ['192.0.2.1']) => service('web', spec, { ips })
const NODES = [node('n1'), node('n2')]
const BASE = [
  pool('a', ['192.0.2.0/24', '2001:db8::/120']),
  peer('r1'),
  slice('web', [{ addresses: ['10.1.0.1'], nodeName: 'n2' }]),
]
const BGP = [...BASE, ...NODES, bgpAd('all'), web()]
const LAYER2 = [...BASE, ...NODES, l2Ad('all'), web()]
const sessions = (...states: string[]) =>
  states.map((bgpStatus, at) => ({ status: { node: `n${at + 1}`, peer: '10.0.0.1', bgpStatus } }))
const pods = (...ready: boolean[]) => ready.map((isReady, at) => ({ node: `n${at + 1}`, isReady }))
const claim = (name: string, ...receivedBy: string[]) => [
  { service: 'default/web', node: name, receivedBy },
]
const UP = 'Established'
const TAKEN =
  'Service default/web: another machine (02:00:00:00:00:01) answers for "192.0.2.1" on interface "eth0" of node "n1" with protocol "layer2", so this node does not'

function examine(given: readonly Given[], reports: Partial<ClusterObservation>) {
  const objects = { world: world(given), plan: planController(world(given)) }
  return examineCluster({
    at: 0,
    sessions: sessions(UP, UP),
    states: [],
    speakers: pods(true, true),
    owners: [],
    objects,
    ...reports,
  })
}

const LOCAL = [...BASE, ...NODES, bgpAd('all'), web({ externalTrafficPolicy: 'Local' })]
const DUAL = [
  ...BASE,
  ...NODES,
  bgpAd('all'),
  web({ clusterIPs: ['10.96.0.1', 'fd00::1'] }, ['192.0.2.1', '2001:db8::1']),
]
const ALL_EXCLUDED = [...BASE, node('n1', EXCLUDED), bgpAd('all'), web()]

const ROWS: [
  string,
  Given[],
  Partial<ClusterObservation>,
  reason: string | undefined,
  isConfirmed: boolean,
][] = [
  ['a router has the route', BGP, { routes: claim('n1', 'r1') }, undefined, true],
  ['the route is only planned', BGP, { routes: claim('n1') }, undefined, false],
  [
    'the speaker that says so is dead',
    BGP,
    { routes: claim('n1', 'r1'), speakers: pods(false, true) },
    undefined,
    false,
  ],
  ['all speakers are dead', BGP, { speakers: pods(false, false) }, 'NoNode', false],
  ['one session is left', BGP, { sessions: sessions('Idle', UP) }, undefined, false],
  [
    'it is not that of the node with the Pod',
    LOCAL,
    { sessions: sessions(UP, 'Idle') },
    'SessionsDown',
    false,
  ],
  ['no peer carries IPv6', DUAL, { routes: claim('n1', 'r1') }, 'NoNode', false],
  ['all nodes are excluded', ALL_EXCLUDED, {}, 'NoNode', false],
  [
    'their speakers ignore the label',
    ALL_EXCLUDED,
    { speakers: [{ node: 'n1', isReady: true, ignoreExcludeLb: true }] },
    undefined,
    false,
  ],
  [
    'the last valid advertisement is in force',
    [...BASE, ...NODES, web()],
    { routes: claim('n1', 'r1') },
    undefined,
    true,
  ],
  [
    'a speaker of MetalLB has it, and reports no session',
    LOCAL,
    { sessions: [] },
    undefined,
    false,
  ],
  [
    'a speaker with other labels answers',
    LAYER2,
    { owners: claim('n2'), speakers: pods(true) },
    undefined,
    true,
  ],
  [
    'the speaker that had the route is gone',
    BGP,
    { routes: claim('n2', 'r1'), speakers: pods(true) },
    undefined,
    false,
  ],
  ['a node answers', LAYER2, { owners: claim('n1') }, undefined, true],
  [
    'that node is dead',
    LAYER2,
    { owners: claim('n1'), speakers: pods(false, true) },
    'NoNode',
    false,
  ],
  [
    'another machine has the address',
    LAYER2,
    {
      owners: claim('n1'),
      states: [{ metadata: { name: 'speaker-n1' }, status: { errorSummary: TAKEN } }],
    },
    'AddressTaken',
    false,
  ],
]

for (const [what, given, reports, reason, isConfirmed] of ROWS) {
  test(`the verdict on a Service: ${what}`, () => {
    const { status, confirmed } = examine(given, reports)
    assert.deepEqual(
      [status.unreached![0]?.reason, confirmed.has('default/web')],
      [reason, isConfirmed],
    )
  })
}

test('the row of a node counts nothing that a dead speaker has reported', () => {
  const { nodes } = examine([...LAYER2, node('n10', EXCLUDED)], {
    owners: [...claim('n1'), ...claim('n2')],
    speakers: pods(true, false),
  }).status
  assert.deepEqual(
    nodes.map((row) => [
      row.node,
      row.speaker,
      row.sessionsUp,
      row.sessions,
      row.layer2,
      row.avoided !== undefined,
    ]),
    [
      ['n1', 'ready', 1, 1, 1, false],
      ['n2', 'notReady', 0, 1, 0, false],
      ['n10', 'none', 0, 0, 0, true],
    ],
  )
})

test('the verdict names the one of three addresses that another machine has', () => {
  const ips = ['192.0.2.0', '192.0.2.1', '192.0.2.2']
  const annotations = { 'ferrule.dev/address-count': '3' }
  const { status } = examine(
    [...BASE, ...NODES, l2Ad('all'), service('web', {}, { ips, annotations })],
    {
      owners: claim('n1'),
      states: [{ metadata: { name: 'speaker-n1' }, status: { errorSummary: TAKEN } }],
    },
  )
  assert.equal(
    status.unreached![0]?.text,
    'another machine has its address (only its address 192.0.2.1)',
  )
})
