import assert from 'node:assert/strict'
import { readFile, rm, stat } from 'node:fs/promises'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { ConfWriter } from './conf-writer.ts'

const version = '10.7'
const never = () => assert.fail('no write fails')

/** A write may take any time on a busy disk. The result lets the writer's delay end. */
function stopTime(t: TestContext): () => void {
  t.mock.method(performance, 'now', () => 0)
  t.mock.timers.enable({ apis: ['setTimeout'] })
  return () => {
    t.mock.timers.runAll()
    t.mock.reset()
  }
}

test('routes that change closely after a write share the next one', async (t) => {
  const resumeTime = stopTime(t)
  using folder = temporaryFolder()
  const path = folder.path('frr.conf')
  await using writer = new ConfWriter({ configDir: folder.dir, onLateFailure: never })
  await writer.write({ parts: ['one\n'], version, mayWait: true })
  assert.equal(await readFile(path, 'utf8'), 'one\n', 'the first one does not wait')
  const { ino } = await stat(path)
  for (const text of ['two\n', 'three\n'])
    await writer.write({ parts: [text], version, mayWait: true })
  assert.equal((await stat(path)).ino, ino)
  resumeTime()
  await eventually(async () => assert.equal(await readFile(path, 'utf8'), 'three\n'))
})

test('a change of more than routes is written at once, and stays', async () => {
  using folder = temporaryFolder()
  const writer = new ConfWriter({ configDir: folder.dir, onLateFailure: never })
  await writer.write({ parts: ['one\n'], version, mayWait: true })
  await writer.write({ parts: ['two\n'], version, mayWait: true })
  await writer.write({ parts: ['three\n'], version, mayWait: false })
  assert.equal(await readFile(folder.path('frr.conf'), 'utf8'), 'three\n')
  await writer[Symbol.asyncDispose]()
  assert.equal(await readFile(folder.path('frr.conf'), 'utf8'), 'three\n')
})

test('the end of the process does not lose a change that waits', async () => {
  using folder = temporaryFolder()
  const writer = new ConfWriter({ configDir: folder.dir, onLateFailure: never })
  for (const text of ['one\n', 'two\n'])
    await writer.write({ parts: [text], version, mayWait: true })
  await writer[Symbol.asyncDispose]()
  assert.equal(await readFile(folder.path('frr.conf'), 'utf8'), 'two\n')
})

test('a late failure is told', async (t) => {
  const resumeTime = stopTime(t)
  using folder = temporaryFolder()
  const { promise, resolve } = Promise.withResolvers<void>()
  await using writer = new ConfWriter({ configDir: folder.dir, onLateFailure: resolve })
  await writer.write({ parts: ['one\n'], version, mayWait: true })
  await writer.write({ parts: ['two\n'], version, mayWait: true })
  await rm(folder.dir, { recursive: true })
  resumeTime()
  await promise
})

test('a failure is reported by each attempt', async () => {
  using folder = temporaryFolder()
  await using writer = new ConfWriter({ configDir: folder.path('none'), onLateFailure: never })
  for (const text of ['one\n', 'one\n']) {
    const { fileError } = await writer.write({ parts: [text], version, mayWait: true })
    assert.match(fileError ?? '', /cannot write .*frr\.conf/)
  }
})

test('each text in parts is written whole, after a longer or a shorter one', async () => {
  using folder = temporaryFolder()
  await using writer = new ConfWriter({ configDir: folder.dir, onLateFailure: never })
  for (const parts of [['a', 'b'], ['a', 'c'], ['€'.repeat(50), '😀'], ['a']]) {
    await writer.write({ parts, version, mayWait: false })
    assert.equal(await readFile(folder.path('frr.conf'), 'utf8'), parts.join(''))
  }
})

test('a text that the file has already does not delay the next one', async (t) => {
  stopTime(t)
  using folder = temporaryFolder()
  folder.write('frr.conf', 'one\n')
  await using writer = new ConfWriter({ configDir: folder.dir, onLateFailure: never })
  for (const text of ['one\n', 'two\n'])
    await writer.write({ parts: [text], version, mayWait: true })
  assert.equal(await readFile(folder.path('frr.conf'), 'utf8'), 'two\n')
})
