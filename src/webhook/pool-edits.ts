// Pure. Warnings before a write of a pool: the Services that would lose an address, and how to move addresses from one
// pool to another. The webhook sees one write at a time, so it cannot accept the new pool before the old one has shrunk.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import type { Problem } from '../config/problem.ts'
import type { Resolution } from '../config/resolve.ts'
import { countedNoun, someNames } from '../program/words.ts'
import {
  type ControllerWorld,
  planController,
  type ServiceDecision,
} from '../reconciler/controller/plan.ts'

const TO_MOVE =
  'to move addresses to this pool, remove them from their present pool first, in the same apply: Services keep them for the grace period only'

const AGAINST_RESERVATION =
  'would keep an address against a reservation, unless the address is younger than the grace period'

export function adviceOnOverlap(problems: readonly Problem[]): string[] {
  const isWithOtherPool = ({ code, message }: Problem) =>
    code === 'overlap' && !message.includes('of the same pool')
  return problems.some(isWithOtherPool) ? [TO_MOVE] : []
}

/**
 * Plans the Services of the pool, and of the namespaces in its reservations, with the configuration `after` the write. Other
 * Services cannot take their addresses.
 */
export function warningsOnLosses(
  pool: string,
  world: ControllerWorld,
  { config, problems }: Resolution,
): string[] {
  const { reservations = [] } = config.pools.find(({ name }) => name === pool) ?? {}
  const namespaces = new Set<string | undefined>(reservations.map(({ namespace }) => namespace))
  const isOfPool = (service: Service) => service.metadata.annotations[ALLOCATED_FROM_POOL] === pool
  const concerned = world.services
    .entries()
    .filter(([, service]) => isOfPool(service) || namespaces.has(service.metadata.namespace))
  const services = new Map(concerned)
  const { decisions } = planController({ ...world, config, problems, services })
  const warning = (text: string, some: readonly ServiceDecision[]) => {
    // The names come last, because the API server cuts a long warning.
    const names = someNames(some.map(({ key }) => key))
    return some.length === 0 ? [] : [`${countedNoun(some.length, 'Service')} ${text}: ${names}`]
  }
  const losers = decisions.filter(({ key, lost }) => lost && isOfPool(services.get(key)!))
  return [
    ...warning('would lose an address after the grace period', losers),
    ...warning(
      AGAINST_RESERVATION,
      decisions.filter(({ mismatch }) => mismatch),
    ),
  ]
}
