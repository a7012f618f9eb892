// Visits Services every few milliseconds from another machine, each time with a new connection, and records
// every result. Tests read from it what the Service's users noticed.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'

/**
 * A connection is lost when a router or client moves it to another node before it has its answer. That is seldom more than
 * one or two for each move. An address that nobody serves loses far more.
 */
export const LOST_AT_MOST = 5

export interface Visit {
  readonly url: string
  /** When the visit began, in milliseconds since 1970. */
  readonly at: number
  readonly endedAt: number
  /** The body of the answer. Absent when the visit failed. */
  readonly answer?: string
  /** The code of the error. */
  readonly failed?: string
}

export interface Experience {
  /** Numbers of connections. */
  readonly tried: number
  readonly failed: number
  /** The longest time between two answers. */
  readonly longestGapMs: number
  /** The codes of the errors, each with the number of connections. */
  readonly errors: Readonly<Record<string, number>>
}

export class Customer implements AsyncDisposable {
  /** All finished visits, in the order in which they ended. The list grows. */
  readonly visits: Visit[] = []
  readonly urls: readonly string[]
  readonly #child: ChildProcess

  /** Visits each URL once in `everyMs`. */
  constructor(netns: Netns, urls: string | readonly string[], everyMs: number) {
    this.urls = [urls].flat()
    const program = join(import.meta.dirname, 'customer-child.ts')
    const argv = [process.execPath, program, String(everyMs), ...this.urls]
    const [file = '', ...args] = netns.command(argv)
    this.#child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
    this.#child.on('message', (visit: Visit) => this.visits.push(visit))
  }

  /** Resolves with a good answer to a visit that begins after this call. */
  async served(url = this.urls[0]): Promise<string> {
    const now = Date.now()
    const isGood = (visit: Visit) =>
      visit.url === url && visit.at >= now && visit.answer !== undefined
    const good = () => this.visits.findLast(isGood)
    return (await until(`${url} answers`, good, { timeoutMs: 180_000 })).answer ?? ''
  }

  failedSince(at: number): readonly Visit[] {
    return this.visits.filter((visit) => visit.at >= at && visit.failed !== undefined)
  }

  /** Counts how the users of one URL fared since `from`. */
  since(from: number, url: string): Experience {
    const visits = this.visits.filter((visit) => visit.url === url && visit.at >= from)
    const failed = visits.filter((visit) => visit.failed !== undefined)
    const served = visits.filter((visit) => visit.answer !== undefined).map((one) => one.endedAt)
    const times = [from, ...served.sort((a, b) => a - b)]
    const gaps = times.slice(1).map((at, index) => at - times[index]!)
    const errors: Record<string, number> = {}
    for (const { failed: code = '' } of failed) errors[code] = (errors[code] ?? 0) + 1
    const longestGapMs = Math.max(0, ...gaps)
    return { tried: visits.length, failed: failed.length, longestGapMs, errors }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    const gone = once(this.#child, 'exit')
    this.#child.disconnect()
    await gone
  }
}
