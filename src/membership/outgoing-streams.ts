// The TCP streams that this member opens: joins and push/pulls, which exchange tables, and pings for networks
// that lose only datagrams. Each stream asks one question and ends with the answer, an error or a timeout.

import { connect, type Socket } from 'node:net'
import { steadyNow as now } from '../tasks/repeat.ts'
import { abortWith } from '../tasks/time-limit.ts'
import type { GossipLog } from './gossip-log.ts'
import { Seeds } from './seeds.ts'
import type { SwimEvent } from './swim/event.ts'
import { type GossipRing, isMember, ownEntry } from './swim/ring.ts'
import { endpointText, type GossipEndpoint, wireAddress, wireAddressText } from './wire/endpoint.ts'
import type { Ack, DropReason, Ping, PushPull, StreamMessage } from './wire/message.ts'
import type { GossipCodec } from './wire/packet.ts'
import { encodeStream, StreamReader } from './wire/stream.ts'

export interface OutgoingStreamsOptions {
  readonly codec: GossipCodec
  /** The port of all other members. */
  readonly port: number
  readonly timeoutMs: number
  readonly joinPauseMaxMs?: number | undefined
  readonly ring: GossipRing
  readonly log: GossipLog
  readonly random: () => number
  /** `joinAt` may have changed. */
  readonly onJoinAtChange: () => void
  readonly dispatch: (event: SwimEvent) => void
}

export class OutgoingStreams implements AsyncDisposable {
  readonly #options: OutgoingStreamsOptions
  readonly #seeds: Seeds
  readonly #closing = new AbortController()
  readonly #open = new Set<Promise<void>>()
  #isJoining = true
  /** When to call `join` next. */
  joinAt = Number.POSITIVE_INFINITY

  constructor(options: OutgoingStreamsOptions) {
    this.#options = options
    this.#seeds = new Seeds(options.random, options.joinPauseMaxMs)
  }

  /** For a member that returns after it left. */
  startJoining(at: number): void {
    this.#isJoining = true
    this.#seeds.restart(at)
  }

  /** A member that leaves joins no others any more. */
  stopJoining(): void {
    this.#isJoining = false
    this.joinAt = Number.POSITIVE_INFINITY
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stopJoining()
    this.#closing.abort()
    await Promise.all(this.#open)
  }

  /** Replaces the addresses that this member joins while they are no members. Leaves out its own. */
  setSeeds(addresses: readonly string[], at: number): void {
    const own = wireAddressText(ownEntry(this.#options.ring).addr)
    const valid = addresses.map(wireAddress).filter((addr) => addr !== undefined)
    const others = valid.map(wireAddressText).filter((address) => address !== own)
    this.#seeds.set([...new Set(others)], at)
    this.join(at)
  }

  /** Joins again at once, because the network may have come back. */
  hurry(at: number): void {
    this.#seeds.hurry(at)
    this.join(at)
  }

  /** Joins the seeds that are due. */
  join(at: number): void {
    const { ring, port, dispatch, onJoinAtChange } = this.#options
    if (!this.#isJoining || ring.phase !== 'up') return
    const members = new Set<string>()
    for (const entry of ring.table.values())
      if (isMember(entry)) members.add(wireAddressText(entry.addr))
    const due = this.#seeds.take(members, at)
    this.joinAt = this.#seeds.nextAt(members)
    const to = due.map((address) => ({ addr: wireAddress(address)!, port }))
    if (to.length > 0) dispatch({ kind: 'join', to })
    else onJoinAtChange()
  }

  /** Push/pull. */
  exchange(to: GossipEndpoint, table: PushPull): void {
    const { log, dispatch } = this.#options
    const seed = table.join ? wireAddressText(to.addr) : undefined
    const onAnswer = (answer: PushPull) => {
      if (seed !== undefined) this.#seeds.answered(seed, now())
      log.count('exchanges')
      dispatch({ kind: 'answered', table: answer })
      this.join(now())
    }
    const onFailure = (error: Error) => {
      if (seed !== undefined) this.#seeds.failed(seed, now(), isConnectionRefused(error))
      log.trouble('notExchanged', now(), error)
      this.join(now())
    }
    this.#track(exchangeTables(table, this.#request(to)), onAnswer, onFailure)
  }

  ping(to: GossipEndpoint, ping: Ping, timeoutMs: number): void {
    const { log, dispatch } = this.#options
    const { seqNo } = ping
    const onAccepted = () => dispatch({ kind: 'streamAccepted', seqNo })
    this.#track(
      pingOnStream(ping, { ...this.#request(to), timeoutMs, onAccepted }),
      () => dispatch({ kind: 'streamAck', seqNo }),
      // Other failures need no event: whoever asks has a deadline.
      (error) => {
        log.count('streamPingsFailed')
        if (isConnectionRefused(error)) dispatch({ kind: 'streamRefused', seqNo })
      },
    )
  }

  /** `keep` takes over the connection if the neighbor agrees. A line takes the same path as the datagrams. */
  openLine(to: GossipEndpoint, ping: Ping, keep: (socket: Socket) => void): void {
    const { log, ring } = this.#options
    const localAddress = wireAddressText(ownEntry(ring).addr)
    this.#track(
      pingOnStream(ping, { ...this.#request(to), localAddress, onAck: keep }),
      () => log.count('linesOpened'),
      () => log.count('linesRejected'),
    )
  }

  #request(to: GossipEndpoint): StreamRequest {
    const { codec, timeoutMs, log } = this.#options
    const onDrop = (reason: DropReason) => log.dropped(reason, now())
    return { ...codec, to, timeoutMs, onDrop, signal: this.#closing.signal }
  }

  /** Calls exactly one of the two functions, or none if this member closes first. */
  #track<Answer>(
    asked: Promise<Answer>,
    onAnswer: (answer: Answer) => void,
    onFailure: (error: Error) => void,
  ): void {
    const { signal } = this.#closing
    const settled = asked.then(
      (answer) => {
        if (!signal.aborted) onAnswer(answer)
      },
      (error: Error) => {
        if (!signal.aborted) onFailure(error)
      },
    )
    this.#open.add(settled)
    void settled.finally(() => this.#open.delete(settled))
  }
}

export interface StreamRequest extends GossipCodec {
  readonly to: GossipEndpoint
  /** For the connection, and then again for the answer. */
  readonly timeoutMs: number
  /** A row of the answered table was dropped. */
  readonly onDrop: (reason: DropReason) => void
  /** The connection is open. No process needs to run for that. */
  readonly onAccepted?: () => void
  /** Gets the connection before it closes. */
  readonly onAck?: (socket: Socket) => void
  readonly localAddress?: string
  readonly signal: AbortSignal
}

/** No process listens on the port, or a packet filter says so. */
const isConnectionRefused = ({ cause }: Error): boolean =>
  (cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED'

/** Resolves to the other member's table as it was before it merged this one. */
export const exchangeTables = (table: PushPull, request: StreamRequest): Promise<PushPull> =>
  askFor('pushPull', table, request)

export const pingOnStream = (ping: Ping, request: StreamRequest): Promise<Ack> =>
  askFor('ack', ping, request)

async function askFor<const Kind extends StreamMessage['kind']>(
  kind: Kind,
  question: StreamMessage,
  request: StreamRequest,
): Promise<Extract<StreamMessage, { kind: Kind }>> {
  try {
    const answer = await ask(question, request)
    if (answer.kind === 'error') throw new Error(`the speaker answers: ${answer.error}`)
    if (answer.kind !== kind) throw new Error(`the speaker answers with ${answer.kind}`)
    return answer as Extract<StreamMessage, { kind: Kind }>
  } catch (cause) {
    throw new Error(`${endpointText(request.to)} over TCP`, { cause })
  }
}

async function ask(question: StreamMessage, request: StreamRequest): Promise<StreamMessage> {
  const { to, timeoutMs, receiving, localAddress, signal } = request
  const { promise, resolve, reject } = Promise.withResolvers<StreamMessage>()
  const host = wireAddressText(to.addr)
  // A socket never removes its listener from a signal, which would keep every socket for the life of this member.
  const own = new AbortController()
  using _following = abortWith(own, signal)
  const socket = connect({ host, port: to.port, localAddress, noDelay: true, signal: own.signal })
  const rejectAfterTimeout = (missing: string) =>
    setTimeout(() => reject(new Error(`no ${missing} in ${timeoutMs / 1000} s`)), timeoutMs)
  let timer = rejectAfterTimeout('connection')
  const reader = new StreamReader(receiving(host))
  socket.on('error', reject)
  socket.on('connect', () => {
    request.onAccepted?.()
    clearTimeout(timer)
    timer = rejectAfterTimeout('answer')
    socket.write(encodeStream(question, request.sending(host)))
  })
  socket.on('data', (chunk: Buffer) => {
    const progress = reader.push(chunk)
    if ('drop' in progress) reject(new Error(`the answer cannot be decoded (${progress.drop})`))
    if (!('message' in progress)) return
    for (const reason of progress.drops) request.onDrop(reason)
    if (progress.message.kind === 'ack') request.onAck?.(socket)
    resolve(progress.message)
  })
  socket.on('close', () => reject(new Error('the connection closed without an answer')))
  try {
    return await promise
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}
