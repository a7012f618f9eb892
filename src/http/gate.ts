// Pure. Decides who may read pages that are not open to everybody: clients on this machine, clients that know the
// token in the path, or clients whose token the API server accepts.
import { createHash, hash, timingSafeEqual } from 'node:crypto'
import { isIP } from 'node:net'
import { isLoopback } from '../net/address.ts'
import type { HttpAnswer } from './routes.ts'

export interface AccessRequest {
  readonly path: string
  /** The `Authorization` header. */
  readonly authorization: string | undefined
  /** The `Host` header: the name that the client connected to. */
  readonly host: string | undefined
  /** Address of the client. */
  readonly from: string | undefined
}

/** Returns the answer for a client without access, or undefined to let the request pass. */
export type Gate = (
  request: AccessRequest,
) => HttpAnswer | undefined | Promise<HttpAnswer | undefined>

/**
 * For clients on this machine, also through `kubectl port-forward`. A web page in a browser on this machine
 * can send requests here, too, after it points its own domain name to this address (DNS rebinding). The
 * browser then sends that name as host, so the gate accepts only addresses and `localhost`.
 */
export const onlyLocal: Gate = ({ from, host }) => {
  if (!isLoopback(from ?? '')) {
    return { status: 403, text: 'this page is available only on this machine\n' }
  }
  return isPlainHost(host ?? '')
    ? undefined
    : { status: 403, text: 'use an IP address or localhost instead of a host name\n' }
}

/** An IP address or `localhost`, with or without a port. */
function isPlainHost(host: string): boolean {
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  return name === 'localhost' || isIP(name) !== 0
}

/**
 * `/PATH` of `/TOKEN/PATH`, or undefined. In the path, a token reaches every relative link and every new tab. A cookie would
 * also go to the servers of other users, because browsers do not separate cookies by port.
 */
export function pathBehind(token: string, path: string): string | undefined {
  const prefix = `/${token}/`
  const digestOf = (text: string) => hash('sha256', text, 'buffer')
  const isRight = timingSafeEqual(digestOf(path.slice(0, prefix.length)), digestOf(prefix))
  return isRight ? path.slice(prefix.length - 1) : undefined
}

export const WRONG_TOKEN: HttpAnswer = {
  status: 403,
  text: 'open the whole address that the command has printed; it changes with each start\n',
}

export interface AccessQuestion {
  readonly token: string
  readonly path: string
}

export type AccessVerdict = 'allowed' | 'denied' | 'unknown'

export interface TokenGateOptions {
  /** Asks the API server. Throws when it does not answer. */
  readonly ask: (question: AccessQuestion) => Promise<AccessVerdict>
  /** Milliseconds of a monotonic clock. */
  readonly now: () => number
  readonly onFailure: (error: unknown) => void
  readonly onSuccess: () => void
}

/** How long a verdict is valid. Longer would delay the loss of a permission. */
const VALID_MS: Readonly<Record<AccessVerdict, number>> = {
  allowed: 10_000,
  denied: 5_000,
  unknown: 5_000,
}
const CACHE_SIZE = 256
/** A client can send any number of invented tokens; Ferrule must not flood the API server with them. */
const QUESTIONS_AT_ONCE = 4

const ANSWERS: Readonly<Record<AccessVerdict, HttpAnswer | undefined>> = {
  allowed: undefined,
  denied: {
    status: 403,
    text: 'this account has no permission for this page; a ClusterRole must grant it\n',
  },
  unknown: {
    status: 401,
    text: 'this page needs a token of the cluster\n',
    headers: { 'www-authenticate': 'Bearer' },
  },
}
const NOT_ASKED: HttpAnswer = {
  status: 500,
  text: 'the API server could not be asked for your permission; see the log\n',
}

/**
 * Asks the API server whether the owner of a token may read a path. Caches the answers for some seconds, so
 * that scrapes put no load on the API server, and a short outage leaves no gap in a graph.
 */
export class TokenGate {
  readonly #options: TokenGateOptions
  /** Separate caches, so that many rejected tokens cannot push out an accepted one. */
  readonly #allowed = new VerdictCache()
  readonly #rejected = new VerdictCache()
  readonly #asking = new Map<string, Promise<AccessVerdict>>()
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(options: TokenGateOptions) {
    this.#options = options
  }

  readonly gate: Gate = async ({ authorization, path }) => {
    const token = tokenIn(authorization)
    if (token === undefined) return ANSWERS.unknown
    try {
      return ANSWERS[await this.#verdict({ token, path })]
    } catch (error) {
      this.#options.onFailure(error)
      return NOT_ASKED
    }
  }

  async #verdict(question: AccessQuestion): Promise<AccessVerdict> {
    const key = cacheKey(question)
    const now = this.#options.now()
    const known = this.#allowed.get(key, now) ?? this.#rejected.get(key, now)
    if (known) return known
    const asking = this.#asking.get(key) ?? this.#ask(question, key)
    this.#asking.set(key, asking)
    return await asking
  }

  async #ask(question: AccessQuestion, key: string): Promise<AccessVerdict> {
    await this.#waitForTurn()
    try {
      const verdict = await this.#options.ask(question)
      this.#options.onSuccess()
      const cache = verdict === 'allowed' ? this.#allowed : this.#rejected
      cache.set(key, verdict, this.#options.now() + VALID_MS[verdict])
      return verdict
    } finally {
      this.#asking.delete(key)
      this.#startNext()
    }
  }

  /** The queue has no limit of its own: `request-limits.ts` limits the requests that can wait. */
  async #waitForTurn(): Promise<void> {
    if (this.#running < QUESTIONS_AT_ONCE) this.#running++
    else await new Promise<void>((go) => this.#waiting.push(go))
  }

  #startNext(): void {
    const go = this.#waiting.shift()
    if (go) go()
    else this.#running--
  }
}

interface CachedVerdict {
  readonly verdict: AccessVerdict
  readonly until: number
}

class VerdictCache {
  readonly #entries = new Map<string, CachedVerdict>()

  get(key: string, now: number): AccessVerdict | undefined {
    const entry = this.#entries.get(key)
    return entry && entry.until > now ? entry.verdict : undefined
  }

  set(key: string, verdict: AccessVerdict, until: number): void {
    this.#entries.delete(key)
    this.#entries.set(key, { verdict, until })
    if (this.#entries.size <= CACHE_SIZE) return
    const [oldest] = this.#entries.keys()
    this.#entries.delete(oldest!)
  }
}

/** RFC 6750 §2.1. */
const tokenIn = (authorization = ''): string | undefined =>
  /^Bearer +([\w.~+/-]+=*)$/i.exec(authorization)?.[1]

/** A hash, so that no token stays in memory longer than its request. */
const cacheKey = ({ token, path }: AccessQuestion): string =>
  createHash('sha256').update(`${path}\n${token}`).digest('base64')
