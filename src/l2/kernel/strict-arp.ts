// Finds out whether the kernel answers ARP requests for the addresses of Services, too. kube-proxy in IPVS mode puts
// these addresses on an interface of every node, and only with its setting `strictARP` the kernel ignores requests for them.
import { existsSync, readFileSync } from 'node:fs'

const SETTINGS = '/proc/sys/net/ipv4/conf'

/** NDP has no such problem: the kernel answers only for addresses of the interface that receives the request. */
export function lacksStrictArp(): boolean {
  if (!existsSync(`${SETTINGS}/kube-ipvs0`)) return false
  return readFileSync(`${SETTINGS}/all/arp_ignore`, 'utf8').trim() === '0'
}

export const WITHOUT_STRICT_ARP =
  'kube-proxy runs in IPVS mode without strictARP, so every node answers ARP requests for the addresses of Services: set ipvs.strictARP to true in its configuration'
