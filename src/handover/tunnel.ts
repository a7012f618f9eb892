// Pure. The VXLAN device that carries the messages of the hand-over to nodes in other subnets, and the commands that set it up.
import type { Address } from '../net/address.ts'
import { keysIn, type NodeKeys } from './offer.ts'
import { IP_BYTES } from './packets.ts'
import type { HandoverPath } from './paths.ts'

export const TUNNEL_DEVICE = 'ferrule'
/** No client on the internet sends larger packets. */
export const USUAL_MTU = 1_500

export interface HandoverTunnel {
  readonly address: Address
  readonly keys: NodeKeys
  /** Of the gossip. The packets go there. */
  readonly port: number
  /** The device listens here, and the rules let in only what they have sent here themselves. */
  readonly ownPort: number
  /** The largest packet that needs no fragments. */
  readonly fittingBytes: number
  /** The largest packet of all. Linux fragments the tunnel's packets only over IPv4. */
  readonly mtu: number
  readonly ends: readonly TunnelEnd[]
}

interface TunnelEnd {
  readonly address: Address
  readonly keys: NodeKeys
  readonly hops: readonly Address[]
}

/**
 * The rules flip this bit in both ports of a packet, and only one of them has it. So the checksum stays right, which nft 1.1.3
 * would spoil in a reassembled packet.
 */
export const PORT_BIT = 0x4000

/** UDP, VXLAN and Ethernet. */
const HEADER_BYTES = 8 + 8 + 14
const FRAGMENTING_MTU = 65_000
/** A loose `rp_filter` drops everything on a device without an address. This one is local already, so it changes nothing else. */
const DEVICE_ADDRESS = '127.79.46.1/32'

export interface TunnelPlace {
  readonly address: Address
  readonly secret: string
  readonly port: number
  /** Of the link. */
  readonly mtu: number
}

export function planTunnel(
  { address, secret, port, mtu }: TunnelPlace,
  paths: readonly HandoverPath[],
): HandoverTunnel {
  const fittingBytes = mtu - IP_BYTES[address.family] - HEADER_BYTES
  const byNode = Map.groupBy(
    paths.filter(({ via }) => via === 'tunnel'),
    ({ node }) => node,
  )
  return {
    address,
    keys: keysIn(secret),
    port,
    ownPort: port ^ PORT_BIT,
    fittingBytes,
    mtu: address.family === 4 ? FRAGMENTING_MTU : fittingBytes,
    ends: [...byNode].map(([node, own]) => ({
      address: node.address,
      keys: own[0]!.keys,
      hops: own.map(({ hop }) => hop),
    })),
  }
}

/** For `ip -batch`. Few source ports mean few entries in conntrack, and these are enough to spread the load. */
export function renderDevice({ address, keys, port, ownPort, mtu }: HandoverTunnel): string {
  const first = port & PORT_BIT ? 45_000 : 61_000
  const vxlan = `id ${keys.vni} local ${address.text} dstport ${ownPort} srcport ${first} ${first + 64} nolearning udpcsum`
  return `link add ${TUNNEL_DEVICE} address ${keys.tunnelMac} mtu ${mtu} type vxlan ${vxlan}
link set ${TUNNEL_DEVICE} arp off multicast off
address add ${DEVICE_ADDRESS} scope host dev ${TUNNEL_DEVICE}
`
}

/** A permanent neighbor of the device. */
export interface TunnelEntry {
  readonly hop: string
  readonly mac: string
}

/** The lines for `bridge -batch` and then `ip -batch`. An entry of the bridge that is missing cannot be deleted, so it is added first. */
export function renderEnds(
  { address, keys, ends, port, mtu }: HandoverTunnel,
  found: readonly TunnelEntry[],
): Record<'ip' | 'bridge', string> {
  const dev = `dev ${TUNNEL_DEVICE}`
  const macs = new Set(ends.map(({ keys }) => keys.tunnelMac))
  const gone = found.filter(({ mac }) => !macs.has(mac))
  const hasIpv6 = ends.some(({ hops }) => hops.some(({ family }) => family === 6))
  const ip = [
    `link set ${TUNNEL_DEVICE} mtu ${mtu} up`,
    // Without the lock, the device would lower the MTU of this route to what needs no fragments.
    `route replace 255.254.0.0/16 ${dev} mtu lock ${mtu}`,
    ...(hasIpv6 ? [`route replace fe80::/96 ${dev} mtu lock ${mtu}`] : []),
    ...gone.map(({ hop }) => `neighbor delete ${hop} ${dev}`),
    ...ends.flatMap(({ hops, keys }) =>
      hops.map(({ text }) => `neighbor replace ${text} lladdr ${keys.tunnelMac} ${dev}`),
    ),
  ]
  const bridge = [
    // The speaker's own frames come straight back, and enter the node through the device.
    `fdb replace ${keys.tunnelMac} ${dev} dst ${address.text}`,
    ...gone.flatMap(({ mac }) => [
      `fdb replace ${mac} ${dev} dst ${address.text}`,
      `fdb delete ${mac} ${dev}`,
    ]),
    ...ends.map(
      ({ address, keys }) =>
        `fdb replace ${keys.tunnelMac} ${dev} dst ${address.text} port ${port} vni ${keys.vni}`,
    ),
  ]
  return { ip: `${ip.join('\n')}\n`, bridge: `${bridge.join('\n')}\n` }
}

/**
 * The rtnetlink request that sets `rp_filter` of a device to 2, because the clients' addresses lie behind another one.
 * A container cannot write to /proc/sys, and `ip` has no word for this.
 */
export function encodeLooseFilter(index: number): Uint8Array {
  const [RTM_SETLINK, REQUEST_ACK, IFLA_AF_SPEC, AF_INET, IFLA_INET_CONF, RP_FILTER] = [
    19, 5, 26, 2, 1, 8,
  ]
  const bytes = Buffer.alloc(52)
  bytes.writeUInt32LE(bytes.length, 0)
  bytes.writeUInt16LE(RTM_SETLINK, 4)
  bytes.writeUInt16LE(REQUEST_ACK, 6)
  bytes.writeInt32LE(index, 20)
  // Each attribute contains the next one.
  for (const [depth, type] of [IFLA_AF_SPEC, AF_INET, IFLA_INET_CONF, RP_FILTER].entries()) {
    const at = 32 + 4 * depth
    bytes.writeUInt16LE(bytes.length - at, at)
    bytes.writeUInt16LE(type, at + 2)
  }
  bytes.writeUInt32LE(2, 48)
  return bytes
}
