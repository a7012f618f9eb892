import assert from 'node:assert/strict'
import { test } from 'node:test'
import { equalTrees, parseTree } from '../syntax/tree.ts'
import { asSent, hasKnownForm, linesIn, printedFor, treeOfLine } from './printed-forms.ts'

const router = (...lines: string[]) => parseTree(['router bgp 64512', ...lines].join('\n '))
const NEIGHBOR = 'neighbor a remote-as 1'

for (const [what, sent, printed] of [
  ['prints other words', 'neighbor a oddity 1', ['neighbor a strangeness one']],
  ['prints another value', 'neighbor a oddity 100', ['neighbor a oddity 64']],
  ['prints two lines', 'neighbor a both', ['neighbor a left', 'neighbor a right']],
  ['prints nothing', 'neighbor a oddity 1', []],
] as const) {
  test(`a line for which FRR ${what} reads as it was sent`, () => {
    const before = router(NEIGHBOR)
    const after = router(NEIGHBOR, ...printed)
    const line = { path: ['router bgp 64512'], line: sent }
    const form = { sent: treeOfLine(line), printed: printedFor(treeOfLine(line), before, after) }
    assert.ok(equalTrees(asSent(after, [form]), router(NEIGHBOR, sent)))
    const later = router(NEIGHBOR, ...printed, 'neighbor b remote-as 2')
    assert.ok(equalTrees(asSent(later, [form]), router(NEIGHBOR, sent, 'neighbor b remote-as 2')))
  })
}

test('a form no longer counts when a line that FRR printed for it is gone', () => {
  const form = { sent: router('neighbor a both'), printed: router('neighbor a l', 'neighbor a r') }
  const running = router(NEIGHBOR, 'neighbor a l')
  assert.equal(asSent(running, [form]), running)
})

test('lines that carry routes are never a matter of spelling', () => {
  const tree = router('address-family ipv4 unicast', ' network 192.0.2.1/32 route-map svc-1')
  assert.deepEqual(linesIn(tree).map(hasKnownForm), [true])
  assert.deepEqual(linesIn(parseTree('route-map svc-1 permit 1\n set tag 1')).map(hasKnownForm), [
    true,
  ])
  assert.deepEqual(linesIn(router('neighbor a oddity 1')).map(hasKnownForm), [false])
})
