// Pure. The addresses that this node answers for, found from the bytes of a packet without making garbage.
// Separate from answer.ts because the gratuitous announcements use the same table.
import assert from 'node:assert/strict'
import { type Address, widthOf } from '../net/address.ts'
import type { LastOwner } from './layer2.ts'
import { type Mac, readU32 } from './wire/bytes.ts'

export interface AddressEntry {
  readonly address: Address
  /** The address in network order, 4 or 16 bytes. */
  readonly bytes: Uint8Array
  /** Undefined: all interfaces. These are names because an interface may appear after the address. */
  readonly interfaces: ReadonlySet<string> | undefined
  /** Position of the address's counters (counters.ts). */
  readonly slot: number
  /** When this node began to answer for the address, on the clock of the caller. */
  readonly sinceMs: number
  /** These four are as in `L2Address`. */
  readonly rank?: Uint8Array | undefined
  readonly lastOwner: LastOwner
  readonly kernelMacs?: readonly string[] | undefined
  readonly isAlone?: boolean | undefined
}

/** An interface on which this node answers ARP, NDP or both. */
export interface AnsweringLink {
  readonly index: number
  readonly name: string
  readonly mac: Mac
  readonly arp: boolean
  /** The 16 bytes of a usable link-local address. Undefined: the interface does not answer NDP. */
  readonly linkLocal: Uint8Array | undefined
  /** Equal for interfaces that send through the same card or bond (stacks.ts). Left out: `index`. */
  readonly stack?: number
  /** Interfaces in the same LAN that answer instead of this one, for every address that they may (shared-lans.ts). */
  readonly ahead?: readonly AnsweringLink[]
  /** The kernel's routes into that LAN, the best first. They go before `ahead`. */
  readonly routes?: readonly LanRoute[]
}

export interface LanRoute {
  /** The prefix as text, and as its first address with its length in bits. */
  readonly text: string
  readonly bytes: Uint8Array
  readonly length: number
  /** Without `ahead` and `routes`. */
  readonly link: AnsweringLink
}

export interface AddressEntryFields
  extends Omit<AddressEntry, 'bytes' | 'interfaces' | 'lastOwner'> {
  /** Empty: all interfaces. */
  readonly interfaces: readonly string[]
  readonly lastOwner?: LastOwner | undefined
}

export function addressEntryOf(fields: AddressEntryFields): AddressEntry {
  const { address, interfaces, slot, sinceMs, rank } = fields
  const { lastOwner = 'living', kernelMacs, isAlone } = fields
  const names = interfaces.length === 0 ? undefined : new Set(interfaces)
  const bytes = bytesOf(address)
  return { address, bytes, interfaces: names, slot, sinceMs, rank, lastOwner, kernelMacs, isAlone }
}

export function isAnnouncedOn(entry: AddressEntry, link: AnsweringLink): boolean {
  if (entry.interfaces !== undefined && !entry.interfaces.has(link.name)) return false
  const { routes, ahead } = link
  // This runs for every frame, and a callback would be garbage.
  for (let i = 0; routes && i < routes.length; i++) {
    const route = routes[i]!
    if (leadsTo(route, entry.bytes) && canAnswerOn(entry, route.link))
      return route.link.index === link.index
  }
  for (let i = 0; ahead && i < ahead.length; i++) if (canAnswerOn(entry, ahead[i]!)) return false
  return true
}

function leadsTo({ bytes, length }: LanRoute, address: Uint8Array): boolean {
  if (bytes.length !== address.length) return false
  for (let at = 0, left = length; left > 0; at++, left -= 8) {
    if ((bytes[at]! ^ address[at]!) >> Math.max(0, 8 - left) !== 0) return false
  }
  return true
}

/** True if the address is announced on the interface and the interface speaks the protocol of its family. */
export function canAnswerOn(entry: AddressEntry, link: AnsweringLink): boolean {
  const hasProtocol = entry.address.family === 4 ? link.arp : link.linkLocal !== undefined
  return hasProtocol && isAnnouncedOn(entry, link)
}

export function bytesOf({ family, bits }: Address): Uint8Array {
  const bytes = new Uint8Array(widthOf(family) / 8)
  let rest = bits
  for (let i = bytes.length - 1; i >= 0; i--) {
    bytes[i] = Number(rest & 0xffn)
    rest >>= 8n
  }
  return bytes
}

export class AddressTable {
  readonly #byText = new Map<string, AddressEntry>()
  /** Keyed by the 32 bits as a signed number, which V8 keeps without a heap object. */
  readonly #v4 = new Map<number, AddressEntry>()
  /** Keyed by a hash, because a string of the 16 bytes would be garbage for every frame. */
  readonly #v6 = new Map<number, AddressEntry[]>()

  get(text: string): AddressEntry | undefined {
    return this.#byText.get(text)
  }

  entries(): IterableIterator<AddressEntry> {
    return this.#byText.values()
  }

  put(entry: AddressEntry): void {
    this.remove(entry.address.text)
    this.#byText.set(entry.address.text, entry)
    if (entry.address.family === 4) {
      this.#v4.set(readU32(entry.bytes, 0) | 0, entry)
      return
    }
    const key = hashOf(entry.bytes)
    const bucket = this.#v6.get(key)
    if (bucket) bucket.push(entry)
    else this.#v6.set(key, [entry])
  }

  remove(text: string): AddressEntry | undefined {
    const entry = this.#byText.get(text)
    if (!entry) return undefined
    this.#byText.delete(text)
    if (entry.address.family === 4) this.#v4.delete(readU32(entry.bytes, 0) | 0)
    else this.#removeV6(entry)
    return entry
  }

  findV4(address: number): AddressEntry | undefined {
    return this.#v4.get(address | 0)
  }

  findV6(address: Uint8Array): AddressEntry | undefined {
    const bucket = this.#v6.get(hashOf(address))
    if (bucket === undefined) return undefined
    for (const entry of bucket) if (isSameV6(entry.bytes, address)) return entry
    return undefined
  }

  #removeV6(entry: AddressEntry): void {
    const key = hashOf(entry.bytes)
    const bucket = this.#v6.get(key)
    assert(bucket, `${entry.address.text} must be stored under its hash`)
    const rest = bucket.filter((other) => other !== entry)
    if (rest.length === 0) this.#v6.delete(key)
    else this.#v6.set(key, rest)
  }
}

function hashOf(address: Uint8Array): number {
  let hash = 0
  for (let at = 0; at < 16; at += 4) hash = Math.imul(hash ^ readU32(address, at), 0x9e3779b1)
  return hash ^ (hash >>> 15)
}

/** Compares from the end, because addresses of one pool differ there. */
function isSameV6(a: Uint8Array, b: Uint8Array): boolean {
  for (let i = 15; i >= 0; i--) if (a[i] !== b[i]) return false
  return true
}
