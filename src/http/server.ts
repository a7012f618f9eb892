// The HTTP server of every component: finds the route, checks access and limits, sends the answer. Limits on
// size and time are here, limits on numbers in open-connections.ts, request-limits.ts and, for streams, in reply.ts.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { TLSSocket, TlsOptions } from 'node:tls'
import { type AccessRequest, type Gate, pathBehind, WRONG_TOKEN } from './gate.ts'
import { OpenConnections } from './open-connections.ts'
import { EventStreams, rejectionOf, sendAnswer, TOO_MANY_REQUESTS } from './reply.ts'
import { type AnswerSlot, RequestLimits } from './request-limits.ts'
import {
  type AnswerRoute,
  type HttpAnswer,
  type HttpRoute,
  type HttpRoutes,
  type StreamRoute,
  UPGRADE_PROTOCOL,
} from './routes.ts'

/** Both as PEM. */
export interface Certificate {
  readonly certificate: string
  readonly key: string
}

export interface ServerTls {
  readonly settings: Pick<TlsOptions, 'minVersion' | 'ciphers' | 'ecdhCurve'>
  readonly certificate: Certificate
}

export interface ServerOptions {
  /** Empty: all addresses of the machine. */
  readonly host: string
  readonly port: number
  readonly routes: HttpRoutes
  /** Absent: plain HTTP. */
  readonly tls?: ServerTls | undefined
  /** Checks access to routes that are not open. Absent: everybody has access. */
  readonly gate?: Gate | undefined
  /** Every path begins with `/TOKEN`. Other requests learn nothing, not even the routes. */
  readonly pathToken?: string
  readonly onError: (error: unknown) => void
  /** Limit for a complete request, for a pause while sending or reading, and for a TLS handshake. */
  readonly timeoutMs?: number
}

/** Scrapers and people are few. */
const CONNECTIONS = { max: 256, perAddress: 64 }
/** A TLS handshake takes a millisecond of the thread that runs the passes. */
const TLS_ARRIVALS = { max: 500, perAddress: 50 }
/** The token of a service account has about 1 KiB. */
const HEADER_BYTES_MAX = 8192
const HEADERS_MAX = 64
const TIMEOUT_MS = 10_000
/** A whole answer may take so many timeouts: plans are long and some connections slow. */
const ANSWER_TIMEOUTS = 6

/** For open routes, which have no limits. */
const UNLIMITED_SLOT: AnswerSlot = { reserveBytes: () => true, release: () => {} }

export async function openServer(options: ServerOptions): Promise<StatusServer> {
  const { host, port } = options
  const server = createBounded(options)
  const opened = new StatusServer(server, options)
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) => {
      reject(new Error(`cannot serve HTTP on ${host}:${port}`, { cause }))
    })
    server.listen({ port, ...(host === '' ? {} : { host }) }, resolve)
  })
  return opened
}

function createBounded({ tls, routes, timeoutMs = TIMEOUT_MS }: ServerOptions): Server | TlsServer {
  const bounds = {
    maxHeaderSize: HEADER_BYTES_MAX,
    // Against clients that send nothing, or one byte at a time.
    headersTimeout: timeoutMs,
    requestTimeout: timeoutMs,
    connectionsCheckingInterval: timeoutMs / 2,
    shouldUpgradeCallback: (request: IncomingMessage) => upgradeOf(request, routes) !== undefined,
  }
  const server = tls
    ? createTlsServer({ ...bounds, handshakeTimeout: timeoutMs, ...contextOf(tls) })
    : createServer(bounds)
  server.maxHeadersCount = HEADERS_MAX
  // Against clients that do not read their answer.
  server.timeout = timeoutMs
  return server
}

/** Any other request for an upgrade, such as to HTTP/2, gets a usual answer. */
function upgradeOf(request: IncomingMessage, routes: HttpRoutes): AnswerRoute['upgrade'] {
  const route = routes.get(pathOf(request))
  const isAsked = request.method === 'GET' && request.headers.upgrade === UPGRADE_PROTOCOL
  return isAsked && route?.isOpen && 'answer' in route ? route.upgrade : undefined
}

const contextOf = ({ settings, certificate: { certificate: cert, key } }: ServerTls) => ({
  ...settings,
  cert,
  key,
})

export class StatusServer implements AsyncDisposable {
  readonly #server: Server | TlsServer
  readonly #options: ServerOptions
  readonly #streams = new EventStreams()
  readonly #connections: OpenConnections
  readonly #upgraded = new Set<Socket>()
  readonly #limits = new RequestLimits()

  constructor(server: Server | TlsServer, options: ServerOptions) {
    this.#server = server
    this.#options = options
    const arrivals = options.tls && TLS_ARRIVALS
    this.#connections = new OpenConnections({ ...CONNECTIONS, arrivals })
    // Before the TLS handshake, which costs more than all the rest.
    server.on('connection', (socket: Socket) => {
      if (!this.#connections.admit(socket, performance.now())) socket.destroy()
    })
    // Scanners and clients that do not trust the certificate cause these errors. The log does not need
    // them.
    server.on('tlsClientError', (_error: Error, socket: TLSSocket) => socket.destroy())
    server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      void this.#serve(request, response)
    })
    // Before 24.9, Node.js would hand over every request for an upgrade.
    if ('shouldUpgradeCallback' in server) server.on('upgrade', (request) => this.#upgrade(request))
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** For new connections. Existing ones keep their certificate. */
  use(certificate: Certificate): void {
    const { tls } = this.#options
    if (!tls) throw new Error('plain HTTP has no certificate')
    const server = this.#server as TlsServer
    server.setSecureContext(contextOf({ ...tls, certificate }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#streams.end()
    const closed = new Promise((resolve) => this.#server.close(resolve))
    // A scraper keeps its connection open and would delay the shutdown.
    this.#server.closeAllConnections()
    for (const socket of this.#upgraded) socket.destroy()
    await closed
  }

  /** The limits on the number of connections and on their pauses still hold. */
  #upgrade(request: IncomingMessage): void {
    const { routes, timeoutMs = TIMEOUT_MS } = this.#options
    const { socket } = request
    const end = () => socket.destroy()
    this.#upgraded.add(socket)
    socket.setTimeout(timeoutMs, end).on('error', end).on('end', end)
    socket.on('close', () => this.#upgraded.delete(socket))
    socket.on('data', () => this.#connections.use(socket)())
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${UPGRADE_PROTOCOL}\r\n\r\n`,
    )
    upgradeOf(request, routes)!(socket)
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { routes, pathToken, onError, timeoutMs = TIMEOUT_MS } = this.#options
    if (request.socket.destroyed) return
    response.once('close', this.#connections.use(request.socket))
    const path = pathToken ? pathBehind(pathToken, pathOf(request)) : pathOf(request)
    if (path === undefined) return sendAnswer(request, response, WRONG_TOKEN)
    const route = routes.get(path)
    const rejection = rejectionOf(request, routes, route)
    if (rejection) return sendAnswer(request, response, rejection)
    // Health pages are tiny, and the kubelet must not wait for other clients.
    const slot = route!.isOpen ? UNLIMITED_SLOT : this.#limits.reserveAnswer(request.socket)
    if (!slot) return sendAnswer(request, response, TOO_MANY_REQUESTS)
    const timer = setTimeout(() => request.socket.destroy(), ANSWER_TIMEOUTS * timeoutMs).unref()
    const finish = () => {
      clearTimeout(timer)
      slot.release()
    }
    response.once('close', finish)
    try {
      const answer = await this.#answer(request, response, route!, path)
      if (answer) {
        const hasRoom = slot.reserveBytes(Buffer.byteLength(answer.text))
        return sendAnswer(request, response, hasRoom ? answer : TOO_MANY_REQUESTS)
      }
      finish()
      this.#stream(request, response, route as StreamRoute)
    } catch (error) {
      onError(error)
      sendAnswer(request, response, { status: 500, text: 'this page failed; see the log\n' })
    }
  }

  /** Undefined for a stream that may start. */
  async #answer(
    request: IncomingMessage,
    response: ServerResponse,
    route: HttpRoute,
    path: string,
  ): Promise<HttpAnswer | undefined> {
    const { gate } = this.#options
    const denial = route.isOpen ? undefined : await gate?.(accessRequestOf(request, path))
    if (denial) return denial
    // The client may have disconnected while the gate asked the API server.
    if (response.destroyed) return { text: '' }
    if ('answer' in route) return await route.answer(queryOf(request))
    return this.#streams.isFull ? { status: 503, text: 'too many open streams\n' } : undefined
  }

  #stream(request: IncomingMessage, response: ServerResponse, { stream }: StreamRoute): void {
    try {
      this.#streams.start(request, response, stream)
    } catch (error) {
      this.#options.onError(error)
      response.destroy()
    }
  }
}

const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?')[0]!

const accessRequestOf = ({ headers, socket }: IncomingMessage, path: string): AccessRequest => ({
  path,
  authorization: headers.authorization,
  host: headers.host,
  from: socket.remoteAddress,
})

const queryOf = ({ url = '' }: IncomingMessage): URLSearchParams =>
  new URLSearchParams(url.split('?').slice(1).join('?'))
