// Sends answers and event streams over HTTP, with headers that protect browsers, and rejects requests that
// no route serves.
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { EventListener, HttpAnswer, HttpRoute, HttpRoutes } from './routes.ts'

/** The pages load only files of this server, talk only to this server, and no other site may embed them. */
const SECURITY_HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
}

export const TOO_MANY_REQUESTS: HttpAnswer = { status: 503, text: 'too many requests\n' }

/** The answer to a request that this server does not serve, or undefined. */
export function rejectionOf(
  request: IncomingMessage,
  routes: HttpRoutes,
  route: HttpRoute | undefined,
): HttpAnswer | undefined {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return { status: 405, text: 'this server accepts only GET\n' }
  }
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers
  if (length !== '0' || encoding !== undefined) {
    return { status: 413, text: 'this server accepts no body\n' }
  }
  return route ? undefined : { status: 404, text: `${[...routes.keys()].join(' ')}\n` }
}

export function sendAnswer(
  request: IncomingMessage,
  response: ServerResponse,
  answer: HttpAnswer,
): void {
  const { status = 200, text, type = 'text/plain; charset=utf-8', headers } = answer
  response.writeHead(status, {
    ...SECURITY_HEADERS,
    ...headers,
    'content-type': type,
    'content-length': Buffer.byteLength(text),
    // The server does not read the rest of a rejected body, and gets rid of a client that asks too much.
    ...(status === 405 || status === 413 || status === 503 ? { connection: 'close' } : {}),
  })
  response.end(request.method === 'HEAD' ? undefined : text)
}

/**
 * One for each browser with the page open. A forgotten one costs a connection and a few bytes per change.
 */
const STREAMS_MAX = 32
/** The server disconnects a client that leaves more unread. */
const UNREAD_BYTES_MAX = 1024 * 1024

export class EventStreams {
  readonly #open = new Set<AbortController>()

  get isFull(): boolean {
    return this.#open.size >= STREAMS_MAX
  }

  start(
    request: IncomingMessage,
    response: ServerResponse,
    stream: (listener: EventListener) => void,
  ): void {
    response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': 'text/event-stream' })
    if (request.method === 'HEAD') {
      response.end()
      return
    }
    const end = new AbortController()
    this.#open.add(end)
    response.once('close', () => {
      this.#open.delete(end)
      end.abort()
    })
    end.signal.addEventListener('abort', () => response.end(), { once: true })
    // A client of a stream sends nothing, so silence is no reason to disconnect. Keep-alive packets of the
    // kernel find clients that vanished.
    request.socket.setTimeout(0).setKeepAlive(true, 30_000)
    response.flushHeaders()
    const send = (data: string) => {
      if (end.signal.aborted) return
      response.write(eventText(data))
      if (response.writableLength > UNREAD_BYTES_MAX) response.destroy()
    }
    stream({ send, signal: end.signal })
  }

  end(): void {
    for (const controller of this.#open) controller.abort()
  }
}

/** Each line of the data gets its own field, because a line break ends a field (WHATWG HTML §9.2.6). */
export function eventText(data: string): string {
  const lines = data.split(/\r\n|\r|\n/).map((line) => `data: ${line}\n`)
  return `${lines.join('')}\n`
}
