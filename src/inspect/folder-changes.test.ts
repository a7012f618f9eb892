import assert from 'node:assert/strict'
import { symlinkSync } from 'node:fs'
import test from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { folderChanges } from './folder-changes.ts'

test('an edit of a linked file outside the folder is a change', async () => {
  using files = temporaryFolder({ 'outside/a.yaml': 'a: 1\n', 'objects/b.yaml': 'b: 1\n' })
  symlinkSync(files.path('outside/a.yaml'), files.path('objects/a.yaml'))
  await using changes = folderChanges(files.path('objects'), AbortSignal.timeout(60_000))
  await changes.next()
  files.write('outside/a.yaml', 'a: 22\n')
  assert.equal((await changes.next()).done, false)
})
