// Pure. The types of an HTTP page: a path leads to a handler that returns an answer or streams events. The
// server checks access and limits before it calls a handler.
import type { Duplex } from 'node:stream'

/** The value of the header `Upgrade` with which a client asks for `AnswerRoute.upgrade`. */
export const UPGRADE_PROTOCOL = 'ferrule'

export interface HttpAnswer {
  /** Default: 200. */
  readonly status?: number
  /** Default: plain text. */
  readonly type?: string
  readonly text: string
  readonly headers?: Readonly<Record<string, string>>
}

/** A client that reads a stream of server-sent events (WHATWG HTML §9.2). */
export interface EventListener {
  /** Sends one event. Does nothing after the end. */
  send(data: string): void
  /** Aborts when the client disconnects or the server closes. */
  readonly signal: AbortSignal
}

interface RouteAccess {
  /**
   * Everybody may read it, without a token. For pages that tell only the health: the kubelet has no token.
   */
  readonly isOpen?: true
}

export interface AnswerRoute extends RouteAccess {
  readonly answer: (query: URLSearchParams) => HttpAnswer | Promise<HttpAnswer>
  /** Replaces `answer` for clients in the network that have no token. */
  readonly anonymous?: AnswerRoute['answer']
  /** Takes over the connection of a client that asks for it. Only for open routes. */
  readonly upgrade?: (socket: Duplex) => void
}

export interface StreamRoute extends RouteAccess {
  readonly stream: (listener: EventListener) => void
}

export type HttpRoute = AnswerRoute | StreamRoute

/** By path. */
export type HttpRoutes = ReadonlyMap<string, HttpRoute>
