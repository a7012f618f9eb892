// Pure. Records which Services use which address. A search continues where the last one stopped, as long as no address is
// released: 10,000 allocations from a /8 take 10,000 steps.
import type { AddressBlock } from '../api/fields/address-block.ts'
import type { Pool } from '../config/config.ts'
import { byKey } from '../config/incremental/sorted-lists.ts'
import { compareText } from '../config/problem.ts'
import { type Address, addressOf, type Family, isBuggy } from '../net/address.ts'
import { lastBits } from '../net/prefix.ts'
import type { SetAside } from './set-aside.ts'
import {
  type PortCode,
  printSharingTerms,
  type SharingObstacle,
  type SharingTerms,
  whyNotShared,
} from './sharing.ts'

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
  /** Built when a Service asks to join, because most addresses have one user. */
  sharers?: Sharers
}

/** Thousands of Services may share an address. With these tables, a question about it need not visit each of them. */
interface Sharers {
  readonly byPort: Map<PortCode, AddressUser>
  /** The first user of each namespace, by name. */
  readonly byNamespace: Map<string, AddressUser>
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
  /** By pool and namespace: how many of its Services use each address. Only for pools with `maxAddressesPerNamespace`. */
  readonly ofNamespaces: Map<string, Map<UsedAddress, number>>
  /** Where the next search for a free address starts. Every address before it is taken or set aside. */
  readonly cursors: Map<AddressBlock, bigint>
  /** Where the next search in a list of shared or lost addresses starts, by the list and the question. */
  readonly listCursors: Map<string, number>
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
  ofNamespaces: new Map(),
  cursors: new Map(),
  listCursors: new Map(),
  recent: [],
})

/** The searches begin again when other addresses are set aside. */
export function skipInSearches(ledger: AddressLedger, aside: SetAside): void {
  if (ledger.aside === aside) return
  ledger.aside = aside
  ledger.cursors.clear()
  ledger.listCursors.clear()
}

export const isInUse = (ledger: AddressLedger, { family, bits }: Address): boolean =>
  ledger[family].has(bits)

export const usersOf = (ledger: AddressLedger, { family, bits }: Address): readonly AddressUser[] =>
  ledger[family].get(bits)?.users ?? []

export const addressesOfNamespace = (
  { ofNamespaces }: AddressLedger,
  pool: string,
  namespace: string,
): Address[] =>
  [...(ofNamespaces.get(`${pool} ${namespace}`)?.keys() ?? [])].map(({ address }) => address)

export interface AddressConflict {
  readonly address: Address
  /** The Service that uses the address; of several, the first by name. */
  readonly with: string
  readonly because: SharingObstacle
  readonly why: string
}

const BEING_DELETED =
  'that Service is being deleted, and waits for a finalizer; if the program of the finalizer is gone, remove it from metadata.finalizers'

/** Why a Service cannot have this address now; undefined when it can. With `isHeld`, its status has the address already. */
export function findConflict(
  ledger: AddressLedger,
  address: Address,
  user: AddressUser,
  { isHeld = false } = {},
): AddressConflict | undefined {
  const used = ledger[address.family].get(address.bits)
  if (!used) return undefined
  const rules = { takesAnyBackend: used.takesAnyBackend, isJoining: !isHeld }
  // The first by name, not by time: the next pass may claim in another order, and the reason must not change.
  for (const { key, terms, isDeleted } of rivalsOf(used, user.terms).sort(byKey)) {
    const obstacle = whyNotShared(terms, user.terms, rules)
    if (obstacle)
      return { address, with: key, ...obstacle, ...(isDeleted && { why: BEING_DELETED }) }
  }
  return undefined
}

/** It takes less time to compare a Service with each of these than to build the tables. */
const FEW_USERS = 8

/** The users of one namespace have equal terms except for their ports. Only the last ones may differ, in a grace period. */
function rivalsOf(used: UsedAddress, { ports }: SharingTerms): AddressUser[] {
  if (used.users.length <= FEW_USERS) return [...used.users]
  const { byPort, byNamespace } = sharersOf(used)
  const ofPorts = ports.flatMap((port) => byPort.get(port) ?? [])
  return [...new Set([...byNamespace.values(), used.users.at(-1)!, ...ofPorts])]
}

function sharersOf(used: UsedAddress): Sharers {
  if (used.sharers) return used.sharers
  used.sharers = { byPort: new Map(), byNamespace: new Map() }
  for (const user of used.users) addSharer(used.sharers, user)
  return used.sharers
}

function addSharer({ byPort, byNamespace }: Sharers, user: AddressUser): void {
  const { ports, namespace } = user.terms
  for (const port of ports) byPort.set(port, user)
  if (user.key < (byNamespace.get(namespace)?.key ?? '~')) byNamespace.set(namespace, user)
}

/** Records a user. Call `findConflict` first. An address outside all pools has no `pool`. */
export function claim(
  ledger: AddressLedger,
  pool: string | undefined,
  addresses: readonly Address[],
  user: AddressUser,
): void {
  ledger.recent.push({ pool, addresses, user })
  for (const address of addresses) {
    let used = ledger[address.family].get(address.bits)
    if (used) {
      used.users.push(user)
      if (used.sharers) addSharer(used.sharers, user)
    } else {
      const takesAnyBackend = ledger.pools.get(pool ?? '')?.localSharing ?? false
      used = { address, users: [user], takesAnyBackend }
      ledger[address.family].set(address.bits, used)
      if (pool !== undefined) enter(ledger, pool, used, user.terms)
    }
    countForNamespace(ledger, { pool, used, user }, 1)
  }
}

function countForNamespace(
  ledger: AddressLedger,
  { pool = '', used, user }: Pick<Claim, 'pool' | 'user'> & { readonly used: UsedAddress },
  difference: 1 | -1,
): void {
  if (ledger.pools.get(pool)?.maxAddressesPerNamespace === undefined) return
  const counts = ledger.ofNamespaces.getOrInsert(`${pool} ${user.terms.namespace}`, new Map())
  const count = (counts.get(used) ?? 0) + difference
  if (count > 0) counts.set(used, count)
  else counts.delete(used)
}

/** Takes back what was claimed since the last `keepClaims`, except for the first `kept` claims. */
export function undoClaims(ledger: AddressLedger, kept = 0): void {
  for (const claim of ledger.recent.splice(kept).reverse()) release(ledger, claim, claim.user)
}

/** `undoClaims` leaves all claims up to now as they are. */
export function keepClaims(ledger: AddressLedger): void {
  ledger.recent.length = 0
  // The sort below may put a new address before a cursor.
  ledger.listCursors.clear()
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
    delete used.sharers
    countForNamespace(ledger, { pool, used, user }, -1)
    if (used.users.length > 0) continue
    ledger[address.family].delete(address.bits)
    if (pool !== undefined) leave(ledger, pool, used, user.terms)
  }
  ledger.listCursors.clear()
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

/**
 * An address of the pool that is in use under the same sharing terms and has these ports free. Two teams may choose the same
 * key by chance, so the search skips addresses of other namespaces, unless `crossesNamespaces`.
 */
export function findShared(
  ledger: AddressLedger,
  { pool, family }: { readonly pool: Pool; readonly family: Family },
  user: AddressUser,
  { crossesNamespaces = false } = {},
): Address | undefined {
  const { terms } = user
  if (terms.sharing === '') return undefined
  const group = sharingGroup(pool.name, family, terms)
  const list = ledger.shared.get(group) ?? []
  const servesSamePods = (used: UsedAddress) => {
    const { namespace, backend } = used.users[0]!.terms
    if (!crossesNamespaces && namespace !== terms.namespace) return false
    return used.takesAnyBackend || backend === terms.backend
  }
  const hasFree = (ports: readonly PortCode[]) => (used: UsedAddress) =>
    servesSamePods(used) && !ports.some((port) => sharersOf(used).byPort.has(port))
  const hasAllPortsFree = hasFree(terms.ports)
  const isOpen = (used: UsedAddress) =>
    hasAllPortsFree(used) &&
    (crossesNamespaces || !userOfOtherNamespace(ledger, used.address, user)) &&
    !findConflict(ledger, used.address, user) &&
    (ledger.aside?.isOpenToSharers(used.address, used.users) ?? true)
  // Thousands of Services may differ in their ports, and have only port 80 in common. Each of them would pass all addresses of
  // the others. So the search skips the addresses on which an earlier one has found that port in use.
  const ofPods = `${group} ${terms.namespace} ${crossesNamespaces} ${terms.backend}`
  let from = advance(ledger, { search: ofPods, list }, servesSamePods)
  if (from === list.length) return undefined
  const { byPort } = sharersOf(list[from]!)
  for (const port of terms.ports.filter((port) => byPort.has(port))) {
    const search = `${port} ${ofPods}`
    from = Math.max(from, advance(ledger, { search, list }, hasFree([port])))
  }
  const search = `${printSharingTerms(terms)} ${ofPods}`
  return list[advance(ledger, { search, list, from }, isOpen)]?.address
}

interface ListSearch<Item> {
  /** Names the list and the question. */
  readonly search: string
  readonly list: readonly Item[]
  /** No item before this place is open. */
  readonly from?: number
}

/** The place of the first item that is open. Items before the last such place are still closed. */
function advance<Item>(
  { listCursors }: AddressLedger,
  { search, list, from = 0 }: ListSearch<Item>,
  isOpen: (item: Item) => boolean,
): number {
  let at = Math.max(from, listCursors.get(search) ?? 0)
  while (at < list.length && !isOpen(list[at]!)) at++
  listCursors.set(search, at)
  return at
}

/** The first by name. */
export function userOfOtherNamespace(
  ledger: AddressLedger,
  { family, bits }: Address,
  { terms }: AddressUser,
): AddressUser | undefined {
  const used = ledger[family].get(bits)
  if (!used) return undefined
  const users =
    used.users.length <= FEW_USERS ? used.users : [...sharersOf(used).byNamespace.values()]
  return users.filter((user) => user.terms.namespace !== terms.namespace).sort(byKey)[0]
}

/** Why the Service does not join the first address of the pool that is in use under its sharing key. */
export function findSharingConflict(
  ledger: AddressLedger,
  pool: Pool,
  family: Family,
  user: AddressUser,
): AddressConflict | undefined {
  const first = ledger.shared.get(sharingGroup(pool.name, family, user.terms))?.[0]
  if (!first) return undefined
  const { address } = first
  const conflict = findConflict(ledger, address, user)
  const other = userOfOtherNamespace(ledger, address, user)
  if (conflict || !other) return conflict
  const why = 'to share with another namespace, name the address in metallb.io/loadBalancerIPs'
  return { address, with: other.key, because: 'addressInUse', why }
}

/** The first `count` unused addresses of a list of lost ones. `search` names the list. */
export function findUnused(
  ledger: AddressLedger,
  { search, list }: ListSearch<Address>,
  count: number,
): Address[] {
  const isUnused = (at: Address) => !isInUse(ledger, at)
  const found: Address[] = []
  for (let at = advance(ledger, { search, list }, isUnused); at < list.length; at++) {
    if (isUnused(list[at]!) && found.push(list[at]!) === count) break
  }
  return found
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
