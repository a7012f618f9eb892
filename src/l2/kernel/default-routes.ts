// Reads the default routes of this machine from the kernel, and reports when they may have changed. For BGPPeers whose
// address is the default gateway, and for layer 2, which must not answer for it.
import type { Address } from '../../net/address.ts'
import type { DefaultRoute } from '../../net/default-routes.ts'
import {
  decodeDefaultRoutes,
  decodeRouteLookup,
  encodeGatewayDump,
  encodeRouteLookup,
  mayChangeDefault,
  type NextHop,
} from '../wire/gateway-dumps.ts'
import { decodeRoute, encodeDump, type LinkMessage } from '../wire/rtnetlink.ts'
import { closeSocket, isSystemError, memoryOf, receiveBytes, watchSocket } from './libc.ts'
import { DUMP_BYTES, openRouteSocket, readDump } from './socket.ts'

export function readLinks(): LinkMessage[] {
  const links: LinkMessage[] = []
  for (const datagram of readDump(encodeDump('links', 1))) {
    links.push(...decodeRoute(datagram).filter((message) => message.kind === 'link'))
  }
  return links
}

export function readDefaultRoutes(): DefaultRoute[] {
  const links = readLinks()
  const datagrams = readDump(encodeGatewayDump('routes'))
  return datagrams.flatMap((datagram) => decodeDefaultRoutes(datagram, links)).toArray()
}

/** One question to the kernel, however many routes it has. */
export const readNextHop = (destination: Address): NextHop | undefined =>
  readDump(encodeRouteLookup(destination)).map(decodeRouteLookup).toArray()[0]

/** Returns a function that names the interface through which a packet would leave. */
export function openRouteLookup(): (destination: Address) => string | undefined {
  let names = new Map<number, string>()
  return (destination) => {
    const index = readNextHop(destination)?.index
    if (index === undefined) return undefined
    if (!names.has(index)) names = new Map(readLinks().map((link) => [link.index, link.name]))
    return names.get(index)
  }
}

/** `mayMatter` takes each datagram of notifications. */
export function watchDefaultRoutes(onChange: () => void, mayMatter = mayChangeDefault): Disposable {
  const buffer = memoryOf(DUMP_BYTES)
  const fd = openRouteSocket({ withRoutes: true })
  // The event loop calls again while messages wait, so a flood of routes does not block it.
  const watch = watchSocket(fd, () => {
    try {
      const length = receiveBytes(fd, buffer) ?? 0
      if (mayMatter(buffer.bytes.subarray(0, length))) onChange()
    } catch (error) {
      if (!isSystemError(error, 'ENOBUFS')) throw error
      // The kernel has dropped messages.
      onChange()
    }
  })
  return {
    [Symbol.dispose]() {
      watch[Symbol.dispose]()
      closeSocket(fd)
    },
  }
}
