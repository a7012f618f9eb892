import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CurrentConflicts, withinSubnet } from './current-conflicts.ts'
import type { L2Conflict } from './layer2.ts'

const conflict = (address: string, mac: string, at = 1): L2Conflict => {
  return { address, interface: 'eth0', mac, at }
}
const A = conflict('10.0.0.1', '02:00:00:00:00:01')
const B = conflict('10.0.0.1', '02:00:00:00:00:02')
const C = conflict('10.0.0.2', '02:00:00:00:00:01')

test('a conflict that is reported again is listed once, with its latest time', () => {
  const conflicts = new CurrentConflicts()
  for (const conflict of [A, B, { ...A, at: 2 }]) conflicts.put(conflict)
  assert.deepEqual(conflicts.list(), [B, { ...A, at: 2 }])
})

test('a conflict ends for one machine, or for all machines when the address is removed', () => {
  const conflicts = new CurrentConflicts()
  for (const conflict of [A, B, C]) conflicts.put(conflict)
  conflicts.end(A)
  assert.deepEqual(conflicts.list(), [B, C])
  conflicts.endAddress('10.0.0.1')
  assert.deepEqual(conflicts.list(), [C])
})

test('of many conflicts the latest are listed', () => {
  const conflicts = new CurrentConflicts()
  for (let i = 0; i < 1000; i++) conflicts.put(conflict(`10.0.${i >> 8}.${i & 255}`, A.mac))
  assert.equal(conflicts.list().length, 256)
  assert.equal(conflicts.list().at(-1)?.address, '10.0.3.231')
})

for (const [where, link, subnets, answersOn] of [
  ['outside the subnet', 'eth0', ['192.0.2.0/24'], ['eth1', 'eth2']],
  ['in the subnet', 'eth3', [], undefined],
  ['in one of two LANs with the subnet', 'eth3', ['192.0.2.0/24'], ['eth1']],
] as const) {
  test(`interfaces that still serve clients, when another machine is ${where}`, () => {
    const lans = [['2001:db8::/64'], subnets, ['10.0.0.0/8'], ['192.0.2.0/24']]
    const links = lans.map((subnets, index) => {
      return {
        name: `eth${index}`,
        index,
        mac: '',
        arp: true,
        ndp: true,
        lan: { tag: '0', subnets },
      }
    })
    const conflict = {
      address: '192.0.2.1',
      interface: link,
      mac: '',
      at: 0,
      answersOn: ['eth1', 'eth2'],
    }
    assert.deepEqual(withinSubnet(conflict, links).answersOn, answersOn)
  })
}
