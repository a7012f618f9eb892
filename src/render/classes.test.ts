import assert from 'node:assert/strict'
import { test } from 'node:test'
import { classKey, numberClasses } from './classes.ts'
import type { BgpNetwork, FrrModel } from './model.ts'

test('no class gets the clause of a route-map that a text of the user has', () => {
  const networks = ['a', 'b', 'c'].map((community): BgpNetwork => {
    const members = new Map([['192.0.2.1', { communities: [community], largeCommunities: [] }]])
    return { family: 4, prefix: '', class: { key: classKey(members), members, from: [] } }
  })
  const model = (text: string) =>
    ({ routers: [{ networks }], extras: '', texts: [{ part: 'own', text }] }) as unknown as FrrModel
  const before = numberClasses(model(''))
  assert.deepEqual([...before.values()], [1, 2, 3])
  const after = numberClasses(model('route-map 192.0.2.1-out permit 20'), before)
  assert.deepEqual([...after.values()], [1, 4, 3])
})
