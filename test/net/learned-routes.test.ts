// A node with real FRR learns routes from a real router. They stay in the kernel while the speaker or FRR is replaced, go as
// soon as no object allows them, and never take the node off its own network.

import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { type LearningNode, openLearningNode } from './support/learning-node.ts'

const HARMLESS = ['198.51.100.0/24', '203.0.113.0/25', '2001:db8:50::/65', '2001:db8:77::/64']
const ONLY_IPV4 = HARMLESS.filter((one) => !one.includes(':'))
const HARMFUL = [
  // The default route, whole and in parts.
  ...['0.0.0.0/0', '0.0.0.0/1', '128.0.0.0/1', '::/0', '2000::/3'],
  // The subnets of the node, and parts of them.
  ...['10.9.1.0/24', '10.9.1.0/25', '10.9.1.1/32'],
  ...['2001:db8:0:1::/64', '2001:db8:0:1::/65', '2001:db8:0:1::1/128'],
  // The networks of `--always-block`.
  ...['10.96.0.0/12', '10.96.0.1/32', 'fd00:96::/112'],
]
/** The Internet, neighbors on the uplink, and its gateway, by which the node reaches everything else. */
const VITAL = [
  '192.0.2.1',
  '10.9.1.20',
  '10.9.1.1',
  '2a00::1',
  '2001:db8:0:1::20',
  '2001:db8:0:1::1',
]
/** FRR replaces an IPv6 route by removing it and adding it again. */
const GAP_MS = 1000

const peer = (more = 'dualStackAddressFamily: true'): string => `apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: router, namespace: metallb-system}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.9.0.1, ${more}}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: fast, namespace: metallb-system}
spec: {receiveInterval: 300}
`
const rack = (name: string): string => `apiVersion: v1
kind: Node
metadata: {name: n1, labels: {rack: ${name}}}
`
/** Says nothing of the session but what it adds. */
const part = (neighbor: string): string => `apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: {name: routes, namespace: metallb-system}
spec:
  nodeSelector: {matchLabels: {rack: a}}
  bgp:
    routers:
      - asn: 64512
        neighbors:
          - {address: 10.9.0.1, asn: 64513, ${neighbor}}
`
const ALL = 'toReceive: {allowed: {mode: all}}'

for (const version of await frrVersions()) {
  suite(`learned routes, with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    const stack = new AsyncDisposableStack()
    let node: LearningNode
    const learns = (prefixes: readonly string[]) =>
      eventually(async () => assert.deepEqual(await node.learned(), [...prefixes].sort()))
    const ways = () => Promise.all(VITAL.map((address) => node.wayTo(address)))

    before(async () => {
      assertThere(version)
      const flags = ['--always-block=10.96.0.0/12,fd00:96::/112']
      node = stack.use(
        await openLearningNode(version, { announced: [...HARMLESS, ...HARMFUL], flags }),
      )
    })
    after(() => stack.disposeAsync())

    step('no learned route takes traffic that keeps the node on its network', async () => {
      const waysBefore = await ways()
      await node.write('node.yaml', rack('a'))
      await node.write('peer.yaml', peer())
      await node.speaker.start()
      await eventually(async () => assert.ok(await node.hasHeardAll()))
      await learns([])
      await node.write('part.yaml', part(ALL))
      await learns(HARMLESS)
      assert.deepEqual(await ways(), waysBefore)
      assert.equal(await node.sessions(), 1, 'the session of the BGPPeer goes on')
    })

    step(
      "learned routes stay when a network manager deletes the kernel's next hop objects",
      async () => {
        assert.doesNotMatch(await node.netns.exec(['ip', 'route', 'show', 'proto', 'bgp']), /nhid/)
        await node.netns.ip('nexthop flush')
        assert.deepEqual(await node.learned(), [...HARMLESS].sort())
      },
    )

    step(
      'a node that loses its label learns nothing, and keeps the session of the BGPPeer',
      async () => {
        const sessions = await node.sessions()
        await node.write('node.yaml', rack('b'))
        await learns([])
        await node.write('node.yaml', rack('a'))
        await learns(HARMLESS)
        assert.equal(await node.sessions(), sessions)
      },
    )

    step('a new address of the node takes its subnet back from a learned route', async () => {
      const uplink = 'dev eth1'
      assert.match(await node.wayTo('203.0.113.5'), /dev eth0/)
      await node.netns.addAddresses('eth1', ['203.0.113.1/24', '2001:db8:50::1/64'])
      await learns(HARMLESS.filter((one) => !/^(203|2001:db8:50)/.test(one)))
      assert.equal(await node.wayTo('203.0.113.5'), uplink)
      assert.equal(await node.wayTo('2001:db8:50::5'), uplink)
      await node.netns.ip(
        'address del 203.0.113.1/24 dev eth1',
        'address del 2001:db8:50::1/64 dev eth1',
      )
      await learns(HARMLESS)
    })

    /** The route is there before, during and after. */
    async function staysDuring(what: () => Promise<void>): Promise<void> {
      const started = Date.now()
      await what()
      await eventually(async () => assert.ok(await node.hasHeardAll()))
      await eventually(async () => assert.ok(await node.hasSentToZebra(ONLY_IPV4.length)))
      await learns(HARMLESS)
      for (const prefix of HARMLESS) {
        const gap = await node.longestGap(prefix, started)
        assert.ok(gap < GAP_MS, `${prefix} was missing for ${gap} ms`)
      }
    }

    const endFrr = async () => {
      for (const daemon of node.frr.daemons) await node.frr.kill(daemon, 'SIGKILL')
      assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'while FRR is away')
    }

    step('learned routes stay while the speaker restarts', async () => {
      const sessions = await node.sessions()
      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        await staysDuring(async () => {
          await node.speaker.kill(signal)
          assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'without a speaker')
          await node.speaker.start()
        })
      }
      assert.equal(await node.sessions(), sessions)
    })

    step('learned routes stay while all of FRR restarts', async () => {
      await staysDuring(async () => {
        await endFrr()
        await node.frr.startAll()
      })
    })

    step('learned routes stay during an upgrade, which replaces the speaker and FRR', async () => {
      await staysDuring(async () => {
        await node.speaker.kill('SIGTERM')
        await endFrr()
        // The init container of a new Pod writes this one.
        await writeFile(join(node.frr.configDir, 'frr.conf'), 'frr defaults traditional\n')
        await node.frr.startAll()
        await node.speaker.start()
      })
    })

    step('with graceful restart, learned routes stay while bgpd alone restarts', async () => {
      await node.write('part.yaml', part(`enableGracefulRestart: true, ${ALL}`))
      await eventually(async () =>
        assert.match(await node.frr.vtysh('show running-config'), /10\.9\.0\.1 graceful-restart/),
      )
      // FRR 10 starts a new session for this setting.
      await eventually(async () => assert.ok(await node.hasHeardAll()))
      await learns(HARMLESS)
      await staysDuring(async () => {
        await node.frr.kill('bgpd', 'SIGKILL')
        assert.deepEqual(await node.learned(), [...HARMLESS].sort(), 'without bgpd')
        // FRR 8.4 takes this line, and complains that bgpd has no connection to zebra yet.
        await node.frr.start('bgpd').catch((error: Error) => {
          assert.match(
            error.message,
            /^[^\n]*\[13\] to bgpd, line: +neighbor 10\.9\.0\.1 graceful-restart\n/,
          )
        })
      })
    })

    step('learned routes go when no object allows them, and the session stands', async () => {
      await node.write('peer.yaml', peer('dualStackAddressFamily: false'))
      await node.write('part.yaml', part(ALL))
      await learns(ONLY_IPV4)
      const sessions = await node.sessions()
      await node.write('part.yaml', part('toReceive: {}'))
      await learns([])
      assert.equal(await node.sessions(), sessions)
    })

    step(
      'a BFD profile of the BGPPeer watches the session, and the FRRConfiguration need not know it',
      async () => {
        await node.write('part.yaml', part(ALL))
        await learns(ONLY_IPV4)
        const sessions = await node.sessions()
        await node.write('peer.yaml', peer('bfdProfile: fast'))
        await eventually(async () => {
          const [watch] = await node.frr.show<readonly { status: string }[]>('show bfd peers')
          assert.equal(watch?.status, 'up')
        })
        await learns(ONLY_IPV4)
        assert.equal(await node.sessions(), sessions)
      },
    )

    test('a node learns routes, keeps them during restarts, and drops them', runSteps)
  })
}
