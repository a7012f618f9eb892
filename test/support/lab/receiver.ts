// A passive BGP neighbor for tests and benchmarks. It writes every message it receives as a JSON line with a
// timestamp. Runs as a process of its own inside a network namespace; witness.ts starts it.
//
//   node test/support/lab/receiver.ts --listen 192.0.2.1 --asn 64512 [--port 179] [--habit strict|silent]
import { flushCompileCache } from 'node:module'
import { createServer, type Server, type Socket } from 'node:net'
import { parseArgs } from 'node:util'
import { encodeMessage, encodeOpen, type Message, parseOpen, readMessage, TYPE } from './bgp.ts'
import { type Announced, parseUpdate } from './bgp-update.ts'

/** `at` is in milliseconds since 1970 with fractions, comparable between processes of one machine. */
export type ReceiverEvent = { at: number } & (
  | { event: 'listening'; address: string; port: number }
  | { event: 'established'; peer: string; asn: number; capabilities: number[] }
  | { event: 'update'; peer: string; announced: Announced[]; withdrawn: string[] }
  | { event: 'end-of-rib'; peer: string; family: 'ipv4' | 'ipv6' }
  | { event: 'closed'; peer: string; why: string }
)

type What<T> = T extends unknown ? Omit<T, 'at'> : never

export interface ReceiverOptions {
  asn: number
  listen: string
  port: number
  /** `strict` rejects a hold time below 60 s before it sends its OPEN. `silent` sends a keepalive only every 60 s. */
  habit?: string | undefined
  tell: (event: ReceiverEvent) => void
}

const HOLD_SECONDS = 90
/** Must differ from the neighbor's. No machine of the lab has this address. */
const ROUTER_ID = '192.0.2.254'
const now = () => performance.timeOrigin + performance.now()

export function receive({ asn, listen, port, habit, tell }: ReceiverOptions): Server {
  const say = (what: What<ReceiverEvent>) => tell({ ...what, at: now() } as ReceiverEvent)
  const server = createServer({ noDelay: true }, (socket) => {
    const session = new Session(socket, { asn, habit }, say)
    socket.on('data', (bytes: Buffer) => session.feed(bytes))
    socket.on('error', (error) => session.end(error.message))
    socket.on('close', () => session.end('connection closed'))
  })
  server.listen(port, listen, () => say({ event: 'listening', address: listen, port }))
  return server
}

class Session {
  readonly #socket: Socket
  readonly #peer: string
  readonly #asn: number
  readonly #habit: string | undefined
  readonly #say: (what: What<ReceiverEvent>) => void
  #pending: Buffer = Buffer.alloc(0)
  #open: { asn: number; capabilities: number[] } | undefined
  #isEstablished = false
  #keepalive: NodeJS.Timeout | undefined
  /** The timeout of a socket would not do: what this side sends restarts it. */
  #hold: NodeJS.Timeout | undefined
  #hasEnded = false

  constructor(
    socket: Socket,
    { asn, habit }: Pick<ReceiverOptions, 'asn' | 'habit'>,
    say: (what: What<ReceiverEvent>) => void,
  ) {
    this.#socket = socket
    this.#peer = socket.remoteAddress ?? ''
    this.#asn = asn
    this.#habit = habit
    this.#say = say
    // Also closes a connection that never sends an OPEN.
    this.#holdFor(HOLD_SECONDS * 1000)
  }

  #holdFor(ms: number): void {
    clearTimeout(this.#hold)
    this.#hold = ms > 0 ? setTimeout(() => this.end('hold time expired'), ms) : undefined
  }

  feed(bytes: Buffer): void {
    this.#hold?.refresh()
    this.#pending = Buffer.concat([this.#pending, bytes])
    for (;;) {
      const message = readMessage(this.#pending)
      if (message === undefined || this.#hasEnded) return
      if ('bad' in message) {
        this.end(message.bad)
        return
      }
      this.#pending = this.#pending.subarray(message.length)
      const complaint = this.#take(message)
      if (complaint !== undefined) this.end(complaint)
    }
  }

  end(why: string): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearInterval(this.#keepalive)
    clearTimeout(this.#hold)
    this.#socket.destroy()
    this.#say({ event: 'closed', peer: this.#peer, why })
  }

  /** Like the methods below, returns the reason why the session must end, or undefined while it goes on. */
  #take({ type, body }: Message): string | undefined {
    switch (type) {
      case TYPE.open:
        return this.#takeOpen(body)
      case TYPE.keepalive:
        return this.#takeKeepalive()
      case TYPE.update:
        return this.#takeUpdate(body)
      case TYPE.notification:
        return `notification ${body[0]}/${body[1]}`
      case TYPE.refresh:
        // The receiver announces no routes, so there is none to send again.
        return undefined
      default:
        return `message type ${type}`
    }
  }

  #takeOpen(body: Buffer): string | undefined {
    if (this.#open) return 'a second OPEN'
    const open = parseOpen(body)
    if ('bad' in open) return open.bad
    if (this.#habit === 'strict' && open.holdTimeSeconds < 60) {
      this.#socket.write(encodeMessage(TYPE.notification, Buffer.from([2, 6])))
      return 'unacceptable hold time'
    }
    this.#open = { asn: open.asn, capabilities: open.capabilities.map(({ code }) => code) }
    const answer = { asn: this.#asn, holdTimeSeconds: HOLD_SECONDS, routerId: ROUTER_ID }
    this.#socket.write(Buffer.concat([encodeOpen(answer), encodeMessage(TYPE.keepalive)]))
    // Zero means that neither side sends keepalives (RFC 4271 §4.4).
    const holdMs = Math.min(open.holdTimeSeconds, HOLD_SECONDS) * 1000
    this.#holdFor(holdMs)
    const beat = () => this.#socket.write(encodeMessage(TYPE.keepalive))
    if (holdMs > 0)
      this.#keepalive = setInterval(beat, this.#habit === 'silent' ? 60_000 : holdMs / 3)
    return undefined
  }

  #takeKeepalive(): string | undefined {
    if (!this.#open) return 'KEEPALIVE before OPEN'
    if (!this.#isEstablished) this.#say({ event: 'established', peer: this.#peer, ...this.#open })
    this.#isEstablished = true
    return undefined
  }

  #takeUpdate(body: Buffer): string | undefined {
    if (!this.#isEstablished) return 'UPDATE before the session was established'
    const update = parseUpdate(body)
    if ('bad' in update) return update.bad
    const { announced, withdrawn, endOfRib } = update
    const peer = this.#peer
    if (endOfRib) this.#say({ event: 'end-of-rib', peer, family: endOfRib })
    else this.#say({ event: 'update', peer, announced, withdrawn })
    return undefined
  }
}

if (import.meta.main) {
  // Node stores compiled code only at an orderly exit, and a signal ends this process.
  flushCompileCache()
  const { values } = parseArgs({
    options: {
      listen: { type: 'string', default: '0.0.0.0' },
      port: { type: 'string', default: '179' },
      asn: { type: 'string', default: '64512' },
      habit: { type: 'string' },
    },
  })
  receive({
    asn: Number(values.asn),
    listen: values.listen,
    port: Number(values.port),
    habit: values.habit,
    tell: (event) => process.stdout.write(`${JSON.stringify(event)}\n`),
  })
}
