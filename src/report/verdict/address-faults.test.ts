import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { link, NO_CARRIER } from '../../../test/support/objects/links.ts'
import type { L2World } from '../../reconciler/speaker/election/l2-world.ts'
import { Layer2Planner } from '../../reconciler/speaker/election/plan-layer2.ts'
import {
  conflictSentences,
  conflictsOfNode,
  faultFields,
  faultLines,
  type NodeConflict,
  unansweredOfService,
  unansweredSentences,
} from './address-faults.ts'

const MACHINE = { address: '192.0.2.1', interface: 'eth0', mac: '02:00:00:00:00:01' }
const conflict = (more: Partial<NodeConflict> = {}): NodeConflict => ({
  ...MACHINE,
  node: 'n1',
  ...more,
})
const dead = (address: string, detail = 'eth0: it has no carrier') =>
  ({ node: 'n1', address, reason: 'noWorkingInterface', detail }) as const

test('a conflict names the node that has the address of the other machine', () => {
  const addresses = [
    { type: 'Hostname', address: 'n2' },
    { type: 'InternalIP', address: '192.0.2.12' },
  ]
  const { nodes } = world([node('n1'), node('n2', {}, { addresses })])
  const [ofNode, ofMachine] = [
    { ...MACHINE, ip: '192.0.2.12', answersOn: ['eth1'] },
    { ...MACHINE, ip: '192.0.2.99' },
  ]
  assert.deepEqual(
    conflictsOfNode(
      [
        { ...ofNode, at: 1 },
        { ...ofMachine, at: 1 },
      ],
      { node: 'n1', nodes },
    ),
    [conflict({ ...ofNode, otherNode: 'n2' }), conflict(ofMachine)],
  )
})

test('the status keeps a waiting cluster apart from conflicts, groups addresses by cause, and has no empty field', () => {
  assert.deepEqual(faultFields([], []), {})
  const waiting = conflict({ cause: 'waitingCluster', ip: '192.0.2.99' })
  const unanswered = [dead('192.0.2.2'), dead('192.0.2.3', 'other'), dead('192.0.2.4')]
  assert.deepEqual(faultFields([conflict(), waiting], unanswered), {
    conflicts: [MACHINE],
    waitingClusters: [{ address: MACHINE.address, mac: MACHINE.mac, ip: '192.0.2.99' }],
    unanswered: [
      {
        reason: 'noWorkingInterface',
        detail: 'eth0: it has no carrier',
        addresses: ['192.0.2.2', '192.0.2.4'],
      },
      { reason: 'noWorkingInterface', detail: 'other', addresses: ['192.0.2.3'] },
    ],
  })
})

test('the status has a bound for each list', () => {
  const many = Array.from({ length: 10_001 }, (_, at) => `10.0.${at >> 8}.${at & 255}`)
  const rivals = many
    .slice(0, 1_001)
    .flatMap((address) => [conflict({ address }), conflict({ address, cause: 'waitingCluster' })])
  const { conflicts, waitingClusters, unanswered } = faultFields(
    rivals,
    many.map((address) => dead(address)),
  )
  assert.deepEqual(
    [conflicts?.length, waitingClusters?.length, unanswered?.[0]?.addresses.length],
    [1_000, 1_000, 10_000],
  )
})

test('each machine gets one line, however many addresses it has', () => {
  const waiting = conflict({ mac: '02:00:00:00:00:02', cause: 'waitingCluster' })
  const lines = faultLines([conflict(), waiting, conflict({ address: '192.0.2.2' })], [])
  assert.equal(lines.length, 2)
  assert.match(lines[0]!, /^another machine .* \(the same for 1 more address: 192.0.2.2\)$/)
  assert.match(lines[1]!, /^a node of another cluster \(02:00:00:00:00:02\) waits for its address/)
})

function rowsOf(advertisement: object, options: Partial<L2World> = {}) {
  const objects = world([
    pool('a', ['192.0.2.0/24', '2001:db8::/120']),
    l2Ad('all', { ...advertisement }),
    service(
      'dual',
      { clusterIPs: ['10.96.0.1', 'fd00::1'] },
      { ips: ['192.0.2.1', '2001:db8::1'] },
    ),
    service('idle', {}, { ips: ['192.0.2.2'] }),
    service('web', {}, { ips: ['192.0.2.3'] }),
    ...['dual', 'web'].map((name) => slice(name, [{ addresses: ['10.1.0.1'], nodeName: 'n1' }])),
  ])
  return new Layer2Planner().plan({
    ...objects,
    ...PLAN_FLAGS,
    node: 'n1',
    hostname: 'n1',
    ...options,
  }).services
}

test('a conflict concerns only a Service for which this node has that address', () => {
  const sentences = conflictSentences([conflict(), conflict({ address: '192.0.2.2' })], rowsOf({}))
  assert.deepEqual(
    sentences.map(({ service: key }) => key),
    ['default/dual'],
  )
  assert.match(sentences[0]!.sentence, /^another machine .* answers for "192.0.2.1"/)
})

test('a dead interface is a problem of each address, and a missing one is only a fact', () => {
  const withoutCarrier = rowsOf({}, { links: [link('eth0', NO_CARRIER)] })
  assert.deepEqual(unansweredSentences(withoutCarrier, 'n1').at(-1), {
    service: 'default/web',
    sentence: 'node "n1" is elected, but cannot answer for "192.0.2.3": eth0: it has no carrier',
  })
  const misspelt = rowsOf({ interfaces: ['eht0'] }, { links: [link('eth0')] })
  assert.deepEqual(unansweredSentences(misspelt, 'n1'), [])
  assert.deepEqual(unansweredOfService(misspelt.at(-1)!, 'n1'), [
    {
      node: 'n1',
      address: '192.0.2.3',
      reason: 'noInterface',
      detail: 'no named interface exists',
    },
  ])
})
