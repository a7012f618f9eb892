// Opens a TCP connection without a password, and sends nothing. The answer tells apart faults that all look the same in FRR.
import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'

/**
 * `closed`: the other end accepted the connection and closed it. `open`: it spoke, or kept the connection. `noMachine`: nothing
 * answers ARP or NDP, or a router on the way says so. `rejected`: a firewall prohibits it.
 * `silent`: no answer at all. `failed`: the node itself could not ask.
 */
export type KnockAnswer =
  'open' | 'closed' | 'refused' | 'rejected' | 'noRoute' | 'noMachine' | 'silent' | 'failed'

export interface KnockTarget {
  readonly host: string
  readonly port: number
  readonly localAddress?: string | undefined
  readonly signal: AbortSignal
}

/** Linux gives up on ARP after three seconds. */
export const KNOCK_WAIT_MS = 4_000
/** A router that does not want the connection closes it at once. */
const OPEN_MS = 500

const ANSWERS: Readonly<Record<string, KnockAnswer>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'closed',
  ENETUNREACH: 'noRoute',
  EHOSTUNREACH: 'noMachine',
  EACCES: 'rejected',
  EPERM: 'rejected',
}

export const answerOfError = (code: string): KnockAnswer => ANSWERS[code] ?? 'failed'

export async function knock(target: KnockTarget): Promise<KnockAnswer> {
  const answer = await connectTo(target)
  // For IPv4, Linux reports "administratively prohibited" with the error of a missing machine.
  return answer === 'noMachine' && (await answersArp(target.host)) ? 'rejected' : answer
}

/** Reads lines such as `10.0.0.2  0x1  0x2  02:00:00:00:00:01  *  eth0`, where 0x2 is a complete entry. */
async function answersArp(host: string): Promise<boolean> {
  if (process.platform !== 'linux') return false
  const rows = (await readFile('/proc/net/arp', 'utf8')).split('\n').map((row) => row.split(/\s+/))
  return rows.some(([address, , flags]) => address === host && flags === '0x2')
}

function connectTo({ localAddress, ...target }: KnockTarget): Promise<KnockAnswer> {
  const socket = connect({ ...target, ...(localAddress ? { localAddress } : {}) })
  return new Promise<KnockAnswer>((resolve) => {
    socket.setTimeout(KNOCK_WAIT_MS, () => resolve(socket.connecting ? 'silent' : 'open'))
    socket.once('connect', () => socket.setTimeout(OPEN_MS))
    socket.once('data', () => resolve('open'))
    socket.once('end', () => resolve('closed'))
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(answerOfError(code)))
  }).finally(() => socket.destroy())
}
