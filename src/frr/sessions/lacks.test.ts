import assert from 'node:assert/strict'
import { test } from 'node:test'
import { machine } from '../../../test/support/objects/machine.ts'
import { findLack } from './lacks.ts'

const NODE = machine({
  eth0: ['10.0.0.1'],
  'eth0:label': ['10.0.0.2'],
  'red@red': [],
  'eth1@red': ['10.1.0.1'],
  'blue@blue': [],
  'eth2@blue': ['10.1.0.1'],
})
const ROUTER = '10.1.0.254'

for (const [vrf, peer, source, expected] of [
  ['green', ROUTER, undefined, 'this node has no VRF green'],
  ['eth0', ROUTER, undefined, 'this node has no VRF eth0'],
  ['red', ROUTER, undefined, undefined],
  ['red', 'eth1', undefined, undefined],
  ['red', 'eth9', undefined, 'this node has no interface eth9'],
  ['red', 'eth2', undefined, 'this node has the interface eth2 in VRF blue, not in VRF red'],
  ['red', ROUTER, 'eth0', 'this node has the interface eth0 in the default VRF, not in VRF red'],
  ['blue', ROUTER, '10.1.0.1', undefined],
  ['default', ROUTER, '10.0.0.2', undefined],
  ['default', ROUTER, '0.0.0.0', undefined],
  ['red', ROUTER, '10.9.0.1', 'no working interface of this node has the source address 10.9.0.1'],
  [
    'default',
    ROUTER,
    '10.1.0.1',
    'this node has the source address 10.1.0.1 in VRF red, not in the default VRF',
  ],
] as const) {
  test(`a session with ${peer} in VRF ${vrf} from ${source ?? 'any address'} lacks ${expected ? 'something' : 'nothing'}`, () => {
    assert.equal(findLack({ vrf, peer, source }, NODE), expected)
  })
}

test('a process without /sys claims no lack', () => {
  assert.equal(
    findLack({ vrf: 'red', peer: 'eth1' }, { ...NODE, vrfOf: () => undefined }),
    undefined,
  )
})
