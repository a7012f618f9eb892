// Pure. The settings of one BGP session in FRR's terms. Separate from build.ts, which is about routers and their routes.
import type { Peer } from '../config/config.ts'
import type { Session } from '../config/frr-configurations/joined-sessions.ts'
import { gatewayQueryOf } from '../config/node-values.ts'
import type { Family } from '../net/address.ts'
import { filterOf, type RouteFilter, type Unlearned } from './learned-routes.ts'

export interface BgpNeighbor {
  /** Address or interface, with `-<vrf>` in a VRF. The names of the route-maps begin with it. */
  readonly id: string
  /** Address or interface. */
  readonly name: string
  readonly remoteAs: string
  /** The AS number shown to the neighbor in place of the node's. FRR rejects the node's own here. */
  readonly localAs?: number | undefined
  /** The neighbor has the same AS number as the one that the node shows to it. */
  readonly isInternal: boolean
  /** The neighbor has the node's AS number, and the node shows it another one. */
  readonly isExternalByLocalAs: boolean
  readonly families: readonly Family[]
  /** Allows more than one hop. FRR ignores the line for an internal or unnumbered session, and never shows it. */
  readonly allowMultihop: boolean
  /** Time between attempts to connect. */
  readonly connectSeconds: number
  /** RFC 4271 demands a shared subnet, and FRR cannot see one when the IPv6 neighbor is behind a host route. */
  readonly disableConnectedCheck: boolean
  readonly peer: Session
  /** For the routes that the node learns from it, at most one for each IP family. */
  readonly filters: readonly RouteFilter[]
}

/**
 * FRR's default of 120 s would leave a node without routes for two minutes after one failed attempt. That happens when a
 * router is just reading its configuration, or when a BFD session comes up at the wrong moment.
 */
const CONNECT_SECONDS = 5

export function buildNeighbor(peer: Session, unlearned: Unlearned): BgpNeighbor {
  const name = peer.peerAddress?.text ?? peer.interface ?? ''
  const shownAsn = peer.localASN ?? peer.myASN
  const isInternal =
    peer.dynamicASN === 'internal' || (!peer.dynamicASN && peer.peerASN === shownAsn)
  // A session within one AS has no hop limit, also when `localASN` makes it an external one. But the line would turn
  // single-hop BFD into multihop BFD, which a router on the link does not answer.
  const mayBeFar = peer.ebgpMultiHop || (peer.peerASN === peer.myASN && !peer.bfd)
  const families = sessionFamilies(peer)
  return {
    id: peer.vrf ? `${name}-${peer.vrf}` : name,
    name,
    remoteAs: peer.dynamicASN ?? String(peer.peerASN),
    localAs: peer.localASN === peer.myASN ? undefined : peer.localASN,
    isInternal,
    isExternalByLocalAs: peer.peerASN === peer.myASN && !isInternal,
    families,
    allowMultihop: mayBeFar && !isInternal && peer.peerAddress !== undefined,
    connectSeconds: peer.connectTime ?? CONNECT_SECONDS,
    disableConnectedCheck:
      peer.peerAddress?.family === 6 && !isInternal && !peer.ebgpMultiHop && families.length === 1,
    peer,
    filters: families.flatMap((family) => filterOf(peer.learns, family, unlearned) ?? []),
  }
}

/** The IP families whose routes the session with this peer carries. */
export function sessionFamilies(peer: Peer): Family[] {
  const family = peer.fromNode?.peerAddress
    ? gatewayQueryOf(peer)?.family
    : peer.peerAddress?.family
  return family === undefined || peer.dualStackAddressFamily ? [4, 6] : [family]
}

/** The address or interface of `update-source`. */
export const updateSourceOf = (peer: Session): string | undefined =>
  peer.interface ? undefined : (peer.sourceAddress?.text ?? peer.sourceInterface)
