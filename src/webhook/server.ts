// The HTTPS server for the API server's admission and conversion requests. It can change its certificate while it
// runs, without losing a connection. Limits time, memory and connections, because any Pod may reach the port.

import { X509Certificate } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { KindDescriptor } from '../api/kind-descriptor.ts'
import { CONFIGURATION_KINDS } from '../api/kinds.ts'
import { OpenConnections } from '../http/open-connections.ts'
import type { BadRequest } from './bad-request.ts'
import { vouchesFor } from './ca-bundle.ts'
import type { ServingCertificate } from './certs.ts'
import { HeldBytes } from './held-bytes.ts'
import type { TlsSettings } from './tls-settings.ts'
import { Turns } from './turns.ts'

export interface ReviewRequest {
  readonly body: unknown
  /** The IP address of the client. */
  readonly sender: string
  /** Returns the time since the request arrived. */
  readonly ageMs: () => number
}

export interface WebhookHandlers {
  readonly review: (request: ReviewRequest) => object | BadRequest | Promise<object | BadRequest>
  readonly convert: (body: unknown) => object | BadRequest
  /** A handler threw, which is a bug in Ferrule. The API server gets status 500. */
  readonly onError: (error: unknown) => void
}

export interface WebhookOptions {
  /** Empty: all addresses of the machine. */
  readonly host: string
  readonly port: number
  readonly tls: TlsSettings
  readonly certificate: ServingCertificate
  /** The server closes a connection whose request is not complete after this time. */
  readonly requestMs?: number
}

/** The path of a kind's webhook, as MetalLB names it: `/validate-metallb-io-v1beta2-bgppeer`. */
export const reviewPathOf = ({ apiVersion, kind }: KindDescriptor): string =>
  `/validate-${apiVersion.replaceAll(/[./]/g, '-')}-${kind.toLowerCase()}`

const REVIEWS: ReadonlySet<string> = new Set(CONFIGURATION_KINDS.map(reviewPathOf))

const MIB = 1024 * 1024
/** A short value, such as an empty list, takes 25 times its text in memory, so values have a limit of their own. */
interface BodyLimits {
  readonly bytes: number
  readonly values: number
}
/** Room for the old and the new version of an object, each as large as the API server accepts. */
const REVIEW: BodyLimits = { bytes: 8 * MIB, values: 100_000 }
/** The API server converts all objects of a list in one request: here some 5,000 BGPPeers. */
const CONVERT: BodyLimits = { bytes: 16 * MIB, values: 300_000 }
/** The limit for all bodies and unsent answers together: a conversion has both, and others must have room beside it. */
const ALL_BYTES = 3 * CONVERT.bytes
/** Each request takes at least this much beside its body. */
const REQUEST_BYTES = 16 * 1024
/** The API server waits ten seconds for an answer. */
const REQUEST_MS = 15_000
/**
 * Without a limit, strangers could use up all file descriptors. An API server opens a connection for each of its
 * simultaneous requests, of which it accepts 200 that write.
 */
const CONNECTIONS = { max: 512, perAddress: 256, arrivals: { max: 1_000, perAddress: 250 } }

export async function openWebhook(
  options: WebhookOptions,
  handlers: WebhookHandlers,
): Promise<Webhook> {
  const { host, port, tls, certificate } = options
  const { requestMs = REQUEST_MS } = options
  const server = createServer({
    ...tls,
    ...contextOf(certificate),
    // These also end connections of clients that send nothing, or one byte at a time.
    handshakeTimeout: requestMs,
    headersTimeout: requestMs,
    requestTimeout: requestMs,
    connectionsCheckingInterval: requestMs / 5,
  })
  const connections = new OpenConnections(CONNECTIONS)
  // Before the TLS handshake, which costs more than a review.
  server.on('connection', (socket: Socket) => {
    if (!connections.admit(socket, performance.now())) socket.destroy()
  })
  // Against clients that do not read their answer.
  server.timeout = requestMs
  const held = new HeldBytes(ALL_BYTES)
  const turns = new Turns()
  // The API server keeps connections open for later requests, and closes them itself.
  server.keepAliveTimeout = 120_000
  server.on('request', (request, response) => {
    const { socket } = request
    if (socket.destroyed) return
    response.once('close', connections.use(socket))
    response.once('close', () => held.release(socket))
    held.hold(socket, REQUEST_BYTES)
    answer(request, handlers, { held, turns }).then(
      (reply) => {
        if (!reply || socket.destroyed) return
        held.hold(socket, reply.text.length)
        send(response, reply)
      },
      (error: unknown) => {
        // The client closed the connection before its request was complete.
        if (request.destroyed && !request.complete) return
        handlers.onError(error)
        send(response, { status: 500, text: 'the webhook failed; its log says why\n' })
      },
    )
  })
  // Port scanners and clients that do not trust the certificate cause these errors. They are no fault of Ferrule.
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) => {
      reject(new Error(`cannot serve webhooks on port ${port}`, { cause }))
    })
    server.listen({ port, ...(host === '' ? {} : { host }) }, resolve)
  })
  return new Webhook(server, options)
}

export class Webhook implements AsyncDisposable {
  readonly #server: Server
  readonly #tls: TlsSettings
  #certificate: ServingCertificate

  constructor(server: Server, { tls, certificate }: WebhookOptions) {
    this.#server = server
    this.#tls = tls
    this.#certificate = certificate
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get served(): ServingCertificate {
    return this.#certificate
  }

  /** Serves this certificate on new connections. Existing connections keep the old one. */
  use(certificate: ServingCertificate): void {
    const isSame = certificate.certificate === this.#certificate.certificate
    this.#certificate = certificate
    if (!isSame) this.#server.setSecureContext({ ...this.#tls, ...contextOf(certificate) })
  }

  /** Why the API server would not accept the certificate; undefined when it would. */
  unready(now: number, dnsName: string): string | undefined {
    return unverified(this.#certificate, { now, dnsName })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#server.closeAllConnections()
    await closed
  }
}

const contextOf = ({ certificate, key }: ServingCertificate) => ({ cert: certificate, key })

/** Why a client that trusts the bundle would not accept the certificate; undefined when it would. */
export function unverified(
  serving: ServingCertificate,
  { now, dnsName }: { readonly now: number; readonly dnsName: string },
): string | undefined {
  const { certificate, caBundle } = serving
  const server = parsed.get(serving) ?? new X509Certificate(certificate)
  parsed.set(serving, server)
  if (!server.checkHost(dnsName, { subject: 'never' })) {
    return `the webhook certificate is not for ${dnsName}`
  }
  if (server.validFromDate.getTime() > now || server.validToDate.getTime() < now) {
    return 'the webhook certificate is not valid at this time'
  }
  return caBundle === undefined || vouchesFor(caBundle, certificate)
    ? undefined
    : 'the webhook certificate is not signed by the published authority'
}

/** Every pass asks whether the webhook is ready, and parsing takes longer than the rest of a small pass. */
const parsed = new WeakMap<ServingCertificate, X509Certificate>()

interface Reply {
  readonly status: number
  readonly text: string
  readonly type?: string
  /** The server has not read the whole body, so the connection cannot be used again. */
  readonly close?: true
}

interface Shared {
  readonly held: HeldBytes
  readonly turns: Turns
}

/** Undefined when the client has gone. */
async function answer(
  request: IncomingMessage,
  handlers: WebhookHandlers,
  { held, turns }: Shared,
): Promise<Reply | undefined> {
  const arrivedAt = performance.now()
  const ageMs = () => performance.now() - arrivedAt
  const path = request.url?.split('?')[0] ?? ''
  const isConvert = path === '/convert'
  if (!isConvert && !REVIEWS.has(path)) {
    return { status: 404, text: 'no webhook here\n', close: true }
  }
  if (request.method !== 'POST') {
    return { status: 405, text: 'only POST is answered here\n', close: true }
  }
  const limits = isConvert ? CONVERT : REVIEW
  const body = await bodyOf(request, limits.bytes, held)
  if (!body) return { status: 413, text: 'the body is too long\n', close: true }
  const sender = request.socket.remoteAddress ?? ''
  await turns.next(sender)
  if (request.socket.destroyed) return undefined
  if (valuesIn(body) > limits.values) return { status: 413, text: 'the body has too many values\n' }
  const value = parseJson(body.toString())
  if (value === undefined) return { status: 400, text: 'the body is not JSON\n' }
  const result = isConvert
    ? handlers.convert(value)
    : await handlers.review({ body: value, sender, ageMs })
  if ('rejected' in result) return { status: 400, text: `${result.rejected}\n` }
  return { status: 200, type: 'application/json', text: JSON.stringify(result) }
}

/** Undefined when the body is too long. */
async function bodyOf(
  request: IncomingMessage,
  max: number,
  held: HeldBytes,
): Promise<Buffer | undefined> {
  const chunks: Buffer[] = []
  let length = 0
  if (Number(request.headers['content-length'] ?? 0) > max) return undefined
  // Keeps the connection open when the body is too long, so that the answer can still be sent on it.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    length += chunk.length
    if (length > max) return undefined
    held.hold(request.socket, chunk.length)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** An estimate before anything is parsed: a comma or a bracket within a text counts as well. */
function valuesIn(body: Buffer): number {
  let count = 0
  for (const byte of body) {
    if (byte === COMMA || byte === LIST || byte === OBJECT) count++
  }
  return count
}

const [COMMA, LIST, OBJECT] = Buffer.from(',[{')

/** Undefined when the text is no JSON. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown
  } catch (error) {
    if (error instanceof SyntaxError) return undefined
    throw error
  }
}

function send(response: ServerResponse, { status, text, type, close }: Reply): void {
  response.writeHead(status, {
    'content-type': type ?? 'text/plain; charset=utf-8',
    'content-length': Buffer.byteLength(text),
    ...(close ? { connection: 'close' } : {}),
  })
  response.end(text)
}
