// Resets the TCP connections of an address that has moved, as `ss --kill` does (linux/inet_diag.h). The node's own clients
// have the address as their source, too, so they could send nothing, and would hang for minutes.
import { constants } from 'node:os'
import { readDump } from '../l2/kernel/socket.ts'
import { bytesOf } from '../l2/table.ts'
import { decodeRoute, encodeRequest, netlinkMessagesIn } from '../l2/wire/rtnetlink.ts'
import type { Address } from '../net/address.ts'

const [AF_INET, AF_INET6, IPPROTO_TCP] = [2, 10, 6]
/** SOCK_DIAG_BY_FAMILY as a dump, and SOCK_DESTROY, which answers only after a failure. */
const LIST = { type: 20, flags: 0x301, sequence: 1 }
const DESTROY = { type: 21, flags: 0x1, sequence: 1 }
/** A bit for each state of TCP except LISTEN, TIME_WAIT and CLOSE. */
const OPEN_STATES = [0x3e, 0x0b, 0, 0]
/** `struct inet_diag_sockid` in an answer. Its local address follows two ports. */
const ID = { at: 20, bytes: 48, localAt: 4 }
/** The API server accepts IPv4 on an IPv6 socket, as `::ffff:192.0.2.10`. */
const MAPPED = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff]

/** The peers get a reset only while the kernel still has the address. Throws if the kernel or SELinux does not allow it. */
export function resetConnectionsAt(address: Address): void {
  const local = [...bytesOf(address)]
  if (address.family === 4) reset(AF_INET, local)
  reset(AF_INET6, address.family === 4 ? [...MAPPED, ...local] : local)
}

function reset(family: number, local: readonly number[]): void {
  const send = (header: typeof LIST, id: Uint8Array): Generator<Uint8Array> => {
    const body = Uint8Array.of(family, IPPROTO_TCP, 0, 0, ...OPEN_STATES, ...id)
    return readDump(encodeRequest(header, body), 'sockets')
  }
  const ids = send(LIST, new Uint8Array(ID.bytes))
    .flatMap(netlinkMessagesIn)
    .map((message) => Uint8Array.from(message.subarray(ID.at, ID.at + ID.bytes)))
    .filter((id) => local.every((byte, at) => id[ID.localAt + at] === byte))
  const answers = [...ids].flatMap((id) => [...send(DESTROY, id).flatMap(decodeRoute)])
  // Other errors say that the connection has ended meanwhile.
  if (answers.some((answer) => 'errno' in answer && answer.errno === constants.errno.EOPNOTSUPP))
    throw new Error('the kernel lacks CONFIG_INET_DIAG_DESTROY')
}
