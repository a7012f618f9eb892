import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseTree } from '../syntax/tree.ts'
import { findUnsendable } from './send.ts'

const router = (...lines: string[]): string => `router bgp 64512\n ${lines.join('\n ')}\n`

for (const [name, ...lines] of [
  ['a router without neighbors', 'no bgp default ipv4-unicast'],
  ['the password of a neighbor', 'neighbor a remote-as 1', 'neighbor a password hush'],
  [
    'the password of a group member',
    'neighbor g peer-group',
    'neighbor a peer-group g',
    'neighbor a password h',
  ],
  ['the password of a group', 'neighbor g peer-group', 'neighbor g password hush'],
  [
    'the password of an interface',
    'neighbor eth0 interface remote-as external',
    'neighbor eth0 password hush',
  ],
] as const) {
  test(`sendable: ${name}`, () => {
    assert.equal(findUnsendable(parseTree(router(...lines))), undefined)
  })
}

test('the password of an undeclared neighbor is neither sent nor shown', () => {
  const lines = ['neighbor a remote-as 1', 'neighbor a password hush', 'neighbor b password hush']
  assert.deepEqual(findUnsendable(parseTree(router(...lines))), {
    daemon: 'bgpd',
    context: ['router bgp 64512'],
    line: 'neighbor b password ***',
    text: 'this neighbor has no remote-as and is in no peer-group',
  })
})

test('a line longer than FRR reads is not sent', () => {
  const found = findUnsendable(parseTree(router(`neighbor a description ${'x'.repeat(5000)}`)))
  assert.match(found?.text ?? '', /FRR reads 4094/)
  assert.deepEqual(found?.context, ['router bgp 64512'])
  assert.match(found?.line ?? '', /^neighbor a description x+$/)
})

for (const [version, isRejected] of [
  ['8.4.4', true],
  ['10.3', true],
  ['10.7.1', false],
  [undefined, false],
] as const) {
  test(`match metric 0, with FRR ${version}`, () => {
    const found = findUnsendable(parseTree('route-map m permit 1\nmatch metric 0'), version)
    assert.equal(found?.line, isRejected ? 'match metric 0' : undefined)
  })
}
