// Pure. Records which Services use which address. A search continues where the last one stopped, as long as no address is
// released: 10,000 allocations from a /8 take 10,000 steps.
import type { AddressBlock } from '../api/fields/address-block.ts'
import type { Pool } from '../config/config.ts'
import { compareText } from '../config/problem.ts'
import { type Address, addressOf, type Family, isBuggy } from '../net/address.ts'
import { lastBits } from '../net/prefix.ts'
import type { SetAside } from './set-aside.ts'
import { type SharingObstacle, type SharingTerms, whyNotShared } from './sharing.ts'

export interface AddressUser {
  /** `namespace/name` of the Service. */
  readonly key: string
  readonly terms: SharingTerms
  readonly isDeleted?: true
}

interface UsedAddress {
  readonly address: Address
  readonly users: AddressUser[]
  /** Its pool has `localSharing`. */
  readonly takesAnyBackend: boolean
  /** Ports of all users. Built for the second user only, because most addresses have one. */
  ports?: Set<string>
}

interface Usage {
  4: number
  6: number
}

export interface AddressLedger {
  readonly pools: ReadonlyMap<string, Pool>
  readonly 4: Map<bigint, UsedAddress>
  readonly 6: Map<bigint, UsedAddress>
  /** Number of addresses in use, by pool. */
  readonly usage: Map<string, Usage>
  /** Addresses in the order in which they were claimed, by pool, family and sharing key. */
  readonly shared: Map<string, UsedAddress[]>
  /** Where the next search for a free address starts. Every address before it is taken or set aside. */
  readonly cursors: Map<AddressBlock, bigint>
  /** Where the next search for an address to share starts, by sharing terms and ports. */
  readonly sharedCursors: Map<string, number>
  /** The claims that `undoClaims` takes back, in their order. */
  readonly recent: Claim[]
  /** The searches skip these addresses. */
  aside?: SetAside
}

interface Claim {
  readonly pool: string | undefined
  readonly addresses: readonly Address[]
  readonly user: AddressUser
}

export const emptyLedger = (pools: AddressLedger['pools'] = new Map()): AddressLedger => ({
  pools,
  4: new Map(),
  6: new Map(),
  usage: new Map(),
  shared: new Map(),
  cursors: new Map(),
  sharedCursors: new Map(),
  recent: [],
})

/** The searches begin again when other addresses are set aside. */
export function skipInSearches(ledger: AddressLedger, aside: SetAside): void {
  if (ledger.aside === aside) return
  ledger.aside = aside
  ledger.cursors.clear()
  ledger.sharedCursors.clear()
}

export const isInUse = (ledger: AddressLedger, { family, bits }: Address): boolean =>
  ledger[family].has(bits)

export const usersOf = (ledger: AddressLedger, { family, bits }: Address): readonly AddressUser[] =>
  ledger[family].get(bits)?.users ?? []

export interface AddressConflict {
  readonly address: Address
  /** The Service that uses the address; of several, the first by name. */
  readonly with: string
  readonly because: SharingObstacle
  readonly why: string
}

const BEING_DELETED =
  'that Service is being deleted, and waits for a finalizer; if the program of the finalizer is gone, remove it from metadata.finalizers'

/** Why a Service cannot have this address now; undefined when it can. */
export function findConflict(
  ledger: AddressLedger,
  address: Address,
  user: AddressUser,
): AddressConflict | undefined {
  const used = ledger[address.family].get(address.bits)
  if (!used || fits(used, user.terms)) return undefined
  const conflicts = used.users.flatMap(({ key, terms, isDeleted }) => {
    const obstacle = whyNotShared(terms, user.terms, used)
    if (!obstacle) return []
    return [{ address, with: key, ...obstacle, ...(isDeleted && { why: BEING_DELETED }) }]
  })
  // The first by name, not by time: the next pass may claim in another order, and the reason must not change.
  return conflicts.reduce((a, b) => (a.with <= b.with ? a : b))
}

/** All users of an address have equal terms except for their ports. Only the last ones may differ, in a grace period. */
function fits(used: UsedAddress, terms: SharingTerms): boolean {
  const [first, second] = used.users
  if (first && whyNotShared(first.terms, terms, used) !== undefined) return false
  if (!second) return true
  if (whyNotShared(used.users.at(-1)!.terms, terms, used) !== undefined) return false
  used.ports ??= portsOf(used.users)
  return !terms.ports.some((port) => used.ports?.has(port))
}

const portsOf = (users: readonly AddressUser[]) =>
  new Set(users.flatMap(({ terms }) => terms.ports))

/** Records a user. Call `findConflict` first. An address outside all pools has no `pool`. */
export function claim(
  ledger: AddressLedger,
  pool: string | undefined,
  addresses: readonly Address[],
  user: AddressUser,
): void {
  ledger.recent.push({ pool, addresses, user })
  for (const address of addresses) {
    const used = ledger[address.family].get(address.bits)
    if (used) {
      used.users.push(user)
      for (const port of user.terms.ports) used.ports?.add(port)
    } else {
      const takesAnyBackend = ledger.pools.get(pool ?? '')?.localSharing ?? false
      const fresh = { address, users: [user], takesAnyBackend }
      ledger[address.family].set(address.bits, fresh)
      if (pool !== undefined) enter(ledger, pool, fresh, user.terms)
    }
  }
}

/** Takes back what was claimed since the last `keepClaims`, except for the first `kept` claims. */
export function undoClaims(ledger: AddressLedger, kept = 0): void {
  for (const claim of ledger.recent.splice(kept).reverse()) release(ledger, claim, claim.user)
}

/** `undoClaims` leaves all claims up to now as they are. */
export function keepClaims(ledger: AddressLedger): void {
  ledger.recent.length = 0
  // Addresses are shared in the order of the Services' names, whenever each of them was claimed.
  for (const list of ledger.shared.values()) {
    list.sort((a, b) => compareText(a.users[0]!.key, b.users[0]!.key))
  }
}

/** Removes one claim. Of several users of an address, the first must leave last. */
export function release(
  ledger: AddressLedger,
  { pool, addresses }: Pick<Claim, 'pool' | 'addresses'>,
  user: AddressUser,
): void {
  for (const address of addresses.toReversed()) {
    const used = ledger[address.family].get(address.bits)!
    used.users.splice(used.users.lastIndexOf(user), 1)
    delete used.ports
    if (used.users.length > 0) continue
    ledger[address.family].delete(address.bits)
    if (pool !== undefined) leave(ledger, pool, used, user.terms)
  }
  ledger.sharedCursors.clear()
}

function leave(ledger: AddressLedger, pool: string, used: UsedAddress, terms: SharingTerms): void {
  const { family, bits } = used.address
  ledger.usage.get(pool)![family]--
  for (const [block, next] of ledger.cursors) {
    const { family: other, bits: first } = block.prefixes[0]!
    if (family === other && first <= bits && bits < next) ledger.cursors.set(block, bits)
  }
  if (terms.sharing === '') return
  const list = ledger.shared.get(sharingGroup(pool, family, terms))!
  list.splice(list.lastIndexOf(used), 1)
}

function enter(ledger: AddressLedger, pool: string, used: UsedAddress, terms: SharingTerms): void {
  const { family } = used.address
  const usage = ledger.usage.get(pool)
  if (usage) usage[family]++
  else ledger.usage.set(pool, { 4: 0, 6: 0, [family]: 1 })
  if (terms.sharing === '') return
  const group = sharingGroup(pool, family, terms)
  ledger.shared.getOrInsert(group, []).push(used)
}

const sharingGroup = (pool: string, family: Family, terms: SharingTerms) =>
  JSON.stringify([pool, family, terms.sharing])

/** An address of the pool that is in use under the same sharing terms and has these ports free. */
export function findShared(
  ledger: AddressLedger,
  pool: Pool,
  family: Family,
  terms: SharingTerms,
): Address | undefined {
  if (terms.sharing === '') return undefined
  const group = sharingGroup(pool.name, family, terms)
  const list = ledger.shared.get(group) ?? []
  const search = `${group}${terms.ports.join()} ${terms.backend}`
  let at = ledger.sharedCursors.get(search) ?? 0
  const isOpen = (used: UsedAddress) =>
    fits(used, terms) && (ledger.aside?.isOpenToSharers(used.address, used.users) ?? true)
  while (at < list.length && !isOpen(list[at]!)) at++
  ledger.sharedCursors.set(search, at)
  return list[at]?.address
}

/** Why the Service cannot join the first address of the pool that is in use under its sharing key. */
export function findSharingConflict(
  ledger: AddressLedger,
  pool: Pool,
  family: Family,
  user: AddressUser,
): AddressConflict | undefined {
  const first = ledger.shared.get(sharingGroup(pool.name, family, user.terms))?.[0]
  return first && findConflict(ledger, first.address, user)
}

/** The first `count` unused addresses, in the order of the pool's blocks. Fewer if the pool has no more. */
export function findFree(
  ledger: AddressLedger,
  pool: Pool,
  family: Family,
  count: number,
): Address[] {
  const isFree = (bits: bigint) =>
    !ledger[family].has(bits) &&
    !ledger.aside?.has(family, bits) &&
    !(pool.avoidBuggyIPs && isBuggy({ family, bits }))
  const found: Address[] = []
  for (const block of pool.blocks) {
    if (block.prefixes[0]?.family !== family) continue
    const last = lastBits(block.prefixes.at(-1)!)
    let bits = ledger.cursors.get(block) ?? block.prefixes[0].bits
    while (bits <= last && !isFree(bits)) bits++
    ledger.cursors.set(block, bits)
    for (; bits <= last; bits++) {
      if (isFree(bits) && found.push(addressOf(family, bits)) === count) return found
    }
  }
  return found
}
