// Pure. Serves the Services that take any address, the oldest first. If that leaves one without an address, tries
// another order: the Service with the fewest pools to choose from goes first.
import type { Pool } from '../config/config.ts'
import { hasFamily } from '../config/node-network.ts'
import type { WaitingService } from './holders.ts'
import { undoClaims } from './ledger.ts'
import { whyPoolRejects } from './pool-index.ts'
import type { AddressInventory } from './pool-search.ts'
import type { ServiceOutcome } from './service-case.ts'

/** `serve` claims what it gives. The other order counts only if it serves more Services, and all those of the first. */
export function serveInBestOrder(
  inventory: AddressInventory,
  byAge: readonly WaitingService[],
  serve: (waiting: WaitingService) => ServiceOutcome,
): Map<WaitingService, ServiceOutcome> {
  const claims = inventory.ledger.recent.length
  const attempt = (order: readonly WaitingService[]) => {
    undoClaims(inventory.ledger, claims)
    const outcomes = new Map(order.map((waiting) => [waiting, serve(waiting)]))
    const served = order.filter((waiting) => outcomes.get(waiting)!.decision.addresses.length > 0)
    return { outcomes, served: new Set(served) }
  }
  const first = attempt(byAge)
  const hasGiven = inventory.ledger.recent.length > claims
  if (!hasGiven || first.served.size === byAge.length) return first.outcomes
  const byChoice = byAge
    .map((waiting) => ({ waiting, choice: choiceOf(inventory, waiting) }))
    .sort((a, b) => a.choice - b.choice)
    .map(({ waiting }) => waiting)
  if (byChoice.every((waiting, at) => waiting === byAge[at])) return first.outcomes
  const { outcomes, served } = attempt(byChoice)
  const isBetter = served.size > first.served.size && served.isSupersetOf(first.served)
  return isBetter ? outcomes : attempt(byAge).outcomes
}

/** The number of pools that could serve the Service. With PreferDualStack, each IP family of a pool is a choice. */
function choiceOf({ index }: AddressInventory, { serviceCase, kept }: WaitingService): number {
  // It only seeks more addresses.
  if (kept.length > 0) return Number.MAX_SAFE_INTEGER
  const { request } = serviceCase
  const { families = [], policy } = request
  const choicesIn = (pool: Pool | undefined) => {
    if (!pool || whyPoolRejects(pool, request)) return 0
    const { length } = families.filter((family) => hasFamily(pool, family))
    return policy === 'PreferDualStack' ? length : Number(length === families.length)
  }
  const pools = request.pool === '' ? index.automatic : [index.byName.get(request.pool)]
  return pools.reduce((sum, pool) => sum + choicesIn(pool), 0)
}
