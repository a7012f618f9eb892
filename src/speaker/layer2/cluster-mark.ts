// Pure. The number by which speakers on a LAN tell their own cluster from another one. The key of the gossip cannot serve:
// two halves of one cluster have different keys during a rotation, and a copy of a cluster may have the same.
import { hash } from 'node:crypto'
import { nodesByAddress, type World } from '../../config/world.ts'
import type { L2Cluster } from '../../l2/layer2.ts'

/** `uid` is that of Ferrule's Namespace. */
export const l2ClusterOf = (uid: string | undefined, nodes: World['nodes']): L2Cluster => ({
  mark: markOf(uid, nodes),
  nodeAddresses: [...nodesByAddress(nodes).keys()],
})

/** A folder has no UID, but two clusters in one LAN cannot share a node's address. 0: the objects have neither. */
function markOf(uid: string | undefined, nodes: World['nodes']): number {
  if (!uid && nodes.size === 0) return 0
  return hash('sha256', uid ?? firstNodeOf(nodes), 'buffer').readUIntBE(0, 3) || 1
}

function firstNodeOf(nodes: World['nodes']): string {
  const first = [...nodes.keys()].sort()[0]!
  return [first, ...nodes.get(first)!.status.addresses.map(({ address }) => address)].join()
}
