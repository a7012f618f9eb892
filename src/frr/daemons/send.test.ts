import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseTree } from '../syntax/tree.ts'
import { findUnsendable } from './send.ts'

const router = (...lines: string[]): string => `router bgp 64512\n ${lines.join('\n ')}\n`

test('a line longer than FRR reads is not sent', () => {
  const found = findUnsendable(parseTree(router(`neighbor a description ${'x'.repeat(5000)}`)))
  assert.match(found?.text ?? '', /FRR reads 4094/)
  assert.deepEqual(found?.context, ['router bgp 64512'])
  assert.match(found?.line ?? '', /^neighbor a description x+$/)
})
