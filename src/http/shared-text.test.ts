import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sharedText } from './shared-text.ts'

test('a text is made once for all who ask, and again a moment later', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] })
  let made = 0
  const text = sharedText(async () => `text ${++made}`)
  assert.deepEqual(await Promise.all([text(), text()]), ['text 1', 'text 1'])
  assert.equal(await text(), 'text 1')
  context.mock.timers.tick(1_000)
  assert.equal(await text(), 'text 2')
})

test('a failure is forgotten as well', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] })
  let made = 0
  const text = sharedText(() => (++made === 1 ? Promise.reject(new Error('no')) : 'text'))
  await assert.rejects(text())
  context.mock.timers.tick(1_000)
  assert.equal(await text(), 'text')
})
