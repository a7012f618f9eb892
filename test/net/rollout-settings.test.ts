// Drill: frr. A rollout of the same version brings another setting or another FRR. The new speaker must stay unready while the
// router lacks its route.

import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { raw } from '../support/objects/build.ts'
import {
  advertisementText,
  peerText,
  poolText,
  serviceText,
} from '../support/objects/many-services.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode } from './support/routed-node.ts'

const NEIGHBOR = {
  node: 'n1',
  nodeAddress: '192.0.2.11',
  nodeAsn: 64513,
  address: '192.0.2.1',
  asn: 64512,
}
const version = await imageFrr()

test(`a rollout that takes a route away stops, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  let rejectsPeers = false
  const rejected = { test: (line: string) => rejectsPeers && line.includes('remote-as') }
  await using node = await openRoutedNode(version, [], rejected)
  const inFrr = (name: string) => join(node.frr.configDir, name)
  const shows = (readiness: RegExp, routes: number) =>
    eventually(async () => {
      const text = await node.speaker.page('/readyz')
      assert.match(text, readiness)
      assert.equal(Object.keys(await node.routes()).length, routes)
      return text
    })
  let revision = 0
  async function rollOut(flags: string[], meanwhile?: () => unknown): Promise<void> {
    await node.speaker.kill('SIGTERM')
    await node.frr.stop()
    await eventually(async () => assert.deepEqual(await node.routes(), {}))
    await Promise.all([writeFile(inFrr('frr.conf'), ''), meanwhile?.()])
    await node.frr.startAll()
    node.speaker.setFlags(`--pod-revision=${++revision}`, ...flags)
    await node.speaker.start()
  }
  const setOnRouter = (line: string) =>
    node.router.vtysh('configure terminal', 'router bgp 64512', line)

  const objects = [
    peerText(NEIGHBOR),
    poolText(),
    advertisementText('64513:1'),
    serviceText('web', 'n1'),
  ]
  await node.write('objects.yaml', objects.join('\n---\n'))
  await node.start()
  await shows(/^ok/, 1)
  await eventually(async () => {
    const { served } = JSON.parse(
      await readFile(inFrr('accepted-objects.metallb-system.json'), 'utf8'),
    )
    assert.equal(served.sessions.length, 1)
  })

  rejectsPeers = true
  await rollOut([])
  await shows(/^BGPPeer .*FRR refused.*stops the rollout/, 0)
  rejectsPeers = false
  await rollOut(['--layer2-only'])
  await shows(/^BGPPeer .*--layer2-only.*stops the rollout/, 0)
  await rollOut([], () => setOnRouter('neighbor NODE password other'))
  await shows(/^BGPPeer .*is not up.*stops the rollout/, 0)
  await setOnRouter('no neighbor NODE password')
  await shows(/^ok/, 1)

  await rollOut(['--lb-class=other'])
  const reason = await shows(/^Service \S+web: .*--lb-class.*stops the rollout/, 0)
  const [, label = '', id = ''] = /--overwrite (\S+)=(\w+)/.exec(reason)!
  await node.write('node.yaml', JSON.stringify(raw('Node', 'n1', {}, { labels: { [label]: id } })))
  await shows(/^ok/, 0)
})
