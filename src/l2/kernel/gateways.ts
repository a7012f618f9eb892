// Finds the machines that answer for addresses which they do not serve. They answer a probe to themselves, too, so no
// cross-check shows them. Separate from neighbors.ts, which the main thread loads without koffi.
import type { AddressEntry } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'
import { encodeGatewayDump, Gateways } from '../wire/gateway-dumps.ts'
import { closeSocket, memoryOf, memoryWith, receiveBytes, sendBytes } from './libc.ts'
import { openDumpSocket } from './socket.ts'
import { lacksStrictArp } from './strict-arp.ts'

const READ_AGAIN_MS = 1_000
/** The kernel makes no longer datagram of a dump. */
const RECEIVE_BYTES = 32 * 1024

/**
 * Returns a function that says whether the answer of a machine leaves open that the address is in use. That holds for
 * gateways, which may have proxy ARP or proxy NDP, and for all nodes if kube-proxy runs in IPVS mode without strictARP.
 */
export function openProxyCheck(): (mac: Mac, entry: AddressEntry) => boolean {
  let readAt = Number.NEGATIVE_INFINITY
  let doAllNodes = false
  let gateways = new Gateways()
  return (mac, { address, bytes }) => {
    if (performance.now() >= readAt + READ_AGAIN_MS) {
      doAllNodes = lacksStrictArp()
      gateways = readGateways()
      readAt = performance.now()
    }
    if (gateways.hasAddress(bytes)) return false
    return gateways.hasMac(mac) || (doAllNodes && address.family === 4)
  }
}

function readGateways(): Gateways {
  const gateways = new Gateways()
  const buffer = memoryOf(RECEIVE_BYTES)
  const fd = openDumpSocket()
  try {
    for (const what of ['routes', 'neighbors'] as const) {
      sendBytes(fd, memoryWith(encodeGatewayDump(what)))
      // The kernel queues the next datagram during each call, so the socket is empty only at the end of the dump.
      for (let length = receiveBytes(fd, buffer); length; length = receiveBytes(fd, buffer)) {
        gateways.read(buffer.bytes.subarray(0, length))
      }
    }
  } finally {
    closeSocket(fd)
  }
  return gateways
}
