// Opens the demo network with one node and only one of its two routers, so the node has one session that is
// up and one that is down. Tests run FRR's commands there.
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { attachFrr, type LabFrr } from '../../../tools/lab/frr.ts'
import { Lab } from '../../../tools/lab/lab.ts'
import { uniquePrefix } from '../../../tools/lab/netns.ts'
import { demoTopology } from '../../../tools/lab/topology.ts'
import { worldOfFiles } from '../../support/objects/world-of-files.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { Node, planOf } from './node.ts'

export interface DemoPair {
  readonly node: LabFrr
  readonly router: LabFrr
}

/** Everything it opens is closed with the stack. */
export async function openDemoPair(
  { root }: FrrVersion,
  stack: AsyncDisposableStack,
): Promise<DemoPair> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-trouble-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const demo = demoTopology()
  const topology = { ...demo, routers: demo.routers.slice(0, 1), nodes: demo.nodes.slice(0, 1) }
  const lab = stack.use(new Lab({ topology, dir, prefix: uniquePrefix('troub'), frrRoot: root }))
  await lab.buildNetwork()
  await lab.writeNodeObjects()
  const [spec] = topology.routers
  await lab.startRouter(spec!)
  const router = await attachFrr({ netns: lab.net.netns('r1'), dir: join(dir, 'r1'), listen: true })
  const node = stack.use(await Node.attach(await lab.startNode('n1')))
  const world = worldOfFiles(join(ROOT, 'manifests/samples/demo'), lab.objectsDir)
  assert.equal((await node.apply(planOf(world))).kind, 'applied')
  return { node: node.frr, router }
}
