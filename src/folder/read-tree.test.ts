import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import test from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { ReadTree } from './read-tree.ts'

const TEXT = 'kind: Größe\n'
const joined = `${TEXT}\ufeff---\n${TEXT}`
const marked = Buffer.from(`\ufeff${TEXT}`, 'utf16le')

for (const [name, bytes, text = TEXT] of [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16, as PowerShell writes it', marked],
  ['UTF-16, big-endian', Buffer.from(marked).swap16()],
  [
    'Latin-1, and marks what it cannot read',
    Buffer.from(TEXT, 'latin1'),
    'kind: Gr\ufffd\ufffde\n',
  ],
  ['lines that end as on Windows', Buffer.from(TEXT.replace('\n', '\r\n'))],
  ['a byte-order mark between joined files', Buffer.from(joined), joined.replace('\ufeff', '')],
] as const) {
  test(`reads a file in ${name}`, () => {
    using folder = temporaryFolder()
    const path = folder.path('SITE.YAML')
    writeFileSync(path, bytes)
    const tree = new ReadTree(folder.dir)
    assert.deepEqual([...tree.list(folder.dir).keys()], [path])
    assert.equal(tree.text(path), text)
  })
}
