// Pure. Gives addresses to the Services that wait for them: first to those that keep or name one, then to those that have one
// of their own, then to all others.
import { hasFamily } from '../config/node-network.ts'
import { parseAddress, withoutAddresses } from '../net/address.ts'
import { type Allocation, addMissing, allocate, allocateAgain, isAllocation } from './allocate.ts'
import { decisionAt } from './decision.ts'
import type { GracePeriods } from './grace-periods.ts'
import type { ClaimHistory, HolderState, ServiceOutcomes, WaitingService } from './holders.ts'
import { claim } from './ledger.ts'
import type { AddressInventory } from './pool-search.ts'
import { statusAddresses, wantedBy } from './request.ts'
import {
  type ServiceCase,
  type ServiceOutcome,
  settleService,
  textsOfAddresses,
} from './service-case.ts'
import { serveInBestOrder } from './serving-order.ts'

/** Each step takes the Services that the steps before it have left, the oldest first. */
export function serveWaiting(
  inventory: AddressInventory,
  waiting: readonly WaitingService[],
  { previous, grace }: ClaimHistory & { readonly grace: GracePeriods | undefined },
  outcomes: ServiceOutcomes,
): void {
  let left = waiting
  const step = (outcomeOf: (service: WaitingService) => ServiceOutcome | false | undefined) => {
    left = left.filter((service) => {
      const outcome = outcomeOf(service)
      if (outcome) outcomes.set(service.serviceCase, outcome)
      return !outcome
    })
  }
  const decidedFor = ({ serviceCase }: WaitingService) =>
    decisionAt(previous, serviceCase.request.key)
  const again = (service: WaitingService) => {
    const { fresh = [], addresses = [] } = decidedFor(service) ?? {}
    return fresh.length > 0 && serveAgain(inventory, service, addresses)
  }
  const namesItsLast = (service: WaitingService) => {
    const { request } = service.serviceCase
    return wantedBy(request).some(
      (at) =>
        decidedFor(service)?.addresses.includes(at.text) || inventory.aside.hasLost(request, at),
    )
  }
  const namesAny = ({ serviceCase }: WaitingService) => wantedBy(serviceCase.request).length > 0
  const named = (service: WaitingService) => namesAny(service) && serveIfAble(inventory, service)
  const hasOwn = ({ serviceCase }: WaitingService) => inventory.aside.ownOf(serviceCase.request)

  step((service) => grace?.keep(inventory, service))
  // The write of the last plan may have arrived already.
  step(again)
  // Of two Services that name one address, the one that had it last gets it.
  step((service) => namesItsLast(service) && named(service))
  step(named)
  step((service) => !namesAny(service) && moveForBoth(inventory, service, grace))
  // Services get their own addresses first, or a new Service could take them from a full pool, or take their ports.
  step((service) => hasOwn(service) && serveIfAble(inventory, service))
  const takingAny = left.filter((service) => !namesAny(service))
  const served = serveInBestOrder(inventory, takingAny, (service) => serve(inventory, service))
  const isUnchanged = (service: WaitingService) =>
    service.kept.length > 0 &&
    served.get(service)?.decision.addresses.length === service.kept.length
  // The reason against a named or a further address comes last, so that the next pass finds the same one.
  step((service) => !isUnchanged(service) && served.get(service))
  step((service) => serve(inventory, service))
}

/** Gives a Service the addresses of the last plan. Undefined when it cannot have them. */
function serveAgain(
  inventory: AddressInventory,
  waiting: WaitingService,
  before: readonly string[],
): ServiceOutcome | undefined {
  const { serviceCase, kept } = waiting
  const addresses = before.flatMap((text) => parseAddress(text) ?? [])
  const answer = allocateAgain(inventory, serviceCase.request, addresses, kept)
  return answer && give(inventory, waiting, answer)
}

/** Undefined when the Service cannot have what it asks for. */
function serveIfAble(
  inventory: AddressInventory,
  waiting: WaitingService,
): ServiceOutcome | undefined {
  const answer = allocate(inventory, waiting.serviceCase.request, waiting.kept)
  return isAllocation(answer) ? give(inventory, waiting, answer) : undefined
}

/** Finds and claims addresses for a Service, or finds the reason why it gets no more than it has. */
function serve(inventory: AddressInventory, waiting: WaitingService): ServiceOutcome {
  const { serviceCase, kept, loss } = waiting
  const answer = allocate(inventory, serviceCase.request, kept)
  if (isAllocation(answer)) return give(inventory, waiting, answer)
  const pool = kept.length > 0 ? (serviceCase.state as HolderState).pool : undefined
  return settleService(serviceCase, {
    addresses: textsOfAddresses(kept),
    pool,
    cause: answer,
    loss,
  })
}

function give(
  inventory: AddressInventory,
  { serviceCase, kept, loss }: WaitingService,
  answer: Allocation,
): ServiceOutcome {
  const { pool, addresses, passedOver } = answer
  claim(inventory.ledger, pool, withoutAddresses(addresses, kept), serviceCase.request)
  const cause = whyOnlyOne(inventory, serviceCase, answer)
  const texts = textsOfAddresses(addresses)
  return settleService(serviceCase, { addresses: texts, pool, loss, cause, passedOver })
}

/** The reason why a Service with PreferDualStack got one IP family only. The next pass finds the same reason. */
function whyOnlyOne(
  inventory: AddressInventory,
  { request }: ServiceCase,
  { addresses }: Allocation,
) {
  if (addresses.length === (request.families?.length ?? 1) * request.count) return undefined
  const second = addMissing(inventory, request, addresses)
  return isAllocation(second) ? undefined : second
}

/** A Service that requires both IP families leaves a pool of one family, but only for a pool that gives it both. */
function moveForBoth(
  inventory: AddressInventory,
  { serviceCase, kept }: WaitingService,
  grace: GracePeriods | undefined,
): ServiceOutcome | undefined {
  const { service, request, state } = serviceCase
  const pool = kept[0] && inventory.index.byName.get((state as HolderState).pool ?? '')
  if (!pool || request.policy === 'PreferDualStack') return undefined
  if (request.families?.every((family) => hasFamily(pool, family))) return undefined
  const answer = allocate(inventory, request)
  if (!isAllocation(answer)) return undefined
  const addresses = statusAddresses(service)
  const loss = { because: 'needsBothFamilies', detail: addresses.join(', '), addresses } as const
  return (
    grace?.keep(inventory, { serviceCase, kept, loss }) ??
    give(inventory, { serviceCase, kept: [], loss }, answer)
  )
}
