// Pure. Finds the interface for the address of the API server, and the address of this node from which it gossips.
import { type Address, parseAddress, widthOf, withoutAddresses } from '../net/address.ts'
import type { Machine } from '../net/machine.ts'
import { contains, isLinkLocal, lastBits, type Prefix, parseCidr } from '../net/prefix.ts'

interface OwnAddress {
  readonly interface: string
  readonly own: Address
  readonly subnet: Prefix
}

export interface VipPlace extends Partial<OwnAddress> {
  /** The node has a network for these addresses on the interface. */
  readonly served: readonly Address[]
  /** The reason why an address is missing there. */
  readonly why: string | undefined
  /** All addresses on the interface, the oldest first. */
  readonly present?: readonly string[]
}

/**
 * Returns a sentence for an address that can never work. A missing network is no such mistake, because it may come later.
 * `named` is `--interface`. `current` stays the interface while another one fits no better.
 */
export function findVipPlace(
  { interfaces }: Pick<Machine, 'interfaces'>,
  addresses: readonly Address[],
  { named, current }: Readonly<Record<'named' | 'current', string>>,
): VipPlace | string {
  const all = ownAddressesOn(interfaces)
  const isShared = ({ own }: OwnAddress): boolean => addresses.some(({ text }) => text === own.text)
  const taken = all.find((at) => isShared(at) && at.subnet.length < widthOf(at.own.family))
  if (taken)
    return `--address: ${taken.own.text} is this node's own address on ${taken.interface}; choose a free one`
  const usable = all.filter((at) => !isShared(at) && (!named || at.interface === named))
  const fitting = (address: Address): OwnAddress[] => {
    const around = usable.filter(({ subnet }) => contains(subnet, address))
    if (around.length > 0 || !named) return around.sort((a, b) => b.subnet.length - a.subnet.length)
    return usable.filter(({ own }) => own.family === address.family)
  }
  const first = addresses.find((address) => fitting(address).length > 0)
  if (!first) return { served: [], why: whyMissing(addresses[0]!, named) }
  const best = fitting(first).filter((at, _, [top]) => at.subnet.length >= top!.subnet.length)
  const names = [...new Set(best.map((at) => at.interface))]
  if (names.length > 1 && !names.includes(current)) {
    const why = `--address: fits the subnets of ${names.join(' and ')}; name one in --interface`
    return { served: [], why }
  }
  const name = names.includes(current) ? current : names[0]
  const place = best.find((at) => at.interface === name)!
  if (isBorderOf(place.subnet, first))
    return `--address: ${first.text} is the network or broadcast address of ${place.subnet.text}`
  const served = addresses.filter((address) => fitting(address).some((at) => at.interface === name))
  const [missing] = withoutAddresses(addresses, served)
  const present = all.filter((at) => at.interface === name).map(({ own }) => own.text)
  return { ...place, served, present, why: missing && `${name} has no subnet with ${missing.text}` }
}

const whyMissing = ({ text, family }: Address, named: string): string =>
  named
    ? `--interface: "${named}" does not exist, is down, or has no IPv${family} address`
    : `--address: no interface that is up has a subnet with ${text}; correct it, or name one in --interface`

/** The oldest address of each family comes first, because later ones may be temporary. The kernel lists IPv6 the other way. */
function ownAddressesOn(interfaces: Machine['interfaces']): OwnAddress[] {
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
