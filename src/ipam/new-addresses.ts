// Pure. Checks the addresses that Services got a moment ago against those that are set aside. Helm writes a Service before the
// pool with its reservation, a restore writes statuses that no plan gave, and the speakers find the machines of the LAN only
// later. An older address never moves for these reasons.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { ReportedConflict } from '../api/status-kinds.ts'
import type { Pool } from '../config/config.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import type { AddressLoss } from './address-state.ts'
import { identityOf } from './decision.ts'
import type { AddressTrial, GivenAddresses, RecentGifts, TrialState } from './gifts.ts'
import { type AddressLedger, skipInSearches } from './ledger.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'
import { findAvailable } from './pool-search.ts'
import type { AddressCause } from './reasons.ts'
import { heldAddresses, ofFamily, wantedBy } from './request.ts'
import { type ServiceCase, textsOfAddresses } from './service-case.ts'
import type { ServiceTable } from './service-table.ts'
import { isOpenTo, type SetAside } from './set-aside.ts'
import type { StatusChanges } from './status-changes.ts'

type Machine = Pick<ReportedConflict, 'mac' | 'answersOn'>

/** The controller has learned these facts about the addresses that are on trial. */
export interface TrialEvidence {
  /** By address: a machine to which a node leaves it. */
  readonly machines: ReadonlyMap<string, Machine>
  /** The addresses of nodes, routers and subnets, by address. */
  readonly ofNetwork: ReadonlyMap<string, AddressCause | undefined>
  /** The Service has an address of this pool. */
  stateOf(key: string, pool: Pool): TrialState
}

interface RecentAddresses {
  readonly gifts: RecentGifts | undefined
  readonly evidence: TrialEvidence
  /** The present pools. */
  readonly pools: readonly Pool[]
  readonly now: number
  /** An address that the controller gave after this time is new. */
  readonly after: number
}

interface Inventory {
  readonly index: PoolIndex
  readonly aside: SetAside
}

interface TableInventory {
  readonly table: ServiceTable
  readonly index: PoolIndex
  /** Costs time, and most passes have nothing to check. */
  readonly asideNow: () => SetAside
}

/** Takes the addresses away that have to yield. */
export function checkNewAddresses(
  inventory: TableInventory,
  changes: StatusChanges,
  recent: RecentAddresses,
): void {
  const { table, index, asideNow } = inventory
  const { doubts, yields } = changes
  const { gifts, pools, after } = recent
  let aside: SetAside | undefined
  for (const key of new Set([...doubts.keys(), ...(gifts?.servedWithOther(pools) ?? [])])) {
    const serviceCase = table.caseOf(key)
    const given = gifts?.givenAfter(key, after)
    const appeared = doubts.get(key)?.addresses ?? []
    if (!serviceCase || serviceCase.state.kind === 'ignored' || yields.has(key)) continue
    if (!given && appeared.length === 0) continue
    aside ??= asideNow()
    const loss = decideYield({ index, aside }, serviceCase, { appeared, given })
    if (loss) yields.set(key, loss)
  }
  if (gifts) endFailedTrials(inventory, changes, { ...recent, gifts })
  table.takeAway(yields)
}

/** A Service leaves an address that the controller chose, if the address turns out to be another's before the Service answers. */
function endFailedTrials(
  { table, index, asideNow }: TableInventory,
  changes: StatusChanges,
  { gifts, evidence, now }: RecentAddresses & { readonly gifts: RecentGifts },
): void {
  gifts.follow(now, (key, { identity }) => {
    const { service, request } = table.caseOf(key) ?? {}
    // A Service that names its address now has chosen it itself.
    if (!service || identityOf(service) !== identity || wantedBy(request!).length > 0) return 'gone'
    const pool = index.byName.get(service.metadata.annotations[ALLOCATED_FROM_POOL] ?? '')
    return pool ? evidence.stateOf(key, pool) : 'waiting'
  })
  const { machines, ofNetwork } = evidence
  const isDisputed = (text: string) => machines.has(text) || ofNetwork.has(text)
  for (const [key, trial] of gifts.trials) {
    if (!trial.addresses.some(isDisputed) || changes.yields.has(key)) continue
    const serviceCase = table.caseOf(key)!
    const inventory = { index, ledger: table.ledger, aside: asideNow() }
    const causes = heldAddresses(serviceCase.service)
      .filter(({ text }) => trial.addresses.includes(text))
      .flatMap((address) => {
        const machine = machines.get(address.text)
        const cause =
          ofNetwork.get(address.text) ??
          (machine &&
            leaveToMachine(inventory, { serviceCase, trial, address, machine }, { gifts, now }))
        return cause ? { ...cause, address } : []
      })
    if (!causes[0]) continue
    const addresses = causes.map(({ address }) => address.text)
    changes.yields.set(key, { ...causes[0], addresses })
    changes.disown(key, addresses)
  }
}

interface FailedTrial {
  readonly serviceCase: ServiceCase
  readonly trial: AddressTrial
  readonly address: Address
  readonly machine: Machine
}

/** Undefined if the Service keeps the address. That is better than none, because the machine may leave. */
function leaveToMachine(
  inventory: Inventory & { readonly ledger: AddressLedger },
  { serviceCase: { service, request }, trial, address, machine: { mac, answersOn } }: FailedTrial,
  { gifts, now }: { readonly gifts: RecentGifts; readonly now: number },
): AddressCause | undefined {
  const { index, ledger, aside } = inventory
  // The Service was first, unless it has answered only on other interfaces, or for its other addresses.
  if (trial.hasAnswered && !answersOn && heldAddresses(service).length === 1) return undefined
  const pool = poolHolding(index, address)
  if (!pool || !isOpenTo(pool, request) || aside.reserves(address, request)) return undefined
  skipInSearches(ledger, aside)
  const others = findAvailable(inventory, pool, address.family, request)
  if (withoutAddresses(others, [address]).length === 0) return undefined
  if (!gifts.leaveToMachine(trial, address, mac, now)) return undefined
  return { because: 'addressOfMachine', detail: `${address.text} at ${mac}` }
}

interface NewAddresses {
  /** They appeared in the status, and the last plan did not give them. */
  readonly appeared: readonly string[]
  /** The last gift to the Service, if it lies within the grace period. */
  readonly given: GivenAddresses | undefined
}

/** The new addresses that the Service has to give up. */
function decideYield(
  { index, aside }: Inventory,
  serviceCase: ServiceCase,
  { appeared, given }: NewAddresses,
): AddressLoss | undefined {
  const { service, request, state } = serviceCase
  // The annotation confirms the addresses that the controller has checked. Each other one is a request, like the first.
  if (request.statusWriter && state.kind === 'holder' && appeared.length > 0)
    return { because: 'otherAddressWanted', detail: appeared.join(', '), addresses: appeared }
  const held = heldAddresses(service)
  const isNew = ({ text }: Address) => appeared.includes(text) || given?.fresh.includes(text)
  const causes = held.filter(isNew).flatMap((address) => {
    const cause = aside.whyNot(address, request)
    // The plan that gave an address has checked its retention. A later entry is that of a Service which shared it.
    const counts = appeared.includes(address.text) || cause?.because === 'addressReserved'
    // A restored Service has had the address beside the node or the ClusterIP before, and its clients know it.
    return cause && counts && cause.because !== 'addressOfNetwork' ? { ...cause, address } : []
  })
  if (causes[0]) return { ...causes[0], addresses: causes.map(({ address }) => address.text) }
  if (!given || !held.every(isNew)) return undefined
  return yieldToOwn({ index, aside }, serviceCase, given.pools)
}

/** The Service has an address of its own now: by a reservation, or because its pool has returned. */
function yieldToOwn(
  { index, aside }: Inventory,
  { service, request }: ServiceCase,
  poolsBefore: readonly Pool[],
): AddressLoss | undefined {
  const own = aside.ownOf(request)
  if (!own || 'because' in request.wanted || !isOpenTo(own.pool, request)) return undefined
  const { pool, reserved } = own
  if (reserved.length === 0 && poolsBefore.some(({ name }) => name === pool.name)) return undefined
  const others = withoutAddresses(heldAddresses(service), own.addresses)
  // It has an address of another of its reservations, for example in a pool that is disabled now.
  if (others.some((at) => aside.reserves(at, request))) return undefined
  const wrong = others.filter(
    (at) => poolHolding(index, at) !== pool || ofFamily(reserved, at.family).length > 0,
  )
  if (wrong.length === 0) return undefined
  const detail = `${someNames(textsOfAddresses(own.addresses))}, which pool "${pool.name}" keeps for it`
  return { because: 'otherAddressWanted', detail, addresses: textsOfAddresses(wrong) }
}
