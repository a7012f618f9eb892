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
 * gateways, which may have proxy ARP or proxy NDP, and for all nodes if kube-proxy runs in IPVS mode without strictARP.
 */
export function openProxyCheck(
  nodeAddresses: () => readonly Uint8Array[],
): (mac: Mac, entry: AddressEntry) => boolean {
  let readAt = Number.NEGATIVE_INFINITY
  let doAllNodes = false
  let gateways = new Gateways()
  return (mac, { address, bytes }) => {
    if (performance.now() >= readAt + READ_AGAIN_MS) {
      doAllNodes = lacksStrictArp()
      gateways = readGateways(nodeAddresses())
      readAt = performance.now()
    }
    if (gateways.hasAddress(bytes)) return false
    return gateways.hasMac(mac) || (doAllNodes && address.family === 4)
  }
}

function readGateways(nodeAddresses: readonly Uint8Array[]): Gateways {
  const gateways = new Gateways(nodeAddresses)
  for (const what of ['routes', 'neighbors'] as const) {
    for (const datagram of readDump(encodeGatewayDump(what))) gateways.read(datagram)
  }
  return gateways
}
