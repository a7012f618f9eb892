// Pure. Parses the sets that the speaker reads back: the nodes that it has stored there, and the questions without an answer.
import { parseAddress } from '../net/address.ts'
import type { UnansweredPacket } from './packets.ts'
import type { HandoverNode } from './paths.ts'

export const UNANSWERED_SECONDS = 5

/** The fields that a speaker finds again after a restart. The node with the number 0 is its own. */
export type StoredNode = Pick<
  HandoverNode,
  'number' | 'address' | 'mac' | 'second' | 'isStrict'
> & {
  readonly secret: string
}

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

/** Reads `nft list set TABLE unanswered`. Leaves out the questions of the last `waitMs`. */
export function parseUnanswered(text: string, waitMs: number): UnansweredPacket[] {
  const row =
    /([\da-f.:]{2,45}) \. ([\da-f.:]{2,45}) \. (\w+) \. (\w+) (?:timeout \w+ )?expires (?:(\d+)s)?(?:(\d+)ms)?/g
  return [...text.matchAll(row)].flatMap(
    ([, from = '', to = '', ports, ack, seconds = 0, ms = 0]) => {
      const [client, service] = [parseAddress(from), parseAddress(to)]
      const ageMs = (UNANSWERED_SECONDS - Number(seconds)) * 1000 - Number(ms)
      if (!client || !service || ageMs < waitMs) return []
      return {
        client: { address: client, port: Number(ports) >>> 16 },
        service: { address: service, port: Number(ports) & 0xffff },
        acknowledgement: Number(ack),
      }
    },
  )
}
