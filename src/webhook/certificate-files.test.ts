import assert from 'node:assert/strict'
import { renameSync, symlinkSync } from 'node:fs'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { readCertificateFiles, watchCertificateFiles } from './certificate-files.ts'
import { renewCertificates } from './certs.ts'

const NOTHING = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const make = () => {
  const { 'ca.key': _ours, ...files } = renewCertificates(Date.now(), NOTHING, 'a.svc')
  return files
}
const [ONE, TWO] = [make(), make()]

test('the files give certificate, key, and the authority if there is one', async () => {
  using folder = temporaryFolder(ONE)
  const expected = { certificate: ONE['tls.crt'], key: ONE['tls.key'] }
  assert.deepEqual(await readCertificateFiles(folder.dir), {
    ...expected,
    caBundle: ONE['ca.crt'],
  })
  folder.remove('ca.crt')
  assert.deepEqual(await readCertificateFiles(folder.dir), expected)
})

for (const [what, files, expected] of [
  ['no key', { 'tls.crt': ONE['tls.crt'] }, /ENOENT.*tls\.key/],
  ['half of a change', { ...ONE, 'tls.crt': TWO['tls.crt'] }, /are not a pair$/],
  ['garbage', { ...ONE, 'tls.crt': 'hello' }, /PEM|no start line/i],
] as const) {
  test(`the error names the mistake: ${what}`, async () => {
    using folder = temporaryFolder(files)
    await assert.rejects(readCertificateFiles(folder.dir), expected)
  })
}

test('a change is noticed, even when the kubelet swaps a link', async () => {
  const inFolder = (folder: string, files: object) =>
    Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]))
  using folder = temporaryFolder({ ...inFolder('..1', ONE), ...inFolder('..2', TWO) })
  symlinkSync('..1', folder.path('..data'))
  for (const name of Object.keys(ONE)) symlinkSync(`..data/${name}`, folder.path(name))
  await assertNoticed(folder.dir, () => {
    symlinkSync('..2', folder.path('next'))
    renameSync(folder.path('next'), folder.path('..data'))
  })
})

test('a missing folder is noticed when it appears', async () => {
  using folder = temporaryFolder()
  await assertNoticed(folder.path('later'), () => folder.write('later/tls.crt', 'new'))
})

/** The first look also counts as a change, because the caller may have read the files before it. */
async function assertNoticed(dir: string, change: () => void): Promise<void> {
  const stop = new AbortController()
  let changes = 0
  const watching = watchCertificateFiles(dir, () => changes++, stop.signal)
  await eventually(() => assert.equal(changes, 1))
  change()
  await eventually(() => assert.ok(changes > 1))
  stop.abort()
  await watching
}
