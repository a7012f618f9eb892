import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { L2Conflict } from '../l2/layer2.ts'
import { address } from '../net/address.ts'
import {
  type ConflictWorld,
  serviceConflicts,
  takenAddressesIn,
  takerOf,
  withoutTaken,
} from './address-conflicts.ts'

const l2 = { announce: true, pool: 'p', addresses: [address('192.0.2.1')], interfaces: [] } as const
const off = { announce: false, because: 'otherOwner' } as const
const addresses = [{ type: 'InternalIP', address: '10.0.0.2' }]
const world = {
  node: 'n1',
  nodes: new Map([['n2', { metadata: { name: 'n2' }, status: { conditions: [], addresses } }]]),
  services: [
    { key: 'default/web', l2 },
    { key: 'default/elsewhere', l2: { ...off, addresses: [] } },
  ],
} as unknown as ConflictWorld
const conflict: L2Conflict = {
  address: '192.0.2.1',
  interface: 'eth0',
  mac: '02:00:00:00:00:02',
  at: 1,
}
const FACT = 'answers for "192.0.2.1" on interface "eth0" of node "n1" with protocol "layer2"'

for (const [what, changes, expected] of [
  ['a machine', {}, `another machine (02:00:00:00:00:02) ${FACT}`],
  [
    'a machine that had the address first',
    { isSilent: true, ip: '10.0.0.9' },
    `another machine (02:00:00:00:00:02, 10.0.0.9) ${FACT}, so this node does not`,
  ],
  [
    'a machine in one VLAN of several',
    { isSilent: true, answersOn: ['eth1', 'eth1.7'] },
    `another machine (02:00:00:00:00:02) ${FACT}, so this node does not; it still answers on "eth1, eth1.7"`,
  ],
  [
    'the speaker of another node',
    { isSpeaker: true, isSilent: true, ip: '10.0.0.2' },
    /^node "n2" \(02:00:00:00:00:02, 10\.0\.0\.2\) answers .*, so this node does not: the gossip .* open port 7946 for TCP and UDP/,
  ],
  ['a speaker of an unknown node', { isSpeaker: true }, /^another speaker .*: the gossip/],
  ['the kernel of a node', { ip: '10.0.0.2' }, /^node "n2" .*: if kube-proxy .* ipvs\.strictARP/],
] as const) {
  test(`the users of an address learn who else has it: ${what}`, () => {
    const [one, ...more] = serviceConflicts([{ ...conflict, ...changes }], world)
    assert.deepEqual([one!.service, more], ['default/web', []])
    if (typeof expected === 'string') assert.equal(one!.sentence, expected)
    else assert.match(one!.sentence, expected)
  })
}

for (const [who, changes, by] of [
  ['a machine', {}, 'another machine'],
  ['a speaker', { isSpeaker: true }, 'another speaker'],
  ['the kernel of a node', { ip: '10.0.0.2' }, 'node "n2"'],
] as const) {
  test(`the sentence says where this node leaves the address to ${who}`, () => {
    const sentences = (isSilent: boolean) =>
      serviceConflicts([{ ...conflict, ...changes, isSilent }], world).map((one) => one.sentence)
    const taken = { address: '192.0.2.1', interface: 'eth0', node: 'n1', by }
    assert.deepEqual(takenAddressesIn(sentences(true)), [taken])
    assert.deepEqual(takenAddressesIn(sentences(false)), [])
    const takers = [[], ['eth0'], ['eth0', 'eth1']].map((links) =>
      takerOf('192.0.2.1', links, [taken]),
    )
    const taker = (...answersOn: string[]) => ({ by, takenOn: ['eth0'], answersOn })
    assert.deepEqual(takers, [taker(), taker(), taker('eth1')])
    assert.equal(takerOf('192.0.2.2', [], [taken]), undefined)
  })
}

test('a Service keeps the interfaces on which no other machine has its address', () => {
  const partly = { ...conflict, isSilent: true, answersOn: ['eth1'] }
  const problems = serviceConflicts([partly], world).map(({ sentence }) => sentence)
  const [service] = withoutTaken([{ addresses: ['192.0.2.1', '2001:db8::1'], l2 }], problems)
  assert.deepEqual(service!.l2, { ...l2, interfaces: ['eth1'] })
})
