// Pure. Reads what a Service asks for from its fields and annotations: families, addresses, pool, sharing.
// The other files of this folder use this request and never parse the Service's text themselves.
import {
  ADDRESS_COUNT,
  ADDRESS_POOL,
  ADDRESSES_PER_SERVICE_MAX,
  ALLOCATED_FROM_POOL,
  LOAD_BALANCER_IPS,
  userAnnotation,
} from '../api/annotations.ts'
import { clusterIPsOf, type Service } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import { extraClassOf, otherStatusWriter } from '../config/world.ts'
import { type Address, type Family, parseAddress } from '../net/address.ts'
import { placeHostParts } from './host-parts.ts'
import { type PoolIndex, partInPool, poolHolding } from './pool-index.ts'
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
  /** The number of addresses of each family. */
  readonly count: number
  /** The requested addresses, IPv4 first, or the mistake in the request. Empty: any address. */
  readonly wanted: readonly Address[] | AddressCause
  /** The requested pool; empty: any pool. */
  readonly pool: string
  /** Its `loadBalancerClass`, unless that is the class of `--lb-class`. */
  readonly extraClass?: string
  /** This other program has written its status. The addresses there are its request, and stay in any case. */
  readonly statusWriter?: string
  /** The Service is deleted, and waits for its finalizers. */
  readonly isDeleted?: true
}

export function addressRequestOf(
  service: Service,
  index: PoolIndex,
  lbClass: string,
): AddressRequest {
  const { metadata, spec } = service
  const terms = sharingTermsOf(service)
  const clusterIPs = clusterIPsOf(service)
  // Services from a folder have no cluster addresses, because no API server gave them any.
  const hasClusterIPs = clusterIPs.length > 0
  const families = hasClusterIPs ? familiesOfTexts(clusterIPs) : parseFamilies(spec.ipFamilies)
  const extraClass = extraClassOf(lbClass, service)
  const statusWriter = otherStatusWriter(lbClass, service)
  const { wanted, isOfGateway } = statusWriter
    ? wantedByStatus(service, index)
    : wantedBySpec(service, index)
  const given = isOfGateway && !('because' in wanted) && familiesOfAddresses(wanted)
  // The controller of a Gateway asks for both families where it can, whatever addresses the Gateway has.
  const takesOne =
    given && families?.length === 2 && (statusWriter || spec.ipFamilyPolicy === 'PreferDualStack')
  return {
    key: `${metadata.namespace}/${metadata.name}`,
    namespace: metadata.namespace ?? '',
    labels: metadata.labels,
    families: takesOne ? given : families,
    clusterIPs: hasClusterIPs ? clusterIPs.length : spec.ipFamilies.length,
    policy: spec.ipFamilyPolicy ?? 'SingleStack',
    primary: spec.ipFamilies[0] === 'IPv6' ? 6 : 4,
    // Each Service elects the nodes for its several addresses alone, so none of them can be shared.
    terms: terms.sharing && hasSeveral(heldAddresses(service)) ? { ...terms, sharing: '' } : terms,
    ...countAndWanted(service, wanted, terms),
    pool: userAnnotation(metadata.annotations, ADDRESS_POOL) ?? '',
    ...(extraClass !== undefined && { extraClass }),
    ...(statusWriter && { statusWriter }),
    ...(metadata.deletionTimestamp && { isDeleted: true }),
  }
}

/** The addresses in the status. Entries with a host name only do not come from Ferrule. */
export const statusAddresses = (service: Service): string[] =>
  service.status.loadBalancer.ingress.flatMap(({ ip }) => ip || [])

export const heldAddresses = (service: Service): Address[] =>
  statusAddresses(service).flatMap((text) => parseAddress(text) ?? [])

export const ofFamily = (addresses: readonly Address[], family: Family): Address[] =>
  addresses.filter((at) => at.family === family)

/** Whether a family has more than one address. */
export const hasSeveral = ([first, second, third]: readonly Address[]): boolean =>
  third !== undefined || (second !== undefined && second.family === first?.family)

export const areDistinct = (addresses: readonly Address[]): boolean =>
  new Set(addresses.map(({ text }) => text)).size === addresses.length

/** Undefined without an address. */
export function familiesOfAddresses([first, ...rest]: readonly Address[]): Families | undefined {
  if (!first) return undefined
  return rest.every(({ family }) => family === first.family) ? [first.family] : [4, 6]
}

function familiesOfTexts(texts: readonly string[]): Families | undefined {
  const parsed = texts.map(parseAddress)
  const isValid = parsed.every((at) => at !== undefined) && !hasSeveral(parsed)
  return isValid ? familiesOfAddresses(parsed) : undefined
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

interface WantedAddresses extends Pick<AddressRequest, 'wanted'> {
  /** They are in a field that only the controller of a Gateway uses for a request. */
  readonly isOfGateway?: true
}

function wantedByStatus(service: Service, index: PoolIndex): WantedAddresses {
  const allocatedFrom = service.metadata.annotations[ALLOCATED_FROM_POOL]
  const inPools = heldAddresses(service).filter((at) => partInPool(index, [at], allocatedFrom))
  if (inPools.length > 0) return { wanted: checkList(inPools, index), isOfGateway: true }
  const shown = service.status.loadBalancer.ingress.map(({ ip, hostname }) => ip || hostname)
  return { wanted: { because: 'statusOfOtherProgram', detail: shown.join(', ') } }
}

function wantedBySpec(service: Service, index: PoolIndex): WantedAddresses {
  const { metadata, spec } = service
  const annotated = userAnnotation(metadata.annotations, LOAD_BALANCER_IPS) ?? ''
  if (annotated !== '' && spec.loadBalancerIP !== '') {
    const detail =
      'spec.loadBalancerIP and the annotation loadBalancerIPs are both set; keep one of them'
    return { wanted: { because: 'requestedTwice', detail } }
  }
  const written = annotated === '' ? spec.loadBalancerIP : annotated
  if (written === '') {
    const external = spec.externalIPs?.flatMap((text) => parseAddress(text) ?? []) ?? []
    const accepted = external.filter((at) => poolHolding(index, at)?.acceptExternalIPs)
    return { wanted: checkList(accepted, index), isOfGateway: true }
  }
  const texts = written.split(',').map((text) => text.trim())
  const addresses = texts.flatMap((text) => parseAddress(text) ?? [])
  const bad = texts.find((text) => !parseAddress(text))
  if (bad !== undefined) return { wanted: invalid(`"${bad}" is not an IP address`) }
  const placed = placeHostParts(index, service, addresses)
  return { wanted: 'because' in placed ? placed : checkList(placed, index, written) }
}

function checkList(
  addresses: readonly Address[],
  { allowsSeveral }: PoolIndex,
  written = addresses.map(({ text }) => text).join(),
): AddressRequest['wanted'] {
  if (hasSeveral(addresses) && !allowsSeveral)
    return invalid(`"${written}" is not one address, or one of each family`)
  if (!areDistinct(addresses)) return invalid(`"${written}" has an address twice`)
  const [v4, v6] = [ofFamily(addresses, 4), ofFamily(addresses, 6)]
  if (v4.length > 0 && v6.length > 0 && v4.length !== v6.length)
    return invalid(`"${written}" needs as many IPv4 as IPv6 addresses`)
  return [...v4, ...v6]
}

const NOT_SHARED = 'cannot be combined with allow-shared-ip; remove one of them'

function countAndWanted(
  { metadata }: Service,
  wanted: AddressRequest['wanted'],
  { sharing }: SharingTerms,
): Pick<AddressRequest, 'count' | 'wanted'> {
  const reject = (cause: AddressCause) => ({ count: 1, wanted: cause })
  if ('because' in wanted) return reject(wanted)
  const written = metadata.annotations[ADDRESS_COUNT] ?? '1'
  const count = /^\s*\d+\s*$/.test(written) ? Number(written) : 0
  const listed = wanted[0] ? ofFamily(wanted, wanted[0].family).length : 1
  // A chart may write its default of 1 into every Service.
  if (count === 1 || count === listed) {
    if (listed === 1 || sharing === '') return { count: listed, wanted }
    return reject(invalid(`several addresses of one family ${NOT_SHARED}`))
  }
  const wrong = (detail: string) => reject({ because: 'invalidCount', detail })
  if (count < 1 || count > ADDRESSES_PER_SERVICE_MAX)
    return wrong(`"${written}" is not a number from 1 to ${ADDRESSES_PER_SERVICE_MAX}`)
  if (wanted.length > 0) return wrong('the Service also names its addresses; remove one of the two')
  return sharing === '' ? { count, wanted } : wrong(`it ${NOT_SHARED}`)
}

/** Whether these are the addresses that the Service names, or as many of each of their families as it asks for. */
export function isMetBy(request: AddressRequest, texts: readonly string[]): boolean {
  const { wanted, count, policy } = request
  // Such a Service has named its address in one place before, and kept it.
  if ('because' in wanted) return wanted.because === 'requestedTwice'
  if (wanted.length > 0) return wanted.every(({ text }) => texts.includes(text))
  const addresses = texts.flatMap((text) => parseAddress(text) ?? [])
  if (policy === 'RequireDualStack' && familiesOfAddresses(addresses)?.length !== 2) return false
  return addresses.every(({ family }) => ofFamily(addresses, family).length >= count)
}

/** The addresses that the Service names. */
export const wantedBy = ({ wanted }: AddressRequest): readonly Address[] =>
  'because' in wanted ? [] : wanted
