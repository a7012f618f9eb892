// An API server in memory, for failures that a real one cannot produce on command: a lost
// connection, an expired watch, an invalid answer. Objects, versions, watches and patches behave as
// in a real API server; the tests in test/kube check the same behaviour against a real one.

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import {
  constants,
  createSecureServer,
  type Http2ServerResponse,
  type ServerHttp2Session,
} from 'node:http2'
import type { AddressInfo, Socket } from 'node:net'
import type { Access } from '../../../src/kube/client/credentials.ts'
import { parseExact, printExact } from '../../../src/kube/client/exact-json.ts'
import { makeCa, makeServer } from '../../../src/webhook/x509.ts'
import { resetSocket } from '../sockets/reset-socket.ts'
import { openAccess } from './open-access.ts'

export interface FakeObject {
  apiVersion: string
  kind: string
  metadata: Record<string, unknown> & { name: string; namespace?: string }
  [field: string]: unknown
}

export interface Asked {
  readonly method: string
  readonly path: string
  readonly query: URLSearchParams
  readonly body: unknown
  readonly headers: IncomingMessage['headers']
}

/** Answers a request instead of the server. Returns false if the server should answer. */
export type Intercept = (asked: Asked, response: ServerResponse) => boolean

type Answer = readonly [status: number, body: unknown]

/** The path of a list, in one namespace or in all. */
const COLLECTION = /^\/(api\/v1|apis\/[^/]+\/[^/]+)(\/namespaces\/[^/]+)?\/[^/]+$/

interface Stored {
  readonly path: string
  readonly object: FakeObject
}
interface Past {
  readonly version: number
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'
  readonly stored: Stored
  /**
   * The object before the change. A watch with a label selector reports DELETED when an object no
   * longer matches.
   */
  readonly before?: FakeObject | undefined
}

export interface FakeServerOptions {
  /** HTTP/2 over TLS, like a real API server. Otherwise HTTP/1.1 without TLS. */
  readonly isModern?: boolean
  /** Requests that an HTTP/2 connection carries at once. */
  readonly streamsMax?: number
}

export class FakeApiServer implements AsyncDisposable {
  /** All requests so far, including watches. */
  readonly asked: Asked[] = []
  intercept: Intercept = () => false
  /** The number of connections so far. */
  connections = 0
  readonly #ca: string | undefined
  readonly #server: ReturnType<typeof createServer>
  readonly #sockets = new Set<Socket>()
  readonly #sessions: ServerHttp2Session[] = []
  readonly #objects = new Map<string, FakeObject>()
  readonly #past: Past[] = []
  readonly #watches = new Set<{
    collection: string
    query: URLSearchParams
    response: ServerResponse
  }>()
  #version = 100
  #forgotten = 0
  #port = 0

  constructor({ isModern = false, streamsMax = 250 }: FakeServerOptions = {}) {
    const handle = (request: IncomingMessage, response: ServerResponse) =>
      void this.#handle(request, response)
    if (isModern) {
      const { ca, cert, key } = certificates()
      this.#ca = ca
      const settings = { maxConcurrentStreams: streamsMax }
      // Node's HTTP/2 requests and answers have the same methods as those of HTTP/1.1.
      this.#server = createSecureServer(
        { cert, key, settings },
        handle as never,
      ) as unknown as ReturnType<typeof createServer>
    } else {
      this.#server = createServer(handle)
    }
    this.#server.on('session', (session: ServerHttp2Session) => this.#sessions.push(session))
    this.#server.on('connection', (socket: Socket) => {
      this.connections++
      this.#sockets.add(socket)
      socket.on('close', () => this.#sockets.delete(socket))
    })
  }

  async start(): Promise<this> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.#server.once('error', reject).listen(this.#port, '127.0.0.1', resolve)
    await promise
    this.#port = (this.#server.address() as AddressInfo).port
    return this
  }

  /** Stops listening and resets all connections. `start` uses the same port again. */
  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.breakConnections()
    this.#watches.clear()
    await closed
  }

  /** Resets all connections. The server keeps listening. */
  breakConnections(): void {
    for (const socket of this.#sockets) resetSocket(socket)
  }

  /** Asks clients to use another connection, and finishes what runs on this one. */
  sendGoaway(): void {
    for (const session of this.#sessions) session.goaway()
  }

  get url(): string {
    return this.#ca ? `https://localhost:${this.#port}` : `http://127.0.0.1:${this.#port}`
  }

  get access(): Access {
    const { url } = this
    const tls = this.#ca === undefined ? {} : { ca: this.#ca }
    return { ...openAccess(url), credentials: async () => ({ headers: {}, tls }) }
  }

  get watchCount(): number {
    return this.#watches.size
  }

  /** Creates or replaces an object. `collection` is the path of its list. */
  put(collection: string, object: FakeObject): FakeObject {
    const path = `${collection}/${object.metadata.name}`
    const before = this.#objects.get(path)
    const version = ++this.#version
    const metadata = {
      uid: `uid-${version}`,
      ...(before ? { uid: before.metadata.uid } : {}),
      ...object.metadata,
      resourceVersion: String(version),
    }
    const stored = { ...object, metadata }
    this.#objects.set(path, stored)
    const type = before ? 'MODIFIED' : 'ADDED'
    this.#publish({ version, type, stored: { path, object: stored }, before })
    return stored
  }

  remove(path: string): void {
    const object = this.#objects.get(path)
    if (!object) return
    const version = ++this.#version
    this.#objects.delete(path)
    const metadata = { ...object.metadata, resourceVersion: String(version) }
    this.#publish({ version, type: 'DELETED', stored: { path, object: { ...object, metadata } } })
  }

  get(path: string): FakeObject | undefined {
    return this.#objects.get(path)
  }

  paths(): string[] {
    return [...this.#objects.keys()].sort()
  }

  /**
   * Forgets all past changes, as etcd does in a compaction: a watch from an older version gets a
   * 410.
   */
  forget(): void {
    this.#forgotten = this.#version
    this.#past.length = 0
  }

  /** Writes raw text into all watches of a list. */
  write(collection: string, text: string): void {
    for (const watch of this.#watches)
      if (watch.collection === collection) watch.response.write(text)
  }

  /** Ends all watches of a list, by a regular close or by a connection reset. */
  endWatches(collection: string, how: 'close' | 'reset'): void {
    for (const watch of this.#watches) {
      if (watch.collection !== collection) continue
      this.#watches.delete(watch)
      if (how === 'close') watch.response.end()
      else reset(watch.response)
    }
  }

  bookmark(): void {
    const object = { metadata: { resourceVersion: String(this.#version) } }
    const line = `${JSON.stringify({ type: 'BOOKMARK', object })}\n`
    for (const { response } of this.#watches) response.write(line)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#server.listening) await this.stop()
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url!, this.url)
    let text = ''
    for await (const chunk of request.setEncoding('utf8')) text += chunk
    const asked = {
      method: request.method!,
      path: url.pathname,
      query: url.searchParams,
      body: text === '' ? undefined : parseExact(text),
      headers: request.headers,
    }
    this.asked.push(asked)
    if (this.intercept(asked, response)) return
    if (asked.query.has('watch')) this.watch(asked, response)
    else {
      const [status, body] = this.answer(asked)
      reply(response, status, body)
    }
  }

  /** Carries out a request that is no watch. A simulation calls this and `watch` without a socket. */
  answer(asked: Asked): Answer {
    const path = asked.path.replace(/\/status$/, '')
    const before = this.#objects.get(path)
    if (asked.method === 'GET' && COLLECTION.test(path)) return this.#list(asked)
    if (asked.query.has('dryRun')) return [200, asked.body as FakeObject]
    if (asked.method === 'POST') return this.#create(path, asked.body as FakeObject)
    if (!before && asked.headers['content-type'] === 'application/apply-patch+yaml') {
      return this.#create(path.slice(0, path.lastIndexOf('/')), asked.body as FakeObject)
    }
    if (!before) return rejection(404, 'NotFound', `${path} not found`)
    switch (asked.method) {
      case 'GET':
        return [200, before]
      case 'DELETE':
        this.remove(path)
        return [200, { kind: 'Status', status: 'Success' }]
      default:
        return this.#update(asked, path, before)
    }
  }

  #create(collection: string, object: FakeObject): Answer {
    const { name } = object.metadata
    if (this.#objects.has(`${collection}/${name}`)) {
      return rejection(409, 'AlreadyExists', `${name} already exists`)
    }
    // A create request ignores the status, as in a real API server.
    const { status: _status, ...created } = object
    return [201, this.put(collection, created as FakeObject)]
  }

  #update({ method, path, body }: Asked, target: string, before: FakeObject): Answer {
    const { resourceVersion } = (body as FakeObject).metadata ?? {}
    if (resourceVersion !== undefined && resourceVersion !== before.metadata.resourceVersion) {
      return rejection(409, 'Conflict', 'the object has been modified')
    }
    const after = (method === 'PUT' ? body : patched(before, body)) as FakeObject
    if (after === undefined) return rejection(422, 'Invalid', 'a test of the patch failed')
    // An update of the object keeps its status, and an update of the status keeps its spec. Kinds
    // without a status (Lease) are unaffected.
    const kept = path === target ? { status: before.status } : { spec: before.spec }
    const object = { ...after, ...kept }
    if (printExact(object) === printExact(before)) return [200, before]
    return [200, this.put(target.slice(0, target.lastIndexOf('/')), object)]
  }

  #list({ path, query }: Asked): Answer {
    const limit = Number(query.get('limit') ?? 0)
    const from = Number(query.get('continue') ?? 0)
    const all = [...this.#objects]
      .filter(([at, object]) => isIn(at, path) && isSelected(object, query))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, object]) => object)
    const items = limit > 0 ? all.slice(from, from + limit) : all
    const isMore = limit > 0 && from + limit < all.length
    const next = isMore ? { continue: String(from + limit) } : {}
    const metadata = { resourceVersion: String(this.#version), ...next }
    return [200, { kind: 'List', apiVersion: 'v1', metadata, items }]
  }

  watch({ path, query }: Asked, response: ServerResponse): void {
    const from = Number(query.get('resourceVersion'))
    response.writeHead(200, { 'content-type': 'application/json' })
    response.flushHeaders()
    if (from < this.#forgotten) {
      const status = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' }
      response.end(`${JSON.stringify({ type: 'ERROR', object: status })}\n`)
      return
    }
    const watch = { collection: path, query, response }
    for (const past of this.#past) if (past.version > from) send(watch, past)
    this.#watches.add(watch)
    response.on('close', () => this.#watches.delete(watch))
  }

  #publish(past: Past): void {
    this.#past.push(past)
    for (const watch of this.#watches) send(watch, past)
  }
}

export const startFakeApiServer = (options?: FakeServerOptions): Promise<FakeApiServer> =>
  new FakeApiServer(options).start()

/** For a server on localhost. */
export function certificates() {
  const day = 24 * 3600_000
  const validity = { notBefore: Date.now() - day, notAfter: Date.now() + day }
  const { certificate: ca, authority } = makeCa({ commonName: 'test' }, 'test', validity)
  const { certificate: cert, key } = makeServer('localhost', validity, authority)
  return { ca, cert, key }
}

/** Breaks off one answer: the connection of HTTP/1.1, or the stream of HTTP/2. */
function reset(response: ServerResponse | Http2ServerResponse): void {
  if ('stream' in response) response.stream.close(constants.NGHTTP2_INTERNAL_ERROR)
  else if (response.socket) resetSocket(response.socket)
}

function send(
  {
    collection,
    query,
    response,
  }: { collection: string; query: URLSearchParams; response: ServerResponse },
  { type, stored: { path, object }, before }: Past,
): void {
  if (!isIn(path, collection)) return
  const isLeft = before !== undefined && isSelected(before, query) && !isSelected(object, query)
  if (!isLeft && !isSelected(object, query)) return
  response.write(`${printExact({ type: isLeft ? 'DELETED' : type, object })}\n`)
}

/** Whether an object belongs to a list, which covers one namespace or all. */
function isIn(path: string, collection: string): boolean {
  const parent = path.slice(0, path.lastIndexOf('/'))
  return parent === collection || parent.replace(/\/namespaces\/[^/]+/, '') === collection
}

function isSelected(object: FakeObject, query: URLSearchParams): boolean {
  // Only the selector for metadata.name is supported. It is the only field selector that works for
  // every kind.
  const name = /^metadata\.name=(.*)$/.exec(query.get('fieldSelector') ?? '')?.[1]
  if (name !== undefined && name !== object.metadata.name) return false
  const labels = (object.metadata.labels ?? {}) as Record<string, string>
  const wanted = query.get('labelSelector')?.split(/,(?![^(]*\))/) ?? []
  return wanted.every((one) => {
    const [, key = '', names] = /^(.*) in \((.*)\)$/.exec(one) ?? []
    if (names !== undefined) return names.split(',').includes(labels[key] ?? '')
    const [unlike = '', not] = one.split('!=')
    if (not !== undefined) return labels[unlike] !== not
    if (one.startsWith('!')) return !(one.slice(1) in labels)
    const [name = '', value] = one.split('=')
    return value === undefined ? name in labels : labels[name] === value
  })
}

export function reply(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(printExact(body))
}

const rejection = (code: number, reason: string, message: string): Answer => [
  code,
  { kind: 'Status', status: 'Failure', code, reason, message },
]

export function reject(
  response: ServerResponse,
  code: number,
  reason: string,
  message: string,
  headers: Record<string, string> = {},
): void {
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value)
  reply(response, ...rejection(code, reason, message))
}

interface PatchStep {
  readonly op: 'test' | 'add' | 'remove'
  readonly path: string
  readonly value?: unknown
}

/**
 * Applies a JSON patch or a merge patch. Returns undefined if a `test` step of the JSON patch
 * fails.
 */
function patched(target: FakeObject, patch: unknown): unknown {
  if (!Array.isArray(patch)) return merge(target, patch)
  const whole = structuredClone(target)
  for (const { op, path, value } of patch as PatchStep[]) {
    const steps = path.slice(1).split('/')
    const last = steps.pop()!
    const parent = steps.reduce<unknown>((at, step) => (at as Fields)?.[step], whole) as Fields
    if (op === 'test' && parent?.[last] !== value) return undefined
    if (op === 'add') parent[last] = value
    if (op === 'remove') delete parent[last]
  }
  return whole
}

type Fields = Record<string, unknown>

/** A merge patch, RFC 7386. */
function merge(target: unknown, patch: unknown): unknown {
  if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch
  const isObject = typeof target === 'object' && target !== null && !Array.isArray(target)
  const merged: Record<string, unknown> = isObject ? { ...target } : {}
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete merged[name]
    else merged[name] = merge(merged[name], value)
  }
  return merged
}
