// A real API server has a plain MetalLB installation, and gets Ferrule's objects of the same names.
// A changed immutable field, such as a selector or a roleRef, would force users to delete objects.
import assert from 'node:assert/strict'
import { installed } from '../../support/installation/manifests.ts'
import { metallbInstallation } from '../../support/metallb/installation.ts'
import type { SharedServer } from '../support/shared-server.ts'

const listOf = (items: readonly object[]) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

export async function assertReplacesMetallb({ server, folder }: SharedServer): Promise<void> {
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
}
