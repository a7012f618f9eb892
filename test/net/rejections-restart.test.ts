// Drill: frr. FRR rejects an edit, and the speaker restarts: the router keeps its routes, and gets those of new Services.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import {
  advertisementText,
  peerText,
  poolText,
  serviceText,
} from '../support/objects/many-services.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode, type RoutedNode } from './support/routed-node.ts'

const NEIGHBOR = {
  node: 'n1',
  nodeAddress: '192.0.2.11',
  nodeAsn: 64513,
  address: '192.0.2.1',
  asn: 64512,
}

const EXTRAS = `apiVersion: v1
kind: ConfigMap
metadata: { name: bgpextras, namespace: metallb-system }
data: { extras: route-map innocent permit 5 }
`

const rawText = (line: string): string => `apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: { name: raw }
spec: { raw: { rawConfig: "router bgp 64513\\n ${line}\\nexit" } }
`

const version = await imageFrr()

suite(`a rejected line and then a restart, with ${version.name}`, { skip: skipOf(version) }, () => {
  const { step, runSteps } = story()
  let node: RoutedNode
  let services = 0
  before(async () => {
    node = await openRoutedNode(version, [], /64513:666/)
    await node.write('peer.yaml', peerText(NEIGHBOR))
    await node.write('pool.yaml', poolText())
    await node.write('advertisement.yaml', advertisementText('64513:1'))
    await node.write('extras.yaml', EXTRAS)
    await node.start()
    await announcesNewService()
  })
  after(() => node?.[Symbol.asyncDispose]())

  async function announcesNewService(): Promise<void> {
    const name = `web-${++services}`
    await node.write(`${name}.yaml`, serviceText(name, 'n1'))
    await eventually(async () => assert.equal(Object.keys(await node.routes()).length, services))
  }

  async function writeRejected(file: string, text: string): Promise<void> {
    const rejection = await node.speaker.tells(/FRR refused/)
    await node.write(file, text)
    await rejection.line()
    await announcesNewService()
    await node.speaker.kill('SIGTERM')
    await node.speaker.start()
    await announcesNewService()
  }

  for (const [name, line] of [
    ['a password', 'neighbor 192.0.2.9 password hush'],
    ['two spaces', 'neighbor 192.0.2.9  description x'],
  ] as const) {
    step(`a rawConfig with ${name} is left out, and bgpextras stays`, async () => {
      await writeRejected('raw.yaml', rawText(line))
      assert.match(await node.frr.vtysh('show running-config'), /route-map innocent/)
      await node.write('raw.yaml')
    })
  }

  step('the routes of an edited advertisement keep their community', async () => {
    await writeRejected('advertisement.yaml', advertisementText('64513:666'))
    const { routes = {} } = await node.router.show<{ routes?: object }>(
      'show bgp ipv4 unicast community 64513:1',
    )
    assert.equal(Object.keys(routes).length, services)
  })

  test('one node keeps its routes through all rejections', runSteps)
})
