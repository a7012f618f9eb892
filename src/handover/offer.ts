// Pure. A node's offer in the gossip: how to reach it, and for which addresses it may know connections. An offer cannot
// list addresses, so it names groups: all addresses with the same last byte form one. The kernel finds the group of a
// packet with a mask, and so the rules do not grow with the number of Services.
import { type Address, parseAddress } from '../net/address.ts'

/** One bit for each group. */
export type AddressGroups = bigint

export const GROUP_COUNT = 256

export const groupOf = ({ bits }: Address): number => Number(bits & 0xffn)

export const hasGroup = (groups: AddressGroups, group: number): boolean =>
  ((groups >> BigInt(group)) & 1n) === 1n

export const groupsWith = (numbers: Iterable<number>): AddressGroups =>
  Iterator.from(numbers).reduce((groups, group) => groups | (1n << BigInt(group)), 0n)

export interface HandoverOffer {
  /** Of the interface with the address of the gossip. */
  readonly mac: string
  /** An address of the other IP family on that interface. */
  readonly second: Address | undefined
  /** The node announces an address of these groups, or did within the duration. */
  readonly known: AddressGroups
  /** Within the duration, the node has changed how it announces an address of these groups. */
  readonly changed: AddressGroups
}

const DIGITS = GROUP_COUNT / 4
const OFFER = /^((?:[0-9a-f]{2}:){5}[0-9a-f]{2})\|([0-9a-f.:]*)\|([\w-]{43})\|([\w-]{43})(?:\||$)/

const printGroups = (groups: AddressGroups): string =>
  Buffer.from(groups.toString(16).padStart(DIGITS, '0'), 'hex').toString('base64url')

const parseGroups = (text: string): AddressGroups =>
  BigInt(`0x${Buffer.from(text, 'base64url').toString('hex')}`)

/** At most 145 characters, without a comma or a space. */
export const printOffer = ({ mac, second, known, changed }: HandoverOffer): string =>
  [mac, second?.text ?? '', printGroups(known), printGroups(changed)].join('|')

/** Undefined for a text that is no offer. A later version may append fields. */
export function parseOffer(text: string): HandoverOffer | undefined {
  const [, mac, second = '', known = '', changed = ''] = OFFER.exec(text) ?? []
  if (mac === undefined) return undefined
  return {
    mac,
    second: parseAddress(second),
    known: parseGroups(known),
    changed: parseGroups(changed),
  }
}
