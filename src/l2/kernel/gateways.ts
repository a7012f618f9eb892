// Finds the machines that answer for addresses which they do not serve. They answer a probe to themselves, too, so no
// cross-check shows them. Separate from neighbors.ts, which the main thread loads without koffi.
import type { AddressEntry } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'
import { encodeGatewayDump, Gateways } from '../wire/gateway-dumps.ts'
import { readDump } from './socket.ts'
import { lacksStrictArp } from './strict-arp.ts'

const READ_AGAIN_MS = 1_000

/**
 * Returns a function that says whether the answer of a machine leaves open that the address is in use. That holds for
 * routers, which may have proxy ARP or proxy NDP, and for all nodes if kube-proxy runs in IPVS mode without strictARP.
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
    // The owner of an IPv6 address sets the flag Override (RFC 4861 §7.2.4), and the caller then asks no further.
    if (address.family === 6) return gateways.hasMac(mac)
    return gateways.isRouter(mac) || doAllNodes
  }
}

function readGateways(): Gateways {
  const gateways = new Gateways()
  for (const what of ['routes', 'neighbors'] as const) {
    for (const datagram of readDump(encodeGatewayDump(what))) gateways.read(datagram)
  }
  return gateways
}
