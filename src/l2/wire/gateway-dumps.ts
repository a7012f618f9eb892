// Pure. Bytes ↔ the dumps of rtnetlink that show the gateways: routes and neighbors (linux/rtnetlink.h, neighbour.h).
// Separate from rtnetlink.ts because a node may have a million routes, of which only the gateways are kept.
import { type Address, addressOf, widthOf } from '../../net/address.ts'
import type { DefaultRoute } from '../../net/default-routes.ts'
import { type Prefix, prefixAround } from '../../net/prefix.ts'
import { type Mac, readMac } from './bytes.ts'
import { type LinkMessage, numberOf } from './rtnetlink.ts'

/** RTM_GETROUTE and RTM_GETNEIGH. */
const REQUESTS = { routes: 26, neighbors: 30 } as const
export type GatewayDump = keyof typeof REQUESTS

const RTM_NEWADDR = 20
const RTM_NEWROUTE = 24
const RTM_DELROUTE = 25
const RTM_NEWNEIGH = 28
/** `struct nlmsghdr`, and `struct rtmsg` or `struct ndmsg`. */
const HEAD_BYTES = 16 + 12
/** `struct rtnexthop`. */
const NEXT_HOP_BYTES = 8
/** AF_INET and AF_INET6. A dump also has the routes of MPLS. */
const IP_FAMILIES: readonly number[] = [2, 10]
const RTN_UNICAST = 1
const RTA_DST = 1
const RTA_OIF = 4
const RTA_GATEWAY = 5
const RTA_PRIORITY = 6
const RTA_MULTIPATH = 9
const RTA_TABLE = 15
const RTA_VIA = 18
const RT_TABLE_MAIN = 254
const RTPROT_BGP = 186
const RTNH_F_DEAD = 1
const NDA_DST = 1
const NDA_LLADDR = 2

/** Asks for all families and all routing tables. */
export function encodeGatewayDump(what: GatewayDump): Uint8Array {
  const bytes = new Uint8Array(HEAD_BYTES)
  // Length, type, NLM_F_REQUEST and NLM_F_DUMP.
  bytes.set([HEAD_BYTES, 0, 0, 0, REQUESTS[what], 0, 0x1, 0x3])
  return bytes
}

/** Asks for the route that one packet would take, as `ip route get` does. */
export function encodeRouteLookup({ family, bits }: Address): Uint8Array {
  const width = widthOf(family)
  const value = Buffer.from(bits.toString(16).padStart(width / 4, '0'), 'hex')
  const bytes = new Uint8Array(HEAD_BYTES + 4 + value.length)
  bytes.set([bytes.length, 0, 0, 0, REQUESTS.routes, 0, 0x1])
  bytes.set([IP_FAMILIES[family === 4 ? 0 : 1]!, width], 16)
  bytes.set([4 + value.length, 0, RTA_DST, 0, ...value], HEAD_BYTES)
  return bytes
}

export interface NextHop {
  /** That of the interface. */
  readonly index: number | undefined
  readonly gateway: Address | undefined
}

/** Without a route, the answer is an error. */
export function decodeRouteLookup(datagram: Uint8Array): NextHop | undefined {
  if (datagram[4] !== RTM_NEWROUTE) return undefined
  const attributes = recordsIn(datagram.subarray(HEAD_BYTES))
  const gateway = findValue(attributes, RTA_GATEWAY)
  return { index: numberOf(findValue(attributes, RTA_OIF)), gateway: gateway && addressIn(gateway) }
}

export class Gateways {
  readonly #addresses = new Set<string>()
  readonly #macs = new Set<Mac>()
  readonly #nodes: ReadonlySet<string>

  /** A CNI without tunnels makes every other node a next hop, but no gateway. */
  constructor(nodeAddresses: readonly Uint8Array[] = []) {
    this.#nodes = new Set(nodeAddresses.map(keyOf))
  }

  /** Takes the datagrams of the routes first, then those of the neighbors. */
  read(datagram: Uint8Array): void {
    for (const message of recordsIn(datagram)) {
      const attributes = recordsIn(message.subarray(HEAD_BYTES))
      if (message[4] === RTM_NEWROUTE) this.#readNextHops(attributes)
      if (message[4] === RTM_NEWNEIGH) this.#readNeighbor(attributes)
    }
  }

  hasAddress = (address: Uint8Array): boolean => this.#addresses.has(keyOf(address))
  hasMac = (mac: Mac): boolean => this.#macs.has(mac)

  #readNextHops(attributes: readonly Uint8Array[]): void {
    // The address family comes before an IPv6 gateway of an IPv4 route.
    const address =
      findValue(attributes, RTA_GATEWAY) ?? findValue(attributes, RTA_VIA)?.subarray(2)
    if (address && !this.#nodes.has(keyOf(address))) this.#addresses.add(keyOf(address))
    const hops = findValue(attributes, RTA_MULTIPATH)
    for (const hop of hops ? recordsIn(hops) : []) {
      this.#readNextHops(recordsIn(hop.subarray(NEXT_HOP_BYTES)))
    }
  }

  #readNeighbor(attributes: readonly Uint8Array[]): void {
    const address = findValue(attributes, NDA_DST)
    const mac = findValue(attributes, NDA_LLADDR)
    if (address && mac?.length === 6 && this.hasAddress(address)) this.#macs.add(readMac(mac, 0))
  }
}

/**
 * The default routes of the main table and of VRFs in a datagram. Leaves out next hops that the kernel does not use, and those
 * without a gateway of the route's own family.
 */
export function decodeDefaultRoutes(
  datagram: Uint8Array,
  links: readonly Pick<LinkMessage, 'index' | 'name' | 'routingTable'>[],
): DefaultRoute[] {
  return recordsIn(datagram).flatMap((message) => {
    if (message[4] !== RTM_NEWROUTE || !isDefault(message)) return []
    const attributes = recordsIn(message.subarray(HEAD_BYTES))
    const table = numberOf(findValue(attributes, RTA_TABLE))
    const vrf = links.find(({ routingTable }) => routingTable === table)?.name
    if (table !== RT_TABLE_MAIN && vrf === undefined) return []
    const metric = numberOf(findValue(attributes, RTA_PRIORITY)) ?? 0
    const route = { vrf, metric, isFromBgp: message[21] === RTPROT_BGP }
    const several = findValue(attributes, RTA_MULTIPATH)
    const hops = several
      ? recordsIn(several).map((hop) => ({
          flags: hop[2]!,
          index: numberOf(hop.subarray(4)),
          attributes: recordsIn(hop.subarray(NEXT_HOP_BYTES)),
        }))
      : [{ flags: message[24]!, index: numberOf(findValue(attributes, RTA_OIF)), attributes }]
    return hops.flatMap((hop) => {
      const bytes = findValue(hop.attributes, RTA_GATEWAY)
      const link = links.find(({ index }) => index === hop.index)
      if (!bytes || !link || hop.flags & RTNH_F_DEAD) return []
      return {
        ...route,
        address: addressIn(bytes),
        interface: link.name,
      }
    })
  })
}

/** The prefixes of the routes that forward packets. Default routes have none. */
export const decodeDestinations = (datagram: Uint8Array): Prefix[] =>
  recordsIn(datagram).flatMap((message) => {
    if (message[4] !== RTM_NEWROUTE || message[23] !== RTN_UNICAST) return []
    const bytes = findValue(recordsIn(message.subarray(HEAD_BYTES)), RTA_DST)
    return bytes && IP_FAMILIES.includes(message[16]!)
      ? prefixAround(addressIn(bytes), message[17]!)
      : []
  })

/** The kernel reaches this network through an interface, without a gateway. */
export interface LinkRoute {
  readonly prefix: Prefix
  readonly index: number
  readonly table: number
}

/**
 * The routes of each interface in its own table: that of its VRF, or the main one. A dump lists the routes of one prefix
 * in the order in which the kernel prefers them.
 */
export const decodeLinkRoutes = (
  datagram: Uint8Array,
  links: readonly Pick<LinkMessage, 'index' | 'master' | 'routingTable'>[],
): LinkRoute[] =>
  recordsIn(datagram).flatMap((message) => {
    const route = message[4] === RTM_NEWROUTE && linkRouteIn(message)
    if (!route) return []
    const master = links.find(({ index }) => index === route.index)?.master
    const table = links.find(({ index }) => index === master)?.routingTable ?? RT_TABLE_MAIN
    return route.table === table ? route : []
  })

function linkRouteIn(message: Uint8Array): LinkRoute | undefined {
  if (message[23] !== RTN_UNICAST || !IP_FAMILIES.includes(message[16]!)) return undefined
  const attributes = recordsIn(message.subarray(HEAD_BYTES))
  if (findValue(attributes, RTA_GATEWAY) || findValue(attributes, RTA_VIA)) return undefined
  const bytes = findValue(attributes, RTA_DST)
  const index = numberOf(findValue(attributes, RTA_OIF))
  const table = numberOf(findValue(attributes, RTA_TABLE))
  if (!bytes || index === undefined || table === undefined) return undefined
  const prefix = prefixAround(addressIn(bytes), message[17]!)
  // Every interface has this route.
  return prefix.text === 'fe80::/64' ? undefined : { prefix, index, table }
}

/** As `mayChangeDefault`, for the routes of these interfaces. */
export const mayChangeLinkRoutes = (datagram: Uint8Array, indexes: readonly number[]): boolean =>
  recordsIn(datagram).some((message) => {
    if (message[4] === RTM_NEWADDR) return false
    const isRoute = message[4] === RTM_NEWROUTE || message[4] === RTM_DELROUTE
    // `struct ifinfomsg` and `struct ifaddrmsg` have the index at the same place.
    const index = isRoute ? linkRouteIn(message)?.index : numberOf(message.subarray(20))
    return index !== undefined && indexes.includes(index)
  })

function addressIn(bytes: Uint8Array): Address {
  const bits = bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n)
  return addressOf(bytes.length === 4 ? 4 : 6, bits)
}

/** For notifications. The kernel sends none for an IPv4 route that goes with its link or address, so those count, too. */
export const mayChangeDefault = (datagram: Uint8Array): boolean =>
  recordsIn(datagram).some((message) =>
    message[4] === RTM_NEWROUTE || message[4] === RTM_DELROUTE
      ? isDefault(message)
      : // A new address removes no route, and `ferrule vip` renews one each second.
        message[4] !== RTM_NEWADDR,
  )

/** The same, for a reader that need not know when a route vanishes. */
export const addsDefault = (datagram: Uint8Array): boolean =>
  recordsIn(datagram).some((message) => message[4] === RTM_NEWROUTE && isDefault(message))

/** `rtm_dst_len`, `rtm_src_len` and `rtm_tos` are 0: the route is for all packets. */
const isDefault = (message: Uint8Array): boolean =>
  message[17] === 0 && message[18] === 0 && message[19] === 0

/** Messages, attributes and next hops all begin with their length, and are padded to four bytes. */
function recordsIn(bytes: Uint8Array): Uint8Array[] {
  const records: Uint8Array[] = []
  for (let at = 0; at + 4 <= bytes.length;) {
    const length = bytes[at]! + 256 * bytes[at + 1]!
    if (length < 4 || at + length > bytes.length) break
    records.push(bytes.subarray(at, at + length))
    at += (length + 3) & ~3
  }
  return records
}

const findValue = (attributes: readonly Uint8Array[], type: number): Uint8Array | undefined =>
  attributes.find((attribute) => attribute[2] === type)?.subarray(4)

const keyOf = (address: Uint8Array): string => address.join()
