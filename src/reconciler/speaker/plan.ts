// Pure. Everything that a node announces, over BGP and on layer 2. A running speaker plans the two in separate loops, and
// joins them for its reports. Commands and tests plan both at once.
import { worldOfNode } from '../../config/node-world.ts'
import { JoinedAnnouncements } from './announcements.ts'
import type { L2World } from './election/l2-world.ts'
import { type Layer2Decisions, type Layer2Plan, Layer2Planner } from './election/plan-layer2.ts'
import { type BgpPlan, BgpPlanner } from './plan-bgp.ts'

export interface SpeakerPlan extends BgpPlan {
  /** Undefined in a configuration without an L2Advertisement. Then layer 2 is not even started. */
  readonly l2?: Layer2Plan
}

export const planSpeaker = (world: L2World): SpeakerPlan =>
  joinPlans(new BgpPlanner().plan(worldOfNode(world, world.node)), new Layer2Planner().plan(world))

export function joinPlans(
  { problems, ...bgp }: BgpPlan,
  { services, l2 }: Layer2Decisions,
  joined = new JoinedAnnouncements(),
): SpeakerPlan {
  return { ...bgp, services: joined.of(bgp.services, services), ...(l2 ? { l2 } : {}), problems }
}
