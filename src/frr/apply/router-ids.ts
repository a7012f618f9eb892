// Reads which BGP identifiers FRR uses and may keep. Without `bgp router-id` FRR takes the highest IPv4 address of the machine, and
// another one after a restart. Some of these addresses are on every node, and two nodes must not have the same identifier.
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import * as z from 'zod'
import type { ConfigTree } from '../syntax/tree.ts'

/** kube-proxy and NodeLocal DNSCache put addresses of Services there, Docker and libvirt the same address on each machine. */
const SAME_ON_ALL_NODES = /^(kube-ipvs0|nodelocaldns|docker0|virbr0)$/

export interface RouterIdInUse {
  readonly id: string
  /** True when frr.conf has it, false when FRR chose it. */
  readonly isWritten: boolean
  /** The interface with this address; undefined when this machine does not have it. */
  readonly interface: string | undefined
}

/** True when no other node has this address. */
export const isOfThisNode = ({ interface: name }: RouterIdInUse): boolean =>
  name !== undefined && !SAME_ON_ALL_NODES.test(name)

const Summary = z.record(z.string(), z.record(z.string(), z.unknown()))
const Family = z.object({ routerId: z.string() })

/** By VRF; the default one is empty. `summary` is `show bgp vrf all summary json`. */
export function routerIdsInUse(
  stored: ConfigTree,
  summary: string,
  interfaces: NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address'>[]> = networkInterfaces(),
): ReadonlyMap<string, RouterIdInUse> {
  const inUse = (id: string, isWritten: boolean): RouterIdInUse => {
    const found = Object.entries(interfaces).filter(([, all]) =>
      all?.some(({ address }) => address === id),
    )
    return { id, isWritten, interface: found[0]?.[0] }
  }
  const ids = new Map<string, RouterIdInUse>()
  for (const [vrf, families] of Object.entries(Summary.parse(JSON.parse(summary)))) {
    const family = Object.values(families).find((entry) => Family.safeParse(entry).success)
    if (family) ids.set(vrf === 'default' ? '' : vrf, inUse(Family.parse(family).routerId, false))
  }
  for (const { opener, lines } of stored.contexts.values()) {
    const [, vrf = ''] = /^router bgp \d+(?: vrf (\S+))?$/.exec(opener) ?? []
    const id = lines.get('bgp router-id')?.split(' ')[2]
    if (id) ids.set(vrf, inUse(id, true))
  }
  return ids
}
