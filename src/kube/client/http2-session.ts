// One HTTP/2 connection to the API server, for many requests and watches at once. Pings show in seconds that it
// is dead, and keep load balancers from closing it while nothing happens in the cluster.

import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http'
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2'
import { Readable } from 'node:stream'
import type { TLSSocket } from 'node:tls'

/** Load balancers in front of API servers close a connection after 20 s of silence or later. */
const PING_MS = 15_000
/** How long the server may take to answer a ping, when a request has had no answer in time. */
const CHECK_MS = 2_000
/** The same as Go's clients. With the default of 64 KiB, each round trip would carry no more of a list. */
const STREAM_WINDOW = 4 * 1024 * 1024
const CONNECTION_WINDOW = 1024 * 1024 * 1024

export class Http2Session {
  readonly #session: ClientHttp2Session
  readonly #socket: TLSSocket
  readonly #pings: NodeJS.Timeout
  #open = 0

  /** Resolves when the server has said how many requests it takes at once. */
  static async open(server: URL, socket: TLSSocket): Promise<Http2Session> {
    const session = connect(server, {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: STREAM_WINDOW },
    })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    session.once('remoteSettings', () => resolve()).once('error', reject)
    session.once('close', () => reject(new Error('the server ended the connection at once')))
    await promise
    session.setLocalWindowSize(CONNECTION_WINDOW)
    return new Http2Session(session, socket)
  }

  private constructor(session: ClientHttp2Session, socket: TLSSocket) {
    this.#session = session
    this.#socket = socket
    this.#pings = setInterval(() => this.#ping(PING_MS), PING_MS).unref()
    session.unref()
    // Every stream reports the error, too.
    session.on('error', () => {})
    session.on('close', () => clearInterval(this.#pings))
  }

  /**
   * Whether the server takes one more request. Not after it has asked for another connection (GOAWAY); running
   * requests continue then.
   */
  get hasRoom(): boolean {
    const { closed, destroyed, remoteSettings } = this.#session
    if (closed || destroyed) return false
    return this.#open < Math.max(1, remoteSettings.maxConcurrentStreams ?? 1)
  }

  get hasEnded(): boolean {
    return this.#session.destroyed
  }

  send({ url, method, headers, text, signal }: OutgoingRequest): Promise<Answer> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer>()
    const stream = this.#session.request(
      { ':method': method, ':path': url.pathname + url.search, ...headers },
      { endStream: text === undefined, ...(signal ? { signal } : {}) },
    )
    if (this.#open++ === 0) this.#session.ref()
    let isAnswered = false
    stream.on('response', (headers) => {
      isAnswered = true
      resolve({ status: headers[':status'] ?? 0, headers, body: bodyOf(stream) })
    })
    let failure: Error | undefined
    stream.on('error', (error) => {
      failure = error
    })
    stream.on('close', () => {
      if (--this.#open === 0 && !this.hasEnded) this.#session.unref()
      if (isAnswered) return
      failure ??= new Error('the connection ended before the answer')
      const isRejected = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM
      const wasLost = !signal?.aborted && (isRejected || this.hasEnded)
      reject(Object.assign(failure, { wasLost }))
    })
    if (text !== undefined) stream.end(text)
    return promise
  }

  /** Ends the connection soon if it is dead. */
  check(): void {
    this.#ping(CHECK_MS)
  }

  /** Takes no more requests, and ends after the last running one. */
  close(): void {
    this.#session.close()
  }

  /** Running requests fail with this error. */
  end(error?: Error): void {
    this.#session.destroy(error)
  }

  #ping(limitMs: number): void {
    if (this.hasEnded) return
    const { bytesRead } = this.#socket
    const late = () => {
      // A busy server answers a ping late. Any other data shows as well that the connection is alive.
      if (this.#socket.bytesRead !== bytesRead) return
      this.end(new Error(`no answer to a ping within ${limitMs / 1000} s`))
    }
    // The answer may wait in the socket if this process was busy, so it is read before the decision.
    const timer = setTimeout(() => setImmediate(late), limitMs).unref()
    this.#session.ping(() => clearTimeout(timer))
  }
}

/**
 * The body, apart from its stream. Since Node 24.20, `for await` and `pipeline` report a premature close of an
 * HTTP/2 stream whose whole body arrived before they began to read it (nodejs/node#65677).
 */
function bodyOf(stream: ClientHttp2Stream): Readable {
  const body = new Readable({
    read: () => stream.resume(),
    destroy(error, done) {
      stream.destroy()
      done(error)
    },
  })
  stream.on('data', (chunk: Buffer) => {
    if (!body.push(chunk)) stream.pause()
  })
  stream.on('end', () => body.push(null))
  stream.on('error', (error) => body.destroy(error))
  // The reader gets the error even if it begins to read later.
  body.on('error', () => {})
  stream.on('close', () => {
    if (!stream.readableEnded) body.destroy(new Error('the connection ended within the answer'))
  })
  return body
}

export interface OutgoingRequest {
  readonly url: URL
  readonly method: string
  readonly headers: OutgoingHttpHeaders
  readonly text?: string | undefined
  readonly signal?: AbortSignal | undefined
  /** The limit for opening a connection, TLS handshake included, if the request needs a new one. */
  readonly connectMs: number
}

export interface Answer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Readable
}
