// Pure. Finds the Services that have an address in common, and the namespace that each such address belongs to. That namespace is
// the host, and the others are its guests. All speakers must find the same, so only the objects count, and no memory.
import type { Service } from '../../api/core.ts'
import { selectorOfLabels } from '../../api/fields/selector.ts'
import { sharersIn } from '../../api/specs/ip-address-pool.ts'
import { needsOwnPod } from '../../config/config.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { changedKeys } from '../../config/incremental/sorted-map.ts'
import { compareText } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import { seniorityOf } from '../../ipam/hosts.ts'
import type { PoolAndAddresses } from '../../ipam/pool-index.ts'
import { type AddressRequest, addressRequestOf, heldAddresses } from '../../ipam/request.ts'
import { whyNotShared } from '../../ipam/sharing.ts'
import { type AddressContext, poolAndAddressesOf } from './announce.ts'
import { DecisionTable, type ServiceInput, type SharingBar } from './decision-table.ts'

export interface SharingContext extends AddressContext {
  /** On layer 2, beside speakers that take all Services of an address for one namespace, and elect for each of them alone. */
  readonly ignoresNamespaces?: boolean | undefined
}

export interface Sharer extends PoolAndAddresses {
  /** `namespace/name` */
  readonly key: string
  readonly service: Service
  readonly request: AddressRequest
  readonly namespace: string
  /** Equal for Services with the same Pods. Undefined if any node may announce it. */
  readonly pods: string | undefined
  /** Orders the Services of a namespace, and the namespaces that the pool's status does not list. */
  readonly seniority: string
}

/** The Services that must go to the same nodes, because a dual-stack Service ties two addresses. The host's oldest one is first. */
export type SharingGroup = readonly Sharer[]

export interface SharedAddresses {
  readonly groups: readonly SharingGroup[]
  /** By key: the Services that are in no group, and that no node may announce. */
  readonly barred: ReadonlyMap<string, SharingBar>
}

export type SharingObjects = Pick<World, 'services' | 'storedPools'>

/** By address: its namespaces, in the order that the controller has recorded. */
type Arrivals = ReadonlyMap<string, readonly string[]>

const NO_ARRIVALS: Arrivals = new Map()

function arrivalsIn(pools: World['storedPools']): Arrivals {
  const all = pools.values().flatMap((pool) => sharersIn(pool).hosts)
  return new Map(all.map(({ address, namespaces }) => [address, namespaces]))
}

/** A pass costs time for the changed Services, and for those that share. A new object gives the same result. */
export class SharingGroups {
  #services: World['services'] = new Map()
  /** Most addresses have one Service, and a Set takes 150 bytes. */
  readonly #holderOf = new Map<string, string>()
  readonly #holdersOf = new Map<string, Set<string>>()
  #sharing: World['services'] = new Map()
  readonly #sharers = new DecisionTable(sharerOf)
  readonly #arrivalsIn = memoize(arrivalsIn)
  #arrivals = NO_ARRIVALS
  readonly #groupsOf = memoize(groupsOf)

  of(context: SharingContext, { services, storedPools }: SharingObjects): SharedAddresses {
    const { pools, lbClass, ignoresNamespaces } = context
    this.#follow(services)
    this.#arrivals = keepIdentity(this.#arrivals, this.#arrivalsIn(storedPools))
    const objects = { services: this.#sharing, slices: NO_SLICES }
    const sharers = this.#sharers.of({ pools, lbClass, ignoresNamespaces }, objects)
    return this.#groupsOf(sharers, ignoresNamespaces ? NO_ARRIVALS : this.#arrivals)
  }

  /** The statuses count, not the annotation: a Service that removes it keeps the address for the grace period. */
  #follow(services: World['services']): void {
    if (services === this.#services) return
    for (const key of changedKeys(this.#services, services)) {
      for (const address of addressesOf(this.#services.get(key))) this.#remove(address, key)
      for (const address of addressesOf(services.get(key))) this.#add(address, key)
    }
    this.#services = services
    const keys = this.#holdersOf.values().flatMap((holders) => holders.values())
    this.#sharing = new Map(keys.map((key) => [key, services.get(key)!]))
  }

  #add(address: string, key: string): void {
    const first = this.#holderOf.getOrInsert(address, key)
    if (first !== key) this.#holdersOf.getOrInsert(address, new Set([first])).add(key)
  }

  #remove(address: string, key: string): void {
    const holders = this.#holdersOf.get(address)
    holders?.delete(key)
    const [first, second] = holders ?? []
    if (first === undefined) this.#holderOf.delete(address)
    else this.#holderOf.set(address, first)
    if (second === undefined) this.#holdersOf.delete(address)
  }
}

const NO_SLICES: World['slices'] = new Map()

/** A status may list an address twice. */
const addressesOf = (service: Service | undefined): ReadonlySet<string> =>
  new Set(service && heldAddresses(service).map(({ text }) => text))

function sharerOf(context: SharingContext, { key, service }: ServiceInput): Sharer | undefined {
  const found = poolAndAddressesOf(context, service)
  if (typeof found === 'string') return undefined
  const request = addressRequestOf(service, context.pools, context.lbClass)
  const selector = selectorOfLabels(service.spec.selector).text
  const age = service.metadata.creationTimestamp ?? '~'
  // A selector reaches only its own namespace. Without one, each Service has endpoints of its own.
  const { namespace, pods, seniority } = context.ignoresNamespaces
    ? { namespace: '', pods: selector, seniority: age }
    : {
        namespace: request.namespace,
        pods: selector === '' ? key : `${request.namespace} ${selector}`,
        seniority: seniorityOf({ service, request }),
      }
  const ownPods = needsOwnPod(service.spec) ? pods : undefined
  return { ...found, key, service, request, namespace, pods: ownPods, seniority }
}

/** `sharers` are sorted by key, and those of equal seniority stay in that order. */
function groupsOf(sharers: readonly Sharer[], arrivals: Arrivals): SharedAddresses {
  const turns = new Map(sharers.map((sharer) => [sharer, turnOf(sharer, arrivals)]))
  const bySeniority = (a: Sharer, b: Sharer): number =>
    turns.get(a)! - turns.get(b)! || compareText(a.seniority, b.seniority)
  const barred = new Map<string, SharingBar>()
  const groupAt = new Map<string, Sharer[]>()
  const disputed = disputedIn(turns)
  for (const sharer of sharers.toSorted(bySeniority)) {
    const met = [...new Set(sharer.addresses.map(({ text }) => groupAt.get(text)))]
    const [first = [], ...others] = met.filter((group) => group !== undefined)
    // With two hosts, that of one address would choose the nodes for the other.
    const hasTwoHosts = others.some(([host]) => host!.namespace !== first[0]!.namespace)
    const bar = disputed.has(sharer) ? 'noIPAllocated' : hasTwoHosts && 'sharersElsewhere'
    if (bar) {
      barred.set(sharer.key, bar)
      continue
    }
    for (const joining of [...others.flat(), sharer]) {
      first.push(joining)
      for (const { text } of joining.addresses) groupAt.set(text, first)
    }
    if (others.length > 0) first.sort((a, b) => bySeniority(a, b) || compareText(a.key, b.key))
  }
  return { groups: [...new Set(groupAt.values())].filter(({ length }) => length > 1), barred }
}

/** 0 unless its namespace is a guest at one of its addresses. A namespace that the record lacks has come after all others. */
function turnOf({ addresses, namespace }: Sharer, arrivals: Arrivals): number {
  const turns = addresses.map(({ text }) => {
    const known = arrivals.get(text) ?? []
    return known.includes(namespace) ? known.indexOf(namespace) : known.length
  })
  return Math.max(...turns)
}

/** The statuses of other programs with the address of a Service that does not share it. The controller rejects them, if one runs. */
function disputedIn(turns: ReadonlyMap<Sharer, number>): ReadonlySet<Sharer> {
  const { own = [], others = [] } = Object.groupBy(turns.keys(), ({ request }) =>
    request.statusWriter ? 'others' : 'own',
  )
  const held = own.flatMap((holder) => holder.addresses.map(({ text }) => ({ text, holder })))
  const holdersAt = Map.groupBy(held, ({ text }) => text)
  const isDisputed = (sharer: Sharer) => {
    const rules = { takesAnyBackend: sharer.pool.localSharing ?? false }
    const holders = sharer.addresses.flatMap(({ text }) => holdersAt.get(text) ?? [])
    // A guest must not silence its host by an edit.
    const earlier = holders.filter(({ holder }) => turns.get(holder)! <= turns.get(sharer)!)
    return earlier.some(({ holder }) =>
      whyNotShared(holder.request.terms, sharer.request.terms, rules),
    )
  }
  return new Set(others.filter(isDisputed))
}
