import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { parseStoredNodes, parseUnanswered, printStoredNode } from './listings.ts'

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

test('only questions that have waited long enough count as unanswered', () => {
  const text = `elements = { 10.0.0.1 . 10.9.0.1 . 0x9c400050 . 3000000000 expires 4s800ms,
    10.0.0.2 . 10.9.0.1 . 0x9c400050 . 7 expires 3s, fd01::1 . fd00::5 . 0x101bb . 0 expires 932ms }`
  const rows = parseUnanswered(text, 300).map(({ client, service, acknowledgement }) =>
    [client.address.text, client.port, service.address.text, service.port, acknowledgement].join(
      ' ',
    ),
  )
  assert.deepEqual(rows, ['10.0.0.2 40000 10.9.0.1 80 7', 'fd01::1 1 fd00::5 443 0'])
})
