// Finds out why sessions do not work, as long as one does not: asks FRR about its attempts, reads the node's interfaces, and
// knocks at a router that FRR cannot connect to. Separate from session-monitor.ts, because FRR's summary shows none of this.
import { keepIdentity, sameValue } from '../../config/incremental/same.ts'
import type { SessionAttempt } from '../../frr/sessions/attempts.ts'
import {
  decideCause,
  decideCauseOnNode,
  decideFlaw,
  OTHER_PROGRAM,
  UP_SETTLES_MS,
} from '../../frr/sessions/causes.ts'
import type { ReadConnections } from '../../frr/sessions/connections.ts'
import {
  type PeerSession,
  placeKey,
  type SessionCause,
  type SessionPlace,
  wasEdited,
} from '../../frr/sessions/sessions.ts'
import { parseAddress } from '../../net/address.ts'
import { watchInterfaces } from '../../net/interfaces.ts'
import { type KnockAnswer, knock } from '../../net/knock.ts'
import { DEFAULT_VRF, type Machine } from '../../net/machine.ts'

export interface CauseEdges {
  /** Undefined when FRR does not answer, or does not have the neighbor. */
  readonly attempt: (place: SessionPlace) => Promise<SessionAttempt | undefined>
  /** Absent in tests without a kernel. */
  readonly connections?: ReadConnections
  readonly knock?: typeof knock
  readonly watchMachine?: typeof watchInterfaces
  /** Milliseconds of a monotonic clock. */
  readonly clock?: () => number
}

const EVERY_MS = 1_000
/** Most sessions that go down or are new are up again by then, without a word to anybody. */
export const DOWN_SETTLES_MS = 3_000
/** The time between two examinations. */
export const AGAIN_MS = 5_000
/**
 * A router logs or counts each knock, and one with a password takes it for an attack. So the pause doubles while the answer
 * stays, up to this time.
 */
export const KNOCK_PAUSE_MAX_MS = 120_000

interface LastKnock {
  readonly answer: KnockAnswer
  readonly pauseMs: number
  readonly nextAt: number
}

interface Suspect {
  session: PeerSession
  /** The time of the next examination, by a monotonic clock. */
  dueAt: number
  /** Ends the examination that runs. */
  running?: AbortController | undefined
  cause?: SessionCause | undefined
  knock?: LastKnock | undefined
  isEdited: boolean
  /** The number of notifications at the last examination. */
  notifications: number
  /** The last notification is out of date while their number is this one. */
  outdatedAt?: number | undefined
}

export class CauseWatch implements Disposable {
  readonly #edges: CauseEdges
  /** By `placeKey`. */
  readonly #suspects = new Map<string, Suspect>()
  /** All sessions, by `placeKey`. */
  #last: ReadonlyMap<string, PeerSession> = new Map()
  #found: ReadonlyMap<string, SessionCause> = new Map()
  #watch: Disposable | undefined
  #listener: () => void = () => {}

  constructor(edges: CauseEdges) {
    this.#edges = edges
  }

  /** By `placeKey`. The same map until it changes. */
  get found(): ReadonlyMap<string, SessionCause> {
    return this.#found
  }

  onChange(listener: () => void): void {
    this.#listener = listener
  }

  /** Takes all sessions. Drops at once the cause of one that came up, went down or was edited. */
  follow(sessions: readonly PeerSession[]): void {
    const faulty = sessions.filter((session) =>
      session.isUp ? decideFlaw(session) : session.state !== 'Unknown',
    )
    const keys = new Set(faulty.map(placeKey))
    for (const key of this.#suspects.keys()) if (!keys.has(key)) this.#forget(key)
    for (const session of faulty) this.#note(session)
    this.#last = new Map(sessions.map((session) => [placeKey(session), session]))
    this.#collect()
    const { watchMachine = watchInterfaces } = this.#edges
    if (faulty.length === 0) this[Symbol.dispose]()
    else this.#watch ??= watchMachine({ everyMs: EVERY_MS, onRead: this.#look })
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    this.#watch = undefined
    for (const key of this.#suspects.keys()) this.#forget(key)
  }

  #note(session: PeerSession): void {
    const key = placeKey(session)
    const known = this.#suspects.get(key)
    const isEdited = wasEdited(this.#last.get(key), session)
    const isSame = known?.session.isUp === session.isUp
    if (known && isSame && !isEdited) {
      const isSending = session.isUp && !sameValue(session.sent, known.session.sent)
      if (isSending) known.dueAt = this.#now() + UP_SETTLES_MS
      known.session = session
      // A knock must not compete with a connection of FRR.
      if (session.state.startsWith('Open')) known.running?.abort()
      return
    }
    this.#forget(key)
    const dueAt = this.#now() + (session.isUp ? UP_SETTLES_MS : DOWN_SETTLES_MS)
    const notifications = known?.notifications ?? 0
    const outdatedAt = isSame ? notifications : undefined
    const edited = isEdited || (known?.isEdited === true && !session.isUp)
    this.#suspects.set(key, { session, dueAt, isEdited: edited, notifications, outdatedAt })
  }

  #now(): number {
    return this.#edges.clock?.() ?? performance.now()
  }

  #forget(key: string): void {
    this.#suspects.get(key)?.running?.abort()
    this.#suspects.delete(key)
  }

  readonly #look = (machine: Machine): void => {
    for (const suspect of this.#suspects.values()) {
      if (!suspect.running && this.#now() >= suspect.dueAt) void this.#examine(suspect, machine)
    }
  }

  async #examine(suspect: Suspect, machine: Machine): Promise<void> {
    suspect.running = new AbortController()
    const { signal } = suspect.running
    const { session } = suspect
    const cause = session.isUp ? decideFlaw(session) : await this.#whyDown(suspect, machine, signal)
    suspect.running = undefined
    if (signal.aborted) return
    // Between two attempts FRR may show nothing.
    suspect.cause = cause ?? suspect.cause
    suspect.dueAt = this.#now() + AGAIN_MS
    if (this.#collect()) this.#listener()
  }

  async #whyDown(
    suspect: Suspect,
    machine: Machine,
    signal: AbortSignal,
  ): Promise<SessionCause | undefined> {
    const { session, isEdited } = suspect
    const first = await this.#edges.attempt(session)
    if (!first || first.state === 'Established') return undefined
    const own = decideCauseOnNode(first, machine)
    if (own) return own
    // No knock is open now, which would look like another program.
    const open = first.hasConnected ? await this.#edges.connections?.([session]) : undefined
    if (open?.some(({ owner, local }) => owner === 'other' && local === first.localAddress))
      return OTHER_PROGRAM
    if (first.hasConnected) suspect.knock = undefined
    const answer = first.hasConnected ? undefined : await this.#answerOf(suspect, first, signal)
    // FRR may have connected during the seconds of silence.
    const read = answer === 'silent' ? await this.#edges.attempt(session) : first
    if (!read || read.state === 'Established') return undefined
    const isOutdated = read.notifications === suspect.outdatedAt
    const attempt = isOutdated ? { ...read, notification: undefined } : read
    suspect.notifications = read.notifications
    // The router was away since it sent the notification.
    if (answer === 'refused' || answer === 'noMachine') suspect.outdatedAt = read.notifications
    return decideCause({
      session: suspect.session,
      attempt,
      machine,
      knock: answer,
      isEdited,
      wasRejected: isEdited && isOutdated && read.notifications > 0,
    })
  }

  /** Between two knocks, the last answer stands. */
  async #answerOf(
    suspect: Suspect,
    attempt: SessionAttempt,
    signal: AbortSignal,
  ): Promise<KnockAnswer | undefined> {
    const last = suspect.knock
    if (last && this.#now() < last.nextAt) return last.answer
    const answer = await this.#knock(suspect.session, attempt, signal)
    // Without a route, no packet has left the node.
    const isSame = last && last.answer === answer && answer !== 'noRoute'
    const pauseMs = isSame ? Math.min(2 * last.pauseMs, KNOCK_PAUSE_MAX_MS) : AGAIN_MS
    suspect.knock =
      answer && !signal.aborted ? { answer, pauseMs, nextAt: this.#now() + pauseMs } : undefined
    return answer
  }

  /** Not in a VRF or from an interface, to which Node.js cannot bind a socket. */
  async #knock(
    { peer, port, vrf, filledFor }: PeerSession,
    { source: localAddress }: SessionAttempt,
    signal: AbortSignal,
  ): Promise<KnockAnswer | undefined> {
    const hasAddresses = [peer, localAddress ?? peer].every((text) => parseAddress(text))
    if (vrf !== DEFAULT_VRF || !hasAddresses) return undefined
    const host = filledFor?.link ? `${peer}%${filledFor.link}` : peer
    return await (this.#edges.knock ?? knock)({ host, port, localAddress, signal })
  }

  /** Returns whether a cause has changed. */
  #collect(): boolean {
    const before = this.#found
    const causes = [...this.#suspects].flatMap(([key, { cause }]) =>
      cause ? [[key, cause] as const] : [],
    )
    this.#found = keepIdentity(before, new Map(causes))
    return this.#found !== before
  }
}
