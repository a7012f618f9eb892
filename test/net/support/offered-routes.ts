// The routes that a router offers a learning node, the objects that allow them, and the checks of what the node learns.

import assert from 'node:assert/strict'
import { eventually } from '../../support/harness/eventually.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { type LearningNode, openLearningNode } from './learning-node.ts'

export const HARMLESS = [
  '198.51.100.0/24',
  '203.0.113.0/25',
  '2001:db8:50::/65',
  '2001:db8:77::/64',
]
export const ONLY_IPV4 = HARMLESS.filter((one) => !one.includes(':'))
const HARMFUL = [
  // The default route, whole and in parts.
  ...['0.0.0.0/0', '0.0.0.0/1', '128.0.0.0/1', '::/0', '2000::/3'],
  // The subnets of the node, and parts of them.
  ...['10.9.1.0/24', '10.9.1.0/25', '10.9.1.1/32'],
  ...['2001:db8:0:1::/64', '2001:db8:0:1::/65', '2001:db8:0:1::1/128'],
  // The networks of `--always-block`.
  ...['10.96.0.0/12', '10.96.0.1/32', 'fd00:96::/112'],
]
/** FRR replaces an IPv6 route by removing it and adding it again. */
const GAP_MS = 1000

export const peer = (
  more = 'dualStackAddressFamily: true',
): string => `apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: router, namespace: metallb-system}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.9.0.1, ${more}}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: fast, namespace: metallb-system}
spec: {receiveInterval: 300}
`
export const rack = (name: string): string => `apiVersion: v1
kind: Node
metadata: {name: n1, labels: {rack: ${name}}}
`
/** Says nothing of the session but what it adds. */
export const part = (neighbor: string): string => `apiVersion: frrk8s.metallb.io/v1beta1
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
export const ALL = 'toReceive: {allowed: {mode: all}}'

export const openOfferedNode = (version: FrrVersion): ReturnType<typeof openLearningNode> =>
  openLearningNode(version, {
    announced: [...HARMLESS, ...HARMFUL],
    flags: ['--always-block=10.96.0.0/12,fd00:96::/112'],
  })

export const learns = (node: LearningNode, prefixes: readonly string[]): Promise<void> =>
  eventually(async () => assert.deepEqual(await node.learned(), [...prefixes].sort()))

/** The route is there before, during and after. */
export async function staysDuring(node: LearningNode, what: () => Promise<void>): Promise<void> {
  const started = Date.now()
  await what()
  await eventually(async () => assert.ok(await node.hasHeardAll()))
  await eventually(async () => assert.ok(await node.hasSentToZebra(ONLY_IPV4.length)))
  await learns(node, HARMLESS)
  for (const prefix of HARMLESS) {
    const gap = await node.longestGap(prefix, started)
    assert.ok(gap < GAP_MS, `${prefix} was missing for ${gap} ms`)
  }
}
