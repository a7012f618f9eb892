import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, Member, nameOf } from '../../../test/support/member.ts'
import { WATCHED_MAX, watchedBy, watchersOf } from './circle.ts'

function namesWatchedBy(size: number, n: number): string[] {
  const member = new Member(0, { name: nameOf(n) })
  for (let other = 1; other <= size; other++) if (other !== n) member.hear(other, alive(other))
  return watchedBy(member.ring).map(({ name }) => name)
}

for (const size of [2, 3, 7, 8, 50, 120])
  test(`in a ring of ${size}, each member watches ${Math.min(size - 1, WATCHED_MAX)} others and has as many watchers`, () => {
    const expected = Math.min(size - 1, WATCHED_MAX)
    const watchers = new Map<string, number>()
    for (let n = 1; n <= size; n++) {
      const watched = namesWatchedBy(size, n)
      assert.equal(new Set(watched).size, expected)
      assert.ok(!watched.includes(nameOf(n)))
      for (const name of watched) watchers.set(name, (watchers.get(name) ?? 0) + 1)
    }
    assert.equal(watchers.size, size)
    for (const count of watchers.values()) assert.equal(count, expected)
  })

test('a member does not watch those with similar names', () => {
  // In the order of names, n50 would watch n51 to n56, which are probably in the same rack.
  const near = namesWatchedBy(120, 50).filter((name) => /^n(?:5\d|4\d)$/.test(name))
  assert.ok(near.length <= 2, near.join())
})

test('a member knows who watches it', () => {
  const member = new Member(120)
  const watchers = watchersOf(member.ring).map(({ name }) => name)
  assert.equal(watchers.length, WATCHED_MAX)
  for (const name of watchers) {
    const n = Number(name.slice(1))
    assert.ok(namesWatchedBy(120, n).includes(nameOf(1)), `${name} watches n1`)
  }
})
