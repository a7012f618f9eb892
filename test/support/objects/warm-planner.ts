// Plans as a running speaker does, which keeps its caches from pass to pass.
import { worldOfNode } from '../../../src/config/node-world.ts'
import { JoinedAnnouncements } from '../../../src/reconciler/speaker/announcements.ts'
import type { L2World } from '../../../src/reconciler/speaker/election/l2-world.ts'
import { Layer2Planner } from '../../../src/reconciler/speaker/election/plan-layer2.ts'
import { joinPlans } from '../../../src/reconciler/speaker/plan.ts'
import { BgpPlanner } from '../../../src/reconciler/speaker/plan-bgp.ts'

/** The two loops of a speaker may have different worlds. */
export function warmPlanner() {
  const [bgp, layer2, joined] = [new BgpPlanner(), new Layer2Planner(), new JoinedAnnouncements()]
  return (ofBgp: L2World, ofLayer2 = ofBgp) =>
    joinPlans(bgp.plan(worldOfNode(ofBgp, ofBgp.node)), layer2.plan(ofLayer2), joined)
}
