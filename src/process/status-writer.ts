// Writes status objects in the background. Thousands of writes take seconds, and no route may wait for the status of
// another one. Only the latest wish for each kind is written.
import { setTimeout as delay } from 'node:timers/promises'
import { hasSameItems } from '../config/sorted-lists.ts'
import type { StatusObject } from '../kube/source.ts'
import type { Log } from '../program/log.ts'
import { forEachAtOnce } from '../tasks/at-once.ts'
import { Loop } from '../tasks/loop.ts'

export interface StatusWish {
  readonly kind: string
  readonly labels: Readonly<Record<string, string>>
  readonly objects: readonly StatusObject[]
}

type AnyWish = Pick<StatusWish, 'kind'> & { readonly objects: readonly unknown[] }

export interface StatusWriterOptions<W extends AnyWish> {
  readonly write: (wish: W) => Promise<void>
  readonly log: Log
  /** The time between two writes. The first write of a burst does not wait. */
  readonly everyMs?: number
  /** The nodes of a cluster wait different times, up to this one, so that they do not all write together. */
  readonly spreadMs?: () => number
}

export class StatusWriter<W extends AnyWish = StatusWish> {
  readonly #write: (wish: W) => Promise<void>
  readonly #everyMs: number
  readonly #spreadMs: () => number
  readonly #stop = new AbortController()
  readonly #wishes = new Map<string, W>()
  readonly #loop: Loop
  readonly #running: Promise<void>
  #writtenAt = Number.NEGATIVE_INFINITY

  constructor({ write, log, everyMs = 0, spreadMs = () => 0 }: StatusWriterOptions<W>) {
    this.#write = write
    this.#everyMs = everyMs
    this.#spreadMs = spreadMs
    this.#loop = new Loop({
      signal: this.#stop.signal,
      pass: () => this.#writeInTime(),
      onFailure: ({ error, attempt }) => {
        if (attempt === 1) log.error({ op: 'status', error }, 'cannot write statuses; trying again')
      },
    })
    this.#running = this.#loop.run()
  }

  /** Replaces the last wish for the same kind. */
  wish(wish: W): void {
    const before = this.#wishes.get(wish.kind)?.objects
    if (before && hasSameItems(before, wish.objects)) return
    this.#wishes.set(wish.kind, wish)
    this.#loop.markDirty()
  }

  /** Writes the last wishes. Throws when that fails. */
  async finish(): Promise<void> {
    this.#stop.abort()
    await this.#running
    await this.#writeAll()
  }

  async #writeInTime(): Promise<void> {
    // A loop begins with a pass, even when there is nothing to write yet.
    if (this.#wishes.size === 0) return
    const { signal } = this.#stop
    const sinceMs = performance.now() - this.#writtenAt
    const leftMs = Math.max(this.#everyMs - sinceMs, this.#spreadMs() * Math.random())
    if (leftMs > 0) await delay(leftMs, undefined, { signal }).catch(ifAborted(signal))
    // `finish` writes the rest.
    if (signal.aborted) return
    this.#writtenAt = performance.now()
    await this.#writeAll()
  }

  /** A kind that cannot be written does not stop the next one. */
  async #writeAll(): Promise<void> {
    await forEachAtOnce([...this.#wishes.values()], 1, this.#write)
  }
}

/** A delay ends early only when the writer stops. */
const ifAborted = (signal: AbortSignal) => (error: unknown) => {
  if (!signal.aborted) throw error
}
