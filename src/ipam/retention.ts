// Pure. Retains every address that a Service loses, for `retainFor` of its pool, with one entry for each Service that held it.
// Every controller notes them, also a stand-by, and the leader writes them to the status of the pool. So a new leader knows
// them from both.

import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import { type RetainedAddress, retainedIn } from '../api/specs/ip-address-pool.ts'
import type { Pool } from '../config/config.ts'
import { memoize } from '../config/incremental/memoize.ts'
import { keepIdentity } from '../config/incremental/same.ts'
import type { World } from '../config/world.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { printTime } from '../program/words.ts'
import type { ServiceDecision } from './decision.ts'
import { type AddressLedger, usersOf } from './ledger.ts'
import { type PoolIndex, poolHolding, renumbered } from './pool-index.ts'
import type { ServiceCase } from './service-case.ts'
import { keyOfOwner, NOT_YET_LOST, type RetainedEntry, retainedUntil } from './set-aside.ts'
import { ifServed, StatusChanges, type StatusWorld } from './status-changes.ts'

/** For each pool. More entries would make its object too large. */
const RETAINED_MAX = 1_000

export type RetentionWorld = StatusWorld & Pick<World, 'namespace' | 'storedPools'>

export class Retention {
  readonly changes = new StatusChanges()
  /** By the name of the pool: the status that was read last. */
  #statuses = new Map<string, unknown>()
  /** The pools with `retainFor`, by name. A deleted one stays for that time, because it may return. */
  readonly #pools = new Map<string, { readonly pool: Pool; readonly goneAt?: number }>()
  /** By address and Service, the latest last. An address outside all pools stays, because its range may return or move. */
  readonly #entries = new Map<string, RetainedEntry>()
  readonly #sorted = memoize((entries: readonly RetainedEntry[]) =>
    entries.toReversed().sort((a, b) => b.since - a.since),
  )
  #leaving: readonly RetainedEntry[] = []

  /** When the first entry expires. The plan changes then, although no object does. */
  get dueAt(): number | undefined {
    if (this.#entries.size === 0) return undefined
    return this.#entries
      .values()
      .reduce((at, entry) => Math.min(at, retainedUntil(entry)), Infinity)
  }

  /** The leader may end before it has written the addresses that it retains. */
  standBy(world: RetentionWorld, index: PoolIndex): void {
    this.follow(world, index, undefined)
    this.#dropEntries(world, () => false)
  }

  /** Begins a pass. `previous` are the decisions of the last plan. */
  follow(
    world: RetentionWorld,
    index: PoolIndex,
    previous: readonly ServiceDecision[] | undefined,
  ): void {
    this.#notePools(index, world.now)
    for (const [id, entry] of [...this.#entries]) {
      if (renumbered(index, entry.pool.name, entry.address) !== entry.address) {
        this.#entries.delete(id)
        this.#add(index, printRetained(entry), entry.pool.name)
        continue
      }
      const named = index.byName.get(entry.pool.name)
      const pool = poolHolding(index, entry.address) ?? named ?? entry.pool
      if (pool !== entry.pool) this.#entries.set(id, { ...entry, pool })
    }
    this.#readStatuses(world, index)
    if (this.#pools.size === 0 && !index.byName.values().some((pool) => pool.reservations)) {
      this.changes.reset(world)
    }
    const since = printTime(world.now)
    for (const { service, address } of this.changes.follow(world, previous).toReversed()) {
      const { namespace = '', name: serviceName, annotations } = service.metadata
      const entry = { address, namespace, serviceName, since }
      this.#add(index, entry, annotations[ALLOCATED_FROM_POOL] ?? '', { isLatest: true })
    }
    for (const [id, entry] of this.#entries) {
      if (retainedUntil(entry) <= world.now) this.#entries.delete(id)
    }
  }

  /** Call this once the ledger shows which Services keep their addresses. */
  settle(world: RetentionWorld, ledger: AddressLedger): void {
    this.changes.accept((key, text) => isKept(ledger, key, parseAddress(text)!))
    // A Service that shares with no other has taken the address over, by naming it or by a reservation.
    this.#dropEntries(world, ({ address }) => usersOf(ledger, address)[0]?.terms.sharing === '')
  }

  /**
   * The entries, newest first. Then follow the addresses of the `unsettled` Services that the ledger lacks. They count as lost
   * already, or another Service would get them in this pass.
   */
  entriesWith(
    { index, ledger }: { readonly index: PoolIndex; readonly ledger: AddressLedger },
    unsettled: readonly ServiceCase[],
  ): readonly RetainedEntry[] {
    const leaving = (this.#pools.size === 0 ? [] : unsettled).flatMap(({ service, request }) =>
      this.changes.heldBy(request.key, service).flatMap((text): RetainedEntry[] => {
        const address = parseAddress(text)!
        const pool = poolHolding(index, address)
        if (!pool?.retainFor || isKept(ledger, request.key, address)) return []
        const { namespace = '', name: serviceName } = service.metadata
        return [{ address, pool, namespace, serviceName, since: NOT_YET_LOST }]
      }),
    )
    this.#leaving = keepIdentity(this.#leaving, leaving)
    return [...this.#sorted([...this.#entries.values()]), ...this.#leaving]
  }

  #notePools({ byName }: PoolIndex, now: number): void {
    for (const [name, pool] of byName) this.#pools.set(name, { pool })
    for (const [name, { pool, goneAt = now }] of this.#pools) {
      if (retainedUntil({ pool, since: goneAt }) <= now) this.#pools.delete(name)
      else if (!byName.has(name)) this.#pools.set(name, { pool, goneAt })
    }
  }

  #readStatuses({ storedPools, namespace }: RetentionWorld, index: PoolIndex): void {
    const before = this.#statuses
    this.#statuses = new Map()
    for (const name of index.byName.keys().filter((name) => this.#pools.has(name))) {
      const { status } = (storedPools.get(`${namespace}/${name}`) ?? {}) as { status?: unknown }
      this.#statuses.set(name, status)
      if (status === before.get(name)) continue
      for (const entry of retainedIn(status).toReversed()) this.#add(index, entry, name)
    }
  }

  /** `lastPool` counts if no pool contains the address. Times have whole seconds, so the order decides between equal ones. */
  #add(
    index: PoolIndex,
    written: RetainedAddress,
    lastPool: string,
    { isLatest = false } = {},
  ): void {
    const parsed = parseAddress(written.address)
    const address = parsed && renumbered(index, lastPool, parsed)
    const pool = address && (poolHolding(index, address) ?? this.#pools.get(lastPool)?.pool)
    if (!pool) return
    const id = `${address.text} ${keyOfOwner(written)}`
    const since = Date.parse(written.since)
    if (!isLatest && !(since > (this.#entries.get(id)?.since ?? 0))) return
    this.#entries.delete(id)
    this.#entries.set(id, { ...written, address, pool, since })
  }

  /** Drops the entries of Services that have their address again, and the oldest ones of a pool with too many. */
  #dropEntries(world: RetentionWorld, isTakenOver: (entry: RetainedEntry) => boolean): void {
    const counts = new Map<string, number>()
    for (const entry of this.#sorted([...this.#entries.values()])) {
      const { address, pool } = entry
      const key = keyOfOwner(entry)
      const held = this.changes.heldBy(key, ifServed(world, world.services.get(key)))
      const count = counts.get(pool.name) ?? 0
      const isOver = held.includes(address.text) || isTakenOver(entry) || count === RETAINED_MAX
      if (isOver) this.#entries.delete(`${address.text} ${key}`)
      else counts.set(pool.name, count + 1)
    }
  }
}

const isKept = (ledger: AddressLedger, key: string, address: Address): boolean =>
  usersOf(ledger, address).some((user) => user.key === key)

export const printRetained = (entry: RetainedEntry): RetainedAddress => ({
  address: entry.address.text,
  namespace: entry.namespace,
  serviceName: entry.serviceName,
  since: printTime(entry.since),
})
