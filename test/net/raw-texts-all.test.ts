// Drill: frr. Long. Raw text has the effect that FRR gives it in a file, or the speaker rejects it and nothing changes:
// for each text of fixtures/raw-texts.yaml, and while processes restart and other objects change.
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { addEditRemove, onOwnNode, RAW_TEXTS, sharedNode } from './support/raw-texts.ts'
import { assertSameState, bgpPeerText, peersText } from './support/text-node.ts'

/** For three daemons, in forms that FRR does not print, and with a line that replaces one of Ferrule's. */
const MIXED = `ip route 10.20.0.0 255.255.0.0 192.0.2.1
ip prefix-list mine permit 10.1.0.0/16
route-map 192.0.2.1-in permit 20
bfd
 profile slow
router bgp
 neigh 192.0.2.2 timers 5 15
 neigh 192.0.2.9 remote-as 64600
`
const FOR_THIRD = 'router bgp 64513\n neighbor 192.0.2.3 passive\n'
const THIRD_IS_MISSING = { rejected: { rawConfig: 'neighbor 192.0.2.3 passive' } }

for (const version of await frrVersions()) {
  suite(`raw text with ${version.name}`, { skip: skipOf(version) }, () => {
    const onNode = sharedNode(version)

    // bgpd 10.7.1 crashes when its router comes back after a text with `import vrf`, and no watchfrr runs here.
    test('myASN changes under a text that names it', () =>
      onOwnNode(version, async (node, plain) => {
        const text = 'router bgp 64513\n bgp always-compare-med\n'
        await node.setText('bgpextras', text)
        const before = await node.settles({ inForce: [text] })
        await node.write('peers.yaml', peersText(64514))
        const rejected = { bgpextras: 'router bgp 64513' }
        const { running } = await node.settles({ rejected }, { isRouted: false })
        assert.ok(running.includes('router bgp 64514'))
        await node.write('peers.yaml', peersText())
        assertSameState(await node.settles({ inForce: [text] }), before)
        await node.setText('bgpextras')
        assertSameState(await node.settles({}), plain)
      }))

    for (const raw of RAW_TEXTS) test(raw.name, () => onNode(addEditRemove(raw)))

    test('a new speaker changes nothing, and can remove the text', () =>
      onNode(async (node, plain) => {
        const sessions = await node.sessions()
        await node.setText('bgpextras', MIXED)
        const before = await node.settles({ inForce: [MIXED] })
        await node.restartSpeaker()
        assertSameState(await node.settles({ inForce: [MIXED] }), before)
        await node.setText('bgpextras')
        assertSameState(await node.settles({}), plain)
        assert.equal(await node.sessions(), sessions)
      }))

    test('a new speaker removes a text that was deleted meanwhile', () =>
      onNode(async (node, plain) => {
        const sessions = await node.sessions()
        await node.setText('rawConfig', MIXED)
        await node.settles({ inForce: [MIXED] })
        await node.restartSpeaker(() => node.routed.write('rawConfig.yaml'))
        assertSameState(await node.settles({}), plain)
        assert.equal(await node.sessions(), sessions)
      }))

    test('a text runs exactly while the BGPPeer that it names exists', () =>
      onNode(async (node, plain) => {
        const sessions = await node.sessions()
        await node.setText('rawConfig', FOR_THIRD)
        assertSameState(await node.settles(THIRD_IS_MISSING), plain)
        await node.write('third.yaml', bgpPeerText('third', '192.0.2.3'))
        await node.settles({ inForce: [FOR_THIRD] })
        await node.write('third.yaml')
        assertSameState(await node.settles(THIRD_IS_MISSING), plain)
        await node.setText('rawConfig')
        assertSameState(await node.settles({}), plain)
        assert.equal(await node.sessions(), sessions)
      }))

    for (const [good, bad] of [
      ['bgpextras', 'rawConfig'],
      ['rawConfig', 'bgpextras'],
    ] as const) {
      test(`a bad ${bad} does not affect a good ${good}`, () =>
        onNode(async (node, plain) => {
          const sessions = await node.sessions()
          const rejected = { [bad]: 'neighbor 192.0.2.3 passive' }
          await node.setText(bad, FOR_THIRD)
          await node.setText(good, MIXED)
          await node.settles({ inForce: [MIXED], rejected })
          const fixed = FOR_THIRD.replace('192.0.2.3', '192.0.2.2')
          await node.setText(bad, fixed)
          await node.settles({ inForce: [MIXED, fixed] })
          await node.setText(good)
          await node.settles({ inForce: [fixed] })
          await node.setText(bad)
          assertSameState(await node.settles({}), plain)
          assert.equal(await node.sessions(), sessions)
        }))
    }

    test('a text does not go on in the context of the text before it', () =>
      onNode(async (node, plain) => {
        const open = 'vrf red\n ip route 10.22.0.0/16 blackhole\n'
        const route = 'ip route 10.23.0.0/16 blackhole'
        await node.setText('bgpextras', open)
        await node.setText('rawConfig', route)
        const { running } = await node.settles({ inForce: [open, route] })
        assert.ok(running.includes(route), 'the route is in the VRF of the other text')
        await node.setText('bgpextras')
        await node.setText('rawConfig')
        assertSameState(await node.settles({}), plain)
      }))

    test('a text leaves no rest after FRR has read it a second time', () =>
      onNode(async (node, plain) => {
        await node.setText('rawConfig', MIXED)
        const before = await node.settles({ inForce: [MIXED] })
        // frr.conf does this to a daemon that the speaker has reached first.
        await node.frr.vtysh('configure terminal', 'ip prefix-list mine permit 10.1.0.0/16')
        assertSameState(await node.settles({ inForce: [MIXED] }), before)
        await node.setText('rawConfig')
        assertSameState(await node.settles({}), plain)
      }))

    // zebra keeps the route-maps of classes that it loaded from frr.conf. It uses none of them.
    test('FRR restarts with a text, which can be removed afterwards', () =>
      onOwnNode(version, async (node, plain) => {
        await node.setText('rawConfig', MIXED)
        const before = await node.settles({ inForce: [MIXED] })
        await node.frr.stop()
        await node.frr.startAll()
        assertSameState(await node.settles({ inForce: [MIXED] }), before)
        // The entry would stay if the speaker had taken it for the effect of another line.
        const shorter = MIXED.replace(/^ip prefix-list .*\n/m, '')
        await node.setText('rawConfig', shorter)
        await node.settles({ inForce: [shorter] })
        await node.setText('rawConfig')
        assertSameState(await node.settles({}), plain)
      }))
  })
}
