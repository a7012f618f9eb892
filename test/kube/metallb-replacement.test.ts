// A real API server has a plain MetalLB installation, and gets Ferrule's objects of the same names.
// A changed immutable field, such as a selector or a roleRef, would force users to delete objects.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../support/harness/folder.ts'
import { installed } from '../support/installation/manifests.ts'
import { metallbInstallation } from '../support/metallb/installation.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const skip = await skipWithoutKube()
const listOf = (items: readonly object[]) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

test('the API server accepts the replacement of each object of MetalLB', { skip }, async () => {
  using folder = temporaryFolder()
  await using server = await startApiServer({ dir: folder.path('server') })
  const metallb = metallbInstallation()
  await server.apply(listOf(metallb))
  const replace = (objects: readonly object[]) => {
    folder.write('objects.json', listOf(objects))
    return server.kubectl('replace', '-f', folder.path('objects.json'), '-o', 'name')
  }
  const replacements = installed()
    .filter(({ kind, name }) =>
      metallb.some((old) => old.kind === kind && old.metadata.name === name),
    )
    .map(({ object }) => object)

  const moved = structuredClone(replacements.find(({ kind }) => kind === 'DaemonSet')!)
  delete moved.spec.selector.matchLabels.app
  await assert.rejects(replace([moved]), /spec\.selector.*field is immutable/)

  const replaced = await replace(replacements)
  assert.equal(replaced.trim().split('\n').length, replacements.length)
})
