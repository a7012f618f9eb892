import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addressBlocks } from './address-block.ts'

test('reports an address that is too long, and does not throw', () => {
  const { error } = addressBlocks.safeParse(['a'.repeat(200)])
  assert.equal(error?.issues[0]?.code, 'too_big')
})
