import assert from 'node:assert/strict'
import { test } from 'node:test'
import { safeWrites } from './freed-addresses.ts'

/** `a=1` is the Service a with the address 192.0.2.1, `a=` one without an address. */
const parse = (text: string) =>
  text.split(' ').flatMap((part) => {
    const [key = '', host = ''] = part.split('=')
    return key ? { key, ingress: host ? [{ ip: `192.0.2.${host}` }] : [], annotation: null } : []
  })

for (const [name, present, sent, planned, expected] of [
  ['a new Service waits until its address is free', 'a=1', '', 'a= b=1 c=2', 'a= c=2'],
  ['a Service that changes its address waits, too', 'a=1 b=2', '', 'a= b=1', 'a='],
  ['two Services that swap their addresses give them up first', 'a=1 b=2', '', 'a=2 b=1', 'a= b='],
  [
    'in a row of moves, no Service waits for more than one write',
    'a=1 b=2 c=3',
    '',
    'a=2 b=3 c=4',
    'b= c=4',
  ],
  [
    'a Service keeps an address that it shares with one that leaves',
    'a=1 b=1',
    '',
    'a= b=1',
    'a= b=1',
  ],
  [
    'an address under way is kept for its Service only while the plan agrees',
    '',
    'a=1 b=2 c=3',
    'a=1 b=9 d=3 e=2 f=1',
    'a=1 b=9 f=1',
  ],
] as const) {
  test(name, () => {
    const ingressOf = (key: string) => parse(present).find((at) => at.key === key)?.ingress ?? []
    const safe = safeWrites(parse(planned), parse(sent), ingressOf)
    assert.deepEqual(safe, parse(expected))
  })
}
