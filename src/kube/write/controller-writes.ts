// The statuses that the controller writes to objects of users: the addresses of Services, and the counters of pools. A
// cluster and a folder each supply the single writes.
import { isDeepStrictEqual } from 'node:util'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Ingress, Service } from '../../api/core.ts'
import { hasWritten } from '../../api/field-managers.ts'
import { type ObjectRef, type Problem, problemAt } from '../../config/problem.ts'
import { together } from '../../tasks/at-once.ts'
import { apiErrorIn } from '../client/api-error.ts'
import {
  contestedStatus,
  keepsChanging,
  POOL_COUNTERS,
  type PoolCounters,
  type ServiceWrite,
  STATUS_REFUSED,
  WRITE_EVERY_MS,
} from '../source.ts'
import { type IngressOf, safeWrites, without } from './freed-addresses.ts'
import { type WriteProblem, WriteQueue } from './write-queue.ts'

/** Each write resolves with whether it changed something. Undefined stands for an object that needs no write any more. */
export interface ControllerWritesOptions {
  /** The namespace of the pools. */
  readonly namespace: string
  /** The Service as the passes know it. Undefined when it is deleted, or has changed since. */
  readonly takenService: (key: string) => Service | undefined
  readonly ingressOf: IngressOf
  readonly writeService: (key: string, planned: PlannedWrite | undefined) => Promise<boolean>
  readonly writePool: (name: string, counters: PoolCounters | undefined) => Promise<boolean>
  /** Calls for a pass. */
  readonly onChange: () => void
  readonly clock?: (() => number) | undefined
}

/** A write counts only for the version of the Service that it was planned for. */
export interface PlannedWrite {
  readonly write: ServiceWrite
  readonly service: Service
}

/** The addresses that writes for one version of a Service give it. */
interface SentAddresses {
  readonly key: string
  readonly service: Service
  readonly ingress: Ingress[]
  isUnderWay: boolean
  /** After this time the writes have had no effect, and will have none. */
  until: number
}

/** The API server gives up on a request after 60 s. Until then, it may carry out a write that got no answer. */
const DOUBT_MS = 60_000
/** The API server allows more, but has other clients too. Fewer would let a few hanging writes stop all others. */
const SERVICES_AT_ONCE = 64
const POOLS_AT_ONCE = 8

export class ControllerWrites {
  readonly services: WriteQueue<PlannedWrite>
  readonly pools: WriteQueue<readonly [name: string, counters: PoolCounters]>
  readonly #options: ControllerWritesOptions
  /** The writes whose result no plan knows yet, by key. */
  readonly #sent = new Map<string, SentAddresses>()
  /** Calls for a pass when a write without an answer no longer holds others back. */
  #timer: NodeJS.Timeout | undefined
  #hasHeldBack = false
  #isPassDue = false

  constructor(options: ControllerWritesOptions) {
    const { writePool, onChange, clock } = options
    this.#options = options
    this.services = new WriteQueue<PlannedWrite>({
      write: (key, planned) => this.#writeService(key, planned),
      atOnce: SERVICES_AT_ONCE,
      contentOf: ({ write }) => JSON.stringify(write, withoutTime),
      isSame: (a, b) => a.service === b.service && isDeepStrictEqual(a.write, b.write),
      isRival: hasWritten('f:loadBalancer'),
      fieldOf,
      onDrained: (hasNews) => {
        if (hasNews || this.#isPassDue) this.noteServices()
      },
      clock,
    })
    this.pools = new WriteQueue({
      write: (name, pool) => writePool(name, pool?.[1]),
      atOnce: POOLS_AT_ONCE,
      everyMs: WRITE_EVERY_MS.IPAddressPool,
      contentOf: ([, counters]) =>
        POOL_COUNTERS.map((name) => counters[name]).join() +
        JSON.stringify([
          counters.retained,
          counters.sharers,
          counters.hosts,
          counters.nodeNetworks,
        ]),
      isRival: hasWritten('f:status'),
      onDrained: (hasNews) => {
        if (hasNews) onChange()
      },
      clock,
    })
  }

  /** Whether writes of the last plan wait for other writes. The pass after those sends them. */
  get hasHeldBack(): boolean {
    return this.#hasHeldBack
  }

  /** Replaces the writes of the last plan. */
  setServices(writes: readonly ServiceWrite[]): void {
    const { takenService, ingressOf, onChange } = this.#options
    for (const [key, sent] of this.#sent) if (this.#isKnown(sent)) this.#sent.delete(key)
    const sent = [...this.#sent.values()]
    const safe = safeWrites(writes, sent, ingressOf)
    this.#hasHeldBack = writes.some((write, index) => write !== safe[index])
    clearTimeout(this.#timer)
    if (this.#hasHeldBack && sent.length > 0) this.#timer = setTimeout(onChange, DOUBT_MS).unref()
    const planned = safe.flatMap((write) => {
      const service = takenService(write.key)
      return service ? { write, service } : []
    })
    this.services.setAll(planned, ({ write }) => write.key)
  }

  setPools(pools: ReadonlyMap<string, PoolCounters>): void {
    this.pools.setAll([...pools], ([name]) => name)
  }

  /**
   * Call this when a Service has changed. The pass waits until each write of the last one has a worker: it plans again
   * for every Service without an address, and would do so after each of thousands of writes.
   */
  noteServices(): void {
    this.#isPassDue = this.services.hasBacklog
    if (!this.#isPassDue) this.#options.onChange()
  }

  problems(): Problem[] {
    const ofServices = this.services.problems().flatMap((problem) => {
      const [namespace = '', name = ''] = problem.key.split('/')
      return statusProblems({ kind: 'Service', namespace, name }, problem)
    })
    const { namespace } = this.#options
    const ofPools = this.pools
      .problems()
      .flatMap((problem) =>
        statusProblems({ kind: 'IPAddressPool', namespace, name: problem.key }, problem),
      )
    return [...ofServices, ...ofPools]
  }

  failure(): Error | undefined {
    return this.services.failure() ?? this.pools.failure()
  }

  async flush(): Promise<void> {
    await together([this.services.flush(), this.pools.flush()])
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    await Promise.all([this.services.stop(), this.pools.stop()])
  }

  /** A write names the version of its Service, so a later version shows its result. */
  #isKnown({ key, service, ingress, isUnderWay, until }: SentAddresses): boolean {
    if (isUnderWay) return false
    const { takenService, ingressOf } = this.#options
    const taken = takenService(key)
    if (taken) return taken !== service || until <= this.#now()
    return without(ingress, ingressOf(key)).length === ingress.length
  }

  async #writeService(key: string, planned: PlannedWrite | undefined): Promise<boolean> {
    const { takenService, writeService } = this.#options
    // The pass that takes the change plans again.
    if (planned && takenService(key) !== planned.service) return false
    const sent = planned && this.#noteSent(planned)
    try {
      const hasWritten = await writeService(key, planned)
      this.#isPassDue ||= hasWritten
      // Also a conflict may come from this write: an earlier attempt may have succeeded.
      if (sent) sent.until = Number.POSITIVE_INFINITY
      return hasWritten
    } catch (error) {
      const isRejected = (apiErrorIn(error)?.status ?? 500) < 500
      if (sent && !isRejected) sent.until = Math.max(sent.until, this.#now() + DOUBT_MS)
      throw error
    } finally {
      if (sent) sent.isUnderWay = false
      if (planned && this.#hasHeldBack) this.#isPassDue = true
    }
  }

  #noteSent({ write: { key, ingress }, service }: PlannedWrite): SentAddresses {
    const before = this.#sent.get(key)
    const { ingress: earlier = [], until = 0 } = before?.service === service ? before : {}
    const gained = without(ingress, [...earlier, ...service.status.loadBalancer.ingress])
    const sent = { key, service, ingress: [...earlier, ...gained], isUnderWay: true, until }
    this.#sent.set(key, sent)
    return sent
  }

  #now(): number {
    return this.#options.clock?.() ?? performance.now()
  }
}

const withoutTime = (key: string, value: unknown): unknown =>
  key === 'lastTransitionTime' ? undefined : value

const CONDITIONS = 'conditions'

/** The only part of a Service that a write changes. Undefined if it changes the addresses. */
function fieldOf({ write, service }: PlannedWrite): string | undefined {
  if (!isDeepStrictEqual(write.ingress, service.status.loadBalancer.ingress)) return undefined
  const isAnnotated =
    (service.metadata.annotations[ALLOCATED_FROM_POOL] ?? null) === write.annotation
  return isAnnotated ? CONDITIONS : ALLOCATED_FROM_POOL
}

const REPLACES =
  'keeps replacing the address in its status; turn off the other load balancer, or give the Service a loadBalancerClass that only one of them serves'

/** Names no program, because `managedFields` do not show who has removed a field. */
const REMOVES = `another program keeps removing or changing the annotation ${ALLOCATED_FROM_POOL}; the address stays. Tell that program to ignore this annotation, which Ferrule writes`

function statusProblems(ref: ObjectRef, { rejection, rival, field }: WriteProblem): Problem[] {
  const problem = (message: string) => [problemAt(ref, '', STATUS_REFUSED, message)]
  const isService = ref.kind === 'Service'
  if (field === ALLOCATED_FROM_POOL) return problem(REMOVES)
  if (field === CONDITIONS) return problem(keepsChanging('another program'))
  if (rival) return isService ? problem(`${rival} ${REPLACES}`) : [contestedStatus(ref, rival)]
  if (!rejection) return []
  return problem(
    `the API server rejects the write of ${isService ? 'its address' : 'its status'}: ${rejection}`,
  )
}
