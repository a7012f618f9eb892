// Pure. Retains the addresses of Services that go away, for `retainFor` of their pool. Every controller notes them, also a
// stand-by, and the leader writes them to the status of the pool. So a new leader knows them from both.

import type { Service } from '../api/core.ts'
import { type RetainedAddress, retainedIn } from '../api/specs/ip-address-pool.ts'
import { memoize } from '../config/incremental/memoize.ts'
import { changedKeys } from '../config/incremental/sorted-map.ts'
import { hasServedClass, type World } from '../config/world.ts'
import { compareAddresses, parseAddress } from '../net/address.ts'
import { printTime } from '../program/words.ts'
import { decisionAt, identityOf, type ServiceDecision } from './decision.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'
import { heldAddresses, statusAddresses } from './request.ts'
import { type RetainedEntry, retainedUntil } from './set-aside.ts'

/** For each pool. More entries would make its object too large. */
const RETAINED_MAX = 1_000

export type RetentionWorld = Pick<
  World,
  'now' | 'namespace' | 'lbClass' | 'services' | 'storedPools'
>

export class Retention {
  #services: World['services'] = new Map()
  /** By the name of the pool: the status that was read last. */
  #statuses = new Map<string, unknown>()
  /** By address. An address outside all pools stays, because its range may be moving to another pool. */
  readonly #entries = new Map<string, RetainedEntry>()
  readonly #sorted = memoize((entries: readonly RetainedEntry[]) => entries.toSorted(newestFirst))

  /** When the first entry expires. The plan changes then, although no object does. */
  get dueAt(): number | undefined {
    if (this.#entries.size === 0) return undefined
    return this.#entries
      .values()
      .reduce((at, entry) => Math.min(at, retainedUntil(entry)), Infinity)
  }

  /**
   * Returns the retained addresses, newest first. `previous` are the decisions of the last plan, whose writes may have arrived.
   * `isHeld` tells whether a Service still has the address, as one does that shared it.
   */
  follow(
    world: RetentionWorld,
    index: PoolIndex,
    { previous = [], isHeld = () => false }: KnownAddresses = {},
  ): readonly RetainedEntry[] {
    const before = this.#services
    this.#services = world.services
    if (this.#entries.size === 0 && !index.byName.values().some((pool) => pool.retainFor)) return []
    this.#readStatuses(world, index)
    const changed = [...changedKeys(before, world.services)]
    for (const key of changed) this.#noteDeparture(world, index, before.get(key), previous)
    for (const service of changed.flatMap((key) => servedAt(world, key) ?? [])) {
      for (const { text } of heldAddresses(service)) this.#entries.delete(text)
    }
    for (const [text, entry] of this.#entries) {
      const pool = poolHolding(index, entry.address) ?? entry.pool
      const now = pool === entry.pool ? entry : { ...entry, pool }
      if (isHeld(now) || retainedUntil(now) <= world.now) this.#entries.delete(text)
      else this.#entries.set(text, now)
    }
    return this.#newest(index)
  }

  #readStatuses({ storedPools, namespace }: RetentionWorld, index: PoolIndex): void {
    const before = this.#statuses
    this.#statuses = new Map()
    for (const name of index.byName.keys()) {
      const { status } = (storedPools.get(`${namespace}/${name}`) ?? {}) as { status?: unknown }
      this.#statuses.set(name, status)
      if (status !== before.get(name))
        for (const entry of retainedIn(status)) this.#add(index, entry)
    }
  }

  #noteDeparture(
    world: RetentionWorld,
    index: PoolIndex,
    was: Service | undefined,
    previous: readonly ServiceDecision[],
  ): void {
    if (!was || !isServed(world, was)) return
    const { namespace = '', name: serviceName } = was.metadata
    const key = `${namespace}/${serviceName}`
    const now = servedAt(world, key)
    if (now && identityOf(now) === identityOf(was)) return
    const planned = decisionAt(previous, key)
    const addresses =
      planned?.identity === identityOf(was) ? planned.addresses : statusAddresses(was)
    const since = printTime(world.now)
    for (const address of addresses) this.#add(index, { address, namespace, serviceName, since })
  }

  /** Of two entries for an address, the newer one counts. */
  #add(index: PoolIndex, written: RetainedAddress): void {
    const address = parseAddress(written.address)
    const pool = address && poolHolding(index, address)
    const since = Date.parse(written.since)
    if (!pool || !(since >= (this.#entries.get(address.text)?.since ?? 0))) return
    this.#entries.set(address.text, { ...written, address, pool, since })
  }

  #newest({ byName }: PoolIndex): RetainedEntry[] {
    const counts = new Map<string, number>()
    return this.#sorted([...this.#entries.values()]).filter(({ pool, address }) => {
      if (byName.get(pool.name) !== pool) return false
      const count = (counts.get(pool.name) ?? 0) + 1
      counts.set(pool.name, count)
      if (count > RETAINED_MAX) this.#entries.delete(address.text)
      return count <= RETAINED_MAX
    })
  }
}

interface KnownAddresses {
  readonly previous?: readonly ServiceDecision[]
  readonly isHeld?: (entry: RetainedEntry) => boolean
}

const isServed = (world: RetentionWorld, service: Service): boolean =>
  service.spec.type === 'LoadBalancer' && hasServedClass(world, service)

function servedAt(world: RetentionWorld, key: string): Service | undefined {
  const service = world.services.get(key)
  return service && isServed(world, service) ? service : undefined
}

const newestFirst = (a: RetainedEntry, b: RetainedEntry): number =>
  b.since - a.since || compareAddresses(a.address, b.address)

export const printRetained = (entry: RetainedEntry): RetainedAddress => ({
  address: entry.address.text,
  namespace: entry.namespace,
  serviceName: entry.serviceName,
  since: printTime(entry.since),
})
