import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { copyWithoutSymbols } from './machine-code.ts'

test('Node runs without its symbols, and is smaller', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'node-'))
  using _ = { [Symbol.dispose]: () => rmSync(dir, { recursive: true }) }
  const copy = join(dir, 'node')
  await copyWithoutSymbols(process.execPath, copy)
  assert.ok(statSync(copy).size < statSync(process.execPath).size)
  assert.equal(execFileSync(copy, ['--version'], { encoding: 'utf8' }).trim(), process.version)
})
