// Pure. Plans how this node reaches each other one: directly on its link, or through the tunnel. Both paths carry the same
// messages, and differ only in next hop and device (docs/design.md#the-hand-over).
import { type Address, addressOf, type Family } from '../net/address.ts'
import { contains } from '../net/prefix.ts'
import { type HandoverOffer, keysIn, NO_MAC, type NodeKeys } from './offer.ts'
import type { HandoverLink } from './own-link.ts'

export interface HandoverNode extends HandoverOffer {
  readonly name: string
  /** Of its gossip. */
  readonly address: Address
  /** This node's number for it, from 1. It stays until the other node boots. */
  readonly number: number
  /** Its speaker is away, and its kernel may still have connections. */
  readonly isAbsent: boolean
}

export interface HandoverPath {
  /** The kernel remembers the owner of a flow by this number. It is odd for the tunnel. */
  readonly id: number
  readonly node: HandoverNode
  readonly family: Family
  readonly via: 'direct' | 'tunnel'
  readonly hop: Address
  /** The source of the frames that arrive on this path. */
  readonly mac: string
  readonly keys: NodeKeys
}

export interface ConntrackTimeouts {
  /** The longest of the states after both sides have closed. */
  readonly closedSeconds: number
  /** Of the states in which a side may still send. */
  readonly openSeconds: readonly number[]
  readonly udpStreamSeconds: number
}

export interface OwnMachine {
  readonly link: HandoverLink
  readonly linkIndex: number
  readonly mtu: number
  readonly timeouts: ConntrackTimeouts
  /** See `HandoverOffer`. */
  readonly isUntracked: boolean
  readonly isStrict: boolean
  /** Those that the kernel has turned on. */
  readonly families: readonly Family[]
  /** Why conntrack does not know this node's connections, if so. */
  readonly whyUntracked: string | undefined
}

/** The ids below are those of the speaker's own packets. */
const PATHS_OF_A_NODE = 4
/** Next hops on the tunnel's device. They only choose a hardware address, and appear in no packet. Clusters use the start of class E. */
const TUNNEL_HOPS = { 4: 0xfffen << 16n, 6: 0xfe80n << 112n } as const

/** The paths to one node, the better one first. */
export function pathsTo(node: HandoverNode, family: Family, own: OwnMachine): HandoverPath[] {
  const keys = keysIn(node.secret)
  const id = node.number * PATHS_OF_A_NODE + (family === 4 ? 0 : 2)
  const far = addressOf(family, TUNNEL_HOPS[family] + BigInt(node.number % 0xffff))
  const tunnel: HandoverPath = {
    id: id + 1,
    node,
    family,
    via: 'tunnel',
    hop: far,
    mac: keys.tunnelMac,
    keys,
  }
  const hop = hopOnLink(node, family, own.link)
  if (!hop) return [tunnel]
  const direct: HandoverPath = { id, node, family, via: 'direct', hop, mac: node.mac, keys }
  // No test can show that a strict filter lets every client through. The tunnel's device has a loose one.
  return family === 4 && (own.isStrict || node.isStrict) ? [tunnel, direct] : [direct, tunnel]
}

const sharesLink = (node: HandoverNode, link: HandoverLink): boolean =>
  node.mac !== NO_MAC && link.mac !== NO_MAC && contains(link.subnet, node.address)

export function hopOnLink(
  node: HandoverNode,
  family: Family,
  link: HandoverLink,
): Address | undefined {
  if (!sharesLink(node, link)) return undefined
  return [node.address, node.second].find((some) => some?.family === family)
}
