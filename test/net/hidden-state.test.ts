// Drill: frr. FRR has state that it does not print. These are the known cases; edits.test.ts tries every field.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { hasBfd, openRoutedNode, type RoutedNode } from './support/routed-node.ts'
import { bgpPeerText } from './support/text-node.ts'

const ROUTER = '192.0.2.1'
const PROFILE =
  '{apiVersion: metallb.io/v1beta1, kind: BFDProfile, metadata: {name: fast}, spec: {}}'
const WITH_SOURCE = { bfdProfile: 'fast', sourceAddress: '192.0.2.11' }

const extrasText = (line: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'bgpextras', namespace: 'metallb-system' },
    data: { extras: `router bgp 64513\n ${line}\n` },
  })

for (const version of await frrVersions()) {
  async function start(session: readonly string[], spec: object): Promise<RoutedNode> {
    await using stack = new AsyncDisposableStack()
    const node = stack.use(await openRoutedNode(version, session))
    await node.write('profile.yaml', PROFILE)
    await node.write('peer.yaml', bgpPeerText('router', ROUTER, spec))
    node.speaker.setFlags('--grace-period-ms', '0')
    await node.speaker.start()
    stack.move()
    return node
  }

  suite(`state that FRR does not print, with ${version.name}`, { skip: skipOf(version) }, () => {
    test('a running peer gets a source address, and keeps BFD without a repair', async () => {
      await using node = await start(['bfd'], { bfdProfile: 'fast' })
      await eventually(() => hasBfd(node))
      await node.write('peer.yaml', bgpPeerText('router', ROUTER, WITH_SOURCE))
      await eventually(() => hasBfd(node, '192.0.2.11'))
      assert.doesNotMatch(await node.speaker.log(), /lost the BFD session/)
    })

    test('BFD comes back after a person has added the source address', async () => {
      await using node = await start(['bfd'], { bfdProfile: 'fast' })
      await eventually(() => hasBfd(node))
      await node.speaker.kill('SIGTERM')
      const line = `neighbor ${ROUTER} update-source 192.0.2.11`
      await node.frr.vtysh('configure terminal', 'router bgp 64513', line)
      await node.write('peer.yaml', bgpPeerText('router', ROUTER, WITH_SOURCE))
      await node.speaker.start()
      await eventually(() => hasBfd(node, '192.0.2.11'))
    })

    test('a field takes effect when the raw text in its way has gone', async () => {
      await using node = await start([], {})
      const running = () => node.frr.vtysh('show running-config')
      await node.write('extras.yaml', extrasText(`neighbor ${ROUTER} ttl-security hops 1`))
      await eventually(async () => assert.match(await running(), /ttl-security/))
      const answer = await node.speaker.tells(/config reloaded|FRR refused/)
      await node.write('peer.yaml', bgpPeerText('router', ROUTER, { ebgpMultiHop: true }))
      await answer.line()
      await node.write('extras.yaml')
      await eventually(async () => assert.match(await running(), /ebgp-multihop/))
    })

    test('an edit that comes with rejected raw text takes effect, and keeps BFD', async () => {
      await using node = await start(['bfd'], { bfdProfile: 'fast' })
      await eventually(() => hasBfd(node))
      const extras = extrasText(`neighbor ${ROUTER} local-as 64513`)
      await node.write('peer.yaml', `${bgpPeerText('router', ROUTER, WITH_SOURCE)}---\n${extras}`)
      await eventually(() => hasBfd(node, '192.0.2.11'))
      const log = await node.speaker.log()
      assert.match(log, /FRR refused.*local-as/)
      assert.doesNotMatch(log, /lost the BFD session/)
    })

    test('a removed peer leaves no route-map in bgpd', async () => {
      await using node = await start([], {})
      const maps = () => node.frr.vtysh('show route-map')
      await eventually(async () => assert.match(await maps(), /192\.0\.2\.1-out/))
      await node.write('peer.yaml')
      await eventually(async () => assert.doesNotMatch(await maps(), /192\.0\.2\.1/))
    })
  })
}
