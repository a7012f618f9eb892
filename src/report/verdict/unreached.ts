// Pure. Sums up the verdicts on the addresses of each Service, for the lists and headlines of `ferrule status`, the pages and
// the condition Announced.
import { printCause, someNames } from '../../program/words.ts'
import type { AddressVerdict, ServiceVerdict, VerdictCause } from './findings.ts'

/** A Service without an address, or with one that is not announced or probably not. */
export interface UnreachedService extends VerdictCause, Pick<AddressVerdict, 'detail'> {
  /** `namespace/name` */
  readonly service: string
  readonly addresses: readonly string[]
  /** The addresses that the cause is about. Absent if it is about all. */
  readonly only?: readonly string[]
  /** A node may still announce it, but cannot say so. */
  readonly isUncertain?: true
}

/** No speaker has spoken yet, and nothing is known to be wrong. */
export const isUnconfirmed = ({ cause }: AddressVerdict): boolean =>
  cause?.reason === 'NotConfirmed'

/** Of several causes, a certain one comes first. */
export function unreachedOf(verdict: ServiceVerdict): UnreachedService | undefined {
  const { service, addresses: all } = verdict
  if (verdict.cause) return { service, addresses: [], ...verdict.cause }
  const worst =
    all.find(({ state }) => state === 'notAnnounced') ??
    all.find((some) => some.cause && !isUnconfirmed(some))
  if (!worst) return undefined
  const { cause, detail, state } = worst
  const alike = all.filter((some) => some.cause === cause).map(({ address }) => address)
  return {
    service,
    addresses: all.map(({ address }) => address),
    ...cause!,
    ...(detail && { detail }),
    ...(alike.length < all.length && { only: alike }),
    ...(state === 'unknown' && { isUncertain: true }),
  }
}

export const unreachedAmong = (verdicts: Iterable<ServiceVerdict>): UnreachedService[] =>
  [...verdicts].flatMap((verdict) => unreachedOf(verdict) ?? [])

/**
 * A Service may be scaled to zero, and another program may announce a pool. Nobody is told that all is well, but scripts that
 * wait for the exit code 0 go on.
 */
export const mayBeMeant = ({ reason }: VerdictCause): boolean =>
  reason === 'NoEndpoints' || reason === 'NoAdvertisement'

export function unreachedHeadline(all: readonly UnreachedService[]): string {
  const { service, only, isUncertain } = all.find((some) => !mayBeMeant(some)) ?? all[0]!
  const more = all.length > 1 ? ` and ${all.length - 1} more` : ''
  return `no node ${isUncertain ? 'is known to announce' : 'announces'} ${only ? `${only[0]} of ` : ''}${service}${more}`
}

export const printOnly = (only: readonly string[] | undefined): string =>
  only ? ` (only its ${only.length === 1 ? 'address' : 'addresses'} ${someNames(only)})` : ''

export const withDetail = (text: string, detail: string | undefined): string =>
  detail ? `${text} (${detail})` : text

/** The Services of each cause. */
export const unreachedByCause = (all: readonly UnreachedService[]): UnreachedService[][] => [
  ...Map.groupBy(all, ({ text, isUncertain }) => `${isUncertain} ${text}`).values(),
]

/** The sentence for all Services with one cause, without the remedy. */
export function printUnreached(alike: readonly UnreachedService[]): string {
  const { text, isUncertain } = alike[0]!
  const names = someNames(alike.map(({ service, only }) => service + printOnly(only)))
  const subject = alike.length === 1 ? `Service ${names} is` : `Services ${names} are`
  const details = someNames([...new Set(alike.flatMap(({ detail }) => detail ?? []))], 2)
  return `${subject} ${isUncertain ? 'probably ' : ''}not announced: ${withDetail(text, details)}`
}

export const unreachedLines = (all: readonly UnreachedService[]): string[] =>
  unreachedByCause(all).map((alike) =>
    printCause({ text: printUnreached(alike), remedy: alike[0]!.remedy }),
  )

/** The addresses whose faults the lines of these Services explain already. */
export const explainedAddresses = (all: readonly UnreachedService[]): ReadonlySet<string> =>
  new Set(all.flatMap(({ addresses, only = addresses, detail }) => (detail ? only : [])))
