// The node's own address changes while a session with BFD stands. The router knows both addresses.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { poolText, serviceText } from '../support/objects/many-services.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode } from './support/routed-node.ts'

const OBJECTS = `${poolText()}---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all }
spec: {}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: { name: fast }
spec: { receiveInterval: 300, transmitInterval: 300 }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router }
spec:
  myASN: 64513
  peerASN: 64512
  peerAddress: 192.0.2.1
  connectTime: 1s
  bfdProfile: fast
`

// FRR 10.3 keeps the old address for BFD (docs/design.md#sessions-that-wait-for-bfd).
const version = await imageFrr()

test(`the session comes back from the new address, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  await using node = await openRoutedNode(version, ['bfd profile node'])
  const leadsTo = async (address: string) =>
    assert.deepEqual(Object.values(await node.routes()), [[address]])
  await node.write('objects.yaml', OBJECTS)
  await node.write('web.yaml', serviceText('web', 'n1'))
  await node.start()
  await eventually(() => leadsTo('192.0.2.11'))
  const bfd = () => node.frr.show<{ status: string }[]>('show bfd peers')
  await eventually(async () => assert.equal((await bfd())[0]?.status, 'up'))
  const change = (verb: string, address: string) => `address ${verb} ${address}/24 dev eth0`
  await node.netns.ip(change('del', '192.0.2.11'), change('add', '192.0.2.21'))
  await eventually(() => leadsTo('192.0.2.21'))
})
