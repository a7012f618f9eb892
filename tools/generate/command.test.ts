import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { find, read } from '../../test/support/repository/source.ts'
import { staleFiles, writeChanges } from './command.ts'
import { DEFINITIONS } from './definitions.ts'

const never = new AbortController().signal
const crd = { path: 'manifests/crds/a.yaml', content: 'a: 1\n' }
const page = { path: 'docs/reference/a.md', content: '# a\n' }

async function tree(files: Record<string, string> = {}) {
  const root = await mkdtemp(join(tmpdir(), 'generate-'))
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), content)
  }
  const stale = async (...wanted: { path: string; content: string }[]) =>
    (await staleFiles(root, wanted)).map(({ path }) => path)
  return { root, stale, [Symbol.asyncDispose]: () => rm(root, { recursive: true }) }
}

test('in an empty tree every file is stale, and the check writes nothing', async () => {
  await using files = await tree()
  assert.deepEqual(await files.stale(crd, page), [crd.path, page.path])
  assert.deepEqual(await readdir(files.root), [])
})

test('after writing nothing is stale', async () => {
  await using files = await tree()
  await writeChanges(files.root, await staleFiles(files.root, [crd, page]), never)
  assert.equal(await readFile(join(files.root, crd.path), 'utf8'), crd.content)
  assert.deepEqual(await files.stale(crd, page), [])
})

test('only what changed is written', async () => {
  await using files = await tree({ [crd.path]: crd.content, [page.path]: 'old' })
  const before = await stat(join(files.root, crd.path), { bigint: true })
  const changes = await staleFiles(files.root, [crd, page])
  assert.deepEqual(changes, [page])
  await writeChanges(files.root, changes, never)
  const after = await stat(join(files.root, crd.path), { bigint: true })
  assert.equal(after.mtimeNs, before.mtimeNs)
})

test('a file that is no longer generated is deleted, and a file written by hand stays', async () => {
  const gone = 'docs/reference/gone.md'
  const own = 'docs/reference/own.md'
  const marked = read('docs/reference/kinds.md')
  await using files = await tree({ [gone]: marked, [own]: '# mine\n' })
  const changes = await staleFiles(files.root, [])
  assert.deepEqual(changes, [{ path: gone }])
  await writeChanges(files.root, changes, never)
  assert.deepEqual(await readdir(join(files.root, 'docs/reference')), ['own.md'])
})

test('an aborted signal stops the writing', async () => {
  await using files = await tree()
  const changes = await staleFiles(files.root, [crd])
  await assert.rejects(writeChanges(files.root, changes, AbortSignal.abort()), /aborted/)
})

// test/tidy.test.ts proves that these are the generated files.
test('each CRD is valid YAML at the path of its name', () => {
  const paths = find('manifests/crds/*_*.yaml')
  assert.equal(paths.length, DEFINITIONS.length)
  for (const path of paths) {
    const { metadata } = parse(read(path))
    const [plural, ...group] = metadata.name.split('.')
    assert.equal(path, `manifests/crds/${group.join('.')}_${plural}.yaml`)
  }
})
