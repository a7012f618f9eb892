// Opens the sockets of layer 2 with their options, filters and addresses. Separate from the files that use
// the sockets, so that the constants of the kernel are in one place.
import assert from 'node:assert/strict'
import { type BpfInstruction, encodeFilter } from '../wire/packet-filter.ts'
import {
  bindSocket,
  closeSocket,
  isSystemError,
  memoryOf,
  memoryWith,
  openSocket,
  receiveBytes,
  sendBytes,
  setOption,
} from './libc.ts'
import { WITHOUT_NET_RAW } from './machine.ts'

const AF_INET6 = 10
const AF_NETLINK = 16
const AF_PACKET = 17
const SOCK_DGRAM = 2
const SOCK_RAW = 3
const NETLINK = { route: 0, sockets: 4, netfilter: 12 } as const
/** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
const LINKS_AND_ADDRESSES = 0x1 | 0x10 | 0x100
/** RTMGRP_IPV4_ROUTE and RTMGRP_IPV6_ROUTE. */
const ROUTES = 0x40 | 0x400

const SOL_SOCKET = 1
const SO_ATTACH_FILTER = 26
const SO_MARK = 36
/** The same in every network namespace. */
export const LOOPBACK_INDEX = 1
/** SO_RCVBUF and SO_SNDBUF, each with its FORCE variant. */
const BUFFERS = {
  receive: { plain: 8, force: 33 },
  send: { plain: 7, force: 32 },
} as const
const SOL_PACKET = 263
const PACKET_MEMBERSHIP = { add: 1, drop: 2 } as const
const PACKET_MR_PROMISC = 1
const IPPROTO_IPV6 = 41
const IPV6_MEMBERSHIP = { join: 20, leave: 21 } as const

/** Room for 5,000 small frames, each of which takes 768 bytes in the kernel. */
const BUFFER_BYTES = 4 * 1024 * 1024

export interface PacketSocketOptions {
  /** The EtherType to receive. */
  readonly protocol: number
  readonly filter: readonly BpfInstruction[]
  /** Called when the kernel grants a smaller receive buffer than requested. */
  readonly note?: (message: string) => void
  /** The filter and the reader get a packet from its IP header on, whatever the kind of the interface. */
  readonly stripsLinkHeader?: boolean
}

/**
 * Opens one socket for all interfaces, because a socket that is bound to one interface goes deaf for good
 * when that interface goes down. The socket opens with protocol 0, which receives nothing, and binds to the
 * real protocol after the filter is attached. So no unfiltered frame ever enters its queue.
 */
export function openPacketSocket(options: PacketSocketOptions): number {
  const { protocol, filter, note, stripsLinkHeader } = options
  return setUpOrClose(openRawSocket(stripsLinkHeader ? SOCK_DGRAM : SOCK_RAW), (fd) => {
    attachFilter(fd, filter)
    if (!growBuffer(fd, 'receive')) {
      note?.(
        'without the capability NET_ADMIN the receive buffer is limited to net.core.rmem_max: some requests of a flood may be lost',
      )
    }
    growBuffer(fd, 'send')
    bindToFrames(fd, protocol, 0)
  })
}

/** Opens a socket that receives only from the loopback interface. */
export function openLoopbackTap(protocol: number, filter: readonly BpfInstruction[]): number {
  return setUpOrClose(openRawSocket(), (fd) => {
    attachFilter(fd, filter)
    growBuffer(fd, 'receive')
    bindToFrames(fd, protocol, LOOPBACK_INDEX)
  })
}

/** The index 0 means all interfaces. */
export function bindToFrames(fd: number, protocol: number, index: number): void {
  // struct sockaddr_ll
  const name = memoryOf(20)
  name.view.setUint16(0, AF_PACKET, true)
  name.view.setUint16(2, protocol)
  name.view.setInt32(4, index, true)
  bindSocket(fd, name)
}

/** Marks the packets that the socket sends from now on. Needs NET_ADMIN. */
export function setMark(fd: number, mark: number): void {
  const value = memoryOf(4)
  value.view.setUint32(0, mark, true)
  setOption(fd, { level: SOL_SOCKET, name: SO_MARK, value })
}

export function attachFilter(fd: number, filter: readonly BpfInstruction[]): void {
  const program = memoryWith(encodeFilter(filter))
  // struct sock_fprog
  const value = memoryOf(16)
  value.view.setUint16(0, filter.length, true)
  value.view.setBigUint64(8, BigInt(program.address), true)
  setOption(fd, { level: SOL_SOCKET, name: SO_ATTACH_FILTER, value })
  // This use keeps the program from being garbage collected before the kernel has read it.
  assert(program.bytes.length > 0, 'a filter has instructions')
}

/** Protocol 0 receives nothing. */
export function openRawSocket(type = SOCK_RAW): number {
  try {
    return openSocket({ domain: AF_PACKET, type, protocol: 0 })
  } catch (error) {
    if (!isSystemError(error, 'EPERM')) throw error
    throw new Error(WITHOUT_NET_RAW, { cause: error })
  }
}

/** Opens a netlink socket that receives only the answers to its requests. */
const openDumpSocket = (subject: keyof typeof NETLINK = 'route'): number =>
  openSocket({ domain: AF_NETLINK, type: SOCK_RAW, protocol: NETLINK[subject] })

/** The kernel makes no longer datagram of a dump. */
export const DUMP_BYTES = 32 * 1024

/** Sends the request for a dump, and yields the datagrams of the answer. Each overwrites the one before. */
export function* readDump(
  request: Uint8Array,
  subject?: keyof typeof NETLINK,
): Generator<Uint8Array> {
  const buffer = memoryOf(DUMP_BYTES)
  const fd = openDumpSocket(subject)
  try {
    sendBytes(fd, memoryWith(request))
    // The kernel queues the next datagram during each call, so the socket is empty only at the end of the dump.
    for (let length = receiveBytes(fd, buffer); length; length = receiveBytes(fd, buffer)) {
      yield buffer.bytes.subarray(0, length)
    }
  } finally {
    closeSocket(fd)
  }
}

/** Opens a socket that receives every change of a link or of an address, and on request of a route. */
export function openRouteSocket({ withRoutes = false } = {}): number {
  return setUpOrClose(openDumpSocket(), (fd) => {
    growBuffer(fd, 'receive')
    // struct sockaddr_nl
    const name = memoryOf(12)
    name.view.setUint16(0, AF_NETLINK, true)
    name.view.setUint32(8, LINKS_AND_ADDRESSES | (withRoutes ? ROUTES : 0), true)
    bindSocket(fd, name)
  })
}

/** Opens a socket that only holds memberships of multicast groups. It receives nothing. */
export const openGroupSocket = (): number =>
  openSocket({ domain: AF_INET6, type: SOCK_DGRAM, protocol: 0 })

export function setPromiscuous(fd: number, index: number, isPromiscuous: boolean): void {
  // struct packet_mreq
  const value = memoryOf(16)
  value.view.setInt32(0, index, true)
  value.view.setUint16(4, PACKET_MR_PROMISC, true)
  const name = isPromiscuous ? PACKET_MEMBERSHIP.add : PACKET_MEMBERSHIP.drop
  setOption(fd, { level: SOL_PACKET, name, value })
}

export interface GroupMembership {
  /** The 16 bytes of the multicast address. */
  readonly group: Uint8Array
  /** Index of the interface. */
  readonly index: number
}

export function setMembership(
  fd: number,
  action: 'join' | 'leave',
  { group, index }: GroupMembership,
): void {
  // struct ipv6_mreq
  const value = memoryOf(20)
  value.bytes.set(group)
  value.view.setUint32(16, index, true)
  setOption(fd, { level: IPPROTO_IPV6, name: IPV6_MEMBERSHIP[action], value })
}

/**
 * Returns false if the buffer is limited by the machine's settings. Only a process with NET_ADMIN may exceed
 * them.
 */
function growBuffer(fd: number, which: keyof typeof BUFFERS): boolean {
  const value = memoryOf(4)
  value.view.setUint32(0, BUFFER_BYTES, true)
  const { plain, force } = BUFFERS[which]
  try {
    setOption(fd, { level: SOL_SOCKET, name: force, value })
    return true
  } catch (error) {
    if (!isSystemError(error, 'EPERM')) throw error
    setOption(fd, { level: SOL_SOCKET, name: plain, value })
    return false
  }
}

/** Closes the socket if its set-up fails, because a descriptor outlives the thread that opened it. */
function setUpOrClose(fd: number, setUp: (fd: number) => void): number {
  try {
    setUp(fd)
    return fd
  } catch (error) {
    closeSocket(fd)
    throw error
  }
}
