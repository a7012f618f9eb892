import assert from 'node:assert/strict'
import test from 'node:test'
import { splitList } from './list-items.ts'

const items = [
  { metadata: { name: 'a', labels: { 'x"}]': '\\"[{,' } }, list: [[1], { b: [] }] },
  { metadata: { name: 'ü' }, text: 'C:\\' },
  {},
]
const metadata = { resourceVersion: '7', continue: '' }

async function read(text: string, size: number) {
  const bytes = Buffer.from(text)
  async function* pieces() {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
  }
  const found: unknown[] = []
  let version: string | undefined
  for await (const part of splitList(pieces(), JSON.parse)) {
    found.push(...part.items)
    version = part.resourceVersion
  }
  return { found, version }
}

for (const [name, list, expected] of [
  ['built-in kinds', { kind: 'NodeList', apiVersion: 'v1', metadata, items }, items],
  ['custom kinds, with the version at the end', { apiVersion: 'v1', items, metadata }, items],
  ['no items', { items: [], metadata }, []],
  ['null instead of no items', { metadata, items: null }, []],
] as const) {
  test(`finds the items of a list: ${name}`, async () => {
    for (const text of [JSON.stringify(list), JSON.stringify(list, null, 2)]) {
      for (const size of [1, 2, 7, 10_000]) {
        assert.deepEqual(await read(text, size), { found: expected, version: '7' })
      }
    }
  })
}

test('rejects a text that is no list, or not a whole one', async () => {
  await assert.rejects(read('{}', 9), /the answer is no list/)
  const text = JSON.stringify({ metadata, items })
  for (let length = 0; length < text.length; length++) {
    await assert.rejects(read(text.slice(0, length), 9), Error, `cut after ${length} characters`)
  }
})
