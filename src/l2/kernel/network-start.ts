// Reads how far the start of this machine's network has come, for the health gate: its age, and its routes to Pods.
import type { Address } from '../../net/address.ts'
import { contains } from '../../net/prefix.ts'
import { decodeDestinations, encodeGatewayDump } from '../wire/gateway-dumps.ts'
import { decodeAddressBirths, encodeDump } from '../wire/rtnetlink.ts'
import { readDump } from './socket.ts'

/** The age of the oldest address, which is that of the loopback interface. A node in a container is younger than its kernel. */
export function readNetworkAgeMs(): number {
  const uptimeMs = Number(process.hrtime.bigint() / 1_000_000n)
  const births = readDump(encodeDump('addresses', 1)).flatMap(decodeAddressBirths)
  return uptimeMs - births.reduce((a, b) => Math.min(a, b), uptimeMs)
}

/** In any table. Default routes do not count. */
export const hasRouteTo = (addresses: readonly Address[]): boolean =>
  readDump(encodeGatewayDump('routes'))
    .flatMap(decodeDestinations)
    .some((route) => addresses.some((address) => contains(route, address)))
