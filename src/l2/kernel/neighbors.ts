// Finds the IPv4 address of a machine on the LAN in the neighbor table of the kernel.
import { readFileSync } from 'node:fs'

/** Returns undefined if the kernel has not talked to the machine lately. `except` is the contested address. */
export function neighborAddressOf(mac: string, except: string): string | undefined {
  return findNeighbor(readFileSync('/proc/net/arp', 'utf8'), mac, except)
}

/** Reads lines such as `10.0.0.2  0x1  0x2  02:00:00:00:00:01  *  eth0`. */
export function findNeighbor(table: string, mac: string, except: string): string | undefined {
  const rows = table.split('\n').map((line) => line.split(/\s+/))
  return rows.find(([ip, , , known]) => known === mac && ip !== except)?.[0]
}
