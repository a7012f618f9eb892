// Pure. Says which reasons of an explanation may be wrong, because the user may not read a kind that they depend on.
import type { Problem } from '../config/problem.ts'
import type { ControllerReason } from '../ipam/reasons.ts'
import type { AnnounceReason, PeerReason } from '../reconciler/speaker/announce-reasons.ts'

type AnyReason = AnnounceReason | PeerReason | ControllerReason
/** Returns a remark when a reason may be wrong, because some kinds could not be read. Empty otherwise. */
export type DoubtOf = (because: AnyReason | undefined) => string

/** Stands for `bgpadvertisements` or `l2advertisements`, depending on the protocol. */
const ADVERTISEMENTS = 'advertisements'

/** The kinds that each reason depends on. Without them the reason may be wrong. */
const NEEDED: { readonly [R in AnyReason]?: readonly string[] } = {
  nodeNotSelected: ['nodes'],
  nodeValueMissing: ['nodes'],
  notOwner: ['nodes', ADVERTISEMENTS],
  noMatchingAdvertisement: ['nodes', ADVERTISEMENTS],
  nodeNotInAdvertisement: ['nodes', ADVERTISEMENTS],
  notInAdvertisement: ['nodes', ADVERTISEMENTS],
  otherOwner: ['nodes', 'endpointslices', ADVERTISEMENTS],
  noSuchNode: ['nodes'],
  noPeers: ['nodes', 'bgppeers'],
  namespaceNotSelected: ['namespaces'],
  noPoolFits: ['namespaces', 'ipaddresspools'],
  noPools: ['ipaddresspools'],
  unknownPool: ['ipaddresspools'],
  addressNotInPool: ['ipaddresspools'],
  ipNotAllowed: ['ipaddresspools'],
}

export function doubtOf(
  unread: readonly Problem[],
  advertisements: 'bgpadvertisements' | 'l2advertisements' = 'bgpadvertisements',
): DoubtOf {
  const missing = new Set(unread.map(({ name }) => name))
  const isMissing = (kind: string) => missing.has(kind === ADVERTISEMENTS ? advertisements : kind)
  return (because) => {
    const needed = (because && NEEDED[because])?.filter(isMissing) ?? []
    const found = needed.map((kind) => (kind === ADVERTISEMENTS ? advertisements : kind))
    return found.length > 0 ? ` (in doubt: ${found.join(' and ')} could not be read)` : ''
  }
}
