// One run of the worker thread, as the main thread sees it: the messages that both exchange, and how the
// thread ended. responder.ts decides what follows from its end.
import { Worker } from 'node:worker_threads'
import type { PromiscuousMode } from './kernel/promiscuous-links.ts'
import type { L2Cluster, L2Conflict, L2Link } from './layer2.ts'
import type { AddressChange } from './wanted-addresses.ts'

/** The limits keep a memory leak in the worker from taking the memory of the speaker. */
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 4 }
/** A thread that has not ended by then is stuck, and the main thread goes on without it. */
const STOP_MS = 1000

/** In a source tree the worker is beside this file. The bundle has all its files in one folder. */
export const WORKER_ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './worker-entry.ts' : './layer2-worker.js',
  import.meta.url,
)

export interface WorkerSettings {
  /** Memory of the counters (counters.ts). */
  readonly counters: SharedArrayBuffer
  readonly excluded: readonly string[]
  readonly promiscuous: PromiscuousMode
  readonly refreshEveryMs: number | undefined
  readonly packetsPerSecond: number | undefined
  readonly skipsProbe: boolean | undefined
  readonly reportsAnswered: boolean
}

export interface WorkerData extends WorkerSettings {
  /** The worker stores 1 here when it has closed its sockets. An exiting process receives no messages. */
  readonly closed: Int32Array<SharedArrayBuffer>
}

/** A message from the main thread to the worker. */
export type WorkerOrder =
  /** Changes the table. `generation` counts the changes. */
  | ({ readonly kind: 'change'; readonly generation: number } & AddressChange)
  /** Says whether all nodes that could answer instead of this one are alive. */
  | { readonly kind: 'nodes'; readonly allAlive: boolean }
  /** Other patterns of excludel2.yaml. */
  | { readonly kind: 'exclude'; readonly patterns: readonly string[] }
  /** Other nodes believed that this one was dead, and may have claimed its addresses. */
  | { readonly kind: 'announce-all' }
  | { readonly kind: 'cluster'; readonly cluster: L2Cluster }
  /** The table is right, and the main thread runs again. */
  | { readonly kind: 'resume' }
  | { readonly kind: 'stop' }

/** A message from the worker to the main thread. */
export type WorkerReport =
  /** The worker cannot open its sockets, and ends. */
  | { readonly kind: 'cannot-start'; readonly message: string }
  /** The first one says that all sockets are open and all links are known. */
  | { readonly kind: 'links'; readonly links: readonly L2Link[] }
  /** An interface that answered before has its carrier again. */
  | { readonly kind: 'link-back' }
  /** Another speaker claims an address of this node. */
  | { readonly kind: 'split' }
  /** The main thread hung, so the worker yields to every rival until the order to resume. */
  | { readonly kind: 'stalled' }
  /** All addresses that some interface does not answer for. It comes before the `applied` of a new address. */
  | { readonly kind: 'silent'; readonly addresses: readonly string[] }
  /** The worker answers by the table of this generation. */
  | { readonly kind: 'applied'; readonly generation: number }
  /** See `onAnswered` in responder.ts. */
  | { readonly kind: 'answered'; readonly addresses: readonly string[] }
  | { readonly kind: 'conflict' | 'conflict-over'; readonly conflict: L2Conflict }
  | { readonly kind: 'note'; readonly level: 'info' | 'warn'; readonly message: string }

export interface WorkerThreadOptions {
  readonly entry: URL
  readonly settings: WorkerSettings
  readonly onReport: (report: WorkerReport) => void
  /** The thread ended without an order to stop. */
  readonly onDeath: (why: Error) => void
}

export type RunningWorker = Pick<WorkerThread, 'order' | 'expectEnd' | 'stop'>

/**
 * The worker always ends by itself. If Node.js terminates a thread while one of its sockets is readable, koffi
 * cannot call back into the thread, and aborts the whole process.
 * So a worker that is stuck or out of memory can still end the process with SIGABRT.
 */
export class WorkerThread {
  readonly #worker: Worker
  readonly #ended = Promise.withResolvers<void>()
  #isEndExpected = false

  constructor({ entry, settings, onReport, onDeath }: WorkerThreadOptions) {
    const closed = new Int32Array(new SharedArrayBuffer(4))
    this.#worker = new Worker(entry, {
      name: 'layer2',
      workerData: { ...settings, closed } satisfies WorkerData,
      resourceLimits: RESOURCE_LIMITS,
    })
    // After `process.exit` or an uncaught exception, Node.js terminates every thread that still runs.
    const stopBeforeExit = () => {
      this.order({ kind: 'stop' })
      Atomics.wait(closed, 0, 0, STOP_MS)
    }
    process.once('exit', stopBeforeExit)
    let why: Error | undefined
    this.#worker.on('message', onReport)
    this.#worker.on('error', (error: Error) => {
      why = error
    })
    this.#worker.on('exit', (code) => {
      process.off('exit', stopBeforeExit)
      this.#ended.resolve()
      if (!this.#isEndExpected) onDeath(why ?? new Error(`the thread ended with code ${code}`))
    })
  }

  order(order: WorkerOrder): void {
    this.#worker.postMessage(order)
  }

  /** The worker has said that it ends by itself, so its end is no death. */
  expectEnd(): void {
    this.#isEndExpected = true
  }

  async stop(): Promise<void> {
    this.expectEnd()
    this.order({ kind: 'stop' })
    const timer = setTimeout(this.#ended.resolve, STOP_MS)
    await this.#ended.promise
    clearTimeout(timer)
    this.#worker.unref()
  }
}
