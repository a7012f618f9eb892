import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { collectLicenses } from './licenses.ts'

/** The licences of a package `a` with these files, each of which contains its own path. */
async function licensesWith(...paths: string[]): Promise<string> {
  using folder = temporaryFolder({ 'a/package.json': '{"name": "a", "version": "1.2.3"}' })
  for (const path of paths) folder.write(`a/${path}`, `text of ${path}`)
  return await collectLicenses(folder.dir, ['a', 'a'])
}

test('each licence and notice of a package appears once, but no code and nothing of its dependencies', async () => {
  const legal = ['LICENSE-APACHE', 'NOTICE', 'licence.md', 'vendor/b/COPYING.txt']
  const text = await licensesWith(...legal, 'license.js', 'README.md', 'node_modules/c/LICENSE')
  assert.deepEqual(text.match(/(?<=^text of ).*/gm), legal)
  assert.match(text, /^===== a 1\.2\.3: NOTICE =====$/m)
})

test('a package without a licence of its own stops the build', async () => {
  for (const paths of [[], ['NOTICE'], ['vendor/b/LICENSE']]) {
    await assert.rejects(licensesWith(...paths), /a 1\.2\.3 has no licence file/)
  }
})
