// Pure. Decides for every Service whether this node announces it, over BGP and on layer 2. Reuses a decision from the
// last pass while all of its inputs are the same objects, so that a pass costs time only for changed Services.
import type { EndpointSlice, Service } from '../../api/core.ts'
import type { Config } from '../../config/config.ts'
import { PartsMemo } from '../../config/join-parts.ts'
import { compareText } from '../../config/problem.ts'
import { keepIdentity } from '../../config/same.ts'
import { hasSameItems, listChange, placeOf, withChange } from '../../config/sorted-lists.ts'
import { SortedMap } from '../../config/sorted-map.ts'
import type { World } from '../../config/world.ts'
import { indexPools, type PoolIndex } from '../../ipam/pool-index.ts'
import { NetworkMemo } from '../../render/build.ts'
import { type BgpDecision, decideBgp } from './announce.ts'
import { decideL2, type L2Decision, usesLayer2 } from './election/announce-l2.ts'
import { type Candidates, candidatesOf } from './election/candidates.ts'
import { Elections } from './election/elect.ts'
import type { L2World } from './election/l2-world.ts'
import { L2ServiceCache, type OwnerPriorities, ownerPrioritiesOf } from './election/ownership.ts'
import { RouteTable, type ServiceAnnouncement } from './route-table.ts'

export type AnnounceProtocol = 'bgp' | 'layer2'

interface CachedDecision<Decision> {
  readonly slices: readonly EndpointSlice[] | undefined
  /** The text of the Service's `OwnerPriority`. */
  readonly priority?: string | undefined
  /** The inputs that are the same for every Service. */
  readonly shared: SharedInputs
  readonly decision: Decision
}

type SharedInputs = readonly unknown[]

interface MemoEntry {
  readonly bgp: CachedDecision<BgpDecision>
  readonly l2: CachedDecision<L2Decision> | undefined
  readonly announcement: ServiceAnnouncement
}

type Objects = Pick<World, 'services' | 'slices'>

/** Keeps decisions and indexes from pass to pass. */
export class AnnouncementMemo {
  readonly entries = new WeakMap<Service, MemoEntry>()
  readonly routes = new RouteTable()
  readonly networks = new NetworkMemo()
  readonly parts = new PartsMemo()
  readonly elections = new Elections()
  #pools: Config['pools'] | undefined
  #index = indexPools([])
  #candidates: Candidates | undefined
  #candidateInputs: SharedInputs = []
  readonly #l2Services = new L2ServiceCache()
  #priorities: OwnerPriorities = new Map()
  #priorityInputs: SharedInputs = []
  readonly #shared = new Map<AnnounceProtocol, SharedInputs>()
  #announced: readonly ServiceAnnouncement[] = []
  #objects: Objects | undefined
  #decidedFor: SharedInputs = []

  /**
   * The announcements of all Services, sorted by key. `announce` is called for those that may have changed. Returns the
   * same list while its items are the same. Then nothing has to be planned again.
   */
  announced(
    objects: Objects,
    shared: SharedInputs,
    announce: Announce,
  ): readonly ServiceAnnouncement[] {
    const before = hasSameItems(shared, this.#decidedFor) ? this.#objects : undefined
    const keys = before && changedKeys(before, objects)
    const now = keys
      ? withAnnouncements(this.#announced, keys, announce)
      : announceAll(objects.services.keys(), announce)
    if (!hasSameItems(now, this.#announced)) this.#announced = now
    this.#objects = objects
    this.#decidedFor = shared
    return this.#announced
  }

  indexOf(pools: Config['pools']): PoolIndex {
    if (pools !== this.#pools) {
      this.#pools = pools
      this.#index = indexPools(pools)
    }
    return this.#index
  }

  candidatesOf(world: L2World): Candidates {
    const { config, unable, members, nodes, node, ignoreExcludeLb } = world
    const inputs = [config.pools, unable, members, nodes, node, ignoreExcludeLb]
    if (this.#candidates && hasSameItems(inputs, this.#candidateInputs)) return this.#candidates
    this.#candidateInputs = inputs
    this.#candidates = candidatesOf(world, this.#candidates, this.elections)
    return this.#candidates
  }

  prioritiesOf(world: L2World, candidates: Candidates): OwnerPriorities {
    const { ownership, services, slices, lbClass, config, unable } = world
    const { mode, holders } = ownership ?? {}
    const inputs = [mode, holders, services, slices, lbClass, config.pools, candidates, unable]
    if (hasSameItems(inputs, this.#priorityInputs)) return this.#priorities
    this.#priorityInputs = inputs
    const pools = this.indexOf(config.pools)
    this.#priorities = ownerPrioritiesOf(world, pools, candidates, this.#l2Services)
    return this.#priorities
  }

  /** Returns the last list while its items are the same. Then one comparison for each Service is enough. */
  shared(protocol: AnnounceProtocol, inputs: SharedInputs): SharedInputs {
    const before = this.#shared.get(protocol)
    if (before && hasSameItems(inputs, before)) return before
    this.#shared.set(protocol, inputs)
    return inputs
  }
}

/** Returns Services of type LoadBalancer, sorted by key. */
export function announcementsOf(
  world: L2World,
  memo: AnnouncementMemo,
): readonly ServiceAnnouncement[] {
  const { config, node, nodes, lbClass, ignoreExcludeLb, members, isCutOff } = world
  const pools = memo.indexOf(config.pools)
  const candidates = usesLayer2(world) ? memo.candidatesOf(world) : undefined
  const priorities = candidates && memo.prioritiesOf(world, candidates)
  const inputs = [config.pools, nodes.get(node), node, lbClass, ignoreExcludeLb]
  const forBgp = memo.shared('bgp', inputs)
  const links = [world.linkNames, world.linkFaults, world.unable]
  const ring = [members?.has(node), isCutOff]
  const forL2 = memo.shared('layer2', [...inputs, candidates, ...links, ...ring])
  return memo.announced(world, [forBgp, candidates && forL2, priorities], (key) => {
    const service = world.services.get(key)
    if (service?.spec.type !== 'LoadBalancer') return undefined
    const slices = world.slices.get(key)
    const known = memo.entries.get(service)
    const priority = priorities?.get(key)?.text
    // Most Services. Nothing is created for them, because garbage would be the largest part of the work.
    if (
      known &&
      known.bgp.slices === slices &&
      known.bgp.shared === forBgp &&
      known.l2?.shared === (candidates && forL2) &&
      known.l2?.priority === priority
    ) {
      return known.announcement
    }
    const bgp = reuseOrDecide(known?.bgp, { slices, shared: forBgp }, () =>
      decideBgp(world, service, pools),
    )
    const l2 =
      candidates &&
      reuseOrDecide(known?.l2, { slices, shared: forL2, priority }, () =>
        decideL2(world, service, pools, candidates, priorities),
      )
    const isSame = known?.bgp.decision === bgp.decision && known.l2?.decision === l2?.decision
    const announcement = isSame
      ? known.announcement
      : announcementOf(key, service, bgp.decision, l2?.decision)
    memo.entries.set(service, { bgp, l2, announcement })
    return announcement
  })
}

/** Undefined for a world that does not come from a snapshot. */
function changedKeys(before: Objects, now: Objects): Set<string> | undefined {
  const [services, slices] = (['services', 'slices'] as const).map((kind) => {
    const [then, after] = [before[kind], now[kind]] as ReadonlyMap<string, unknown>[]
    if (then === after) return new Set<string>()
    const isSorted = then instanceof SortedMap && after instanceof SortedMap
    return isSorted ? after.changedKeys(then) : undefined
  })
  return services && slices && services.union(slices)
}

type Announce = (key: string) => ServiceAnnouncement | undefined

function announceAll(keys: Iterable<string>, announce: Announce): readonly ServiceAnnouncement[] {
  const announced: ServiceAnnouncement[] = []
  for (const key of keys) {
    const announcement = announce(key)
    if (announcement) announced.push(announcement)
  }
  return announced
}

const byKey = (a: { readonly key: string }, b: { readonly key: string }): number =>
  compareText(a.key, b.key)

function withAnnouncements(
  list: readonly ServiceAnnouncement[],
  keys: ReadonlySet<string>,
  announce: Announce,
): readonly ServiceAnnouncement[] {
  const sorted = [...keys].sort(compareText)
  const before = sorted.flatMap((key) => {
    const found = list[placeOf({ key }, list, byKey)]
    return found?.key === key ? [found] : []
  })
  const change = listChange(
    before,
    sorted.flatMap((key) => announce(key) ?? []),
  )
  return change.gone.length + change.fresh.length > 0 ? withChange(list, change, byKey) : list
}

function reuseOrDecide<Decision>(
  known: CachedDecision<Decision> | undefined,
  { slices, shared, priority }: Omit<CachedDecision<Decision>, 'decision'>,
  decide: () => Decision,
): CachedDecision<Decision> {
  const isShared = known?.shared === shared && known.priority === priority
  if (isShared && known.slices === slices) return known
  const decision = decide()
  // Most changes of endpoints do not change the decision.
  const kept = isShared ? keepIdentity(known.decision, decision) : decision
  return { slices, shared, priority, decision: kept }
}

const announcementOf = (
  key: string,
  { status }: Service,
  bgp: BgpDecision,
  l2: L2Decision | undefined,
): ServiceAnnouncement => ({
  key,
  addresses: status.loadBalancer.ingress.map(({ ip, hostname }) => ip ?? hostname ?? ''),
  bgp,
  ...(l2 ? { l2 } : {}),
})
