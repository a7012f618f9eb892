// Drill: frr. A host's FRR has run for weeks with its own configuration when the speaker comes. The speaker must bring it to
// the lines of frr.conf that FRR reads only at its start, and must leave everything else alone.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { StartupLines } from '../../src/frr/apply/startup-lines.ts'
import { eventually } from '../support/harness/eventually.ts'
import { startWitness } from '../support/lab/witness.ts'
import { assertThere, type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode, type WholeNode } from './support/whole-node.ts'

const FAR = ['198.51.100.9', '2001:db8:9::9'] as const
const STATIC_ROUTE = 'ip route 203.0.113.0/24 blackhole'

for (const version of await frrVersions()) {
  suite(`a speaker beside an ${version.name} that runs already`, { skip: skipOf(version) }, () => {
    for (const profile of ['traditional', 'datacenter']) {
      test(`connects to routers behind the default route, with ${profile} defaults`, async () => {
        await using stack = new AsyncDisposableStack()
        const node = await openNode(version, profile, stack)
        // Up to FRR 9, staticd has these lines, and it does not run here.
        const hasMgmtd = node.frr.daemons.includes('mgmtd')
        if (hasMgmtd) await node.frr.vtysh('configure terminal', STATIC_ROUTE)

        await node.write('far.yaml', FAR.map(farPeer).join(''))
        await node.start()
        for (const address of FAR) await eventually(() => isEstablished(node, address))

        await changesOf(node)
        assert.deepEqual(await changesOf(node), [], 'a restarted speaker changes nothing')
        // FRR 8 sends its daemons' stdout to /dev/null.
        const logsToSyslog = /^log syslog informational$/m.test(await node.confText())
        assert.equal(logsToSyslog, node.frr.version.startsWith('8.'))
        const running = await node.frr.vtysh('show running-config')
        assert.equal(running.includes(STATIC_ROUTE), hasMgmtd)
        assert.match(running, /^frr defaults traditional$/m)
        assert.match(running, /^hostname n1$/m)
      })
    }
  })
}

async function openNode(
  version: FrrVersion,
  profile: string,
  stack: AsyncDisposableStack,
): Promise<WholeNode> {
  assertThere(version)
  const config = `frr defaults ${profile}\nlog syslog informational\n`
  const node = stack.use(await openWholeNode(version, { config }))
  const router = node.router
  await router.ip(
    ...FAR.map((address) => `addr add ${address} dev lo`),
    'addr add 2001:db8:1::1/64 dev eth0 nodad',
  )
  await node.netns.ip(
    'addr add 2001:db8:1::11/64 dev eth0 nodad',
    `route add default via ${NEIGHBOR.address}`,
    'route add default via 2001:db8:1::1',
  )
  // The node's neighbor takes sessions at every IPv4 address.
  stack.use(await startWitness({ netns: router, asn: NEIGHBOR.asn, listen: FAR[1] }))
  return node
}

const farPeer = (address: string, at: number): string => `---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: far-${at}
spec:
  myASN: ${NEIGHBOR.nodeAsn}
  peerASN: ${NEIGHBOR.asn}
  peerAddress: "${address}"
  ebgpMultiHop: true
  connectTime: 1s
`

async function isEstablished({ frr }: WholeNode, address: string): Promise<void> {
  type Neighbors = Record<string, { bgpState: string; lastResetDueTo?: string }>
  const found = (await frr.show<Neighbors>(`show bgp neighbors ${address}`))[address]
  assert.equal(found?.bgpState, 'Established', `${address}: ${found?.lastResetDueTo}`)
}

/** The commands that a speaker sends when it starts now. */
async function changesOf(node: WholeNode): Promise<unknown[]> {
  const changes: unknown[] = []
  const log = { info: (change: unknown) => changes.push(change), warn: assert.fail }
  const { runDir } = node.frr
  await using lines = new StartupLines({ runDir, log: log as never, startingMs: 0 })
  lines.follow(await node.confText())
  await lines.settled()
  return changes
}
