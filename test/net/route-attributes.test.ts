// Real routers, FRR and BIRD, receive the MED and the AS path that a BGPAdvertisement sets. They have another
// AS number than the node. `test/cases` covers the other kinds of neighbors.

import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { readSamples } from '../../tools/lab/demo.ts'
import { demoTopology } from '../../tools/lab/topology.ts'
import { eventually } from '../support/harness/eventually.ts'
import { worldOfFiles } from '../support/objects/world-of-files.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { Node, planOf } from './support/node.ts'

for (const version of await frrVersions()) {
  test(`FRR and BIRD receive MED and a longer AS path from ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    assertThere(version)
    await using stack = new AsyncDisposableStack()
    const site = stack.use(await openSite(version))
    const demo = demoTopology()
    const topology = { ...demo, nodes: demo.nodes.slice(0, 1) }
    const lab = await site.addLab(topology)
    await lab.writeNodeObjects()
    for (const router of topology.routers) await lab.startRouter(router)
    for (const { file, text } of await readSamples('demo')) {
      const spec = '  med: 50\n  asPathPrepend: 2\n  communities:\n    - from'
      await writeFile(join(lab.objectsDir, file), text.replace('  communities:\n    - from', spec))
    }
    const node = stack.use(await Node.attach(await lab.startNode('n1')))
    await node.apply(planOf(worldOfFiles(lab.objectsDir)))

    const [{ asn } = assert.fail('no node')] = topology.nodes
    const routers = await lab.routers()
    assert.deepEqual(routers.map(({ spec }) => spec.implementation).sort(), ['bird', 'frr'])
    for (const { spec, state } of routers) {
      await eventually(async () => {
        const received = (await state.paths()).map(({ asPath, med }) => ({ asPath, med }))
        assert.ok(received.length > 0, `${spec.implementation} has no route`)
        for (const one of received) assert.deepEqual(one, { asPath: [asn, asn, asn], med: 50 })
      })
    }
  })
}
