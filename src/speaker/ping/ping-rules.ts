// Pure. Renders the table of `--answer-ping` for `nft --file`. Its rules translate echo requests for announced addresses to an
// address of the node, whose kernel then answers. docs/design.md#answers-to-ping has the reasons.
import { PING_TABLE } from '../../handover/rules/ruleset.ts'
import { type Address, type Family, parseAddress } from '../../net/address.ts'
import { isLinkLocal } from '../../net/prefix.ts'

/** Without a speaker that renews the addresses, the rules match nothing after this time. */
export const PING_LEASE_SECONDS = 60
/** "pi" in ASCII, far from the conntrack zones of Istio, OVN and Antrea. */
const ZONE = 0x7069
const FAMILY_WORDS = { 4: { ip: 'ip', icmp: 'icmp' }, 6: { ip: 'ip6', icmp: 'icmpv6' } } as const
/** Linux allows more characters, but the name goes into a text for nft. */
const PLAIN_NAME = /^[\w.-]{1,15}$/

/** As `os.networkInterfaces` returns them. */
export type AddressesByInterface = NodeJS.Dict<readonly { readonly address: string }[]>

/** One transaction, which works whether or not the table exists. Without an address of the family, it removes the table. */
export function renderPingTable(
  family: Family,
  announced: readonly Address[],
  interfaces: AddressesByInterface,
): string {
  const { ip, icmp } = FAMILY_WORDS[family]
  const table = `${ip} ${PING_TABLE}`
  const addresses = announced.filter((some) => some.family === family).map(({ text }) => text)
  if (addresses.length === 0) return `add table ${table}\ndelete table ${table}\n`
  const select = `${icmp} type echo-request ${ip} daddr @announced ct original zone set ${ZONE}`
  const selected = `${icmp} type echo-request ct original zone ${ZONE}`
  const translations = translationsOf(family, interfaces).map((rule) => `${selected} ${rule};`)
  // The chains stay, because the kernel drops the packets in the queues of other programs when a hook goes.
  // The priority -90 lets the NAT rules of other programs decide first.
  return `add table ${table}
flush table ${table}
add set ${table} announced { type ipv${family}_addr; timeout ${PING_LEASE_SECONDS}s; }
flush set ${table} announced
add element ${table} announced { ${addresses.join(', ')} }
table ${table} {
  chain select_arriving { type filter hook prerouting priority -300; ${select}; }
  chain select_own { type filter hook output priority -300; ${select}; }
  chain translate_arriving { type nat hook prerouting priority -90; ${translations.join(' ')} }
  chain translate_own { type nat hook output priority -90; ${selected} redirect; }
}
`
}

/**
 * `redirect` takes an address of the packet's interface, which is right also in a VRF. It drops the packet if the interface has
 * none, such as an unnumbered link or the veth of a Pod. So these get any address of the node.
 */
function translationsOf(family: Family, interfaces: AddressesByInterface): string[] {
  const own = Object.entries(interfaces).flatMap(([name, entries = []]) => {
    const address = entries
      .flatMap((entry) => parseAddress(entry.address) ?? [])
      .find((some) => some.family === family && isRoutable(some))
    return address ? { name, address } : []
  })
  const names = own.filter(({ name }) => PLAIN_NAME.test(name)).map(({ name }) => `"${name}"`)
  return [
    ...(names.length > 0 ? [`iifname { ${names.join(', ')} } redirect`] : []),
    own[0] ? `dnat to ${own[0].address.text}` : 'redirect',
  ]
}

const isRoutable = (address: Address): boolean =>
  !isLinkLocal(address) && address.text !== '::1' && !address.text.startsWith('127.')
