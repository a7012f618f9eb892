// Pure. Finds the link on which this node passes packets: the one with the address of its gossip.
import type { NetworkInterfaceInfo } from 'node:os'
import { type Address, compareAddresses, parseAddress } from '../net/address.ts'
import { type Prefix, parseCidr } from '../net/prefix.ts'
import type { HandoverOffer } from './offer.ts'

export interface HandoverLink extends Pick<HandoverOffer, 'mac' | 'second'> {
  readonly name: string
  /** The nodes in this subnet need no tunnel. */
  readonly subnet: Prefix
}

type InterfaceRow = Pick<NetworkInterfaceInfo, 'address' | 'cidr' | 'mac'>

/** Linux allows more characters, but the name goes into a text for nft. */
const PLAIN_NAME = /^[\w.@+-]+$/

/** Returns a sentence if there is no such link. */
export function findHandoverLink(
  interfaces: NodeJS.Dict<readonly InterfaceRow[]>,
  own: Address,
): HandoverLink | string {
  // An address with a label is listed as `eth0:label`.
  const rows = Object.entries(interfaces).flatMap(([label, all = []]) =>
    all.map((row) => ({ ...row, name: label.split(':')[0]!, at: parseAddress(row.address) })),
  )
  const found = rows.find(({ at }) => at?.text === own.text)
  const subnet = parseCidr(found?.cidr ?? '')
  if (!found || !subnet) return `${own.text}, the address of the gossip, is on no working interface`
  const { name, mac } = found
  if (!PLAIN_NAME.test(name)) return `nft cannot name the interface ${JSON.stringify(name)}`
  const others = rows.flatMap((row) => (row.name === name && row.at) || [])
  // The highest IPv6 address is the link-local one, which stays while temporary ones come and go.
  const second = others.filter(({ family }) => family !== own.family).sort(compareAddresses)
  return { name, mac, subnet, second: second.at(own.family === 4 ? -1 : 0) }
}
