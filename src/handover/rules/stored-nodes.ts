// Pure. The nodes that a speaker stores in a set of its table, for the next speaker.
import { parseAddress } from '../../net/address.ts'
import type { HandoverNode } from '../paths.ts'

/** The fields that a speaker finds again after a restart. The node with the number 0 is its own. */
export type StoredNode = Pick<
  HandoverNode,
  'number' | 'address' | 'mac' | 'second' | 'isStrict' | 'secret'
>

/** A comment has at most 128 characters. */
export const printStoredNode = ({
  number,
  address,
  mac,
  second,
  isStrict,
  secret,
}: StoredNode): string =>
  `${number} comment "${[address.text, mac, second?.text ?? '', Number(isStrict), secret].join(' ')}"`

/** Reads `nft list set TABLE stored`. */
export function parseStoredNodes(text: string): StoredNode[] {
  const rows = text.matchAll(/0x([0-9a-f]+) comment "(\S+) (\S+) (\S*) ([01]) ([0-9a-f]{24})"/g)
  return [...rows].flatMap(
    ([, number = '', at = '', mac = '', second = '', strict, secret = '']) => {
      const address = parseAddress(at)
      if (!address) return []
      return {
        number: Number.parseInt(number, 16),
        address,
        mac,
        second: parseAddress(second),
        isStrict: strict === '1',
        secret,
      }
    },
  )
}
