// Pure. One entry in the record of lost addresses: how firmly it holds its address, for how long, and which entries the status
// of a pool has room for. `retention.ts` keeps the record, and `set-aside.ts` applies it.
import type { RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { Pool } from '../config/config.ts'
import type { Address } from '../net/address.ts'
import { printTime } from '../program/words.ts'

/**
 * In each state the Service gets the address back, and other Services prefer addresses without an entry.
 *
 * - `strict`: for `retainFor` of the pool. Only a Service of the same namespace that names the address gets it.
 * - `guarded`: for a day. Another namespace gets it only if the pool has no other address.
 * - `over`: any Service may name it. The entry leaves the status of the pool.
 */
export type AddressHold = 'strict' | 'guarded' | 'over'

export interface RetainedEntry extends Pick<RetainedAddress, 'namespace' | 'serviceName'> {
  readonly address: Address
  readonly pool: Pool
  /** Milliseconds since the epoch, in whole seconds. */
  readonly since: number
  readonly hold: AddressHold
}

/** The `since` of an address that the status of its Service still shows. */
export const NOT_YET_LOST = Number.POSITIVE_INFINITY

const GUARDED_MS = 24 * 3_600_000

/** For each namespace in the status of one pool. An entry has up to 250 bytes, and etcd takes objects of 1.5 MB. */
const STORED_MAX = 1_000

/** All namespaces together have room for this many full shares. */
const SHARES = 4

type Times = Pick<RetainedEntry, 'since' | 'pool'>

const strictUntil = ({ since, pool }: Times): number => since + (pool.retainFor ?? 0) * 1000

export function holdAt(entry: Times, now: number): AddressHold {
  if (entry.pool.retainFor && now < strictUntil(entry)) return 'strict'
  return now < entry.since + GUARDED_MS ? 'guarded' : 'over'
}

export function endOfHold(entry: RetainedEntry): number {
  if (entry.hold === 'strict') return strictUntil(entry)
  return entry.hold === 'guarded' ? entry.since + GUARDED_MS : Number.POSITIVE_INFINITY
}

export const keyOfOwner = (owner: {
  readonly namespace: string
  readonly serviceName?: string | undefined
}): string => `${owner.namespace}/${owner.serviceName}`

/**
 * Keeps the newest `shareMax` entries of each namespace, so a namespace that deletes Services all day pushes out only its
 * own. If several full namespaces fill the record, the largest ones lose their oldest entries.
 */
export function fairShareOf<Entry extends { readonly namespace: string }>(
  newestFirst: readonly Entry[],
  shareMax: number,
): readonly Entry[] {
  if (newestFirst.length <= shareMax) return newestFirst
  const shares = Map.groupBy(newestFirst, ({ namespace }) => namespace)
  const ranked = [...shares.values()]
    .flatMap((share) => share.slice(0, shareMax).map((entry, rank) => ({ entry, rank })))
    .sort((a, b) => a.rank - b.rank)
  const kept = new Set(ranked.slice(0, SHARES * shareMax).map(({ entry }) => entry))
  return newestFirst.filter((entry) => kept.has(entry))
}

/** `status.retained` for the entries of one pool. */
export function printRetained(newestFirst: readonly RetainedEntry[]): RetainedAddress[] {
  const held = newestFirst.filter(({ hold, since }) => hold !== 'over' && since !== NOT_YET_LOST)
  return fairShareOf(held, STORED_MAX).map(({ address, namespace, serviceName, since }) => ({
    address: address.text,
    namespace,
    serviceName,
    since: printTime(since),
  }))
}
