// Pure. Plans the addresses of every Service, the reason when a Service has none, and the writes for both. Services
// that have addresses keep them if they can. The others follow, those that name an address first. So the same world always
// leads to the same plan, and no address moves without a cause.

import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import { sharersIn } from '../../api/specs/ip-address-pool.ts'
import type { ReportedConflict, ReportedNetwork } from '../../api/status-kinds.ts'
import type { Config } from '../../config/config.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { Problem } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { AllocationContext } from '../../ipam/address-state.ts'
import { decisionAt, type ServiceDecision } from '../../ipam/decision.ts'
import {
  type ForeignAddress,
  foreignOfNetwork,
  networkAddressesIn,
  type ReportedLan,
} from '../../ipam/foreign-addresses.ts'
import type { RecentGifts } from '../../ipam/gifts.ts'
import type { GracePeriods } from '../../ipam/grace-periods.ts'
import { acceptedSharers, type ServiceOutcomes, settleHolders } from '../../ipam/holders.ts'
import { recordHosts } from '../../ipam/hosts.ts'
import { skipInSearches, usersOf } from '../../ipam/ledger.ts'
import { chooseNetworks } from '../../ipam/network-choice.ts'
import { checkNewAddresses, type TrialEvidence } from '../../ipam/new-addresses.ts'
import { indexPools, type PoolIndex } from '../../ipam/pool-index.ts'
import type { AddressInventory } from '../../ipam/pool-search.ts'
import { type PoolStatus, poolStatuses } from '../../ipam/pool-status.ts'
import { wantedBy } from '../../ipam/request.ts'
import type { RetainedEntry } from '../../ipam/retained-entries.ts'
import { Retention, type RetentionWorld } from '../../ipam/retention.ts'
import { type ServiceCase, type StatusWrite, textsOfAddresses } from '../../ipam/service-case.ts'
import { ServiceTable } from '../../ipam/service-table.ts'
import { serveWaiting } from '../../ipam/serving.ts'
import { SetAside } from '../../ipam/set-aside.ts'

export type { ServiceDecision } from '../../ipam/decision.ts'
export type { PoolStatus } from '../../ipam/pool-status.ts'
export type { StatusWrite } from '../../ipam/service-case.ts'

export interface ControllerPlan {
  /** One decision for each Service that Ferrule serves or served, sorted by key. */
  readonly decisions: readonly ServiceDecision[]
  /** Sorted by key. Only Services whose status has to change. */
  readonly writes: readonly StatusWrite[]
  /** By name of the pool. */
  readonly pools: ReadonlyMap<string, PoolStatus>
  readonly problems: readonly Problem[]
}

/** Results of earlier passes. The plan is right without them, but may take longer. */
export interface PreviousPass {
  /** Shows which Service changed: when two can no longer share an address, that one loses it. */
  readonly previous?:
    | (Pick<ControllerPlan, 'decisions'> & Partial<Pick<ControllerPlan, 'pools'>>)
    | undefined
  readonly memo?: ControllerMemo
  /** Without them, every address in a status counts as an old one. */
  readonly gifts?: RecentGifts
  /** Without it, a Service loses an address at once, so the plan shows the final result. */
  readonly grace?: GracePeriods
  /** Without it, only the addresses in the statuses of the pools are retained. */
  readonly retention?: Retention
  /** Without them, every pool stays in its network, and the gateways and subnets of the nodes are unknown. */
  readonly reports?: NodeReports | undefined
  /** Whether a node answers for the Service on layer 2. */
  readonly isAnswered?: ((key: string) => boolean) | undefined
}

/** The part of a speaker's ConfigurationState that decides about addresses. */
export interface NodeReport extends ReportedLan {
  readonly networks?: readonly ReportedNetwork[] | undefined
  readonly conflicts?:
    | readonly Pick<ReportedConflict, 'address' | 'mac' | 'isSilent' | 'isSpeaker' | 'answersOn'>[]
    | undefined
}

/** By node. */
export type NodeReports = ReadonlyMap<string, NodeReport>

export type ControllerWorld = RetentionWorld &
  Pick<World, 'config' | 'nodes' | 'problems' | 'deletedPools' | 'apiAddresses'>

/** Keeps results from pass to pass. */
export class ControllerMemo {
  readonly table = new ServiceTable()
  readonly indexOf = memoize(indexPools)
  readonly reservedOf = memoize((index: PoolIndex) => new SetAside(index))
  readonly setOf = memoize((names: readonly string[]) => new Set(names))
  readonly apiAddressesOf = memoize((texts: readonly string[]) => new Set(texts))
  readonly asideOf = memoize(
    (index: PoolIndex, retained: readonly RetainedEntry[], ...foreign: ForeignList[]) =>
      new SetAside(index, retained, foreign.flat()),
  )
  readonly ofNetwork = memoize(
    (index: PoolIndex, nodes: World['nodes'], peers: Config['peers'], reports?: NodeReports) =>
      foreignOfNetwork(networkAddressesIn(index, { nodes, peers }, [...(reports?.values() ?? [])])),
  )
  readonly evidenceOf = memoize(evidenceOf)
  #ofMachines: ForeignList = []

  /** The keys of the Services that keep an address which the network needs. */
  get usersOfMachines(): string[] {
    const users = this.#ofMachines.flatMap(({ address }) => usersOf(this.table.ledger, address))
    return [...new Set(users.map(({ key }) => key))].sort()
  }

  /** The same list while its addresses stay. Most changes of a Node or a report concern no address. */
  keepList(ofMachines: ForeignList): ForeignList {
    this.#ofMachines = keepIdentity(this.#ofMachines, ofMachines)
    return this.#ofMachines
  }
}

type ForeignList = readonly ForeignAddress[]

function evidenceOf(
  ofNetwork: ForeignList,
  reports: NodeReports | undefined,
): Omit<TrialEvidence, 'stateOf'> {
  const conflicts = [...(reports?.values() ?? [])].flatMap(({ conflicts = [] }) => conflicts)
  // A node that answers defends its address. It stays silent only for a machine that had the address first.
  const lost = conflicts.filter(({ isSilent, isSpeaker }) => isSilent && !isSpeaker)
  return {
    machines: new Map(lost.map((conflict) => [conflict.address, conflict])),
    ofNetwork: new Map(ofNetwork.map(({ address, cause }) => [address.text, cause])),
  }
}

export function planController(
  world: ControllerWorld,
  {
    previous,
    memo = new ControllerMemo(),
    gifts,
    grace,
    retention = new Retention(),
    reports,
    isAnswered,
  }: PreviousPass = {},
): ControllerPlan {
  const { table } = memo
  const index = memo.indexOf(world.config.pools)
  const context = allocationContextOf(world, index, memo)
  table.update(world.services, context)
  const { deletedPools = new Set() } = world
  const { ledger } = table
  const outcomes: ServiceOutcomes = new Map()
  const storedOf = (pool: string) => sharersIn(world.storedPools.get(`${world.namespace}/${pool}`))
  const isStored = (pool: string, sharer: string) => storedOf(pool).sharers.has(sharer)
  // The write of the last record may be under way.
  const hostsOf = (pool: string) => {
    const last = previous?.pools?.get(pool)
    return last ? (last.hosts ?? []) : storedOf(pool).hosts
  }
  const history = { previous: previous?.decisions ?? [], gifts, isStored, now: world.now }
  retention.follow(world, index, history.previous)
  const ofNetwork = memo.ofNetwork(index, world.nodes, world.config.peers, reports)
  const asideWith = (unsettled: readonly ServiceCase[]) => {
    const retained = retention.entriesWith({ index, ledger }, unsettled, world.now)
    const ofMachines = memo.keepList([...ofNetwork, ...(gifts?.takenIn(index) ?? [])])
    return memo.asideOf(index, retained, table.foreign, ofMachines)
  }
  // Holders of one address settle their dispute next, but a Service in its grace period would lose every one.
  const isLeaving = ({ state, request }: ServiceCase) =>
    state.kind === 'seeker' || decisionAt(history.previous, request.key)?.because === 'gracePeriod'
  const asideNow = () => asideWith(table.unsettled.filter(isLeaving))
  const evidence: TrialEvidence = {
    ...memo.evidenceOf(ofNetwork, reports),
    stateOf: (key, { bgp, l2 }) => {
      if (l2.length > 0 && isAnswered?.(key)) return 'answered'
      // The controller does not follow the routes, so any running speaker may have sent one.
      return bgp.length > 0 && reports?.size ? 'routed' : 'waiting'
    },
  }
  const { now, config } = world
  const recent = { gifts, evidence, pools: config.pools, now, after: now - (grace?.periodMs ?? 0) }
  checkNewAddresses({ table, index, asideNow }, retention.changes, recent)
  const waiting = settleHolders(ledger, table, history, outcomes)
  retention.settle(world, ledger)
  const aside = asideWith(table.unsettled)
  skipInSearches(ledger, aside)
  const inventory: AddressInventory = { ...context, ledger, deletedPools, aside }
  grace?.begin(world, history.previous)
  serveWaiting(inventory, waiting, { ...history, grace }, outcomes)
  const { decisions, writes, served } = table.resultOf(outcomes)
  if (gifts) noteGifts(gifts, { outcomes, aside }, world)
  const pools = poolStatuses(
    inventory,
    served,
    chooseNetworks(world, reports),
    acceptedSharers(ledger, outcomes),
    recordHosts(table, outcomes, { previous: history.previous, hostsOf }),
  )
  return { decisions, writes, pools, problems: world.problems }
}

function noteGifts(
  gifts: RecentGifts,
  { outcomes, aside }: { outcomes: ServiceOutcomes; aside: SetAside },
  { now, config }: ControllerWorld,
): void {
  for (const [{ request }, { decision }] of outcomes) {
    if (decision.fresh.length === 0) continue
    const own = textsOfAddresses(aside.ownOf(request)?.addresses ?? wantedBy(request))
    const chosen = decision.fresh.filter((text) => !own.includes(text))
    gifts.note(decision, chosen, { at: now, pools: config.pools })
  }
}

/** `ServiceTable` starts again when a field is another object, so each must stay the same while its content does. */
function allocationContextOf(
  world: ControllerWorld,
  index: PoolIndex,
  memo: ControllerMemo,
): AllocationContext {
  const rejected = world.problems.filter(
    ({ kind, namespace, name }) =>
      (kind === 'IPAddressPool' || kind === 'AddressPool') &&
      namespace === world.namespace &&
      !index.byName.has(name),
  )
  return {
    lbClass: world.lbClass,
    index,
    reserved: memo.reservedOf(index),
    rejectedPools: memo.setOf(rejected.map((problem) => problem.name)),
    apiAddresses: memo.apiAddressesOf(world.apiAddresses ?? []),
  }
}

export function withAddressesGiven<W extends World>(
  world: W,
  { writes }: Pick<ControllerPlan, 'writes'>,
): W {
  if (writes.length === 0) return world
  const services = new Map(world.services)
  for (const write of writes) {
    const service = services.get(write.key)
    if (service) services.set(write.key, withWrite(service, write))
  }
  return { ...world, services }
}

function withWrite(service: Service, { ingress, annotation }: StatusWrite): Service {
  const { [ALLOCATED_FROM_POOL]: _before, ...others } = service.metadata.annotations
  const annotations =
    annotation === null ? others : { ...others, [ALLOCATED_FROM_POOL]: annotation }
  return {
    ...service,
    metadata: { ...service.metadata, annotations },
    status: {
      ...service.status,
      loadBalancer: { ...service.status.loadBalancer, ingress: [...ingress] },
    },
  }
}
