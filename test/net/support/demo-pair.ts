// Opens the demo network with one node and only one of its two routers, so the node has one session that is
// up and one that is down. Tests run FRR's commands there.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { attachFrr, type LabFrr } from '../../../tools/lab/frr.ts'
import { demoTopology } from '../../../tools/lab/topology.ts'
import { worldOfFiles } from '../../support/objects/world-of-files.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { openSite } from '../../support/site/site.ts'
import { Node, planOf } from './node.ts'

export interface DemoPair {
  readonly node: LabFrr
  readonly router: LabFrr
}

/** Everything it opens is closed with the stack. */
export async function openDemoPair(
  version: FrrVersion,
  stack: AsyncDisposableStack,
): Promise<DemoPair> {
  const site = stack.use(await openSite(version))
  const demo = demoTopology()
  const topology = { ...demo, routers: demo.routers.slice(0, 1), nodes: demo.nodes.slice(0, 1) }
  const lab = await site.addLab(topology)
  await lab.writeNodeObjects()
  const [spec] = topology.routers
  await lab.startRouter(spec!)
  const router = await attachFrr({
    netns: lab.net.netns('r1'),
    dir: site.folder.path('r1'),
    listen: true,
  })
  const node = stack.use(await Node.attach(await lab.startNode('n1')))
  const world = worldOfFiles(join(ROOT, 'manifests/samples/demo'), lab.objectsDir)
  assert.equal((await node.apply(planOf(world))).kind, 'applied')
  return { node: node.frr, router }
}
