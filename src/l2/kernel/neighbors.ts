// Finds machines on the LAN in the tables of the kernel: their IPv4 addresses, and which of them are routers.
import { readFileSync } from 'node:fs'
import { type Mac, macText } from '../wire/bytes.ts'
import { lacksStrictArp } from './strict-arp.ts'

/** Returns undefined if the kernel has not talked to the machine lately. `except` is the contested address. */
export function neighborAddressOf(mac: string, except: string): string | undefined {
  return findNeighbor(readFileSync('/proc/net/arp', 'utf8'), mac, except)
}

/** Reads lines such as `10.0.0.2  0x1  0x2  02:00:00:00:00:01  *  eth0`. */
export function findNeighbor(table: string, mac: string, except: string): string | undefined {
  return neighborsIn(table).find((neighbor) => neighbor.mac === mac && neighbor.ip !== except)?.ip
}

const neighborsIn = (table: string) =>
  table.split('\n').flatMap((line) => {
    const [ip, , , mac] = line.split(/\s+/)
    return ip && mac ? [{ ip, mac }] : []
  })

/** Returns the hardware addresses of all gateways. A line of `routes` is `eth0 00000000 0100000A 0003 …`. */
export function gatewaysIn(routes: string, table: string): ReadonlySet<string> {
  const gateways = routes.split('\n').flatMap((line) => {
    const gateway = line.split(/\s+/)[2] ?? ''
    if (!/^[\dA-F]{8}$/.test(gateway)) return []
    // The kernel prints the address in the byte order of the machine, which is little endian.
    return [[...Buffer.from(gateway, 'hex').reverse()].join('.')]
  })
  return new Set(neighborsIn(table).flatMap(({ ip, mac }) => (gateways.includes(ip) ? [mac] : [])))
}

const READ_AGAIN_MS = 1_000

/**
 * Returns a function that says whether a machine answers for addresses that it does not have, so that its answer
 * does not show that an address is in use. Routers with proxy ARP do so, and the kernels of all nodes if
 * kube-proxy runs in IPVS mode without strictARP.
 */
export function openProxyCheck(): (mac: Mac) => boolean {
  let readAt = Number.NEGATIVE_INFINITY
  let doAllNodes = false
  let gateways: ReadonlySet<string> = new Set()
  return (mac) => {
    const now = performance.now()
    if (now >= readAt + READ_AGAIN_MS) {
      readAt = now
      doAllNodes = lacksStrictArp()
      const [routes, table] = ['route', 'arp'].map((name) =>
        readFileSync(`/proc/net/${name}`, 'utf8'),
      )
      gateways = gatewaysIn(routes!, table!)
    }
    return doAllNodes || gateways.has(macText(mac))
  }
}
