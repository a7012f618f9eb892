// The connection of one virtual controller to the API server in memory. Requests, answers, the parts of a list and the
// events of a watch arrive late or never.
import type { ServerResponse } from 'node:http'
import { ApiError, parseErrorResponse } from '../../../src/kube/client/api-error.ts'
import type { ApiRequest, Client } from '../../../src/kube/client/client.ts'
import { parseExact, printExact } from '../../../src/kube/client/exact-json.ts'
import type { ListPart } from '../../../src/kube/client/list-items.ts'
import { TimeLimit } from '../../../src/tasks/time-limit.ts'
import type { Asked, FakeApiServer } from '../../support/api-server/fake-api-server.ts'
import type { VirtualProcess } from '../virtual-process.ts'

export type ApiAnswer = ReturnType<FakeApiServer['answer']>

export interface LinkEnd {
  readonly server: FakeApiServer
  /** Called when a request leaves. The server calls the result when the request arrives. */
  receive(asked: Asked): () => ApiAnswer
}

export const LATE_WRITE_MAX_MS = 20_000

/** Each trouble of a link lasts until its time. */
export const LINK_TROUBLES = [
  /** Connections break, and new ones fail at once. */
  'refused',
  /** A partition. TCP delivers everything when it ends. */
  'silent',
  /** The events of one watch wait, while all else works. */
  'lateServices',
  'latePools',
  /** Lists stop in the middle. */
  'halfLists',
  /** The server carries out writes of statuses late, or their answers get lost. */
  'lateWrites',
] as const
export type LinkTrouble = (typeof LINK_TROUBLES)[number]

export class ApiLink implements Client {
  readonly requests = new Map<string, number>()
  readonly until = Object.fromEntries(LINK_TROUBLES.map((name) => [name, 0])) as Record<
    LinkTrouble,
    number
  >
  readonly #process: VirtualProcess
  readonly #end: LinkEnd
  readonly #onBack = new Set<() => void>()
  #hasOutage = false

  constructor(process: VirtualProcess, end: LinkEnd) {
    this.#process = process
    this.#end = end
  }

  async request<T>(request: ApiRequest): Promise<T> {
    const { clock, random } = this.#process
    using limit = new TimeLimit(request.timeoutMs ?? 30_000, request.signal)
    request.beforeSending?.()
    this.#failIfRefused()
    const isLate = this.#leftMs('lateWrites') > 0 && request.path.endsWith('/status')
    const lateMs = isLate && random.chance(0.5) ? random.between(0, LATE_WRITE_MAX_MS) : 0
    const arrivesMs = this.#leftMs('silent') + random.between(1, 20) + lateMs
    const carryOut = this.#end.receive(askedOf(request))
    let answer: ApiAnswer | undefined
    // An abort does not call a request back.
    clock.after(arrivesMs, () => {
      answer = carryOut()
    })
    await this.#process.delay(isLate && random.chance(0.3) ? Infinity : arrivesMs, limit.signal)
    await this.#travel(limit.signal)
    if (this.#hasOutage) for (const listener of [...this.#onBack]) listener()
    this.#hasOutage = false
    const [status, body] = answer!
    const text = printExact(body)
    if (status < 300) return parseExact(text) as T
    throw new ApiError(request.path, parseErrorResponse({ status, body: text }))
  }

  async *list<T>(request: ApiRequest): AsyncGenerator<ListPart<T>, void> {
    const { items, metadata } = await this.request<{
      items: T[]
      metadata: { resourceVersion: string }
    }>(request)
    const half = this.#process.random.whole(0, items.length)
    yield { items: items.slice(0, half) }
    await this.#travel(request.signal, 'halfLists')
    yield { items: items.slice(half), resourceVersion: metadata.resourceVersion }
  }

  async *lines(request: ApiRequest): AsyncGenerator<string[], void> {
    const { signal } = request
    await this.#travel(signal)
    const lines: string[] = []
    let [isEnded, wake, close] = [false, () => {}, () => {}]
    const write = (line?: string) => {
      if (line) lines.push(line)
      wake()
    }
    const response = {
      writeHead: () => {},
      flushHeaders: () => {},
      write,
      end: (line?: string) => {
        isEnded = true
        write(line)
      },
      on: (_close: string, listener: () => void) => {
        close = listener
      },
    }
    this.#end.server.watch(askedOf(request), response as unknown as ServerResponse)
    signal?.addEventListener('abort', () => wake())
    try {
      while (lines.length > 0 || !isEnded) {
        if (lines.length === 0 && !signal?.aborted)
          await new Promise<void>((resolve) => (wake = resolve))
        await this.#travel(signal, request.path.endsWith('pools') ? 'latePools' : 'lateServices')
        yield lines.splice(0, this.#process.random.whole(1, 3))
      }
    } finally {
      close()
    }
  }

  onBack(listener: () => void): () => void {
    this.#onBack.add(listener)
    return () => this.#onBack.delete(listener)
  }

  reconnect(): void {}

  [Symbol.dispose](): void {}

  async #travel(signal: AbortSignal | undefined, trouble: LinkTrouble = 'silent'): Promise<void> {
    const waitMs = Math.max(this.#leftMs('silent'), this.#leftMs(trouble))
    await this.#process.delay(waitMs + this.#process.random.between(1, 20), signal)
    this.#failIfRefused()
  }

  #failIfRefused(): void {
    if (this.#leftMs('refused') === 0) return
    this.#hasOutage = true
    throw new Error('connection refused')
  }

  #leftMs(trouble: LinkTrouble): number {
    return Math.max(0, this.until[trouble] - this.#process.clock.now)
  }
}

function askedOf({ method = 'GET', path, query = {}, body, patch }: ApiRequest): Asked {
  const given = Object.entries(query).filter(([, value]) => value !== undefined)
  return {
    method,
    path,
    query: new URLSearchParams(
      given.map(([name, value]) => [name, `${value}`] as [string, string]),
    ),
    body: body && parseExact(printExact(body)),
    headers: patch === 'apply' ? { 'content-type': 'application/apply-patch+yaml' } : {},
  }
}
