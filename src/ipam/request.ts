// Pure. Reads what a Service asks for from its fields and annotations: families, addresses, pool, sharing.
// The other files of this folder use this request and never parse the Service's text themselves.
import { ADDRESS_POOL, LOAD_BALANCER_IPS, userAnnotation } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import { type Address, compareAddresses, type Family, parseAddress } from '../net/address.ts'
import type { AddressCause } from './reasons.ts'
import { type SharingTerms, sharingTermsOf } from './sharing.ts'

export type IpFamilyPolicy = 'SingleStack' | 'PreferDualStack' | 'RequireDualStack'

/** One family, or both in this order. */
export type Families = readonly [Family] | readonly [4, 6]

export interface AddressRequest {
  /** `namespace/name` */
  readonly key: string
  readonly namespace: string
  readonly labels: Labels
  /** From the cluster addresses, else from `spec.ipFamilies`. Undefined when they name none (`None`). */
  readonly families: Families | undefined
  /** Number of cluster addresses. Zero while the API server has given none yet. */
  readonly clusterIPs: number
  readonly policy: IpFamilyPolicy
  /** The family to prefer when a pool has only one of two. */
  readonly primary: Family
  readonly terms: SharingTerms
  /** The requested addresses, or the reason why no Service can have them. Empty: any address. */
  readonly wanted: readonly Address[] | AddressCause
  /** The requested pool; empty: any pool. */
  readonly pool: string
}

export function addressRequestOf(service: Service): AddressRequest {
  const { metadata, spec } = service
  const clusterIPs = spec.clusterIPs.length > 0 ? spec.clusterIPs : [spec.clusterIP].filter(Boolean)
  // Services from a folder have no cluster addresses, because no API server gave them any.
  const hasClusterIPs = clusterIPs.length > 0
  return {
    key: `${metadata.namespace}/${metadata.name}`,
    namespace: metadata.namespace ?? '',
    labels: metadata.labels,
    families: hasClusterIPs ? familiesOfTexts(clusterIPs) : parseFamilies(spec.ipFamilies),
    clusterIPs: hasClusterIPs ? clusterIPs.length : spec.ipFamilies.length,
    policy: spec.ipFamilyPolicy ?? 'SingleStack',
    primary: spec.ipFamilies[0] === 'IPv6' ? 6 : 4,
    terms: sharingTermsOf(service),
    wanted: wantedAddresses(service),
    pool: userAnnotation(metadata.annotations, ADDRESS_POOL) ?? '',
  }
}

/** Undefined unless there is one address, or one of each family: a Service can have nothing else. */
export function familiesOfAddresses(addresses: readonly Address[]): Families | undefined {
  const [first, second] = addresses
  if (!first || addresses.length > 2) return undefined
  if (!second) return [first.family]
  return first.family === second.family ? undefined : [4, 6]
}

function familiesOfTexts(texts: readonly string[]): Families | undefined {
  const parsed = texts.map(parseAddress)
  return parsed.every((at) => at !== undefined) ? familiesOfAddresses(parsed) : undefined
}

function parseFamilies(names: Service['spec']['ipFamilies']): Families | undefined {
  if (names.length === 2) return [4, 6]
  return names[0] === undefined ? undefined : [names[0] === 'IPv6' ? 6 : 4]
}

export const sameFamilies = (a: Families, b: Families): boolean =>
  a.length === b.length && a[0] === b[0]

export const printFamilies = (families: readonly Family[]): string =>
  families.map((family) => `IPv${family}`).join(' and ')

const invalid = (detail: string): AddressCause => ({ because: 'invalidRequest', detail })

function wantedAddresses({ metadata, spec }: Service): readonly Address[] | AddressCause {
  const annotated = userAnnotation(metadata.annotations, LOAD_BALANCER_IPS) ?? ''
  if (annotated !== '' && spec.loadBalancerIP !== '') {
    const detail =
      'spec.loadBalancerIP and the annotation loadBalancerIPs are both set; keep one of them'
    return { because: 'requestedTwice', detail }
  }
  const written = annotated === '' ? spec.loadBalancerIP : annotated
  if (written === '') return []
  const texts = written.split(',').map((text) => text.trim())
  const addresses = texts.flatMap((text) => parseAddress(text) ?? [])
  const bad = texts.find((text) => !parseAddress(text))
  if (bad !== undefined) return invalid(`"${bad}" is not an IP address`)
  if (!familiesOfAddresses(addresses))
    return invalid(`"${written}" is not one address, or one of each family`)
  return addresses.sort(compareAddresses)
}
