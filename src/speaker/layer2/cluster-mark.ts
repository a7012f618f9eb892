// Pure. The number by which speakers on a LAN tell their own cluster from another one. The key of the gossip cannot serve:
// two halves of one cluster have different keys during a rotation, and a copy of a cluster may have the same.
import { hash } from 'node:crypto'
import type { World } from '../../config/world.ts'

/** A folder has no UID, but two clusters in one LAN cannot share a node's address. 0: the objects have neither. */
export function clusterMarkOf({
  namespace,
  namespaces,
  nodes,
}: Pick<World, 'namespace' | 'namespaces' | 'nodes'>): number {
  const uid = namespaces.get(namespace)?.metadata.uid
  if (!uid && nodes.size === 0) return 0
  return hash('sha256', uid ?? firstNodeOf(nodes), 'buffer').readUIntBE(0, 3) || 1
}

function firstNodeOf(nodes: World['nodes']): string {
  const first = nodes.keys().reduce((a, b) => (a < b ? a : b))
  return [first, ...nodes.get(first)!.status.addresses.map(({ address }) => address)].join()
}
