import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { readGossipSecrets, secretsAt } from './key-files.ts'

const texts = (secrets: readonly Uint8Array[]) => secrets.map((one) => Buffer.from(one).toString())

test('the secret is the file byte for byte, its line end included', async () => {
  using folder = temporaryFolder({ secretkey: ' secret\r\n' })
  assert.equal(Buffer.from((await readGossipSecrets(folder.dir)).current).toString(), ' secret\r\n')
})

test('an empty file, or no folder, means no secret', async () => {
  using folder = temporaryFolder({ secretkey: '' })
  assert.equal((await readGossipSecrets(folder.dir)).current.length, 0)
  assert.equal((await readGossipSecrets('')).current.length, 0)
})

for (const [name, dir] of [
  ['file', '.'],
  ['folder', 'nowhere'],
] as const) {
  test(`a missing ${name} is reported with the name of the Secret`, async () => {
    using folder = temporaryFolder()
    const path = folder.path(dir)
    await assert.rejects(readGossipSecrets(path), ({ message, cause }: Error) => {
      assert.ok(message.includes(path) && message.includes('Secret "memberlist"'), message)
      return (cause as NodeJS.ErrnoException).code === 'ENOENT'
    })
  })
}

test('the previous key counts until its time, or for ever when there is no valid time', async () => {
  const until = Date.parse('2030-01-02T03:04:05Z')
  for (const [text, after] of [
    ['2030-01-02T03:04:05Z\n', ['new']],
    ['soon', ['new', 'old']],
    [undefined, ['new', 'old']],
  ] as const) {
    using folder = temporaryFolder({
      secretkey: 'new',
      'secretkey-previous': 'old',
      ...(text !== undefined && { 'secretkey-previous-until': text }),
    })
    const secrets = await readGossipSecrets(folder.dir)
    assert.deepEqual(texts(secretsAt(secrets, until - 1)), ['new', 'old'])
    assert.deepEqual(texts(secretsAt(secrets, until)), after)
  }
})
