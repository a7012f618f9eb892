import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { parseStoredNodes, printStoredNode } from './stored-nodes.ts'

test('the longest stored node fits into a comment, and has a round trip', () => {
  const node = {
    number: 26,
    address: address('2001:db8:ffff:ffff:ffff:ffff:ffff:ffff'),
    mac: '02:00:00:00:00:01',
    second: address('198.151.100.255'),
    isStrict: true,
    secret: '0123456789abcdef01234567',
  }
  assert.ok(printStoredNode(node).split('"')[1]!.length <= 128)
  const listed = [node, { ...node, second: undefined }].map((some) =>
    printStoredNode(some).replace('26', '0x0000001a'),
  )
  assert.deepEqual(parseStoredNodes(`elements = { ${listed.join(', ')} }`), [
    node,
    { ...node, second: undefined },
  ])
})
