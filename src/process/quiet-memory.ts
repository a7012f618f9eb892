// Returns memory to the kernel after a burst of work. V8 collects garbage only when a process allocates, and an idle
// component allocates nothing, so the garbage of a thousand Services would stay for hours.

import { getHeapStatistics } from 'node:v8'
import { collectInBackground } from '../tasks/collect.ts'
import { repeatEvery } from '../tasks/repeat.ts'

/** The end of a collection stops the process for 20 to 40 ms. Less garbage than this is not worth it. */
const WORTH_BYTES = 8 * 1024 * 1024
/**
 * With more in use, as in a cluster of 10,000 Services, it stops for longer. Such a cluster changes all the time,
 * and V8 collects in small steps by itself. So only a heap that has doubled is worth it.
 */
const LARGE_BYTES = 32 * 1024 * 1024
const LOOK_EVERY_MS = 5_000
/** With more work between two looks, the burst goes on: statuses and events are written long after the last pass. */
const QUIET_MS = 150

export interface QuietMemoryOptions {
  /** Begins a collection, which ends before the next look. */
  readonly collect?: () => void
  readonly usedBytes?: () => number
  /** How long the main thread has worked so far. */
  readonly workMs?: () => number
}

export class QuietMemory implements Disposable {
  readonly #collect: () => void
  readonly #usedBytes: () => number
  readonly #workMs: () => number
  readonly #timer: Disposable
  #isBusy = true
  /** The first collection leaves holes in many pages. A second one closes them, which returns as much memory again. */
  #isHalfDone = false
  /** Undefined from the start of a collection until the next look. */
  #leftBytes: number | undefined = 0
  #workedMs = 0

  constructor({
    collect = collectInBackground,
    usedBytes = usedHeap,
    workMs = activeMs,
  }: QuietMemoryOptions = {}) {
    this.#collect = collect
    this.#usedBytes = usedBytes
    this.#workMs = workMs
    this.#timer = repeatEvery(LOOK_EVERY_MS, () => this.look())
  }

  /** Call this when there is work, so that no collection delays it. */
  readonly busy = (): void => {
    this.#isBusy = true
  }

  /** Collects if there was no work since the last call and enough memory is in use. */
  look(): void {
    const workedMs = this.#workMs()
    const isQuiet = !this.#isBusy && workedMs - this.#workedMs < QUIET_MS
    this.#workedMs = workedMs
    this.#isBusy = false
    this.#leftBytes ??= this.#usedBytes()
    const worthBytes = this.#leftBytes > LARGE_BYTES ? this.#leftBytes : WORTH_BYTES
    const isWorth = this.#isHalfDone || this.#usedBytes() - this.#leftBytes >= worthBytes
    if (!isQuiet || !isWorth) return
    this.#collect()
    this.#isHalfDone = !this.#isHalfDone
    this.#leftBytes = undefined
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]()
  }
}

const usedHeap = (): number => getHeapStatistics().used_heap_size
const activeMs = (): number => performance.eventLoopUtilization().active
