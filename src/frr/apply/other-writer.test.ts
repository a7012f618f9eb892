import assert from 'node:assert/strict'
import test from 'node:test'
import { asSent } from '../diff/printed-forms.ts'
import { equalTrees, parseTree } from '../syntax/tree.ts'
import { OtherWriter } from './other-writer.ts'

const OURS = parseTree(`router bgp 64512
 neighbor 10.0.0.2 timers 30 90
 address-family ipv4 unicast
  network 198.18.0.1/32 route-map svc-1
 exit-address-family
exit
`)
const THEIRS = parseTree(`router bgp 64512
 neighbor 10.0.0.2 timers 3 9
 neighbor 10.0.0.2 password secret
exit
`)

test('another program that never stops is corrected after growing pauses', () => {
  const writer = new OtherWriter()
  const corrections: number[] = []
  for (let second = 0; second <= 3_600; second++) {
    if (writer.waiting(THEIRS, OURS, second * 1000).lines.length > 0) continue
    writer.noteCorrection(second * 1000)
    corrections.push(second)
  }
  assert.deepEqual(corrections, [0, 1, 2, 22, 62, 142, 302, 622, 1262, 2542])
})

test('routes are corrected at once, and the other lines are named without passwords', () => {
  const writer = new OtherWriter()
  for (const at of [0, 1, 2]) writer.noteCorrection(at)
  const { forms, lines } = writer.waiting(THEIRS, OURS, 3)
  assert.deepEqual(lines, [
    'router bgp 64512 / neighbor 10.0.0.2 timers 3 9',
    'router bgp 64512 / neighbor 10.0.0.2 password ***',
    '- router bgp 64512 / neighbor 10.0.0.2 timers 30 90',
  ])
  const withoutRoute = parseTree('router bgp 64512\n neighbor 10.0.0.2 timers 30 90\nexit\n')
  assert.ok(equalTrees(asSent(THEIRS, forms), withoutRoute))
})

test('after a time of peace the next change is corrected at once', () => {
  const writer = new OtherWriter()
  for (const at of [0, 1, 2]) writer.noteCorrection(at)
  writer.noteCorrection(700_000)
  assert.deepEqual(writer.waiting(THEIRS, OURS, 700_001).lines, [])
})
