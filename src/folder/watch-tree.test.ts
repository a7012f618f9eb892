import assert from 'node:assert/strict'
import { mkdirSync, renameSync, rmSync } from 'node:fs'
import { test } from 'node:test'
import { FSWatcher } from 'chokidar'
import { eventually } from '../../test/support/harness/eventually.ts'
import { type TemporaryFolder, temporaryFolder } from '../../test/support/harness/folder.ts'
import { isHidden } from './read-tree.ts'
import { TreeWatch } from './watch-tree.ts'

function watchOf(files: TemporaryFolder) {
  const paths = new Set<string>()
  const onPath = (path: string) => paths.add(path)
  const watch = new TreeWatch({ root: files.dir, skips: isHidden, onPath, onError: assert.fail })
  const reported = (name: string) => eventually(() => assert.ok(paths.has(files.path(name))))
  return { watch, paths, reported, [Symbol.dispose]: () => watch[Symbol.dispose]() }
}

test('chokidar reports a change without listing the directory or reading the file', async (t) => {
  const listing = t.mock.method(FSWatcher.prototype, 'createScanStream')
  const events = t.mock.method(FSWatcher.prototype, 'emitEvent')
  using files = temporaryFolder({ 'deep/old~/a.yaml': '1' })
  using tree = watchOf(files)
  await tree.watch.ready
  files.write('deep/old~/a.yaml', '2')
  await tree.reported('deep/old~/a.yaml')
  // While the new directory gets its watch, chokidar has time to read the file.
  files.write('deep/old~/new/b.yaml', '1')
  await tree.reported('deep/old~/new')
  assert.equal(listing.mock.callCount(), 0)
  assert.deepEqual(new Set(events.mock.calls.map((call) => call.arguments[0])), new Set(['addDir']))
})

test('watches a directory that replaces another one', async () => {
  using files = temporaryFolder({ 'sub/a.yaml': '1' })
  using tree = watchOf(files)
  await tree.watch.ready
  renameSync(files.path('sub'), files.path('.old'))
  files.write('sub/deep/a.yaml', '1')
  await tree.reported('sub/deep')
  files.write('sub/deep/b.yaml', '1')
  await tree.reported('sub/deep/b.yaml')
})

test('says that the folder is missing if it is deleted before the watch has begun', async () => {
  using files = temporaryFolder({ 'a.yaml': '1' })
  using tree = watchOf(files)
  rmSync(files.dir, { recursive: true })
  await tree.watch.ready
  assert.ok(tree.watch.isMissing)
  mkdirSync(files.dir)
  tree.paths.clear()
  tree.watch.resync()
  await eventually(() => assert.ok(tree.paths.has(files.dir)))
  files.write('b.yaml', '1')
  await tree.reported('b.yaml')
})

test('a watch that is disposed before it has begun reports nothing', async () => {
  using files = temporaryFolder({ 'sub/a.yaml': '1' })
  const { watch, paths } = watchOf(files)
  watch[Symbol.dispose]()
  await watch.ready
  assert.deepEqual([...paths], [])
})
