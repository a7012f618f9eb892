// Pure. Warnings before a write of a pool: the Services that would lose an address, and how to move addresses from one
// pool to another. The webhook sees one write at a time, so it cannot accept the new pool before the old one has shrunk.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Problem } from '../config/problem.ts'
import type { Resolution } from '../config/resolve.ts'
import { countedNoun, someNames } from '../program/words.ts'
import { type ControllerWorld, planController } from '../reconciler/controller/plan.ts'

const TO_MOVE =
  'to move addresses to this pool, remove them from their present pool first, in the same apply: Services keep them for the grace period only'

export function adviceOnOverlap(problems: readonly Problem[]): string[] {
  const isWithOtherPool = ({ code, message }: Problem) =>
    code === 'overlap' && !message.includes('of the same pool')
  return problems.some(isWithOtherPool) ? [TO_MOVE] : []
}

/** Plans the Services of the pool with the configuration `after` the write. Other Services cannot take their addresses. */
export function warningsOnLosses(
  pool: string,
  world: ControllerWorld,
  { config, problems }: Resolution,
): string[] {
  const users = world.services
    .entries()
    .filter(([, { metadata }]) => metadata.annotations[ALLOCATED_FROM_POOL] === pool)
  const { decisions } = planController({ ...world, config, problems, services: new Map(users) })
  const losers = decisions.flatMap(({ key, lost }) => (lost ? key : []))
  if (losers.length === 0) return []
  // The names come last, because the API server cuts a long warning.
  const many = countedNoun(losers.length, 'Service')
  return [`${many} would lose an address after the grace period: ${someNames(losers)}`]
}
