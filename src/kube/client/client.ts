// Sends JSON requests to the API server over connections that stay open, and counts them. When the server demands
// a pause, the client waits and asks again, as client-go does. Callers decide what any other failure means.
import { finished, pipeline, type Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { createGunzip } from 'node:zlib'
import { TimeLimit } from '../../tasks/time-limit.ts'
import {
  ApiError,
  type ErrorResponse,
  isStatus,
  noAnswer,
  parseErrorResponse,
} from './api-error.ts'
import { Connection, type ConnectionError } from './connection.ts'
import type { Access, ClientTls, Credentials } from './credentials.ts'
import { parseExact, printExact } from './exact-json.ts'
import type { Answer } from './http2-session.ts'
import { type ListPart, splitList } from './list-items.ts'
import { resourceOf } from './resources.ts'

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>
  readonly body?: unknown
  /** The kind of PATCH. `apply` needs `fieldManager` in the query. */
  readonly patch?: keyof typeof CONTENT_TYPES
  /** The limit for all attempts together, with the pauses between them. */
  readonly timeoutMs?: number
  /** The limit for opening a connection, if the request needs a new one. */
  readonly connectMs?: number
  readonly signal?: AbortSignal
  /** Called each time the request leaves, which may be long after the call. When it throws, nothing is sent. */
  readonly beforeSending?: () => void
  /** Called when the server has accepted the request, before the body of its answer. */
  readonly onAccepted?: () => void
  /** Gets the time by the server's clock, if the answer has it. */
  readonly onServerTime?: (ms: number) => void
  /** A POST that creates nothing. The client may repeat it after a broken connection. */
  readonly isQuestion?: true
  /** Whole numbers beyond 2^53 arrive as bigint. */
  readonly exact?: boolean
  /** Sent even while the server demands a pause. For a small request that saves the server many others. */
  readonly isUrgent?: true
  /** The client asks again after these answers. Absent: both. A caller that repeats the request itself leaves them out. */
  readonly repeatAfter?: readonly (429 | 503)[]
}

export interface Client extends Disposable {
  request<T>(request: ApiRequest): Promise<T>
  /** A list in parts, as they arrive. */
  list<T>(request: ApiRequest): AsyncGenerator<ListPart<T>, void>
  /** The lines of an endless answer. Yields together all lines that one packet completes. */
  lines(request: ApiRequest): AsyncGenerator<string[], void>
  /**
   * Calls the listener whenever the server answers again after an outage, so that nobody waits longer than
   * needed before the next attempt. Returns a function that removes the listener.
   */
  onBack(listener: () => void): () => void
  /**
   * Opens a new connection; running requests fail. After a network outage, the present one may need as long to
   * recover as the outage took.
   */
  reconnect(): void
  /** Numbers of requests by `GET services 200`, or `GET services error` when no answer arrived. */
  readonly requests: ReadonlyMap<string, number>
}

const CONTENT_TYPES = {
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
  json: 'application/json-patch+json',
}
const TIMEOUT_MS = 30_000
/** A page of a list has a few megabytes, a single object at most 3. */
const BODY_MAX = 256 * 1024 * 1024
const LINE_MAX = 16 * 1024 * 1024
/**
 * The limit for opening a connection, TLS handshake included. While the network is down, the kernel repeats a
 * `connect` after longer and longer pauses. Giving up early lets `onBack` start the next attempt at once.
 */
const CONNECT_MS = 5_000
/** A proxy may demand a pause of hours. */
const PAUSE_MAX_MS = 30_000
/** The API server names a time with each 429, but a proxy may not. */
const PAUSE_MS = 1_000
/** client-go has the same limit (`maxRetries` in rest/request.go). */
const REPEATS_MAX = 10

export function openClient(access: Access): Client {
  return new KubeClient(access)
}

class KubeClient implements Client {
  readonly requests = new Map<string, number>()
  readonly #access: Access
  #server: URL | undefined
  #tls: ClientTls | undefined
  #connection: Connection | undefined
  /** A request got no answer since the last good one. */
  #hasOutage = false
  /** When the last answer arrived. */
  #answeredAt = 0
  readonly #onBack = new Set<() => void>()
  /**
   * The last answer that demanded a pause (`Retry-After` of a 429 or 503), by resource. The server also answers so until
   * it has filled its cache of one kind, and serves all others meanwhile.
   */
  readonly #pauses = new Map<string, { readonly until: number; readonly response: ErrorResponse }>()

  constructor(access: Access) {
    this.#access = access
  }

  async request<T>(request: ApiRequest): Promise<T> {
    const { method = 'GET', timeoutMs = TIMEOUT_MS } = request
    const sentAt = performance.now()
    using limit = new TimeLimit(timeoutMs, request.signal)
    const { signal } = limit
    try {
      const response = await this.#answer({ ...request, signal })
      const text = await readBody(response)
      return (request.exact ? parseExact(text) : JSON.parse(text)) as T
    } catch (error) {
      // After a pause the last attempt had only the rest of the time, so its silence says nothing about webhooks.
      const hasWaited = (this.#pauses.get(resourceOf(request.path))?.until ?? 0) > sentAt
      const isAlone = limit.isOver && method !== 'GET' && this.#answeredAt > sentAt && !hasWaited
      if (isAlone && !request.signal?.aborted) throw noAnswer(nameOf(request), timeoutMs)
      throw this.#failed(request, error, limit.isOver)
    }
  }

  list<T>(request: ApiRequest): AsyncGenerator<ListPart<T>, void> {
    const parse = request.exact ? parseExact : JSON.parse
    return this.#stream(request, (text) => splitList<T>(text, parse))
  }

  lines(request: ApiRequest): AsyncGenerator<string[], void> {
    return this.#stream(request, splitLines)
  }

  /** The time limit counts until the answer begins. */
  async *#stream<T>(
    request: ApiRequest,
    split: (text: Readable) => AsyncGenerator<T, void>,
  ): AsyncGenerator<T, void> {
    const untilAnswer = new AbortController()
    const limit = setTimeout(() => untilAnswer.abort(), request.timeoutMs ?? TIMEOUT_MS)
    const signals = [untilAnswer.signal, ...(request.signal ? [request.signal] : [])]
    let response: Readable
    try {
      response = await this.#answer({ ...request, signal: AbortSignal.any(signals) })
    } catch (error) {
      throw this.#failed(request, error, untilAnswer.signal.aborted)
    } finally {
      clearTimeout(limit)
    }
    try {
      yield* split(response)
    } catch (error) {
      throw this.#failed(request, error)
    } finally {
      response.destroy()
    }
  }

  onBack(listener: () => void): () => void {
    this.#onBack.add(listener)
    return () => this.#onBack.delete(listener)
  }

  reconnect(): void {
    this.#connection?.reset()
  }

  [Symbol.dispose](): void {
    this.#connection?.[Symbol.dispose]()
  }

  /** Throws the server's rejection at once when the pause lasts beyond the deadline. */
  async #waitForPause(request: ApiRequest, deadline: number): Promise<void> {
    const { signal, isUrgent = false } = request
    // While this request waits, an answer to another one may demand more.
    while (!isUrgent) {
      const pause = this.#pauses.get(resourceOf(request.path))
      const retryAfterMs = Math.ceil((pause?.until ?? 0) - performance.now())
      if (!pause || retryAfterMs <= 0) return
      if (performance.now() + retryAfterMs >= deadline) {
        throw new ApiError(nameOf(request), { ...pause.response, retryAfterMs })
      }
      await delay(retryAfterMs, undefined, signal ? { signal } : {})
    }
  }

  #noteRejection({ path }: ApiRequest, response: ErrorResponse): void {
    const pauseMs = pauseMsOf(response)
    if (!pauseMs) return
    const until = performance.now() + Math.min(pauseMs, PAUSE_MAX_MS)
    const resource = resourceOf(path)
    if (until > (this.#pauses.get(resource)?.until ?? 0))
      this.#pauses.set(resource, { until, response })
  }

  /** The error to throw. Only a missing answer is an outage; an error response or an abort is not. */
  #failed(request: ApiRequest, error: unknown, isLate = false): unknown {
    if (error instanceof ApiError || request.signal?.aborted) return error
    this.#hasOutage = true
    this.#access.forget('unreachable')
    if (isLate) this.#connection?.check()
    return isLate ? timeoutOf(request) : named(request, error)
  }

  #answered(): void {
    if (!this.#hasOutage) return
    this.#hasOutage = false
    for (const listener of [...this.#onBack]) listener()
  }

  /** A server that demands a pause has not carried the request out, so even a POST may be repeated. */
  async #answer(request: ApiRequest): Promise<Readable> {
    const { timeoutMs = TIMEOUT_MS, repeatAfter = [429, 503] } = request
    const deadline = performance.now() + timeoutMs
    for (let repeats = 0; ; repeats++) {
      await this.#waitForPause(request, deadline)
      try {
        return await this.#attempt(request)
      } catch (error) {
        const mayRepeat = isStatus(error, ...repeatAfter) && pauseMsOf(error) !== undefined
        if (!mayRepeat || repeats === REPEATS_MAX) throw error
      }
    }
  }

  /** Resolves with the head of a 2xx answer, and throws any other answer as an `ApiError`. */
  async #attempt(request: ApiRequest): Promise<Readable> {
    const credentials = await this.#access.credentials()
    const response = await this.#send(request, credentials).catch((error: unknown) => {
      this.#count(request, 'error')
      throw error
    })
    const { status, headers } = response
    const body = headers['content-encoding'] === 'gzip' ? unpacked(response.body) : response.body
    this.#count(request, status)
    this.#answeredAt = performance.now()
    if (status >= 200 && status < 300) {
      this.#answered()
      request.onAccepted?.()
      if (headers.date) request.onServerTime?.(Date.parse(headers.date))
      return body
    }
    if (status === 401) this.#access.forget('rejected')
    const retryAfter = headers['retry-after']
    const rejection = parseErrorResponse({ status, retryAfter, body: await readBody(body) })
    this.#noteRejection(request, rejection)
    throw new ApiError(nameOf(request), rejection)
  }

  async #send(request: ApiRequest, credentials: Credentials): Promise<Answer> {
    const { method = 'GET', body, signal, connectMs = CONNECT_MS } = request
    const text = body === undefined ? undefined : printExact(body)
    const headers = { ...credentials.headers, ...headersOf(request, text) }
    const url = this.#urlOf(request)
    const send = () => {
      request.beforeSending?.()
      return this.#connectionFor(credentials).send({
        url,
        method,
        headers,
        text,
        signal,
        connectMs,
      })
    }
    try {
      return await send()
    } catch (error) {
      // Only the caller of a POST knows whether it may be repeated.
      const mayRepeat = method !== 'POST' || request.isQuestion
      if (!(error as ConnectionError).wasLost || !mayRepeat) throw error
      return await send()
    }
  }

  #urlOf({ path, query = {} }: ApiRequest): URL {
    const { server } = this.#access
    const url = new URL(server.pathname.replace(/\/$/, '') + path, server)
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(name, String(value))
    }
    return url
  }

  /** New certificates and a new address need a new connection. Requests that are under way finish on the old one. */
  #connectionFor(credentials: Credentials): Connection {
    const { server } = this.#access
    const isSame = this.#tls === credentials.tls && this.#server === server
    if (this.#connection && isSame) return this.#connection
    this.#connection?.close()
    this.#tls = credentials.tls
    this.#server = server
    this.#connection = new Connection(server, credentials)
    return this.#connection
  }

  #count({ method = 'GET', path }: ApiRequest, code: number | string): void {
    const key = `${method} ${resourceOf(path)} ${code}`
    this.requests.set(key, (this.requests.get(key) ?? 0) + 1)
  }
}

/** The pause that an answer demands. A 503 without a time is an outage. */
function pauseMsOf({ status, retryAfterMs }: ErrorResponse): number | undefined {
  if (status === 429) return retryAfterMs ?? PAUSE_MS
  return status === 503 ? retryAfterMs : undefined
}

const nameOf = ({ method = 'GET', path }: ApiRequest): string => `${method} ${path}`

const timeoutOf = (request: ApiRequest): Error =>
  new Error(`${nameOf(request)}: no answer within ${(request.timeoutMs ?? TIMEOUT_MS) / 1000} s`)

/** Adds the request to the message. */
function named(request: ApiRequest, error: unknown): unknown {
  // The message of JSON.parse quotes the text, which may be a Secret.
  if (error instanceof SyntaxError) return new Error(`${nameOf(request)}: the answer is no JSON`)
  return new Error(nameOf(request), { cause: error })
}

function headersOf(
  { patch, query }: ApiRequest,
  text: string | undefined,
): Record<string, string | number> {
  const common = { accept: 'application/json', 'user-agent': 'ferrule' }
  // The server compresses large answers. A proxy might hold back the lines of a watch to compress them.
  if (text === undefined) return query?.watch ? common : { ...common, 'accept-encoding': 'gzip' }
  const type = patch ? CONTENT_TYPES[patch] : 'application/json'
  return { ...common, 'content-type': type, 'content-length': Buffer.byteLength(text) }
}

/** An error of the connection arrives through the returned stream. */
const unpacked = (body: Readable): Readable => pipeline(body, createGunzip(), () => {})

/** With events, because `for await` costs more than the rest of a short answer. */
function readBody(response: Readable): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const chunks: Buffer[] = []
  let size = 0
  response.on('data', (chunk: Buffer) => {
    size += chunk.length
    if (size > BODY_MAX) response.destroy(new Error(`an answer of more than ${BODY_MAX} bytes`))
    else chunks.push(chunk)
  })
  finished(response, (error) => (error ? reject(error) : resolve(Buffer.concat(chunks).toString())))
  return promise
}

/** A line may arrive in many chunks, a chunk may hold many lines, and a character may be cut in two. */
async function* splitLines(response: Readable): AsyncGenerator<string[], void> {
  response.setEncoding('utf8')
  let pieces: string[] = []
  let size = 0
  for await (const chunk of response as AsyncIterable<string>) {
    const lines = chunk.split('\n')
    const rest = lines.pop()!
    if (lines.length > 0) {
      lines[0] = pieces.join('') + lines[0]
      pieces = []
      size = 0
      yield lines.filter((line) => line !== '')
    }
    size += rest.length
    if (size > LINE_MAX) throw new Error(`a line of more than ${LINE_MAX} characters`)
    if (rest !== '') pieces.push(rest)
  }
  // The rest was cut off with the connection. It is no complete line.
}
