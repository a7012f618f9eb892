// Pure. The addresses and VRFs of a machine's interfaces. interfaces.ts reads them.
import { type Address, widthOf } from './address.ts'
import { contains, type Prefix, parseCidr } from './prefix.ts'

/** FRR's name for the main routing table. */
export const DEFAULT_VRF = 'default'

interface InterfaceAddress {
  readonly address: string
  readonly cidr?: string | null
  /** True on a loopback interface. */
  readonly internal?: boolean
}

/** Interfaces in different VRFs may have the same address. */
export interface Machine {
  /** Only those that work and have an address. An address with a label is listed as `eth0:label`. */
  readonly interfaces: NodeJS.Dict<readonly InterfaceAddress[]>
  /** The device of a VRF is in that VRF. Undefined when the machine has no such interface, or the process has no /sys. */
  readonly vrfOf: (name: string) => string | undefined
}

/** By name of the interface, without labels. */
export function addressesByInterface({ interfaces }: Machine): Map<string, string[]> {
  const found = new Map<string, string[]>()
  for (const [label, list = []] of Object.entries(interfaces)) {
    const [name = ''] = label.split(':')
    found.set(name, [...(found.get(name) ?? []), ...list.map(({ address }) => address)])
  }
  return found
}

/** The names of the interfaces with this address, in any VRF. */
export const interfacesWith = (address: string, machine: Machine): string[] =>
  [...addressesByInterface(machine)].flatMap(([name, all]) => (all.includes(address) ? name : []))

/** The machine without the interfaces that are known to be in other VRFs. */
export function partInVrf({ interfaces, vrfOf }: Machine, vrf: string): Machine {
  const own = Object.entries(interfaces).filter(
    ([label]) => (vrfOf(label.split(':')[0]!) ?? vrf) === vrf,
  )
  return { interfaces: Object.fromEntries(own), vrfOf }
}

/** Whether the address is in a network of one of the interfaces. */
export const isOnLink = (address: Address, { interfaces }: Machine): boolean =>
  Object.values(interfaces).some((list = []) =>
    list.some(({ cidr }) => {
      const network = parseCidr(cidr ?? '')
      return network !== undefined && contains(network, address)
    }),
  )

/** Sorted. Single addresses are no subnets: the node itself answers for them, whatever it learns. */
export function ownSubnets(interfaces: Machine['interfaces']): readonly Prefix[] {
  const found = new Map<string, Prefix>()
  for (const { cidr, internal } of Object.values(interfaces).flatMap((list) => list ?? [])) {
    const subnet = internal || !cidr ? undefined : parseCidr(cidr)
    if (subnet && subnet.length < widthOf(subnet.family)) found.set(subnet.text, subnet)
  }
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1))
}
