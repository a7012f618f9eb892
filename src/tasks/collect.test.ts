import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'

// Only V8's trace shows the kind of a collection. This test fails if another version of Node.js needs another trigger.
test('each call lets V8 mark in the background, and then return pages', async (t) => {
  const script = `import { collectInBackground } from '${import.meta.resolve('./collect.ts')}'
    process.stdin.on('data', collectInBackground)`
  // The collections of V8's own memory reducer would look the same.
  const flags = ['--trace-gc', '--no-memory-reducer', '--input-type=module']
  const child = spawn(process.execPath, [...flags, '--eval', script])
  t.after(() => child.kill())
  let trace = ''
  child.stdout.on('data', (chunk) => {
    trace += chunk
  })
  const collections = () => trace.match(/Mark-Compact \(reduce\).*finalize incremental/g)?.length
  for (const calls of [1, 2, 3]) {
    child.stdin.write('now')
    await eventually(() => assert.equal(collections(), calls, trace), 60_000)
  }
})
