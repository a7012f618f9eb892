// The decision of one node about one Service of a world, made by a new planner.
import type { Service } from '../../../src/api/core.ts'
import { serviceKey } from '../../../src/config/world.ts'
import { decideL2 } from '../../../src/reconciler/speaker/election/announce-l2.ts'
import type { L2World } from '../../../src/reconciler/speaker/election/l2-world.ts'
import { Layer2Planner } from '../../../src/reconciler/speaker/election/plan-layer2.ts'

/** Also decides where a plan would not: in a configuration without layer 2, or about a Service of another type. */
export function l2DecisionOf(world: L2World, service: Service, planner = new Layer2Planner()) {
  const key = serviceKey(service)
  const planned = planner.plan(world).services.find((row) => row.key === key)?.l2
  const slices = world.slices.get(key) ?? []
  return planned ?? decideL2(planner.contextOf(world), { key, service, slices })
}
