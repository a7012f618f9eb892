// Returns memory to the kernel after a burst of work. V8 collects garbage only when a process allocates, and an idle
// component allocates nothing, so the garbage of a thousand Services would stay for hours.

import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { measureMemory } from 'node:vm'
import { repeatEvery } from '../tasks/repeat.ts'

/** The end of a collection stops the process for some 25 ms. Less garbage than this is not worth it. */
const WORTH_BYTES = 8 * 1024 * 1024
/**
 * With more in use, as in a cluster of 10,000 Services, it stops for longer. Such a cluster changes all the time,
 * and V8 collects in small steps by itself. So only a heap that has doubled is worth it.
 */
const LARGE_BYTES = 32 * 1024 * 1024
const LOOK_EVERY_MS = 5_000
/** With more work between two looks, the burst goes on: statuses and events are written long after the last pass. */
const QUIET_MS = 150
/** V8 returns the pages 8 s after the marking. */
const LOOKS_TO_COLLECT = 3

export interface QuietMemoryOptions {
  /** Begins a collection. Large passes are slow until the result is disposed. */
  readonly collect?: () => Disposable
  readonly usedBytes?: () => number
  /** How long the main thread has worked so far. */
  readonly workMs?: () => number
}

export class QuietMemory implements Disposable {
  readonly #collect: () => Disposable
  readonly #usedBytes: () => number
  readonly #workMs: () => number
  readonly #timer: Disposable
  #collection: Disposable | undefined
  #looksLeft = 0
  #isBusy = true
  #leftBytes = 0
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
    this.#endCollection()
  }

  /** Collects if there was no work since the last call and enough memory is in use. */
  look(): void {
    const workedMs = this.#workMs()
    const isQuiet = !this.#isBusy && workedMs - this.#workedMs < QUIET_MS
    this.#workedMs = workedMs
    this.#isBusy = false
    if (this.#collection) {
      if (--this.#looksLeft === 0) this.#endCollection()
      return
    }
    const worthBytes = this.#leftBytes > LARGE_BYTES ? this.#leftBytes : WORTH_BYTES
    if (!isQuiet || this.#usedBytes() - this.#leftBytes < worthBytes) return
    this.#collection = this.#collect()
    this.#looksLeft = LOOKS_TO_COLLECT
  }

  #endCollection(): void {
    if (!this.#collection) return
    this.#collection[Symbol.dispose]()
    this.#collection = undefined
    this.#leftBytes = this.#usedBytes()
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]()
    this.#endCollection()
  }
}

/**
 * Lets V8 mark the heap in the background, and then return pages to the kernel. A forced collection would stop the process
 * five times as long: on a starved machine, long enough that the other speakers call this one dead.
 */
function collectInBackground(): Disposable {
  setFlagsFromString('--optimize-for-size')
  // Only this call starts the marking without a pause. Its warning, that it is experimental, would spoil the log.
  const { emitWarning } = process
  process.emitWarning = () => {}
  void measureMemory({ execution: 'eager' })
  process.emitWarning = emitWarning
  return { [Symbol.dispose]: () => setFlagsFromString('--no-optimize-for-size') }
}

const usedHeap = (): number => getHeapStatistics().used_heap_size
const activeMs = (): number => performance.eventLoopUtilization().active
