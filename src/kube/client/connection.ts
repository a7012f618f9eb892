// Carries requests to the API server: all of them over one HTTP/2 connection, or each over one of its own where the
// server or a proxy speaks nothing but HTTP/1.1.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Agent as HttpAgent, request as requestHttp } from 'node:http'
import { Agent as HttpsAgent, request as requestHttps } from 'node:https'
import { isIP, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { type ConnectionOptions, createSecureContext, type TLSSocket } from 'node:tls'
import type { ClientTls, Credentials } from './credentials.ts'
import { type Answer, Http2Session, type OutgoingRequest } from './http2-session.ts'

/** What `send` rejects with when no answer arrives. */
export interface ConnectionError extends NodeJS.ErrnoException {
  /** The connection was open before this request, and ended. Another one may succeed. */
  readonly wasLost?: boolean
}

/** The kernel reports a dead connection after this time and ten probes, one second apart. */
const KEEP_ALIVE_MS = 15_000

/**
 * For every connection to the API server. They share one context, so the certificates are parsed and kept once. Go's clients
 * trust each certificate in the CA file. OpenSSL by default also wants the root above an intermediate one.
 */
export const tlsOptionsOf = (tls: ClientTls): ConnectionOptions => ({
  ...tls,
  secureContext: createSecureContext({ ...tls, allowPartialTrustChain: true }),
})

export class Connection implements Disposable {
  readonly #server: URL
  readonly #tls: ConnectionOptions
  readonly #agent: HttpAgent
  /** The server or a proxy speaks only HTTP/1.1. */
  #isOld: boolean
  /** More than one only where the server takes few requests at once, or has asked for another connection. */
  #sessions: readonly Http2Session[] = []
  #opening: Promise<void> | undefined
  #isDisposed = false

  constructor(server: URL, { tls, agent }: Credentials) {
    this.#server = server
    const isTls = server.protocol === 'https:'
    this.#tls = isTls ? tlsOptionsOf(tls) : {}
    const options = { keepAlive: true, maxFreeSockets: 4, scheduling: 'lifo' as const }
    this.#agent = agent ?? (isTls ? new HttpsAgent(options) : new HttpAgent(options))
    // The agent for SOCKS opens connections only for its own requests. The variable is that of Go's clients.
    this.#isOld = !isTls || 'connect' in this.#agent || Boolean(process.env.DISABLE_HTTP2)
  }

  async send(request: OutgoingRequest): Promise<Answer> {
    const { signal, connectMs } = request
    while (!this.#isOld) {
      assert(!this.#isDisposed, 'a new connection would never end')
      const session = this.#sessions.find(({ hasRoom }) => hasRoom)
      if (session) return await session.send(request)
      this.#opening ??= this.#open(connectMs).finally(() => {
        this.#opening = undefined
      })
      await unlessAborted(this.#opening, signal)
    }
    return await this.#sendAlone(request)
  }

  /** Call this when an answer is late. A dead connection then ends within seconds. */
  check(): void {
    for (const session of this.#sessions) session.check()
  }

  /** Ends the connection. Running requests fail, and the next ones open a new one. */
  reset(): void {
    for (const session of this.#sessions) session.end(new Error('the connection was replaced'))
  }

  /** Running requests finish. */
  close(): void {
    for (const session of this.#sessions) session.close()
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true
    for (const session of this.#sessions) session.end()
    this.#opening?.then(
      () => this[Symbol.dispose](),
      () => {},
    )
    this.#agent.destroy()
  }

  async #open(connectMs: number): Promise<void> {
    const late = new AbortController()
    const abort = () => late.abort(lateConnection(connectMs))
    const timer = setTimeout(abort, connectMs)
    try {
      const socket = await this.#connect(late.signal)
      if (socket.alpnProtocol === 'h2') {
        const session = await Http2Session.open(this.#server, socket)
        this.#sessions = [...this.#sessions.filter(({ hasEnded }) => !hasEnded), session]
      } else {
        socket.destroy()
        this.#isOld = true
      }
    } finally {
      clearTimeout(timer)
    }
  }

  /** A connection that is late ends with the reason of the signal. */
  #connect(late: AbortSignal): Promise<TLSSocket> {
    const { hostname, port } = this.#server
    const host = hostname.replace(/^\[|\]$/g, '')
    const options = {
      ...this.#tls,
      host,
      port: Number(port) || 443,
      servername: this.#tls.servername ?? (isIP(host) ? '' : host),
      ALPNProtocols: ['h2', 'http/1.1'],
    }
    const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>()
    late.addEventListener('abort', () => reject(late.reason))
    const take = (error: Error | null, opened?: Duplex | null) => {
      if (!opened) return reject(error)
      const socket = (opened as TLSSocket).setKeepAlive(true, KEEP_ALIVE_MS)
      socket.once('secureConnect', () => resolve(socket)).on('error', reject)
      late.addEventListener('abort', () => socket.destroy(late.reason))
      if (late.aborted) socket.destroy()
    }
    // The agent of a proxy calls back; the ordinary one returns the socket.
    const socket = this.#agent.createConnection(options, take)
    if (socket) take(null, socket)
    return promise
  }

  #sendAlone(request: OutgoingRequest): Promise<Answer> {
    const { url, method, headers, text, signal, connectMs } = request
    const send = this.#server.protocol === 'https:' ? requestHttps : requestHttp
    return new Promise((resolve, reject) => {
      const outgoing = send(url, {
        ...this.#tls,
        method,
        headers,
        agent: this.#agent,
        ...(signal ? { signal } : {}),
      })
      outgoing.on('response', (body) =>
        resolve({ status: body.statusCode ?? 0, headers: body.headers, body }),
      )
      outgoing.on('socket', (socket) => {
        socket.setKeepAlive(true, KEEP_ALIVE_MS)
        if (socket.connecting) limitConnecting(socket, connectMs)
      })
      outgoing.on('error', (error: NodeJS.ErrnoException) => {
        // The server closed an idle connection at the moment of the request.
        const wasLost = outgoing.reusedSocket && error.code === 'ECONNRESET'
        reject(Object.assign(error, { wasLost }))
      })
      outgoing.end(text)
    })
  }
}

function limitConnecting(socket: Socket, connectMs: number): void {
  const timer = setTimeout(() => socket.destroy(lateConnection(connectMs)), connectMs)
  const done = () => clearTimeout(timer)
  socket.once('encrypted' in socket ? 'secureConnect' : 'connect', done)
  socket.once('close', done)
}

const lateConnection = (connectMs: number): Error =>
  new Error(`no connection within ${connectMs / 1000} s`)

/** Several requests wait for one connection, and each may give up alone. */
async function unlessAborted(work: Promise<void>, signal?: AbortSignal): Promise<void> {
  signal?.throwIfAborted()
  const aborted = signal && once(signal, 'abort').then(() => signal.throwIfAborted())
  await Promise.race(aborted ? [work, aborted] : [work])
}
