// CRDs as they may have been before an upgrade: they know the kinds, but check nothing. Objects that were written under
// them stay in the cluster, even if today's CRDs and webhook would reject them.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse, stringify } from 'yaml'
import { eventually } from '../../support/harness/eventually.ts'
import type { Cluster } from './cluster.ts'
import { objectText } from './objects.ts'

const CRDS = join(import.meta.dirname, '../../../manifests/crds')
const KINDS = [
  'AddressPool',
  'BFDProfile',
  'BGPAdvertisement',
  'BGPPeer',
  'Community',
  'IPAddressPool',
  'L2Advertisement',
]
const ANYTHING = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }

interface Crd {
  readonly metadata: { readonly name: string }
  readonly spec: {
    readonly names: { readonly kind: string }
    readonly versions: { readonly name: string; schema: { openAPIV3Schema: unknown } }[]
  }
}

const shippedCrds = (): Crd[] =>
  readdirSync(CRDS)
    .map((file) => parse(readFileSync(join(CRDS, file), 'utf8')) as Crd)
    .filter(({ spec }) => KINDS.includes(spec.names.kind))

/** Makes the API server accept any field and any value. */
export async function relaxCrds(cluster: Cluster): Promise<void> {
  const relaxed = shippedCrds()
  for (const { spec } of relaxed) {
    for (const version of spec.versions) version.schema.openAPIV3Schema = ANYTHING
  }
  await install(cluster, relaxed)
  await untilEachDecides(cluster, (reply) => reply)
}

/** Installs the CRDs from the manifests again. */
export async function restoreCrds(cluster: Cluster): Promise<void> {
  await install(cluster, shippedCrds())
  await untilEachDecides(cluster, (reply) =>
    assert.rejects(reply, /unknown field|field not declared/),
  )
}

const install = (cluster: Cluster, crds: readonly Crd[]): Promise<void> =>
  cluster.apply(crds.map((one) => `---\n${stringify(one)}`).join(''))

/**
 * Waits until every new CRD decides about writes. The API server learns about CRDs through a watch, so that takes
 * time.
 */
async function untilEachDecides(
  { server }: Cluster,
  check: (reply: Promise<unknown>) => Promise<unknown>,
): Promise<void> {
  for (const { spec } of shippedCrds()) {
    const version = spec.versions.at(-1)!.name
    const probe = objectText(spec.names.kind, 'probe', { nobodyKnows: true }, version)
    await eventually(() => check(server.apply(probe, '--dry-run=server')))
  }
}
