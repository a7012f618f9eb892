import assert from 'node:assert/strict'
import crypto from 'node:crypto'
import { lstatSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { mockBuiltin } from '../../test/support/harness/mock-builtin.ts'
import { replaceFile } from './replace-file.ts'

test('replaces a link, and does not write through it', async () => {
  using files = temporaryFolder({ victim: 'untouched' })
  symlinkSync('victim', files.path('frr.conf'))
  await replaceFile(files.path('frr.conf'), 'new', { mode: 0o640 })
  assert.ok(lstatSync(files.path('frr.conf')).isFile())
  assert.equal(readFileSync(files.path('victim'), 'utf8'), 'untouched')
  assert.deepEqual(readdirSync(files.dir), ['frr.conf', 'victim'])
})

test('does not write through a link with the name of the draft', async (t) => {
  using files = temporaryFolder({ victim: 'untouched' })
  mockBuiltin(t, () => t.mock.method(crypto, 'randomUUID', () => 'guessed'))
  symlinkSync('victim', files.path('.frr.conf.guessed'))
  await assert.rejects(replaceFile(files.path('frr.conf'), 'new'), /EEXIST/)
  assert.equal(readFileSync(files.path('victim'), 'utf8'), 'untouched')
})
