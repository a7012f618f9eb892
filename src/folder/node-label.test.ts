import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { editNodeLabel } from './node-label.ts'

async function fileWith(t: TestContext, text: string) {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-label-'))
  t.after(() => rm(dir, { recursive: true }))
  await writeFile(join(dir, 'nodes.yaml'), text)
  return async (isWanted: boolean, node = 'n1') =>
    (await editNodeLabel(dir, { node, label: 'x/y', isWanted })) &&
    (await readFile(join(dir, 'nodes.yaml'), 'utf8'))
}

const HEAD = '# mine\nkind: Node\nmetadata:\n'
for (const [what, before, labelled, after = before] of [
  [
    'a block',
    `${HEAD}  name: n1\n  labels:\n    a: b # why\n`,
    `${HEAD}  name: n1\n  labels:\n    "x/y": ""\n    a: b # why\n`,
  ],
  [
    'no labels',
    `${HEAD}  name: n1\n`,
    `${HEAD}  labels: {"x/y": ""}\n  name: n1\n`,
    `${HEAD}  labels: {}\n  name: n1\n`,
  ],
  [
    'line ends of Windows',
    'kind: Node\r\nmetadata:\r\n  name: n1\r\n  labels:\r\n    a: b\r\n',
    'kind: Node\r\nmetadata:\r\n  name: n1\r\n  labels:\r\n    "x/y": ""\r\n    a: b\r\n',
  ],
  [
    'a byte order mark, and U+FFFD in a comment',
    '\ufeffkind: Node # \ufffd\nmetadata: {name: n1, labels: {a: b}}\n',
    '\ufeffkind: Node # \ufffd\nmetadata: {name: n1, labels: {"x/y": "", a: b}}\n',
  ],
  [
    'a List in JSON',
    '{"items":[{"kind":"Node","metadata":{"name":"n1","labels":{"a":"b"}}}]}',
    '{"items":[{"kind":"Node","metadata":{"name":"n1","labels":{"x/y": "", "a":"b"}}}]}',
  ],
  [
    'the label at the end',
    `${HEAD}  labels:\n    a: b # why\n    x/y: "1"\n  name: n1\n`,
    `${HEAD}  labels:\n    a: b # why\n    x/y: "1"\n  name: n1\n`,
    `${HEAD}  labels:\n    a: b # why\n  name: n1\n`,
  ],
  [
    'the label with the value false',
    `${HEAD}  labels:\n    a: b\n    x/y: "false"\n  name: n1\n`,
    `${HEAD}  labels:\n    a: b\n    x/y: ""\n  name: n1\n`,
    `${HEAD}  labels:\n    a: b\n  name: n1\n`,
  ],
  [
    'only the label',
    `${HEAD}  labels:\n    x/y: ""\n  name: n1\n`,
    `${HEAD}  labels:\n    x/y: ""\n  name: n1\n`,
    `${HEAD}  labels:\n    {}\n  name: n1\n`,
  ],
] as [string, string, string, string?][]) {
  test(`only the label changes: ${what}`, async (t) => {
    const edit = await fileWith(t, before)
    assert.deepEqual(
      [await edit(true), await edit(true), await edit(false), await edit(false)],
      [labelled, labelled, after, after],
    )
    assert.equal(await edit(true, 'n'), false)
  })
}

test('labels that two Nodes share stay as they are', async (t) => {
  const text =
    '- {kind: Node, metadata: {name: n1, labels: &all {a: b}}}\n- {kind: Node, metadata: {name: n2, labels: *all}}\n'
  const edit = await fileWith(t, text)
  for (const node of ['n1', 'n2']) await assert.rejects(edit(true, node), /add it by hand/)
  assert.equal(await edit(false), text)
})
