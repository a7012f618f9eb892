import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import test from 'node:test'
import { parse } from 'yaml'
import { describe } from '../../src/net/describe.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { writeInstallation } from './installation.ts'

const IMAGES = {
  ferrule: { name: 'registry.example/ferrule:2', digest: 'sha256:a' },
  frr: { name: 'registry.example/ferrule-frr:2', digest: 'sha256:b' },
}

test('changes only the images in values that exist, and says that it replaces the other files', async () => {
  using files = temporaryFolder({
    'values.yaml':
      '# Mine.\nloadBalancerClass: a/b\ncontroller:\n  image: {tag: v1, pullPolicy: Always}\nspeaker:\n',
  })
  const { values, install, operator } = await writeInstallation(IMAGES, files.dir)
  const text = readFileSync(values, 'utf8')
  const image = { repository: 'registry.example/ferrule', tag: '2', digest: 'sha256:a' }
  const frr = { repository: 'registry.example/ferrule-frr', tag: '2', digest: 'sha256:b' }
  assert.match(text, /^# Mine\.\n/)
  assert.deepEqual(parse(text), {
    loadBalancerClass: 'a/b',
    controller: { image: { ...image, pullPolicy: 'Always' } },
    speaker: { image, frr: { image: frr } },
  })
  for (const path of [install, operator]) {
    assert.match(readFileSync(path, 'utf8'), /^# `ferrule images --push` replaces this file/)
  }
})

const IMAGE = { repository: 'registry.example/ferrule', tag: '2', digest: 'sha256:a' }

for (const [name, text] of [
  ['only a comment', '# Mine.'],
  ['four spaces and quotes', 'a:   \'b\'\ncontroller:\n    image:\n        pullPolicy: "Always"\n'],
  ['a byte order mark and CR LF', '\ufeffa: b\r\nspeaker:\r\n  c: d # why\r\n\r\n# end\r\n'],
  ['keys without values', 'controller: # later\nspeaker:\n  image:\n    tag:\n  frr:\n'],
  ['a block scalar at the end', 'speaker:\n  a: |\n    b\nc: |\n  d\n'],
  ['JSON', '{"a": 1, "speaker": {"frr": {}}}'],
] as const) {
  test(`adds the images to values with ${name}, and keeps every other character`, async () => {
    using files = temporaryFolder({ 'values.yaml': text })
    const write = async () =>
      readFileSync((await writeInstallation(IMAGES, files.dir)).values, 'utf8')
    const edited = await write()
    assert.match(edited, new RegExp(`^${[...text].map(RegExp.escape).join('.*?')}`, 's'))
    assert.equal(/[^\r]\n/.test(edited) && text.includes('\r'), false, 'line ends are mixed')
    const { controller, speaker, ...others } = parse(edited)
    const { controller: _controller, speaker: _speaker, ...before } = parse(text) ?? {}
    assert.deepEqual(others, before)
    assert.partialDeepStrictEqual(controller.image, IMAGE)
    assert.deepEqual([speaker.image, speaker.frr.image.digest], [IMAGE, 'sha256:b'])
    assert.equal(await write(), edited)
  })
}

test('leaves values in Latin-1 as they are', async () => {
  using files = temporaryFolder()
  const bytes = Buffer.from('# Zürich\n', 'latin1')
  writeFileSync(files.path('values.yaml'), bytes)
  await assert.rejects(writeInstallation(IMAGES, files.dir), (error) =>
    describe(error).endsWith('the file is not UTF-8'),
  )
  assert.deepEqual(readFileSync(files.path('values.yaml')), bytes)
})

for (const text of ['a: [b\n', 'speaker: text\n', 'a: &a {}\nspeaker: *a\n']) {
  test(`leaves values as they are that cannot take the images: ${text.trim()}`, async () => {
    using files = temporaryFolder({ 'values.yaml': text })
    await assert.rejects(
      writeInstallation(IMAGES, files.dir),
      /values\.yaml cannot take the images/,
    )
    assert.equal(readFileSync(files.path('values.yaml'), 'utf8'), text)
  })
}
