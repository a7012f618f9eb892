import assert from 'node:assert/strict'
import { test } from 'node:test'
import { groupsWith } from '../../handover/offer.ts'
import { OwnGroups } from './own-groups.ts'

const row = (address: string) => ({
  addresses: [address],
  bgp: { announce: true as const, pool: 'p', routes: [] },
})

test('a group is known while it is announced or was lately, and changed for the duration', () => {
  const own = new OwnGroups(100)
  const groupsAt = (now: number, known: number[], changed: number[], nextAt = Infinity) =>
    assert.deepEqual(own.at(now), {
      known: groupsWith(known),
      changed: groupsWith(changed),
      nextAt,
    })
  own.follow({ bgp: [row('10.0.0.1'), row('fd00::102')], layer2: [], paths: '' }, 0)
  groupsAt(99, [1, 2], [1, 2], 100)
  groupsAt(100, [1, 2], [])
  // The first Service is edited, and the second withdrawn.
  const bgp = [row('10.0.0.1')]
  own.follow({ bgp, layer2: [], paths: '' }, 200)
  groupsAt(200, [1, 2], [2], 300)
  groupsAt(300, [1], [])
  own.follow({ bgp, layer2: [], paths: 'another session' }, 400)
  groupsAt(400, [1], [1], 500)
})
