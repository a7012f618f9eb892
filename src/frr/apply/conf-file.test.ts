import assert from 'node:assert/strict'
import type { PathLike } from 'node:fs'
import files, { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mockBuiltin } from '../../../test/support/harness/mock-builtin.ts'
import { ConfFile } from './conf-file.ts'

async function scratch() {
  const dir = await mkdtemp(join(tmpdir(), 'conf-'))
  const path = join(dir, 'frr.conf')
  return { dir, path, [Symbol.asyncDispose]: () => rm(dir, { recursive: true }) }
}

test('the file is replaced as a whole, readable by its owner and group only', async () => {
  await using at = await scratch()
  await writeFile(at.path, 'old', { mode: 0o666 })
  const before = await stat(at.path)
  await new ConfFile(at.dir).write(['new\n'])
  const after = await stat(at.path)
  assert.equal(await readFile(at.path, 'utf8'), 'new\n')
  assert.equal(after.mode & 0o777, 0o640)
  assert.notEqual(after.ino, before.ino)
  assert.deepEqual(await readdir(at.dir), ['frr.conf'])
})

test('the same text is not written again', async () => {
  await using at = await scratch()
  await new ConfFile(at.dir, { mode: 0o600 }).write(['same\n'])
  const before = await stat(at.path)
  await new ConfFile(at.dir, { mode: 0o600 }).write(['same\n'])
  assert.equal((await stat(at.path)).ino, before.ino)
})

test('an edit by hand since the last call is overwritten', async () => {
  await using at = await scratch()
  const file = new ConfFile(at.dir)
  await file.write(['ours\n'])
  await writeFile(at.path, 'mine\n')
  await file.write(['ours\n'])
  assert.equal(await readFile(at.path, 'utf8'), 'ours\n')
})

test('an edit right after the replacement is overwritten by the next call', async (t) => {
  await using at = await scratch()
  const { rename } = files
  mockBuiltin(t, ({ mock }) => {
    const renameAndEmpty = async (from: PathLike, to: PathLike) => {
      await rename(from, to)
      await writeFile(to, '')
    }
    mock.method(files, 'rename').mock.mockImplementationOnce(renameAndEmpty)
  })
  const file = new ConfFile(at.dir)
  await file.write(['ours\n'])
  assert.equal(await readFile(at.path, 'utf8'), '')
  await file.write(['ours\n'])
  assert.equal(await readFile(at.path, 'utf8'), 'ours\n')
})

test('an untouched file is not read again', async (t) => {
  await using at = await scratch()
  const file = new ConfFile(at.dir)
  await file.write(['ours\n'])
  mockBuiltin(t, ({ mock }) => mock.method(files, 'readFile', () => assert.fail('it was read')))
  assert.equal(await file.write(['ours\n']), false)
})

test('a failure names the file, keeps the old text and leaves no draft', async () => {
  await using at = await scratch()
  await new ConfFile(at.dir).write(['good\n'])
  const broken = { uid: -2 }
  await assert.rejects(new ConfFile(at.dir, broken).write(['bad\n']), /cannot write .*frr\.conf: /)
  assert.equal(await readFile(at.path, 'utf8'), 'good\n')
  assert.deepEqual(await readdir(at.dir), ['frr.conf'])
})
