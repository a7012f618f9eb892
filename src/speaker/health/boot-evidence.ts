// Pure. Chooses the nodes and Pods that a node asks after a boot, and finds kube-proxy's first rules in its metrics.
import { isLocalOnly, somePodsIn } from '../../api/core.ts'
import { nodesByAddress, type World } from '../../config/world.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { addressesOfNode } from '../../reconciler/speaker/plan-bgp.ts'

export interface BootWorld extends Pick<World, 'nodes' | 'services' | 'slices'> {
  readonly node: string
}

const NODES_MAX = 3
const PODS_MAX = 8

/** A few other nodes that are Ready. If a proxy answers there, this node is to have one, too. */
export const otherNodesIn = ({ nodes, node }: BootWorld): Address[] =>
  nodes
    .values()
    .filter(({ metadata }) => metadata.name !== node)
    .filter(({ status }) =>
      status.conditions.some((it) => it.type === 'Ready' && it.status === 'True'),
    )
    .flatMap((other) => addressesOfNode(other).slice(0, 1))
    .take(NODES_MAX)
    .toArray()

/** A few Pods that this node would forward traffic to, each on another node. One in its host's network needs no plugin. */
export function remotePodsIn({ nodes, node, services, slices }: BootWorld): Address[] {
  const ofNodes = nodesByAddress(nodes)
  const byNode = new Map<string, Address>()
  for (const [key, { spec }] of services) {
    if (spec.type !== 'LoadBalancer' || isLocalOnly(spec)) continue
    for (const pod of slices.get(key)?.flatMap(somePodsIn) ?? []) {
      const address = parseAddress(pod.address)
      if (address && pod.node !== node && !ofNodes.has(address.text)) byNode.set(pod.node, address)
    }
    if (byNode.size >= PODS_MAX) break
  }
  return [...byNode.values()].slice(0, PODS_MAX)
}

const SYNC_TIME = /^kubeproxy_sync_proxy_rules_last_(queued_)?timestamp_seconds(\S*) (\S+)$/gm

/**
 * kube-proxy's health port answers 200 from its start. It sets the time of its last sync only after it has written rules, and
 * newer versions do so for each IP family that has queued one. Undefined if the text is not from kube-proxy.
 */
export function hasProxyRules(metrics: string): boolean | undefined {
  if (!/^kubeproxy_/m.test(metrics)) return undefined
  const queued = new Set<string>()
  const synced = new Set<string>()
  for (const [, isQueued, labels, time] of metrics.matchAll(SYNC_TIME)) {
    if (Number(time) > 0) (isQueued ? queued : synced).add(labels!)
  }
  return synced.size > 0 && queued.isSubsetOf(synced)
}
