// Pure. A node's offer in the gossip: how to reach it, and whether it answers questions.
// `MAC|ADDRESS|PADDING|PADDING|FLAGS|#SECRET`.
import { type Address, parseAddress } from '../net/address.ts'

export const SECRET_BYTES = 12

export interface HandoverOffer {
  /** Of the interface with the address of the gossip. `NO_MAC` unless that is an Ethernet interface. */
  readonly mac: string
  /** An address of the other IP family on that interface. */
  readonly second: Address | undefined
  /** In hexadecimal digits. The node signs its messages with it. */
  readonly secret: string
  /** Its `rp_filter` drops a passed packet unless the route to the client leaves through that interface. */
  readonly isStrict: boolean
  /** Its conntrack misses the connections of Services, so it may deliver a packet and not say so. */
  readonly isUntracked: boolean
  /** It reaches some node only through the tunnel, so all nodes open theirs. */
  readonly needsTunnel: boolean
}

export const NO_MAC = '00:00:00:00:00:00'

/** Speakers of 0.5.0 demand these two fields, and take no meaning from them. This release also reads an offer without them. */
const PADDING = `${'A'.repeat(43)}|${'A'.repeat(43)}`

const OFFER =
  /^((?:[0-9a-f]{2}:){5}[0-9a-f]{2})\|([0-9a-f.:]*)(?:\|[\w-]{43}\|[\w-]{43})?\|([a-z]*)\|#([0-9a-f]{24})(?:\||$)/

/** At most 175 characters, without a comma or a space. The log of the gossip hides what follows the `#`. */
export function printOffer(offer: HandoverOffer): string {
  const flags =
    (offer.isStrict ? 's' : '') + (offer.needsTunnel ? 't' : '') + (offer.isUntracked ? 'u' : '')
  return [offer.mac, offer.second?.text ?? '', PADDING, flags, `#${offer.secret}`].join('|')
}

/** Undefined for a text that is no offer. A later version may append flags and fields. */
export function parseOffer(text: string): HandoverOffer | undefined {
  const [, mac, second = '', flags = '', secret = ''] = OFFER.exec(text) ?? []
  if (mac === undefined) return undefined
  return {
    mac,
    second: parseAddress(second),
    secret,
    isStrict: flags.includes('s'),
    isUntracked: flags.includes('u'),
    needsTunnel: flags.includes('t'),
  }
}

/** The parts of a secret. */
export interface NodeKeys {
  /** Two fields of 16 bits in each signed message. The first is too large for the length of a datagram. */
  readonly signature: readonly [number, number]
  readonly vni: number
  readonly tunnelMac: string
}

export function keysIn(secret: string): NodeKeys {
  const bytes = Buffer.from(secret, 'hex')
  return {
    signature: [bytes.readUInt16BE(0) | 0x8000, bytes.readUInt16BE(2)],
    vni: bytes.readUIntBE(4, 3),
    tunnelMac: `02${secret.slice(14).replaceAll(/../g, ':$&')}`,
  }
}
