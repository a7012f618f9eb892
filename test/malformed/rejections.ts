// Says which part of a cluster rejects each mistake of inputs/: the CRD, the webhook or none. test/kube/suites/admission.ts
// checks this with a real API server.
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'

export type Rejecter = 'definition' | 'webhook' | 'nobody'

/** All other inputs are broken files, or objects of kinds that belong to Kubernetes. */
const KINDS = /^(?:advertisement|bfd|community|l2|legacy-pool|peer|pool|selector)-/

/** The names of the inputs that a user could send to a cluster. */
export const MISTAKES: readonly string[] = readdirSync(join(import.meta.dirname, 'inputs'))
  .map((file) => basename(file, '.yaml'))
  .filter((name) => KINDS.test(name))

/** Only the webhook rejects these. Their rules need other objects, or cost more than CEL allows. */
export const BY_WEBHOOK: ReadonlySet<string> = new Set([
  'advertisement-aggregation-too-short',
  'advertisement-local-pref-conflict',
  'advertisement-peer-twice',
  'advertisement-pool-twice',
  'bfd-echo-with-ipv6',
  'community-alias-of-another-object',
  'community-hexadecimal',
  'community-large-misspelt',
  'community-large-section-too-large',
  'community-negative',
  'community-object-alias-twice',
  'community-section-too-large',
  'community-too-many',
  'community-without-value',
  'legacy-pool-aggregation-too-short',
  'legacy-pool-name-taken',
  'legacy-pool-overlaps',
  'peer-of-another-my-asn',
  'peer-of-another-router-id',
  'peer-selector-twice',
  'peer-selector-unknown-operator',
  'peer-twice',
  'pool-namespace-twice',
  'pool-overlaps-another',
  'pool-overlaps-itself',
  'pool-range-backwards',
  'pool-reserves-buggy',
  'pool-reserves-outside',
  'pool-reserves-prefix',
  'pool-reserves-twice',
  'selector-bad-key',
  'selector-bad-value',
  'selector-exists-with-values',
  'selector-in-without-values',
  'selector-twice',
  'selector-unknown-operator',
  'selector-value-twice',
])

/** The API server accepts these with a warning, because the missing object may be created later. */
export const WARNED: ReadonlySet<string> = new Set([
  'community-three-parts',
  'community-unknown',
  'peer-bfd-profile-missing',
  'peer-named-secret-with-blank',
  'peer-secret-missing',
  'peer-secret-of-another-namespace',
  'peer-secret-of-wrong-type',
  'peer-secret-with-line-break',
  'peer-secret-without-key',
])

export const expectedRejecter = (name: string): Rejecter =>
  BY_WEBHOOK.has(name) ? 'webhook' : WARNED.has(name) ? 'nobody' : 'definition'
