// One connection to a daemon's VTY socket: sends commands and receives their replies in order. Separate
// from daemon-links.ts and send.ts, because it knows the framing only, not what a command means.
import { createConnection, type Socket } from 'node:net'
import { withoutSecrets } from '../../config/raw-text/masks.ts'

/** FRR's status byte. A warning means that FRR did not do what the command says. */
export const VTY_STATUS = { success: 0, warning: 1, unknown: 2, rejected: 13 } as const

export interface VtyReply {
  readonly status: number
  readonly text: string
}

/** The daemon has no such command: it is unknown, ambiguous or incomplete. */
export const isSyntaxError = ({ status }: VtyReply): boolean => status >= 2 && status <= 4

export type ReplyCheck = (reply: VtyReply, line: string) => boolean

const isSuccess: ReplyCheck = ({ status }) => status === VTY_STATUS.success

/** Bound on commands without a reply, because both sides buffer them. */
const OUTSTANDING_MAX = 256
/** FRR reads a command into 4,096 bytes (8,192 from 10.6 on), with its NUL. */
export const LINE_BYTES_MAX = 4094
/**
 * FRR reads 512 bytes at a time, and throws them away when they do not fit behind what it has of a line. So a
 * longer line goes out alone: with another command behind it, both could be lost.
 */
const LINE_BYTES_TOGETHER = 3583
const REPLY_BYTES_MAX = 256 * 1024 * 1024
/** bgpd replies within milliseconds, and within seconds to a full load of routes. */
const SILENCE_MS = 30_000
/** A connection to a daemon that is just starting may stay silent. A second one is cheap. */
const FIRST_SILENCE_MS = 5_000

/** For all connections. A stream would ask the kernel for this much memory at each read, and give it back. */
const READ_BUFFER = Buffer.allocUnsafeSlow(64 * 1024)

export interface VtyOptions {
  /** The connection fails when a reply takes longer: the daemon hangs. */
  readonly silenceMs?: number
  /** The same for the first reply of a connection. */
  readonly firstSilenceMs?: number
}

interface Waiting {
  readonly resolve: (reply: VtyReply) => void
  readonly reject: (error: Error) => void
}

export class Vty implements AsyncDisposable {
  readonly #path: string
  readonly #socket: Socket
  readonly #silenceMs: number
  readonly #firstSilenceMs: number
  readonly #waiting: Waiting[] = []
  readonly #closed = Promise.withResolvers<void>()
  #received: Buffer[] = []
  #receivedBytes = 0
  #hasAnswered = false
  #failure: Error | undefined

  /** The error of a socket that does not accept the connection says what to check. */
  static open(path: string, options: VtyOptions = {}): Promise<Vty> {
    return new Promise((resolve, reject) => {
      let vty: Vty | undefined
      const callback = (bytes: number): boolean => {
        vty!.#receive(Buffer.from(READ_BUFFER.subarray(0, bytes)))
        return true
      }
      const socket = createConnection({ path, onread: { buffer: READ_BUFFER, callback } })
      const fail = (cause: Error): void => reject(unreachable(path, cause))
      socket.once('error', fail)
      socket.once('connect', () => {
        socket.off('error', fail)
        vty = new Vty(path, socket, options)
        resolve(vty)
      })
    })
  }

  private constructor(
    path: string,
    socket: Socket,
    { silenceMs = SILENCE_MS, firstSilenceMs = FIRST_SILENCE_MS }: VtyOptions,
  ) {
    this.#path = path
    this.#socket = socket
    this.#silenceMs = silenceMs
    this.#firstSilenceMs = Math.min(silenceMs, firstSilenceMs)
    socket.on('error', (cause) => this.#fail(`the connection to ${path} broke`, cause))
    socket.on('timeout', () => this.#silent())
    socket.on('close', () => {
      this.#fail(`the daemon behind ${path} closed the connection`)
      this.#closed.resolve()
    })
  }

  /** Resolves when the connection has ended, from either side. */
  get closed(): Promise<void> {
    return this.#closed.promise
  }

  get isOpen(): boolean {
    return this.#failure === undefined
  }

  /** Sends one line and waits for its reply. */
  async request(line: string): Promise<VtyReply> {
    const [reply] = await this.pipeline([line])
    return reply!
  }

  /**
   * Sends lines in batches, without waiting for each reply. Sends no further batch after a reply that
   * `isAccepted` turns down, so there may be fewer replies than lines.
   */
  async pipeline(
    lines: readonly string[],
    isAccepted: ReplyCheck = isSuccess,
  ): Promise<VtyReply[]> {
    for (const line of lines) assertSendable(line)
    const replies: VtyReply[] = []
    let rejected = false
    for (let next = 0; next < lines.length && !rejected;) {
      const batch = nextBatch(lines, next)
      next += batch.length
      for (const reply of await this.#exchange(batch)) {
        rejected ||= !isAccepted(reply, lines[replies.length]!)
        replies.push(reply)
      }
    }
    return replies
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#socket.end()
    this.#socket.destroy()
    await this.closed
  }

  /** One write for all lines: FRR runs the lines of one read without doing anything else in between. */
  #exchange(lines: readonly string[]): Promise<VtyReply[]> {
    if (this.#failure) return Promise.reject(this.#failure)
    const replies = lines.map(
      () => new Promise<VtyReply>((resolve, reject) => this.#waiting.push({ resolve, reject })),
    )
    this.#socket.setTimeout(this.#patienceMs)
    this.#socket.write(lines.map((line) => `${line}\0`).join(''))
    return Promise.all(replies)
  }

  #receive(chunk: Buffer): void {
    this.#received.push(chunk)
    this.#receivedBytes += chunk.length
    // A long reply comes in many chunks. Parsing is only worth it when this chunk or the last has a NUL.
    const mayEnd = this.#waiting.length === 0 || this.#receivedBytes > REPLY_BYTES_MAX
    if (!mayEnd && !chunk.includes(0) && !this.#received.at(-2)?.includes(0)) return
    const parsed = parseReplies(Buffer.concat(this.#received))
    // Even an empty rest would keep the whole reply in memory.
    this.#received = parsed.rest.length > 0 ? [parsed.rest] : []
    this.#receivedBytes = parsed.rest.length
    this.#hasAnswered ||= parsed.replies.length > 0
    const surplus = parsed.replies.length > this.#waiting.length
    for (const reply of parsed.replies) this.#waiting.shift()?.resolve(reply)
    if (surplus) this.#fail(`${this.#path} sent more replies than it got commands`)
    else if (parsed.garbage) this.#fail(`${this.#path} does not speak FRR's VTY protocol`)
    else if (parsed.rest.length > REPLY_BYTES_MAX)
      this.#fail(`${this.#path} sent a reply of more than ${REPLY_BYTES_MAX / 1024 ** 2} MiB`)
    else if (this.#waiting.length === 0) this.#socket.setTimeout(0)
  }

  get #patienceMs(): number {
    return this.#hasAnswered ? this.#silenceMs : this.#firstSilenceMs
  }

  #silent(): void {
    this.#fail(
      `no answer from ${this.#path} for ${this.#patienceMs / 1000} s: does the daemon hang?`,
    )
  }

  #fail(message: string, cause?: Error): void {
    this.#failure ??= new Error(message, { cause })
    for (const { reject } of this.#waiting.splice(0)) reject(this.#failure)
    this.#socket.destroy()
  }
}

/** The lines from this index on that may go out in one write. */
function nextBatch(lines: readonly string[], from: number): readonly string[] {
  const upTo = lines.slice(from, from + OUTSTANDING_MAX)
  const long = upTo.findIndex((line) => Buffer.byteLength(line) > LINE_BYTES_TOGETHER)
  return long < 0 ? upTo : upTo.slice(0, Math.max(long, 1))
}

export interface ParsedReplies {
  readonly replies: readonly VtyReply[]
  /** The first bytes of a reply that is not complete yet. */
  readonly rest: Buffer
  readonly garbage: boolean
}

/** A reply is its text, three NULs and one byte with the status. */
export function parseReplies(bytes: Buffer): ParsedReplies {
  const replies: VtyReply[] = []
  let at = 0
  for (;;) {
    const end = bytes.indexOf(0, at)
    if (end < 0 || end + 4 > bytes.length)
      return { replies, rest: bytes.subarray(at), garbage: false }
    if (bytes[end + 1] !== 0 || bytes[end + 2] !== 0) {
      return { replies, rest: bytes.subarray(at), garbage: true }
    }
    replies.push({ status: bytes[end + 3]!, text: bytes.toString('utf8', at, end) })
    at = end + 4
  }
}

/** Why FRR would not read this text as one command; undefined if it would. */
export function whyUnsendable(line: string): string | undefined {
  const bytes = Buffer.byteLength(line)
  if (bytes > LINE_BYTES_MAX) return `the line has ${bytes} bytes, FRR reads ${LINE_BYTES_MAX}`
  return /[\0\r\n]/.test(line) ? 'the line holds a line break or a NUL' : undefined
}

function assertSendable(line: string): void {
  const why = whyUnsendable(line)
  if (why !== undefined)
    throw new Error(`cannot send "${withoutSecrets(line).slice(0, 60)}": ${why}`)
}

/** No daemon listens on the socket. After any other failure, the daemon may only be slow. */
export const isDaemonGone = (error: unknown): boolean =>
  ['ENOENT', 'ECONNREFUSED'].includes((error as { cause?: { code?: string } }).cause?.code ?? '')

function unreachable(path: string, cause: Error): Error {
  const { code } = cause as NodeJS.ErrnoException
  const advice =
    code === 'EACCES'
      ? 'this process needs the group frrvty, or root'
      : code === 'ENOENT'
        ? 'the daemon is not running, or its run directory is not the one shared with FRR'
        : code === 'EAGAIN'
          ? 'the daemon accepts no connection: does it hang?'
          : 'the socket is there, but no daemon listens: it was killed or is starting'
  return new Error(`cannot reach FRR at ${path} (${code}): ${advice}`, { cause })
}
