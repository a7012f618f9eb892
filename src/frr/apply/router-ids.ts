// Reads which BGP identifiers FRR uses and may keep. Without `bgp router-id` FRR takes the highest IPv4 address of the machine, and
// another one after a restart. Some of these addresses are on every node, and two nodes must not have the same identifier.
import * as z from 'zod'
import { readMachine } from '../../net/interfaces.ts'
import { DEFAULT_VRF, interfacesWith, type Machine } from '../../net/machine.ts'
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
  machine: Machine = readMachine(),
): ReadonlyMap<string, RouterIdInUse> {
  const inUse = (vrf: string, id: string, isWritten: boolean): RouterIdInUse => {
    const names = interfacesWith(id, machine)
    // FRR chooses an address in the VRF of the router. Ferrule writes the node's address for all VRFs.
    const inVrf = names.find((name) => machine.vrfOf(name) === (vrf || DEFAULT_VRF))
    return { id, isWritten, interface: inVrf ?? names[0] }
  }
  const ids = new Map<string, RouterIdInUse>()
  for (const [name, families] of Object.entries(Summary.parse(JSON.parse(summary)))) {
    const family = Object.values(families).find((entry) => Family.safeParse(entry).success)
    const vrf = name === DEFAULT_VRF ? '' : name
    if (family) ids.set(vrf, inUse(vrf, Family.parse(family).routerId, false))
  }
  for (const { opener, lines } of stored.contexts.values()) {
    const [, vrf = ''] = /^router bgp \d+(?: vrf (\S+))?$/.exec(opener) ?? []
    const id = lines.get('bgp router-id')?.split(' ')[2]
    if (id) ids.set(vrf, inUse(vrf, id, true))
  }
  return ids
}
