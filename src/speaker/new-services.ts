// Pure. Tells the creation of Services from all other changes. No traffic depends on a new Service yet, so in a burst many
// may share one change of FRR. Every other change may have to withdraw a route, and never waits.
import { changedKeys } from '../config/incremental/sorted-map.ts'
import type { World } from '../config/world.ts'

type Objects = Pick<World, 'config' | 'nodes' | 'services' | 'slices'>

/** A Service counts as new until it has its address. */
export function hasOnlyNewServices(before: Objects, now: Objects): boolean {
  if (before.config !== now.config || before.nodes !== now.nodes) return false
  const keys = changedKeys(before.services, now.services).union(
    changedKeys(before.slices, now.slices),
  )
  const isNew = (key: string) => !before.services.get(key)?.status.loadBalancer.ingress.length
  return keys.size > 0 && keys.values().every(isNew)
}
