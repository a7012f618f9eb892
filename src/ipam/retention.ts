// Pure. The record of lost addresses, with one entry for each Service that held one. The Service gets its address back, and
// other Services get it last. Every controller notes the losses, also a stand-by, and the leader writes them to the status of
// the pool. So a new leader knows them from both.

import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import { type RetainedAddress, retainedIn } from '../api/specs/ip-address-pool.ts'
import { memoize } from '../config/incremental/memoize.ts'
import { keepIdentity } from '../config/incremental/same.ts'
import type { World } from '../config/world.ts'
import { type Address, parseAddress } from '../net/address.ts'
import type { ServiceDecision } from './decision.ts'
import { type AddressLedger, usersOf } from './ledger.ts'
import { type PoolIndex, poolHolding, renumbered } from './pool-index.ts'
import {
  endOfHold,
  fairShareOf,
  holdAt,
  keyOfOwner,
  NOT_YET_LOST,
  type RetainedEntry,
} from './retained-entries.ts'
import type { ServiceCase } from './service-case.ts'
import { sharingKeyOf } from './sharing.ts'
import { ifServed, StatusChanges, type StatusWorld } from './status-changes.ts'

/** For each namespace. A pool that is deleted and returns gives so many Services their addresses back. */
const REMEMBERED_MAX = 10_000

export type RetentionWorld = StatusWorld & Pick<World, 'namespace' | 'storedPools'>

interface Loss extends Omit<RetainedEntry, 'pool' | 'hold'> {
  /** The last pool that had the address. The loss outlives it, because the pool or its range may return. */
  readonly poolName: string
  /** Times have whole seconds, so the order of arrival decides between equal ones. */
  readonly order: number
}

/** The entries as they are from `from` to `until`. */
interface EntriesInForce {
  readonly entries: readonly RetainedEntry[]
  readonly from: number
  readonly until: number
}

export class Retention {
  readonly changes = new StatusChanges()
  #index: PoolIndex | undefined
  /** By the name of the pool: the status that was read last. */
  #statuses = new Map<string, unknown>()
  /** By address, and then by the key of the Service. */
  readonly #losses = new Map<string, Map<string, Loss>>()
  #arrivals = 0
  /** Addresses that a Service may have taken since `settle`. A pass looks at no other loss. */
  readonly #unchecked = new Set<string>()
  /** Undefined after each change of the losses or the pools. */
  #inForce: EntriesInForce | undefined
  #leaving: readonly RetainedEntry[] = []
  readonly #joined = memoize((...lists: (readonly RetainedEntry[])[]) => lists.flat())

  /** When the first hold ends. The plan changes then, although no object does. */
  get dueAt(): number | undefined {
    const until = this.#inForce?.until
    return until === Number.POSITIVE_INFINITY ? undefined : until
  }

  /** The leader may end before it has written its losses. */
  standBy(world: RetentionWorld, index: PoolIndex): void {
    this.follow(world, index, undefined)
    if (this.#losses.size > REMEMBERED_MAX) this.#entriesAt(index, world.now)
  }

  /** Begins a pass. `previous` are the decisions of the last plan. */
  follow(
    world: RetentionWorld,
    index: PoolIndex,
    previous: readonly ServiceDecision[] | undefined,
  ): void {
    if (index !== this.#index) this.#followPools(index)
    this.#readStatuses(world, index)
    const { lost, shown } = this.changes.follow(world, previous)
    const since = world.now - (world.now % 1000)
    for (const { service, address } of lost.toReversed()) {
      const { namespace = '', name: serviceName, annotations } = service.metadata
      const poolName = annotations[ALLOCATED_FROM_POOL] ?? ''
      // The Service had the address alone, so every earlier owner has lost it for good.
      if (sharingKeyOf(service) === '') this.#losses.delete(address)
      this.#add(index, { address: parseAddress(address)!, poolName, namespace, serviceName, since })
    }
    const doubted = [...this.changes.doubts.values()].flatMap(({ addresses }) => addresses)
    for (const text of [...shown, ...doubted]) if (this.#losses.has(text)) this.#unchecked.add(text)
  }

  /** Call this once the ledger shows which Services keep their addresses. */
  settle(world: RetentionWorld, ledger: AddressLedger): void {
    this.changes.accept((key, text) => isKept(ledger, key, parseAddress(text)!))
    for (const text of this.#unchecked) {
      for (const [key, loss] of this.#losses.get(text) ?? []) {
        const held = this.changes.heldBy(key, ifServed(world, world.services.get(key)))
        const isTakenOver = usersOf(ledger, loss.address)[0]?.terms.sharing === ''
        if (held.includes(text) || isTakenOver) this.#remove(loss)
      }
    }
    this.#unchecked.clear()
  }

  /**
   * The entries, newest first. Then follow the addresses of the `unsettled` Services that the ledger lacks. They count as lost
   * already, or another Service would get them in this pass.
   */
  entriesWith(
    { index, ledger }: { readonly index: PoolIndex; readonly ledger: AddressLedger },
    unsettled: readonly ServiceCase[],
    now: number,
  ): readonly RetainedEntry[] {
    const leaving = unsettled.flatMap(({ service, request }) =>
      this.changes.heldBy(request.key, service).flatMap((text): RetainedEntry[] => {
        const address = parseAddress(text)!
        const pool = poolHolding(index, address)
        if (!pool || isKept(ledger, request.key, address)) return []
        const { namespace = '', name: serviceName } = service.metadata
        const hold = pool.retainFor ? 'strict' : 'guarded'
        return [{ address, pool, namespace, serviceName, since: NOT_YET_LOST, hold }]
      }),
    )
    this.#leaving = keepIdentity(this.#leaving, leaving)
    return this.#joined(this.#entriesAt(index, now), this.#leaving)
  }

  #entriesAt(index: PoolIndex, now: number): readonly RetainedEntry[] {
    const known = this.#inForce
    if (known && known.from <= now && now < known.until) return known.entries
    const all = this.#allLosses().sort((a, b) => b.since - a.since || b.order - a.order)
    const kept = new Set(fairShareOf(all, REMEMBERED_MAX))
    for (const loss of all) if (!kept.has(loss)) this.#remove(loss)
    const entries = [...kept].flatMap(({ address, poolName, namespace, serviceName, since }) => {
      const pool = index.byName.get(poolName)
      if (!pool) return []
      return { address, pool, namespace, serviceName, since, hold: holdAt({ pool, since }, now) }
    })
    const until = entries.reduce((at, entry) => Math.min(at, endOfHold(entry)), Infinity)
    this.#inForce = { entries, from: now, until }
    return entries
  }

  #allLosses(): Loss[] {
    return [...this.#losses.values()].flatMap((byService) => [...byService.values()])
  }

  /** An address may belong to another pool now, or its pool to another network. */
  #followPools(index: PoolIndex): void {
    this.#index = index
    this.#inForce = undefined
    const all = this.#allLosses().sort((a, b) => a.order - b.order)
    this.#losses.clear()
    for (const loss of all) this.#add(index, loss)
  }

  #readStatuses({ storedPools, namespace }: RetentionWorld, index: PoolIndex): void {
    const before = this.#statuses
    this.#statuses = new Map()
    for (const poolName of index.byName.keys()) {
      const stored = storedPools.get(`${namespace}/${poolName}`) ?? {}
      const { status } = stored as { status?: unknown }
      this.#statuses.set(poolName, status)
      if (status === before.get(poolName)) continue
      for (const entry of retainedIn(status).toReversed()) this.#addStored(index, entry, poolName)
    }
  }

  /** Most entries are this controller's own. An earlier leader may also write its older ones late. */
  #addStored(index: PoolIndex, stored: RetainedAddress, poolName: string): void {
    const parsed = parseAddress(stored.address)
    if (!parsed) return
    const address = renumbered(index, poolName, parsed)
    const since = Date.parse(stored.since)
    const known = this.#losses.get(address.text)?.get(keyOfOwner(stored))
    if (since > (known?.since ?? 0)) this.#add(index, { ...stored, address, poolName, since })
  }

  #add(index: PoolIndex, loss: Omit<Loss, 'order'>): void {
    const address = renumbered(index, loss.poolName, loss.address)
    const poolName = poolHolding(index, address)?.name ?? loss.poolName
    const byService = this.#losses.getOrInsert(address.text, new Map())
    byService.set(keyOfOwner(loss), { ...loss, address, poolName, order: this.#arrivals++ })
    this.#unchecked.add(address.text)
    this.#inForce = undefined
  }

  #remove(loss: Loss): void {
    const { text } = loss.address
    const byService = this.#losses.get(text)!
    byService.delete(keyOfOwner(loss))
    if (byService.size === 0) {
      this.#losses.delete(text)
      this.#unchecked.delete(text)
    }
    this.#inForce = undefined
  }
}

const isKept = (ledger: AddressLedger, key: string, address: Address): boolean =>
  usersOf(ledger, address).some((user) => user.key === key)
