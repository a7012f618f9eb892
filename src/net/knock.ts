// Opens a TCP connection without a password, and sends nothing. The answer tells apart faults that all look the same in FRR.
import { connect } from 'node:net'

/**
 * `closed`: the other end accepted the connection and closed it. `open`: it spoke, or kept the connection. `noMachine`: nothing
 * answers ARP or NDP, or a router on the way says so. `silent`: no answer at all. `failed`: the node itself could not ask.
 */
export type KnockAnswer =
  | 'open'
  | 'closed'
  | 'refused'
  | 'noRoute'
  | 'noMachine'
  | 'silent'
  | 'failed'

export interface KnockTarget {
  readonly host: string
  readonly port: number
  readonly localAddress?: string | undefined
  readonly signal: AbortSignal
}

/** Linux gives up on ARP after three seconds. */
const SILENT_MS = 4_000
/** A router that does not want the connection closes it at once. */
const OPEN_MS = 500

const ANSWERS: Readonly<Record<string, KnockAnswer>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'closed',
  ENETUNREACH: 'noRoute',
  EHOSTUNREACH: 'noMachine',
}

export function knock({ localAddress, ...target }: KnockTarget): Promise<KnockAnswer> {
  const socket = connect({ ...target, ...(localAddress ? { localAddress } : {}) }).unref()
  return new Promise<KnockAnswer>((resolve) => {
    socket.setTimeout(SILENT_MS, () => resolve(socket.connecting ? 'silent' : 'open'))
    socket.once('connect', () => socket.setTimeout(OPEN_MS))
    socket.once('data', () => resolve('open'))
    socket.once('end', () => resolve('closed'))
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(ANSWERS[code] ?? 'failed'))
  }).finally(() => socket.destroy())
}
