import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addressesUnderWay } from './freed-addresses.ts'

const write = (key: string, ip?: string) => ({
  key,
  ingress: ip === undefined ? [] : [{ ip }],
  annotation: null,
})

test('an address in a write without an answer is kept for its Service only while the plan agrees', () => {
  const sent = [write('a', '192.0.2.1'), write('b', '192.0.2.2'), write('c', '192.0.2.3')]
  const planned = [write('a', '192.0.2.1'), write('b', '192.0.2.9'), write('d', '192.0.2.3')]
  assert.deepEqual([...addressesUnderWay(sent, planned)], ['192.0.2.2', '192.0.2.3'])
})
