// Takes part in the election of the leading controller, by the steps in `election.ts`, and is the fence for
// the leader's writes. Controllers that do not lead keep their copy of the cluster up to date.

import type { Duplex } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { LEADER_ADDRESS, LEADER_WATCH } from '../../api/annotations.ts'
import { hasWritten, rivalIn } from '../../api/field-managers.ts'
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { LEASES, pathOf } from '../client/resources.ts'
import { Corrections } from '../write/corrections.ts'
import type { Fence } from '../write/write.ts'
import {
  type CurrentLease,
  ELECTION_TIMES,
  type Election,
  type ElectionEffect,
  type ElectionEvent,
  type ElectionMoment,
  type ElectionTimes,
  LATE_MS,
  type LeaseSpec,
  type LeaseWatch,
  leftMs,
  stepElection,
} from './election.ts'
import { serveLeaderLine } from './leader-line.ts'
import { LeaderAnswers, LeaderWatch } from './leader-watch.ts'

export interface LeaseOptions {
  readonly client: Client
  readonly namespace: string
  readonly name: string
  /** Names this process in the Lease. Two processes must not share it. */
  readonly identity: string
  readonly times?: ElectionTimes
  /** `host:port` at which a stand-by can ask this process for `answerStandBy`. Without it no stand-by watches. */
  readonly address?: string | undefined
  /** Runs before the first Lease of an installation is created, until it succeeds. */
  readonly beforeFirst?: () => Promise<void>
  /** Called whenever `isLeading` changes, also for a moment. */
  readonly onChange: (isLeading: boolean) => void
  /** The Lease cannot be read or written. Called once until it can. */
  readonly onError: (error: Error) => void
}

/** The Lease of this term, and as the term found it. */
export type TermLeases = Readonly<Record<'own' | 'former', LeaseSpec | undefined>>

interface LeaseObject {
  readonly metadata: {
    readonly resourceVersion: string
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly spec?: LeaseSpec
}

/** Each renewal changes this field, so another program has it only after a later write. */
const IS_RIVAL = hasWritten('f:renewTime')
/** How often a leader checks a stand-by that is late. */
const CHECK_MS = 250
/**
 * A renewal does not wait for a busy server, because another leader would begin with a pass over everything. The election
 * decides when to ask again.
 */
const URGENT = { isUrgent: true, repeatAfter: [] } as const

export function openLease(options: LeaseOptions): Lease {
  return new Lease(options)
}

export class Lease implements Fence, AsyncDisposable {
  readonly #options: LeaseOptions
  readonly #stop = new AbortController()
  readonly #running: Promise<void>
  readonly #answers = new LeaderAnswers()
  #watch: LeaderWatch | undefined
  #state: Election
  #checking: NodeJS.Timeout | undefined
  #isReported = false
  /** `beforeFirst`, until it has run or a Lease has shown that it is too late. */
  #beforeFirst: LeaseOptions['beforeFirst']
  /** The Lease as it was last read or written. A write keeps the labels and annotations of others. */
  #lease: LeaseObject | undefined
  /** The version before `#lease`, and that version at the beginning of the term. */
  #before: LeaseSpec | undefined
  #former: LeaseSpec | undefined
  readonly #corrections = new Corrections(IS_RIVAL)
  /** Present while this process leads. Its end aborts the writes that are under way. */
  #term: AbortController | undefined
  /** When the last write of the Lease was sent. */
  #sentAt = 0
  /** Ends the present wait. */
  #wake: () => void = () => {}

  constructor(options: LeaseOptions) {
    const { identity, times = ELECTION_TIMES } = options
    this.#options = options
    this.#beforeFirst = options.beforeFirst
    this.#state = { identity, times }
    this.#running = this.#run()
  }

  get isLeading(): boolean {
    return this.leftMs() > 0
  }

  leftMs(): number {
    // The permission ends by the clock. A caller that skips its work now needs a call when the permission returns.
    return this.#reportChange()
  }

  get signal(): AbortSignal {
    return this.#term?.signal ?? AbortSignal.abort()
  }

  get leases(): TermLeases {
    return { own: this.#lease?.spec, former: this.#former }
  }

  /** Answers a stand-by that watches this leader. Undefined: this process does not lead. */
  answerStandBy(query: URLSearchParams): string | undefined {
    if (this.#state.renewedAt === undefined) return undefined
    this.#noteProof(query.get('answer') ?? '', query.get('proof') ?? '')
    return this.#answers.next()
  }

  /** The same on a standing connection. */
  serveStandBy(socket: Duplex): void {
    serveLeaderLine(socket, {
      nextAnswer: () => (this.#state.renewedAt === undefined ? undefined : this.#answers.next()),
      onProof: (answer, proof) => this.#noteProof(answer, proof),
    })
  }

  #noteProof(answer: string, proof: string): void {
    if (this.#answers.check(answer, proof)) this.#check()
  }

  /** Releases the Lease. Call this after the last write. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
    this.#watch?.[Symbol.dispose]()
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    let effect = this.#dispatch({ kind: 'start' })
    while (!signal.aborted) effect = this.#dispatch(await this.#do(effect, signal))
    const last = this.#dispatch({ kind: 'stop' })
    if (last.kind === 'write') await this.#release(last)
  }

  /** Tries twice, because a stand-by may just have written its key into the Lease. */
  async #release(effect: ElectionEffect & { kind: 'write' }): Promise<void> {
    if ((await this.#do(effect)).kind !== 'conflict') return
    const event = await this.#do({ kind: 'read' })
    const lease = event.kind === 'read' ? event.lease : undefined
    if (lease?.spec.holderIdentity !== this.#options.identity) return
    await this.#do({ ...effect, resourceVersion: lease.resourceVersion })
  }

  /** Reports a change of leadership, and returns the next effect to carry out. */
  #dispatch(event: ElectionEvent): ElectionEffect {
    const [state, effect] = stepElection(this.#state, event, this.#moment())
    this.#state = state
    this.#answers.expect(state.boundTo ?? state.seen?.lease.watch?.key)
    if (this.#lease) this.#watchLeader(this.#lease, state.seen?.lease.watch)
    this.#check()
    return effect
  }

  /** Begins or ends the term when the permission to write has changed. Returns the time that is left of it. */
  #reportChange(): number {
    const ms = leftMs(this.#state, { now: performance.now(), heard: this.#answers.heard })
    const [ended, isLeading] = [this.#term, ms > 0]
    if (isLeading === (ended !== undefined)) return ms
    if (isLeading) this.#former = this.#before
    this.#term = isLeading ? new AbortController() : undefined
    ended?.abort()
    this.#options.onChange(isLeading)
    return ms
  }

  #moment(): ElectionMoment {
    return {
      now: performance.now(),
      time: microTime(new Date()),
      random: Math.random(),
      heard: this.#answers.heard,
      leader: this.#watch?.seen(),
    }
  }

  /** Ends the leader's writes in time, and its wait as soon as the stand-by is late. */
  #check(): void {
    this.#reportChange()
    clearTimeout(this.#checking)
    const { boundTo, renewedAt } = this.#state
    if (boundTo === undefined || renewedAt === undefined || this.#stop.signal.aborted) return
    const [now, heardAt] = [performance.now(), this.#answers.heard?.at ?? 0]
    if (now - Math.max(heardAt, this.#sentAt) >= LATE_MS) this.#wake()
    // The next proof comes first, so this timer wakes no healthy leader.
    const waitMs = Math.max(CHECK_MS, Math.ceil(heardAt + LATE_MS - now) + 1)
    this.#checking = setTimeout(() => this.#check(), waitMs)
  }

  /** Watches the leader that the Lease names. A new connection gets a new key. */
  #watchLeader({ metadata, spec }: LeaseObject, watch: LeaseWatch | undefined): void {
    const { address: own, identity } = this.#options
    const isOther = spec?.holderIdentity && spec.holderIdentity !== identity
    const address = own && isOther ? metadata.annotations?.[LEADER_ADDRESS] : undefined
    const seen = this.#watch?.seen()
    const isUsedUp = seen?.isSilent && watch?.key !== seen.key
    if (address === this.#watch?.address && !isUsedUp) return
    this.#watch?.[Symbol.dispose]()
    const onLost = () => this.#wake()
    this.#watch = address ? new LeaderWatch({ address, onLost }) : undefined
  }

  async #do(effect: ElectionEffect, signal?: AbortSignal): Promise<ElectionEvent> {
    try {
      const event = await this.#ask(effect, signal)
      if (event.kind !== 'waited') this.#isReported = false
      return event
    } catch (error) {
      // 404: somebody has deleted the Lease.
      if (isStatus(error, 404, 409)) return { kind: 'conflict' }
      if (!signal?.aborted) this.#report(error as Error)
      return { kind: 'failed' }
    }
  }

  async #ask(effect: ElectionEffect, signal?: AbortSignal): Promise<ElectionEvent> {
    // A write is never aborted. Nobody would know whether the server has carried it out.
    if (effect.kind === 'write') return await this.#write(effect)
    if (effect.kind === 'wait') {
      const woken = new AbortController()
      this.#wake = () => woken.abort()
      const signals = [woken.signal, ...(signal ? [signal] : [])]
      await delay(effect.ms, undefined, { signal: AbortSignal.any(signals) }).catch(() => {})
      signal?.throwIfAborted()
      return { kind: 'waited' }
    }
    return await this.#read(signal)
  }

  async #read(signal?: AbortSignal): Promise<ElectionEvent> {
    const { client, name, namespace } = this.#options
    const path = pathOf(LEASES, { namespace, name })
    try {
      const lease = await client.request<LeaseObject>({
        path,
        timeoutMs: this.#timeoutMs,
        ...URGENT,
        ...(signal ? { signal } : {}),
      })
      this.#seeRival(lease)
      return { kind: 'read', lease: this.#note(lease) }
    } catch (error) {
      if (!isStatus(error, 404)) throw error
      this.#lease = undefined
      await this.#beforeFirst?.()
      this.#beforeFirst = undefined
      return { kind: 'read' }
    }
  }

  /** Names another program that keeps writing the Lease. Renewals are rare enough to go on at their pace. */
  #seeRival({ metadata }: LeaseObject): void {
    const isNew = metadata.resourceVersion !== this.#lease?.metadata.resourceVersion
    if (!isNew || rivalIn(metadata, IS_RIVAL) === undefined) return
    const { name, namespace, onError } = this.#options
    const now = performance.now()
    this.#corrections.wrote(name, '', now)
    this.#corrections.see(name, metadata)
    const rival = this.#corrections.newRival(name, now)
    const sentence = `keeps writing the Lease ${namespace}/${name}, by which the controllers agree who leads; exclude it from what that program manages`
    if (rival) onError(new Error(`${rival} ${sentence}`))
  }

  async #write(effect: ElectionEffect & { kind: 'write' }): Promise<ElectionEvent> {
    const { client, namespace, name } = this.#options
    const { apiVersion } = LEASES
    const { resourceVersion, spec } = effect
    const before = resourceVersion ? this.#lease?.metadata : undefined
    const annotations = this.#annotationsOf(effect, before?.annotations)
    const metadata = { ...before, name, namespace, annotations }
    this.#sentAt = performance.now()
    const sentAt = this.#sentAt
    const lease = await client.request<LeaseObject>({
      method: resourceVersion ? 'PUT' : 'POST',
      path: pathOf(LEASES, { namespace, ...(resourceVersion ? { name } : {}) }),
      body: { apiVersion, kind: 'Lease', metadata, spec },
      timeoutMs: this.#timeoutMs,
      ...URGENT,
    })
    return { kind: 'written', lease: this.#note(lease), sentAt }
  }

  #annotationsOf(
    { spec, watch }: ElectionEffect & { kind: 'write' },
    before: Readonly<Record<string, string>> = {},
  ): Record<string, string> {
    const { [LEADER_ADDRESS]: leader, [LEADER_WATCH]: _watch, ...others } = before
    const { identity, address: own } = this.#options
    const address = spec.holderIdentity === identity ? own : watch && leader
    return {
      ...others,
      ...(address ? { [LEADER_ADDRESS]: address } : {}),
      ...(watch ? { [LEADER_WATCH]: printWatch(watch) } : {}),
    }
  }

  #note(lease: LeaseObject): CurrentLease {
    this.#beforeFirst = undefined
    this.#before = this.#lease?.spec
    this.#lease = lease
    const { metadata, spec = {} } = lease
    const watch = parseWatch(metadata.annotations?.[LEADER_WATCH])
    return { resourceVersion: metadata.resourceVersion, spec, watch }
  }

  /** Half of the time between a due and an overdue renewal, so that a second attempt fits in. */
  get #timeoutMs(): number {
    const { renewMs, everyMs } = this.#state.times
    return (renewMs - everyMs) / 2
  }

  #report(error: Error): void {
    if (this.#isReported) return
    this.#isReported = true
    const { name, namespace, onError } = this.#options
    onError(new Error(`cannot read or write the Lease ${namespace}/${name}`, { cause: error }))
  }
}

const printWatch = ({ key, acceptedBy }: LeaseWatch): string =>
  acceptedBy === undefined ? key : `${key} ${acceptedBy}`

function parseWatch(text = ''): LeaseWatch | undefined {
  const [key = '', acceptedBy] = text.split(' ')
  return key === '' ? undefined : { key, acceptedBy }
}

/** The format of Kubernetes' MicroTime, with six digits. */
const microTime = (date: Date): string => date.toISOString().replace('Z', '000Z')
