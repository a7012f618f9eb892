// Pure. Bytes ↔ rtnetlink messages about interfaces and their addresses (linux/rtnetlink.h, if_link.h,
// if_addr.h). Numbers are in the machine's byte order, and machine.ts admits little endian machines only.
// links.ts decides what a message means.
import { type Mac, readMac } from './bytes.ts'

export interface LinkMessage {
  readonly kind: 'link'
  readonly index: number
  readonly name: string
  /** IFF_* bits, see links.ts. */
  readonly flags: number
  /** Undefined for an interface without a hardware address of six bytes. */
  readonly mac: Mac | undefined
  /** Index of the bridge, bond or VRF that the interface belongs to. */
  readonly master: number | undefined
  /** The kind of `master`: 'bridge', 'bond', 'vrf' or another word of the kernel. */
  readonly masterKind: string | undefined
  /** The kind of the interface itself: 'macvlan', 'veth' or another word. Undefined for a physical one. */
  readonly type: string | undefined
  /** Index of the interface whose frames it shares: the parent of a VLAN or macvlan. A veth has its other end. */
  readonly lower: number | undefined
  /** Only a VLAN interface has one. */
  readonly vlanId?: number
  /** Only the device of a VRF has one. */
  readonly routingTable?: number
}

export interface AddressMessage {
  readonly kind: 'address' | 'address-gone'
  readonly index: number
  /** IFA_F_* bits, see links.ts. */
  readonly flags: number
  /** 4 or 16 bytes. An address with a peer has that of the peer here, whose subnet is on the link. */
  readonly address: Uint8Array
  readonly prefixLength: number
}

export type RouteMessage =
  | LinkMessage
  | AddressMessage
  | { readonly kind: 'link-gone'; readonly index: number }
  /** Frames to the interface take another way from now on: a bond uses another port, or a VM has moved. */
  | { readonly kind: 'notify-peers'; readonly index: number }
  /** Something changed during the dump, so it may be incomplete. */
  | { readonly kind: 'interrupted'; readonly sequence: number }
  | { readonly kind: 'done'; readonly sequence: number }
  | { readonly kind: 'error'; readonly sequence: number; readonly errno: number }

export type RouteDump = 'links' | 'addresses'

const HEADER_BYTES = 16
const AF_INET = 2
const AF_INET6 = 10
const NLMSG_ERROR = 2
const NLMSG_DONE = 3
const RTM_NEWLINK = 16
const RTM_DELLINK = 17
const RTM_GETLINK = 18
const RTM_NEWADDR = 20
const RTM_DELADDR = 21
const RTM_GETADDR = 22
/** NLM_F_REQUEST and NLM_F_DUMP. */
const REQUEST_DUMP = 0x1 | 0x300
/** NLM_F_REQUEST and NLM_F_ACK. */
const REQUEST_ACK = 0x1 | 0x4
/** NLM_F_CREATE and NLM_F_REPLACE. */
const CREATE_OR_REPLACE = 0x400 | 0x100
/** NLM_F_DUMP_INTR. */
const DUMP_INTERRUPTED = 0x10

const IFLA_ADDRESS = 1
const IFLA_IFNAME = 3
const IFLA_LINK = 5
const IFLA_MASTER = 10
const IFLA_LINKINFO = 18
const IFLA_INFO_KIND = 1
const IFLA_INFO_DATA = 2
const IFLA_VLAN_ID = 1
const IFLA_VRF_TABLE = 1
const IFLA_INFO_SLAVE_KIND = 4
const IFLA_EXT_MASK = 29
const IFLA_LINK_NETNSID = 37
const IFLA_EVENT = 44
/**
 * IFLA_EVENT_NOTIFY_PEERS and IFLA_EVENT_IGMP_RESEND. A bond in the modes balance-tlb and balance-alb sends only the
 * second when it changes its port.
 */
const EVENTS_OF_A_NEW_WAY: readonly (number | undefined)[] = [4, 5]
/** RTEXT_FILTER_SKIP_STATS. */
const SKIP_STATISTICS = 8
const IFA_ADDRESS = 1
const IFA_LOCAL = 2
const IFA_CACHEINFO = 6
const IFA_FLAGS = 8
const IFA_F_NODAD = 0x2
const IFA_F_NOPREFIXROUTE = 0x200

/** A request for all links, without their statistics, or for all addresses. */
export function encodeDump(what: RouteDump, sequence: number): Uint8Array {
  const body = what === 'links' ? linkRequest() : new Uint8Array(8)
  const type = what === 'links' ? RTM_GETLINK : RTM_GETADDR
  return encodeRequest({ type, flags: REQUEST_DUMP, sequence }, body)
}

export interface HostAddressChange {
  readonly index: number
  /** 4 or 16 bytes. */
  readonly address: Uint8Array
  /** 0 removes the address. */
  readonly validSeconds: number
}

/**
 * A request to add, renew or remove a /32 or /128, without a route and without duplicate detection. The preferred
 * lifetime is 0, so that the kernel does not choose the address as a source (RFC 6724 §5, rule 3).
 */
export function encodeHostAddress({ index, address, validSeconds }: HostAddressChange): Uint8Array {
  const numbers = (...all: number[]): Uint8Array => new Uint8Array(Uint32Array.from(all).buffer)
  const attribute = (type: number, value: Uint8Array): number[] => [
    4 + value.length,
    0,
    type,
    0,
    ...value,
  ]
  const isIpv4 = address.length === 4
  const body = Uint8Array.from([
    // struct ifaddrmsg
    ...[isIpv4 ? AF_INET : AF_INET6, 8 * address.length, 0, 0, ...numbers(index)],
    ...attribute(IFA_LOCAL, address),
    // Without this, the kernel would remove an IPv4 address of any prefix length.
    ...attribute(IFA_ADDRESS, address),
    ...attribute(IFA_CACHEINFO, numbers(0, validSeconds, 0, 0)),
    ...attribute(IFA_FLAGS, numbers(IFA_F_NOPREFIXROUTE | (isIpv4 ? 0 : IFA_F_NODAD))),
  ])
  return validSeconds > 0
    ? encodeRequest(
        { type: RTM_NEWADDR, flags: REQUEST_ACK | CREATE_OR_REPLACE, sequence: 1 },
        body,
      )
    : encodeRequest({ type: RTM_DELADDR, flags: REQUEST_ACK, sequence: 1 }, body)
}

export function encodeRequest(
  { type, flags, sequence }: Readonly<Record<'type' | 'flags' | 'sequence', number>>,
  body: Uint8Array,
): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + body.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, bytes.length, true)
  view.setUint16(4, type, true)
  view.setUint16(6, flags, true)
  view.setUint32(8, sequence, true)
  bytes.set(body, HEADER_BYTES)
  return bytes
}

/** `struct ifinfomsg` and the attribute that leaves out the statistics. */
function linkRequest(): Uint8Array {
  const body = new Uint8Array(16 + 8)
  const view = new DataView(body.buffer)
  view.setUint16(16, 8, true)
  view.setUint16(18, IFLA_EXT_MASK, true)
  view.setUint32(20, SKIP_STATISTICS, true)
  return body
}

/**
 * Returns the messages about links and addresses in a datagram. Truncated and malformed ones are left
 * out.
 */
export const decodeRoute = (bytes: Uint8Array): RouteMessage[] =>
  netlinkMessagesIn(bytes).flatMap(decodeMessage)

/** When the addresses of a dump were added, in milliseconds since the boot: `cstamp` of `struct ifa_cacheinfo`. */
export const decodeAddressBirths = (bytes: Uint8Array): number[] =>
  netlinkMessagesIn(bytes).flatMap((message) => {
    if (viewOf(message).getUint16(4, true) !== RTM_NEWADDR) return []
    const times = attributesOf(message.subarray(HEADER_BYTES + 8)).get(IFA_CACHEINFO)
    const hundredths = numberOf(times?.subarray(8))
    return hundredths === undefined ? [] : hundredths * 10
  })

/** The whole messages of a datagram, each with its header. */
export function netlinkMessagesIn(bytes: Uint8Array): Uint8Array[] {
  const messages: Uint8Array[] = []
  const view = viewOf(bytes)
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const length = view.getUint32(at, true)
    if (length < HEADER_BYTES || at + length > bytes.length) break
    messages.push(bytes.subarray(at, at + length))
    at += aligned(length)
  }
  return messages
}

function decodeMessage(bytes: Uint8Array): RouteMessage[] {
  const view = viewOf(bytes)
  const body = bytes.subarray(HEADER_BYTES)
  const sequence = view.getUint32(8, true)
  const message = decodeBody(view.getUint16(4, true), body, sequence)
  const messages = message ? [message] : []
  if (message?.kind === 'link' && isNotifyingPeers(body)) {
    messages.push({ kind: 'notify-peers', index: message.index })
  }
  // The kernel sets this flag once, on the first message after the interruption, which may be any of the dump.
  const isInterrupted = (view.getUint16(6, true) & DUMP_INTERRUPTED) !== 0
  return isInterrupted ? [{ kind: 'interrupted', sequence }, ...messages] : messages
}

function decodeBody(type: number, body: Uint8Array, sequence: number): RouteMessage | undefined {
  switch (type) {
    case NLMSG_DONE:
      return { kind: 'done', sequence }
    case NLMSG_ERROR:
      if (body.length < 4) return undefined
      return { kind: 'error', sequence, errno: -viewOf(body).getInt32(0, true) }
    case RTM_NEWLINK:
      return decodeLink(body)
    case RTM_DELLINK: {
      // A message of the family AF_BRIDGE says that a port left its bridge. The link itself still exists.
      if (body.length < 16 || body[0] !== 0) return undefined
      return { kind: 'link-gone', index: viewOf(body).getInt32(4, true) }
    }
    case RTM_NEWADDR:
      return decodeAddress('address', body)
    case RTM_DELADDR:
      return decodeAddress('address-gone', body)
    default:
      return undefined
  }
}

function decodeLink(body: Uint8Array): LinkMessage | undefined {
  if (body.length < 16 || body[0] !== 0) return undefined
  const view = viewOf(body)
  const attributes = attributesOf(body.subarray(16))
  const name = textOf(attributes.get(IFLA_IFNAME))
  if (name === undefined) return undefined
  const mac = attributes.get(IFLA_ADDRESS)
  const info = attributesOf(attributes.get(IFLA_LINKINFO) ?? new Uint8Array())
  // With this attribute, IFLA_LINK is an index of another network namespace.
  const isLowerElsewhere = attributes.has(IFLA_LINK_NETNSID)
  const type = textOf(info.get(IFLA_INFO_KIND))
  const dataOf = (kind: string, attribute: number) =>
    type === kind
      ? attributesOf(info.get(IFLA_INFO_DATA) ?? new Uint8Array()).get(attribute)
      : undefined
  const vlanId = dataOf('vlan', IFLA_VLAN_ID)
  const routingTable = numberOf(dataOf('vrf', IFLA_VRF_TABLE))
  return {
    kind: 'link',
    index: view.getInt32(4, true),
    name,
    flags: view.getUint32(8, true),
    mac: mac?.length === 6 ? readMac(mac, 0) : undefined,
    master: numberOf(attributes.get(IFLA_MASTER)),
    masterKind: textOf(info.get(IFLA_INFO_SLAVE_KIND)),
    type,
    lower: isLowerElsewhere ? undefined : numberOf(attributes.get(IFLA_LINK)),
    ...(vlanId?.length === 2 && { vlanId: viewOf(vlanId).getUint16(0, true) }),
    ...(routingTable !== undefined && { routingTable }),
  }
}

const isNotifyingPeers = (body: Uint8Array): boolean =>
  EVENTS_OF_A_NEW_WAY.includes(numberOf(attributesOf(body.subarray(16)).get(IFLA_EVENT)))

function decodeAddress(kind: AddressMessage['kind'], body: Uint8Array): AddressMessage | undefined {
  const [family, prefixLength = 0] = body
  // An IPv4 host address says nothing about a link, and kube-proxy in IPVS mode adds one for each Service.
  const isWanted = family === AF_INET6 || (family === AF_INET && prefixLength < 32)
  if (body.length < 8 || !isWanted) return undefined
  const attributes = attributesOf(body.subarray(8))
  const address = attributes.get(IFA_ADDRESS)
  if (address?.length !== (family === AF_INET ? 4 : 16)) return undefined
  // The attribute has all flags; the byte in the header has only the lowest eight.
  const flags = numberOf(attributes.get(IFA_FLAGS)) ?? body[2]!
  const index = viewOf(body).getUint32(4, true)
  return { kind, index, flags, address: Uint8Array.from(address), prefixLength }
}

/**
 * Keeps the first attribute of each type. The two highest bits of a type are flags (NLA_F_NESTED and others).
 */
export function attributesOf(bytes: Uint8Array): Map<number, Uint8Array> {
  const attributes = new Map<number, Uint8Array>()
  const view = viewOf(bytes)
  for (let at = 0; at + 4 <= bytes.length;) {
    const length = view.getUint16(at, true)
    if (length < 4 || at + length > bytes.length) break
    const type = view.getUint16(at + 2, true) & 0x3fff
    if (!attributes.has(type)) attributes.set(type, bytes.subarray(at + 4, at + length))
    at += aligned(length)
  }
  return attributes
}

const aligned = (length: number) => (length + 3) & ~3

const viewOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

export const numberOf = (bytes: Uint8Array | undefined) =>
  bytes && bytes.length >= 4 ? viewOf(bytes).getUint32(0, true) : undefined

/** Texts of the kernel end with a zero byte. */
export function textOf(bytes: Uint8Array | undefined): string | undefined {
  if (!bytes) return undefined
  const end = bytes.indexOf(0)
  return Buffer.from(bytes.subarray(0, end < 0 ? bytes.length : end)).toString('utf8')
}
