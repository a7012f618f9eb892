// Pure. Finds the interface for the address of the API server, and the address of this node from which it gossips.
import { type Address, parseAddress, widthOf } from '../net/address.ts'
import type { Machine } from '../net/machine.ts'
import { contains, isLinkLocal, lastBits, type Prefix, parseCidr } from '../net/prefix.ts'

export interface VipPlace {
  readonly interface: string
  readonly own: Address
}

/** Returns a sentence if there is no such place. `named` is `--interface`. */
export function findVipPlace(
  { interfaces }: Pick<Machine, 'interfaces'>,
  addresses: readonly Address[],
  named: string,
): VipPlace | string {
  const all = placesOn(interfaces)
  const isShared = ({ own }: VipPlace): boolean => addresses.some(({ text }) => text === own.text)
  const taken = all.find(
    (place) => isShared(place) && place.subnet.length < widthOf(place.own.family),
  )
  if (taken)
    return `--address: ${taken.own.text} is this node's own address on ${taken.interface}; choose a free one`
  const usable = all.filter((place) => !isShared(place) && (!named || place.interface === named))
  const around = (address: Address) => usable.filter(({ subnet }) => contains(subnet, address))
  for (const address of addresses) {
    const border = around(address).find(({ subnet }) => isBorderOf(subnet, address))
    if (border)
      return `--address: ${address.text} is the network or broadcast address of ${border.subnet.text}`
    if (!named && around(address).length === 0) {
      return `--address: no interface that is up has a subnet with ${address.text}; correct it, or name one in --interface`
    }
  }
  const names = [...new Set(addresses.flatMap(around).map((place) => place.interface))]
  if (names.length > 1)
    return `--address: fits the subnets of ${names.join(' and ')}; name one in --interface`
  const first = addresses[0]!
  const place = around(first)[0] ?? usable.find(({ own }) => own.family === first.family)
  if (!place)
    return `--interface: "${named}" does not exist, is down, or has no IPv${first.family} address`
  return { interface: place.interface, own: place.own }
}

/** The oldest address of each family comes first, because later ones may be temporary. The kernel lists IPv6 the other way. */
function placesOn(interfaces: Machine['interfaces']): (VipPlace & { readonly subnet: Prefix })[] {
  const all = Object.entries(interfaces).flatMap(([label, list = []]) =>
    list.flatMap(({ address, cidr, internal }) => {
      const [own, subnet] = [parseAddress(address), parseCidr(cidr ?? '')]
      if (!own || !subnet || internal || isLinkLocal(own)) return []
      return { interface: label.split(':')[0]!, own, subnet }
    }),
  )
  const { 4: ipv4 = [], 6: ipv6 = [] } = Object.groupBy(all, ({ own }) => own.family)
  return [...ipv4, ...ipv6.reverse()]
}

/** RFC 3021: a /31 has neither. */
const isBorderOf = (subnet: Prefix, { family, bits }: Address): boolean =>
  family === 4 && subnet.length <= 30 && (bits === subnet.bits || bits === lastBits(subnet))
