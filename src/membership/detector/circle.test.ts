import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, Member, nameOf } from '../../../test/support/gossip/member.ts'
import { nearMembersOf } from './circle.ts'

const METALLB_VSN = Uint8Array.of(1, 5, 2, 0, 0, 0)

function nearTo(size: number, n: number, isMetallb = (_other: number) => false) {
  const member = new Member(0, { name: nameOf(n) })
  for (let other = 1; other <= size; other++) {
    if (other !== n)
      member.hear(other, alive(other, 1, isMetallb(other) ? { vsn: METALLB_VSN } : {}))
  }
  const near = nearMembersOf(member.ring)
  const namesOf = (some: typeof near) => some.map(({ entry }) => entry.name)
  return { all: namesOf(near), neighbors: namesOf(near.filter(({ isNeighbor }) => isNeighbor)) }
}

const numberOf = (name: string) => Number(name.slice(1))

for (const size of [2, 3, 4, 7, 8, 50])
  test(`in a ring of ${size}, each member has up to two neighbors and four helpers, and is theirs`, () => {
    for (let n = 1; n <= size; n++) {
      const { all, neighbors } = nearTo(size, n)
      assert.deepEqual(
        [new Set(all).size, neighbors.length],
        [Math.min(size - 1, 6), Math.min(size - 1, 2)],
      )
      for (const name of neighbors)
        assert.ok(nearTo(size, numberOf(name)).neighbors.includes(nameOf(n)))
    }
  })

test('a member does not watch those with similar names', () => {
  // In the order of names, n50 would watch n47 to n53, which are probably in the same rack.
  const near = nearTo(120, 50).all.filter((name) => /^n(?:5\d|4\d)$/.test(name))
  assert.ok(near.length <= 2, near.join())
})

test('a speaker of MetalLB watches no member, so the member behind it is a neighbor, too', () => {
  const [first] = nearTo(50, 1).neighbors
  assert.equal(nearTo(50, 1, (other) => other === numberOf(first!)).neighbors.length, 3)
  assert.equal(nearTo(50, 1, () => true).neighbors.length, 6)
})
