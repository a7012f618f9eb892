// Reads the node's TCP connections with BGP routers from the kernel, which needs no privilege. FRR does not know those of
// other programs, such as a network plugin. The kernel lists all sockets for this, so no caller polls.
import { existsSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { endianness } from 'node:os'
import { address, addressOf } from '../../net/address.ts'
import { socketOf } from '../daemons/daemons.ts'
import { BGP_PORT } from './parse.ts'
import type { PeerSession } from './sessions.ts'

export interface BgpConnection {
  readonly local: string
  readonly peer: string
  /** The kernel forgets the owner of a closed connection, so that may have been FRR's, too. */
  readonly owner: 'frr' | 'other' | 'closed'
}

export type RouterPort = Pick<PeerSession, 'peer' | 'port'>
export type ReadConnections = (routers: readonly RouterPort[]) => Promise<BgpConnection[]>

/** The user tells the programs apart: bgpd runs as one of its own, which also owns its socket. */
export async function readConnections(
  runDir: string,
  routers: readonly RouterPort[],
): Promise<BgpConnection[]> {
  const paths = ['/proc/net/tcp', '/proc/net/tcp6'].filter((path) => existsSync(path))
  const tables = await Promise.all(paths.map((path) => readFile(path, 'utf8')))
  const frrUser = statSync(socketOf(runDir, 'bgpd'), { throwIfNoEntry: false })?.uid
  return parseConnections(tables.join(''), routers, frrUser)
}

/** `0: 0B0200C0:96C4 010200C0:00B3 01 00000000:00000000 00:00000000 00000000 106`, where 01 is open, and 106 the user. */
const ROW = /: (\w+):(\w{4}) (\w+):(\w{4}) (\w\w) \S+ \S+ \S+ +(\d+)/g

export function parseConnections(
  table: string,
  routers: readonly RouterPort[],
  frrUser: number | undefined,
): BgpConnection[] {
  const found: BgpConnection[] = []
  for (const [, local, localPort, remote, remotePort, state, user] of table.matchAll(ROW)) {
    const isIncoming = Number(`0x${localPort}`) === BGP_PORT
    const toPort = routers.filter(({ port }) => isIncoming || port === Number(`0x${remotePort}`))
    const router = toPort.find(({ peer }) => peer === parseHex(remote!))
    if (!router) continue
    const owner = state !== '01' ? 'closed' : Number(user) === frrUser ? 'frr' : 'other'
    found.push({ local: parseHex(local!), peer: router.peer, owner })
  }
  return found
}

/** The kernel prints words of 32 bits in the machine's order. A socket for both families has IPv4 as `::ffff:a.b.c.d`. */
function parseHex(hex: string): string {
  const bytes = Buffer.from(hex, 'hex')
  if (endianness() === 'LE') bytes.swap32()
  const { text } = addressOf(bytes.length === 4 ? 4 : 6, BigInt(`0x${bytes.toString('hex')}`))
  return address(text).text
}
