// One session with a real router, with a password, BFD and both IP families, while the node and its objects change. The
// drills have the other cases of each step: last-accepted.test.ts, next-hops.test.ts and hidden-state.test.ts.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { advertisementText, poolText, serviceText } from '../support/objects/many-services.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { dualServiceText, hasBfd, openRoutedNode, type RoutedNode } from './support/routed-node.ts'
import { bgpPeerText } from './support/text-node.ts'

const PROFILE = `---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: { name: fast }
spec: { receiveInterval: 300, transmitInterval: 300 }
`
const SECRET = `apiVersion: v1
kind: Secret
metadata: { name: router, namespace: metallb-system }
type: kubernetes.io/basic-auth
stringData: { password: hush }
`
const POOL = poolText('all', '198.18.0.0/24, "2001:db8:64::/120"')

const peerText = (more: object = {}): string =>
  bgpPeerText('router', '192.0.2.1', {
    bfdProfile: 'fast',
    passwordSecret: { name: 'router' },
    dualStackAddressFamily: true,
    ...more,
  })

// FRR 10.3 keeps the node's old address for BFD (docs/design.md#sessions-that-wait-for-bfd).
const version = await imageFrr()

suite(`one router, with ${version.name}`, { skip: skipOf(version) }, () => {
  const { step, runSteps } = story()
  let node: RoutedNode
  before(async () => {
    node = await openRoutedNode(version, ['password hush', 'bfd profile node'])
    await node.write('objects.yaml', POOL + advertisementText('64513:100') + PROFILE)
    await node.write('secret.yaml', SECRET)
    await node.write('peer.yaml', peerText())
    await node.write('web.yaml', dualServiceText('web'))
    await node.start()
    await leadsTo('192.0.2.11')
    await eventually(() => hasBfd(node))
  })
  after(() => node?.[Symbol.asyncDispose]())

  const leadsTo = (address: string) =>
    eventually(async () => assert.deepEqual(Object.values(await node.routes()), [[address]]))
  const renumber = (from: string, to: string) =>
    node.netns.ip(`address del ${from} dev eth0`, `address add ${to} dev eth0 nodad`)

  step('the node gets another IPv6 address, and the IPv6 routes lead to it', async () => {
    await renumber('2001:db8:2::11/64', '2001:db8:2::111/64')
    await eventually(async () => {
      const [hops = []] = Object.values(await node.routes(6))
      assert.ok(hops.includes('2001:db8:2::111'), `the route leads to ${hops.join()}`)
    })
    await eventually(() => hasBfd(node))
  })

  step('the node gets another IPv4 address, and the session comes back from it', async () => {
    await renumber('192.0.2.11/24', '192.0.2.21/24')
    await leadsTo('192.0.2.21')
    await eventually(() => hasBfd(node))
  })

  step('the running peer gets a source address, and keeps BFD without a repair', async () => {
    const from = (await node.speaker.log()).length
    await node.write('peer.yaml', peerText({ sourceAddress: '192.0.2.21' }))
    await eventually(() => hasBfd(node, '192.0.2.21'))
    assert.doesNotMatch((await node.speaker.log()).slice(from), /lost the BFD session/)
  })

  step('the Secret is deleted and the speaker restarts: session and route stay', async () => {
    const connections = async () => (await node.sessions())['192.0.2.21']!.connectionsEstablished
    const before = await connections()
    await node.write('secret.yaml')
    await node.speaker.kill('SIGTERM')
    await node.speaker.start()
    // The route of a new Service proves that the new speaker has made its first pass.
    await node.write('marker.yaml', serviceText('marker', 'n1'))
    await eventually(async () => assert.equal(Object.keys(await node.routes()).length, 2))
    assert.equal(await connections(), before)
  })

  test('all steps pass, in order', runSteps)
})
