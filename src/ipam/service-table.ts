// Pure. Keeps from pass to pass what every Service holds, and the decisions that follow from it. So a pass costs time only
// for Services that changed, and for those that it must decide about each time. A new table gives the same plan.

import { clusterIPsOf } from '../api/core.ts'
import { hasSameFields } from '../config/incremental/memoize.ts'
import { byKey, withRows } from '../config/incremental/sorted-lists.ts'
import { changedKeys } from '../config/incremental/sorted-map.ts'
import type { World } from '../config/world.ts'
import { type Address, address, parseAddress } from '../net/address.ts'
import type { AddressLoss, AllocationContext } from './address-state.ts'
import type { ServiceDecision } from './decision.ts'
import type { ForeignAddress } from './foreign-addresses.ts'
import {
  type AddressLedger,
  claim,
  emptyLedger,
  keepClaims,
  release,
  undoClaims,
} from './ledger.ts'
import { poolHolding } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'
import { heldAddresses } from './request.ts'
import {
  afterYielding,
  type ServiceCase,
  type ServiceOutcome,
  type StatusWrite,
  serviceCaseOf,
  undisputed,
} from './service-case.ts'

type Services = World['services']

export interface TableResult {
  /** Sorted by key. */
  readonly decisions: readonly ServiceDecision[]
  /** Sorted by key. */
  readonly writes: readonly StatusWrite[]
  /** The number of Services with an address, by pool. */
  readonly served: ReadonlyMap<string, number>
}

export class ServiceTable {
  #context: AllocationContext | undefined
  #services: Services = new Map()
  #cases = new Map<string, ServiceCase>()
  /** Services by an address that they hold. */
  #holders = new Map<string, Set<ServiceCase>>()
  /** Services whose addresses are in the ledger between two passes. */
  #claimed = new Set<ServiceCase>()
  /** Services that each pass has to decide about: they lack an address, or hold one that others hold, too. */
  #open = new Set<ServiceCase>()
  /** Services that the table decides about, and whose status is not as decided. */
  #unwritten = new Set<ServiceCase>()
  /** By the key of a Service whose ClusterIP is in a pool, or whose status another program has filled from a pool. */
  #foreign = new Map<string, readonly ForeignAddress[]>()
  #foreignList: readonly ForeignAddress[] | undefined
  /** The Services of the last `takeAway`. */
  #yielding: readonly string[] = []
  #ledger = emptyLedger()
  #decisions: readonly ServiceDecision[] = []
  #served = new Map<string, number>()
  /** Services whose decision may differ from that in `#decisions`. */
  #changed = new Set<string>()

  /** The addresses that Services keep in any case. The next `update` takes back all further claims of a pass. */
  get ledger(): AddressLedger {
    return this.#ledger
  }

  /** The Services to decide about, in any order. */
  get open(): ReadonlySet<ServiceCase> {
    return this.#open
  }

  /** The Services whose status may have addresses that they do not keep. */
  get unsettled(): readonly ServiceCase[] {
    return [...this.#open, ...this.#unwritten]
      .filter(({ service }) => service.status.loadBalancer.ingress.length > 0)
      .sort((a, b) => byKey(a.request, b.request))
  }

  /** Those of the API server, and then by key. */
  get foreign(): readonly ForeignAddress[] {
    this.#foreignList ??= [
      ...this.#inPools([...(this.#context?.apiAddresses ?? [])].map(address), (detail) => ({
        because: 'addressOfApiServer',
        detail,
      })),
      ...[...this.#foreign.keys()].sort().flatMap((key) => this.#foreign.get(key)!),
    ]
    return this.#foreignList
  }

  caseOf(key: string): ServiceCase | undefined {
    return this.#cases.get(key)
  }

  /** The addresses of a Service that other Services hold, too. */
  contested({ state }: ServiceCase): string[] {
    if (state.kind !== 'holder') return []
    return state.addresses.flatMap(({ text }) => (this.#holders.get(text)!.size > 1 ? text : []))
  }

  update(services: Services, context: AllocationContext): void {
    undoClaims(this.#ledger)
    if (!hasSameFields(this.#context, context)) this.#forget(context)
    this.#context = context
    const keys = changedKeys(this.#services, services)
    for (const key of this.#yielding) keys.add(key)
    this.#yielding = []
    this.#services = services
    this.#replace(keys, (key) => {
      const service = services.get(key)
      return service && serviceCaseOf(service, context)
    })
  }

  /** Treats the Services as if their statuses lacked these addresses, until the next `update`. Call it before any claim. */
  takeAway(losses: ReadonlyMap<string, AddressLoss>): void {
    if (losses.size === 0) return
    this.#yielding = [...losses.keys()]
    this.#replace(this.#yielding, (key) =>
      afterYielding(this.#cases.get(key)!, losses.get(key)!, this.#context!),
    )
  }

  #replace(keys: Iterable<string>, caseOf: (key: string) => ServiceCase | undefined): void {
    const touched = new Set<ServiceCase>()
    for (const key of keys) {
      this.#changed.add(key)
      const [before, after] = [this.#cases.get(key), caseOf(key)]
      if (before) this.#remove(before, touched)
      if (after) this.#add(key, after, touched)
    }
    this.#settle(touched)
    keepClaims(this.#ledger)
  }

  /** `outcomes` are those of the `open` Services. */
  resultOf(outcomes: ReadonlyMap<ServiceCase, ServiceOutcome>): TableResult {
    this.#decisions = withRows(this.#decisions, this.#changed, (key, before) => {
      const serviceCase = this.#cases.get(key)
      const isServed = serviceCase && serviceCase.state.kind !== 'ignored'
      const outcome = isServed ? (outcomes.get(serviceCase) ?? undisputed(serviceCase)) : undefined
      this.#count(before?.pool, -1)
      this.#count(outcome?.decision.pool, 1)
      return outcome?.decision
    })
    // The next pass decides about the open ones again.
    this.#changed = new Set([...this.#open].map(({ request }) => request.key))
    const all = [...[...this.#unwritten].map(undisputed), ...outcomes.values()]
    const writes = all.flatMap(({ write }) => write ?? []).sort(byKey)
    return { decisions: this.#decisions, writes, served: this.#served }
  }

  #count(pool: string | undefined, difference: number): void {
    if (pool !== undefined) this.#served.set(pool, (this.#served.get(pool) ?? 0) + difference)
  }

  #forget({ index }: AllocationContext): void {
    for (const key of this.#cases.keys()) this.#changed.add(key)
    this.#services = new Map()
    this.#cases = new Map()
    this.#holders = new Map()
    this.#claimed = new Set()
    this.#open = new Set()
    this.#unwritten = new Set()
    this.#foreign = new Map()
    this.#foreignList = undefined
    this.#ledger = emptyLedger(index.byName)
  }

  /** `touched` gets the Services whose addresses may now be contested, or no longer be. */
  #add(key: string, serviceCase: ServiceCase, touched: Set<ServiceCase>): void {
    this.#cases.set(key, serviceCase)
    touched.add(serviceCase)
    this.#addForeign(key, serviceCase)
    if (serviceCase.state.kind !== 'holder') return
    for (const { text } of serviceCase.state.addresses) {
      const holders = this.#holders.getOrInsert(text, new Set())
      if (holders.size === 1) touched.add([...holders][0]!)
      holders.add(serviceCase)
    }
  }

  #inPools(
    addresses: readonly Address[],
    causeOf: (text: string) => AddressCause | undefined,
  ): ForeignAddress[] {
    return addresses.flatMap((address) => {
      const pool = poolHolding(this.#context!.index, address)
      const cause = pool && causeOf(address.text)
      return pool ? { address, pool, ...(cause && { cause }) } : []
    })
  }

  #addForeign(key: string, { service, request, state }: ServiceCase): void {
    const clusterIPs = clusterIPsOf(service).flatMap((text) => parseAddress(text) ?? [])
    const ofCluster = this.#inPools(clusterIPs, (text) => ({
      because: 'addressOfNetwork',
      detail: `${text} (the ClusterIP of ${key})`,
    }))
    const isIgnored = state.kind === 'ignored'
    // The status of an extra class is a request, and the controller has not accepted it. kube-proxy takes its ports all the same.
    const isRequest = state.kind !== 'holder' && request.statusWriter
    const inStatus = this.#inPools(isIgnored || isRequest ? heldAddresses(service) : [], (text) => {
      const detail = `${text} by ${key}: that Service belongs to another load balancer class`
      return isIgnored ? { because: 'addressInUse', detail } : undefined
    })
    const entries = [...ofCluster, ...inStatus].map((entry) => ({ ...entry, key }))
    if (entries.length === 0) return
    this.#foreign.set(key, entries)
    this.#foreignList = undefined
  }

  #remove(serviceCase: ServiceCase, touched: Set<ServiceCase>): void {
    if (this.#foreign.delete(serviceCase.request.key)) this.#foreignList = undefined
    this.#cases.delete(serviceCase.request.key)
    this.#open.delete(serviceCase)
    this.#unwritten.delete(serviceCase)
    touched.delete(serviceCase)
    if (serviceCase.state.kind !== 'holder') return
    if (this.#claimed.delete(serviceCase))
      release(this.#ledger, serviceCase.state, serviceCase.request)
    for (const { text } of serviceCase.state.addresses) {
      const holders = this.#holders.get(text)
      holders?.delete(serviceCase)
      if (holders?.size === 1) touched.add([...holders][0]!)
      if (holders?.size === 0) this.#holders.delete(text)
    }
  }

  #settle(touched: ReadonlySet<ServiceCase>): void {
    const claiming: ServiceCase[] = []
    for (const serviceCase of touched) {
      const { state, request } = serviceCase
      const isContested = this.contested(serviceCase).length > 0
      const keeps = state.kind === 'holder' && !isContested
      if (keeps && !this.#claimed.has(serviceCase)) claiming.push(serviceCase)
      // Another Service has the address now, too.
      if (!keeps && this.#claimed.delete(serviceCase) && state.kind === 'holder') {
        release(this.#ledger, state, request)
      }
      const wantsMore = state.kind === 'holder' && state.wants !== 'nothing'
      const isOpen = state.kind === 'seeker' || isContested || wantsMore
      const isUnwritten =
        !isOpen && state.kind !== 'ignored' && undisputed(serviceCase).write !== undefined
      setMember(this.#open, serviceCase, isOpen)
      setMember(this.#unwritten, serviceCase, isUnwritten)
      this.#changed.add(request.key)
    }
    for (const serviceCase of claiming) {
      if (serviceCase.state.kind !== 'holder') continue
      claim(this.#ledger, serviceCase.state.pool, serviceCase.state.addresses, serviceCase.request)
      this.#claimed.add(serviceCase)
    }
  }
}

function setMember<T>(set: Set<T>, item: T, isMember: boolean): void {
  if (isMember) set.add(item)
  else set.delete(item)
}
