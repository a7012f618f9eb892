// Pure. Plans the addresses of every Service, the reason when a Service has none, and the writes for both. Services
// that have addresses keep them if they can. The others follow in the order of their creation. So the same world always
// leads to the same plan, and no address moves without a cause.

import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import type { Problem } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { AddressLoss, AllocationContext } from '../../ipam/address-state.ts'
import {
  type AddressInventory,
  type Allocation,
  addFamily,
  allocate,
  allocateAgain,
  isAllocation,
} from '../../ipam/allocate.ts'
import type { ServiceDecision } from '../../ipam/decision.ts'
import {
  type HolderState,
  type ServiceOutcomes,
  settleHolders,
  type WaitingService,
} from '../../ipam/holders.ts'
import type { LastAddresses } from '../../ipam/last-addresses.ts'
import { claim, findConflict } from '../../ipam/ledger.ts'
import { indexPools, type PoolIndex } from '../../ipam/pool-index.ts'
import { type PoolStatus, poolStatuses } from '../../ipam/pool-status.ts'
import {
  type ServiceCase,
  type ServiceOutcome,
  type StatusWrite,
  settleService,
  textsOfAddresses,
} from '../../ipam/service-case.ts'
import { ServiceTable } from '../../ipam/service-table.ts'
import { type Address, parseAddress } from '../../net/address.ts'

export type { ServiceDecision } from '../../ipam/decision.ts'
export { identityOf } from '../../ipam/decision.ts'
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
  readonly previous?: Pick<ControllerPlan, 'decisions'> | undefined
  readonly memo?: ControllerMemo
  /** The first choice of a Service without an address. */
  readonly last?: LastAddresses
}

/** Keeps results from pass to pass. */
export class ControllerMemo {
  readonly table = new ServiceTable()
  readonly indexOf = memoize(indexPools)
  readonly setOf = memoize((names: readonly string[]) => new Set(names))
}

export function planController(
  world: World,
  { previous, memo = new ControllerMemo(), last }: PreviousPass = {},
): ControllerPlan {
  const { table } = memo
  const index = memo.indexOf(world.config.pools)
  table.update(world.services, allocationContextOf(world, index, memo))
  const inventory: AddressInventory = { index, ledger: table.ledger }
  const outcomes: ServiceOutcomes = new Map()
  const history = { previous: previous?.decisions ?? [], last, now: world.now }
  const waiting = settleHolders(inventory, table, history, outcomes)
  // A Service with one address that needs two goes first. Its address is not claimed yet, so that others can get it
  // when there is no second one.
  const missingSecondFamily = waiting.filter((service) => needsBoth(service))
  const others = waiting.filter((service) => !needsBoth(service))
  for (const half of missingSecondFamily) outcomes.set(half.serviceCase, serve(inventory, half))
  // Return previous addresses first, or a new Service could take them.
  const back = new Set(others.filter((service) => serveAgain(inventory, service, last, outcomes)))
  for (const other of others)
    if (!back.has(other)) outcomes.set(other.serviceCase, serve(inventory, other))
  const { decisions, writes, served } = table.resultOf(outcomes)
  last?.note(decisions, world.now)
  return { decisions, writes, pools: poolStatuses(inventory, served), problems: world.problems }
}

/** `ServiceTable` starts again when a field is another object, so each must stay the same while its content does. */
function allocationContextOf(
  world: World,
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
    rejectedPools: memo.setOf(rejected.map((problem) => problem.name)),
  }
}

const needsBoth = ({ serviceCase, loss }: WaitingService): boolean =>
  !loss && serviceCase.state.kind === 'holder' && serviceCase.state.wants === 'both-families'

/** Gives a Service the addresses that it had last. Returns false when it cannot have them. */
function serveAgain(
  inventory: AddressInventory,
  { serviceCase, kept, loss }: WaitingService,
  last: LastAddresses | undefined,
  outcomes: ServiceOutcomes,
): boolean {
  const before = kept.length > 0 ? [] : (last?.of(serviceCase.request.key) ?? [])
  const addresses = before.flatMap((text) => parseAddress(text) ?? [])
  const answer = allocateAgain(inventory, serviceCase.request, addresses)
  if (answer) outcomes.set(serviceCase, give(inventory, serviceCase, answer, loss))
  return answer !== undefined
}

/** Finds and claims addresses for a Service, or finds the reason why there are none. */
function serve(inventory: AddressInventory, waiting: WaitingService): ServiceOutcome {
  const { serviceCase, kept, loss } = waiting
  if (kept.length > 0) return serveSecond(inventory, serviceCase, kept)
  const answer = needsBoth(waiting)
    ? completed(inventory, serviceCase)
    : allocate(inventory, serviceCase.request)
  if (!isAllocation(answer)) {
    return settleService(serviceCase, {
      addresses: [],
      cause: answer,
      loss: loss ?? halfLost(serviceCase),
    })
  }
  return give(inventory, serviceCase, answer, loss)
}

function give(
  inventory: AddressInventory,
  serviceCase: ServiceCase,
  answer: Allocation,
  loss: AddressLoss | undefined,
): ServiceOutcome {
  claim(inventory.ledger, answer.pool, answer.addresses, serviceCase.request)
  const addresses = textsOfAddresses(answer.addresses)
  return settleService(serviceCase, {
    addresses,
    pool: answer.pool,
    loss,
    cause: whyOnlyOne(inventory, serviceCase, answer),
  })
}

/** The reason why a Service with PreferDualStack got one IP family only. The next pass finds the same reason. */
function whyOnlyOne(
  inventory: AddressInventory,
  { request }: ServiceCase,
  { addresses }: Allocation,
) {
  const wanted = 'because' in request.wanted ? 0 : request.wanted.length
  if (addresses.length === (request.families?.length ?? 1) || wanted > 0) return undefined
  const second = addFamily(inventory, request, addresses[0]!)
  return isAllocation(second) ? undefined : second
}

/** The Service keeps its address, whether or not there is one of the second IP family. */
function serveSecond(
  inventory: AddressInventory,
  serviceCase: ServiceCase,
  kept: readonly Address[],
): ServiceOutcome {
  const answer = addFamily(inventory, serviceCase.request, kept[0]!)
  const { pool } = serviceCase.state as HolderState
  if (!isAllocation(answer))
    return settleService(serviceCase, { addresses: textsOfAddresses(kept), pool, cause: answer })
  const second = answer.addresses.filter((at) => !kept.includes(at))
  claim(inventory.ledger, answer.pool, second, serviceCase.request)
  return settleService(serviceCase, {
    addresses: textsOfAddresses(answer.addresses),
    pool: answer.pool,
  })
}

/** Finds addresses of both IP families. Keeps the present address if its pool has one of the other family. */
function completed(inventory: AddressInventory, serviceCase: ServiceCase) {
  const [held] = (serviceCase.state as HolderState).addresses
  const isFree = held && !findConflict(inventory.ledger, held, serviceCase.request)
  const both = isFree ? addFamily(inventory, serviceCase.request, held) : undefined
  return both && isAllocation(both) ? both : allocate(inventory, serviceCase.request)
}

function halfLost({ state }: ServiceCase): AddressLoss | undefined {
  if (state.kind !== 'holder') return undefined
  const addresses = textsOfAddresses(state.addresses)
  return { because: 'otherFamily', detail: addresses.join(), addresses }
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
