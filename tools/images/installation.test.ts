import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import test from 'node:test'
import { parse } from 'yaml'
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

for (const text of ['a: [b\n', 'speaker: text\n']) {
  test(`leaves values as they are that cannot take the images: ${text.trim()}`, async () => {
    using files = temporaryFolder({ 'values.yaml': text })
    await assert.rejects(
      writeInstallation(IMAGES, files.dir),
      /values\.yaml cannot take the images/,
    )
    assert.equal(readFileSync(files.path('values.yaml'), 'utf8'), text)
  })
}
