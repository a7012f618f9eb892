// Pure. The controller's decision for one Service: addresses, pool, and the reason in words. Separate from the
// rules, because events, status page, metrics and `explain` read decisions only.
import { deprecatedAnnotations, unknownAnnotations } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import { byKey, placeOf } from '../config/incremental/sorted-lists.ts'
import type { AddressLoss } from './address-state.ts'
import type { ConsideredPool } from './allocate.ts'
import { type AddressCause, type ControllerReason, controllerSentence } from './reasons.ts'
import { type AddressRequest, isMetBy } from './request.ts'
import { printSharingTerms } from './sharing.ts'

export interface ExplainedReason {
  readonly because: ControllerReason
  readonly sentence: string
  /** The cause is unchanged while `because` and `subject` are unchanged, even if the sentence differs. */
  readonly subject: string
}

export interface ServiceDecision extends Partial<ExplainedReason> {
  /** `namespace/name` */
  readonly key: string
  readonly identity: string
  /** `spec.type` of the Service. */
  readonly type: string
  /** Empty while the Service is pending, and after it lost its addresses. */
  readonly addresses: readonly string[]
  /** The addresses that are new: the Service's status did not show them. */
  readonly fresh: readonly string[]
  /** It keeps addresses, but too few, or others than it names. One IP family is enough with PreferDualStack. */
  readonly isUnmet?: true
  /** The pool of the addresses. */
  readonly pool?: string
  /** Pools that gave no address, each with its reason. */
  readonly considered: readonly ConsideredPool[]
  /** Addresses in its status that the Service loses. */
  readonly lost?: ExplainedReason & { readonly addresses: readonly string[] }
  /** With new addresses: the pools that are meant for the Service and are full, so that it has taken a later one. */
  readonly passedOver?: readonly ConsideredPool[]
  /** How the addresses that it keeps contradict a reservation. */
  readonly mismatch?: string
  /** Its sharing terms as text. Equal texts mean that nothing about sharing changed. */
  readonly terms: string
  /** Its annotations with the deprecated prefix. */
  readonly deprecated: readonly string[]
  /** The keys of annotations that are meant for Ferrule, and that it does not know. Absent without any. */
  readonly unknownAnnotations?: readonly string[]
}

/** `decisions` are sorted by key. */
export function decisionAt(
  decisions: readonly ServiceDecision[],
  key: string,
): ServiceDecision | undefined {
  const found = decisions[placeOf({ key }, decisions, byKey)]
  return found?.key === key ? found : undefined
}

export const lacksAddresses = ({ addresses, because, isUnmet }: ServiceDecision): boolean =>
  because !== undefined && (addresses.length === 0 || isUnmet === true)

export const poolSentence = ({ because, detail }: ConsideredPool): string =>
  controllerSentence(because) + (detail ? `, and ${detail}` : '')

/** A sentence in a log, an event or a headline has no room for more pools. */
const CONSIDERED_MAX = 4

/** The reason with that of each pool, in one sentence. The status page and `explain` list the pools in rows. */
export function wholeSentence({
  because,
  sentence = '',
  considered,
}: Pick<ServiceDecision, 'because' | 'sentence' | 'considered'>): string {
  if (because !== 'noPoolFits' || considered.length === 0) return sentence
  return `${sentence} (${printConsidered(considered)})`
}

export function printConsidered(considered: readonly ConsideredPool[]): string {
  const some = considered.slice(0, CONSIDERED_MAX)
  const list = some.map((pool) => `pool "${pool.pool}": ${poolSentence(pool)}`)
  const more =
    considered.length > CONSIDERED_MAX ? `; and ${considered.length - CONSIDERED_MAX} more` : ''
  return list.join('; ') + more
}

/** Differs between a deleted Service and a new one with the same name. */
export const identityOf = ({ metadata }: Service): string =>
  metadata.uid ?? `${metadata.namespace}/${metadata.name}`

export interface AddressOutcome {
  readonly addresses: readonly string[]
  readonly pool?: string | undefined
  readonly cause?: (AddressCause & { readonly considered?: readonly ConsideredPool[] }) | undefined
  readonly loss?: AddressLoss | undefined
  readonly mismatch?: string | undefined
  readonly passedOver?: readonly ConsideredPool[] | undefined
}

export function decisionOf(
  service: Service,
  request: AddressRequest,
  held: readonly string[],
  { addresses, pool, cause, loss, mismatch, passedOver }: AddressOutcome,
): ServiceDecision {
  const unknown = unknownAnnotations(service.metadata.annotations)
  const isUnmet = cause && addresses.length > 0 && !isMetBy(request, addresses)
  return {
    key: request.key,
    identity: identityOf(service),
    type: service.spec.type,
    addresses,
    fresh: addresses.filter((address) => !held.includes(address)),
    ...(isUnmet && { isUnmet }),
    ...(pool === undefined ? {} : { pool }),
    ...(cause ? withSentence(cause) : {}),
    considered: cause?.considered ?? [],
    ...(loss ? { lost: { addresses: loss.addresses, ...withSentence(loss) } } : {}),
    ...(mismatch && { mismatch }),
    ...(passedOver && { passedOver }),
    terms: printSharingTerms(request.terms),
    deprecated: deprecatedAnnotations(service.metadata.annotations),
    ...(unknown.length > 0 && { unknownAnnotations: unknown }),
  }
}

const withSentence = ({ because, detail, subject = detail }: AddressCause): ExplainedReason => ({
  because,
  sentence: controllerSentence(because, detail),
  subject,
})
