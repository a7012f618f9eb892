// Implements Layer2: keeps a worker thread alive that answers, and remembers everything that a new worker
// needs. Nothing is started or loaded before the first address, so that a node that speaks only BGP
// does not load koffi.
import { EventEmitter } from 'node:events'
import type { Log, ProcessRole } from '../program/log.ts'
import { FrameCounters } from './counters.ts'
import {
  CurrentConflicts,
  conflictFieldsOf,
  conflictMessageOf,
  withinSubnet,
} from './current-conflicts.ts'
import { whyNoLayer2 } from './kernel/machine.ts'
import { neighborAddressOf } from './kernel/neighbors.ts'
import type { PromiscuousMode } from './kernel/promiscuous-links.ts'
import { lacksStrictArp, WITHOUT_STRICT_ARP } from './kernel/strict-arp.ts'
import type { L2Address, L2ApplyOptions, L2Conflict, L2Counters, L2Link, Layer2 } from './layer2.ts'
import { writeSignsOfLife } from './life-watch.ts'
import { parseExclusion } from './links/exclusion.ts'
import {
  type RunningWorker,
  WORKER_ENTRY,
  type WorkerReport,
  WorkerThread,
  type WorkerThreadOptions,
} from './thread.ts'
import { type AddressChange, WantedAddresses } from './wanted-addresses.ts'

export interface L2Options {
  /** Patterns of excludel2.yaml for interfaces that layer 2 ignores. */
  readonly excluded?: readonly string[]
  /** Interfaces that answer in promiscuous mode; `none` if left out. */
  readonly promiscuous?: PromiscuousMode
  readonly log: Log
  readonly role?: ProcessRole
  /** Period in which each address is announced again; 0: only when it is new. */
  readonly refreshEveryMs?: number
  /** The limit of gratuitous announcements on each card or bond. */
  readonly packetsPerSecond?: number
  /** Takes a new address without a probe, and ignores the answers of machines that are no speakers. */
  readonly skipsProbe?: boolean
  /**
   * Gets the addresses that an interface answers for, whenever a probe, a dispute or a link changes them. Only for a few
   * addresses: the worker looks at all of them after each claim.
   */
  readonly onAnswered?: (addresses: readonly string[]) => void
  /** Runs the worker in another way than in a thread (inline-worker.ts). */
  readonly startWorker?: (options: WorkerThreadOptions) => RunningWorker
  /** Another file for the worker, in tests and benchmarks. The check of the machine is then its own job. */
  readonly entry?: URL
}

/** If the worker dies this often within a minute, a restart does not help. */
const DEATHS_MAX = 3
const DEATHS_WITHIN_MS = 60_000

/** Throws if a pattern of `excluded` is not valid. */
export async function openL2(options: L2Options): Promise<Layer2> {
  parseExclusion(options.excluded ?? [])
  return new Responder(options)
}

type ResponderEvents = { change: []; conflict: []; back: []; split: []; error: [Error] }

interface Waiter {
  readonly generation: number
  readonly done: PromiseWithResolvers<void>
}

class Responder extends EventEmitter<ResponderEvents> implements Layer2 {
  readonly #options: L2Options
  readonly #counters = new FrameCounters()
  readonly #wanted = new WantedAddresses((slot) => this.#counters.reset(slot))
  readonly #role: ProcessRole
  readonly #conflicts = new CurrentConflicts()
  #links: readonly L2Link[] = []
  #excluded: readonly string[]
  #thread: RunningWorker | undefined
  #loading: Promise<void> | undefined
  #isClosed = false
  #allNodesAlive = false
  #cluster: L2ApplyOptions['cluster']
  #lacksApiServer = false
  #silent: readonly string[] = []
  /** Number of changes of the address table that were sent, and the latest one that the worker confirmed. */
  #generation = 0
  #applied = 0
  #waiters: readonly Waiter[] = []
  /** Times of the latest deaths of the worker. */
  #deaths: readonly number[] = []
  #restarts = 0
  #isWarnedOfArp = false
  /** Writes signs of life. Undefined while no other node could take over. */
  #beat: Disposable | undefined
  /** The main thread hung, and the worker waits for the next `apply`. */
  #isStalled = false

  constructor(options: L2Options) {
    super()
    this.#options = options
    this.#role = options.role ?? 'speaker'
    this.#excluded = options.excluded ?? []
  }

  links = () => this.#links
  conflicts = () => this.#conflicts.list().map((conflict) => this.#withCause(conflict))
  frames = () => this.#counters.frames()
  restarts = () => this.#restarts

  silent(): ReadonlySet<string> {
    // A foreign machine in another LAN takes no client of this one.
    const answered = this.conflicts().filter(({ answersOn, isSpeaker }) => answersOn && !isSpeaker)
    return new Set(this.#silent).difference(new Set(answered.map(({ address }) => address)))
  }

  counters(): L2Counters[] {
    return this.#wanted.all.map(({ address, slot }) => ({
      address: address.text,
      ...this.#counters.read(slot),
    }))
  }

  async start(): Promise<void> {
    if (!this.#thread) await (this.#loading ??= this.#load())
    await this.#untilApplied()
  }

  async apply(addresses: readonly L2Address[], options: L2ApplyOptions = {}): Promise<void> {
    const { allNodesAlive = false, hasOtherCandidates = false, cluster } = options
    if (cluster && cluster !== this.#cluster) this.#thread?.order({ kind: 'cluster', cluster })
    this.#cluster = cluster
    this.#lacksApiServer = options.lacksApiServer ?? false
    const change = this.#wanted.change(addresses, this.#generation + 1)
    if (change) {
      this.#sendChange(change)
      this.#checkStrictArp()
    }
    this.#setAllNodesAlive(allNodesAlive)
    // A sign of life comes before the order to resume, or the worker would stall again.
    if (this.#isStalled) this.#setWatched(false)
    this.#setWatched(hasOtherCandidates && addresses.length > 0)
    if (this.#isStalled) this.#resume()
    const isNeeded = this.#thread || this.#loading || addresses.length > 0
    if (isNeeded) await this.start()
  }

  announceAgain(): void {
    // Without a thread there is nothing to do: a new one announces every address.
    this.#thread?.order({ kind: 'announce-all' })
  }

  exclude(patterns: readonly string[]): void {
    parseExclusion(patterns)
    this.#excluded = patterns
    this.#thread?.order({ kind: 'exclude', patterns })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    this.#beat?.[Symbol.dispose]()
    this.#settleWaiters(new Error('layer 2 was closed'))
    await this.#thread?.stop()
    this.#thread = undefined
  }

  #sendChange({ put, removed }: AddressChange): void {
    this.#generation += 1
    for (const address of removed) this.#conflicts.endAddress(address)
    // A thread that starts later gets the whole table.
    this.#thread?.order({ kind: 'change', generation: this.#generation, put, removed })
  }

  /** Warns once, and again if the setting was right in between. */
  #checkStrictArp(): void {
    const isMissing = lacksStrictArp()
    if (isMissing && !this.#isWarnedOfArp) {
      this.#options.log.warn({ op: 'layer2', event: 'noStrictArp' }, WITHOUT_STRICT_ARP)
    }
    this.#isWarnedOfArp = isMissing
  }

  #setAllNodesAlive(allAlive: boolean): void {
    if (allAlive === this.#allNodesAlive) return
    this.#allNodesAlive = allAlive
    this.#thread?.order({ kind: 'nodes', allAlive })
  }

  /** Idle nodes do not wake up for signs of life. */
  #setWatched(isWatched: boolean): void {
    if (isWatched === (this.#beat !== undefined)) return
    this.#beat?.[Symbol.dispose]()
    this.#beat = isWatched ? writeSignsOfLife(this.#counters) : undefined
  }

  #resume(): void {
    this.#isStalled = false
    this.#thread?.order({ kind: 'resume' })
    this.#options.log.info({ op: 'layer2', event: 'resumed' }, 'layer 2 answers again')
  }

  async #load(): Promise<void> {
    try {
      const why = this.#options.entry ? undefined : whyNoLayer2()
      if (why) throw new Error(why)
      // Only the worker needs koffi. But if the main thread does not load it as well, koffi is unmapped when
      // the worker ends, and the process crashes.
      await import('./kernel/libc.ts')
      if (this.#isClosed) throw new Error('layer 2 was closed')
      this.#startThread()
    } finally {
      this.#loading = undefined
    }
  }

  #startThread(): void {
    const { entry = WORKER_ENTRY, promiscuous = 'none' } = this.#options
    const { refreshEveryMs, packetsPerSecond, skipsProbe } = this.#options
    const counters = this.#counters.shared
    const { startWorker = (options) => new WorkerThread(options) } = this.#options
    const thread = startWorker({
      entry,
      settings: {
        counters,
        excluded: this.#excluded,
        promiscuous,
        refreshEveryMs,
        packetsPerSecond,
        skipsProbe,
        reportsAnswered: this.#options.onAnswered !== undefined,
      },
      onReport: (report) => this.#handle(report),
      onDeath: (why) => this.#replaceThread(why),
    })
    this.#generation += 1
    const generation = this.#generation
    if (this.#cluster) thread.order({ kind: 'cluster', cluster: this.#cluster })
    thread.order({ kind: 'change', generation, put: this.#wanted.all, removed: [] })
    if (this.#allNodesAlive) thread.order({ kind: 'nodes', allAlive: true })
    this.#thread = thread
  }

  #handle(report: WorkerReport): void {
    switch (report.kind) {
      case 'links':
        this.#links = report.links
        this.emit('change')
        return
      case 'link-back':
        this.emit('back')
        return
      case 'split':
        this.emit('split')
        return
      case 'silent':
        this.#silent = report.addresses
        this.emit('conflict')
        return
      case 'stalled':
        this.#isStalled = true
        this.#options.log.warn(
          { op: 'layer2', event: 'mainThreadHung' },
          `the ${this.#role} was too busy to answer the other ${this.#role}s for a second, so it left its addresses on layer 2 to every node that took them over`,
        )
        // The next pass applies the table of now.
        this.emit('change')
        return
      case 'applied':
        this.#applied = report.generation
        this.#wanted.confirm(report.generation)
        this.#settleWaiters()
        return
      case 'answered':
        this.#options.onAnswered?.(report.addresses)
        return
      case 'cannot-start':
        this.#thread?.expectEnd()
        this.#thread = undefined
        this.#settleWaiters(new Error(report.message))
        return
      case 'note':
        this.#options.log[report.level]({ op: 'layer2' }, report.message)
        return
      case 'conflict':
        this.#addConflict(report.conflict)
        return
      case 'conflict-over':
        // When an address leaves this node, the other machine may still have it.
        if (!this.#conflicts.end(report.conflict)) return
        this.#options.log.info(
          { ...conflictFieldsOf(report.conflict), event: 'conflictOver' },
          'address conflict is over',
        )
        this.emit('conflict')
        return
    }
  }

  #addConflict(seen: L2Conflict): void {
    const ip = neighborAddressOf(seen.mac, seen.address)
    const conflict = { ...withinSubnet(seen, this.#links), ...(ip !== undefined && { ip }) }
    this.#conflicts.put(conflict)
    this.#options.log.warn(
      { ...conflictFieldsOf(conflict), event: 'conflict' },
      conflictMessageOf(this.#withCause(conflict), this.#role),
    )
    this.emit('conflict')
  }

  #withCause(conflict: L2Conflict): L2Conflict {
    const isOutdated = this.#lacksApiServer && conflict.isSpeaker && conflict.isSilent
    return isOutdated ? { ...conflict, cause: 'noApiServer' } : conflict
  }

  #replaceThread(why: Error): void {
    const now = performance.now()
    this.#thread = undefined
    this.#isStalled = false
    // The next worker reports what it finds, and knows nothing of these.
    this.#silent = []
    for (const conflict of this.#conflicts.list()) this.#conflicts.end(conflict)
    this.#deaths = [...this.#deaths.filter((at) => at > now - DEATHS_WITHIN_MS), now]
    const fields = { op: 'layer2', event: 'workerDied', error: why }
    this.#options.log.error(fields, 'the worker thread of layer 2 died')
    if (this.#deaths.length >= DEATHS_MAX) {
      const error = new Error(
        `layer 2 does not stay alive: its thread ended ${DEATHS_MAX} times within a minute`,
        { cause: why },
      )
      this.#settleWaiters(error)
      this.emit('error', error)
      return
    }
    this.#restarts += 1
    this.#startThread()
  }

  /** Resolves when the worker answers by the latest table. */
  async #untilApplied(): Promise<void> {
    if (this.#applied >= this.#generation) return
    const done = Promise.withResolvers<void>()
    this.#waiters = [...this.#waiters, { generation: this.#generation, done }]
    await done.promise
  }

  /** Resolves the waiters whose generation is applied. With an error it rejects all waiters. */
  #settleWaiters(error?: Error): void {
    const isDue = ({ generation }: Waiter) => error !== undefined || generation <= this.#applied
    const due = this.#waiters.filter(isDue)
    this.#waiters = this.#waiters.filter((waiter) => !isDue(waiter))
    for (const { done } of due) error ? done.reject(error) : done.resolve()
  }
}
