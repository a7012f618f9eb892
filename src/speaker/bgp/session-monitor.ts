// The BGP and BFD sessions of this node: FRR's view of each, matched with the peers that the speaker planned.
// Log, status page, status objects and metrics all read the sessions here. FRR is observed only while the plan
// has a session: a node that announces on layer 2 alone may have no FRR.

import { hasSameFields } from '../../config/incremental/memoize.ts'
import type { LateSetting } from '../../frr/diff/resets.ts'
import {
  addLateSettings,
  lateSettingsOf,
  NO_LATE_SETTINGS,
} from '../../frr/sessions/late-settings.ts'
import { type FrrCounters, NOTHING_OBSERVED, type Observed } from '../../frr/sessions/observer.ts'
import {
  type PeerSession,
  peerSessions,
  placeKey,
  type SentPrefixes,
  type SessionFall,
} from '../../frr/sessions/sessions.ts'
import type { FrrModel } from '../../render/model.ts'
import type { CauseWatch } from './cause-watch.ts'
import type { DisplacementWatch } from './displacement-watch.ts'

/** The part of `Observer` that the speaker uses. */
export interface ObserverEdge {
  start(): void
  /** The same object until something changes. */
  readonly observed: Observed
  /** False until FRR has answered once; until then `observed` is empty. */
  readonly hasPolled: boolean
  counters(): Promise<FrrCounters>
  /** The prefixes that FRR sends to this peer; undefined when FRR does not say. */
  advertised(
    session: PeerSession,
    options: { withOrigins: boolean },
  ): Promise<SentPrefixes | undefined>
  on(event: 'change', listener: () => void): unknown
}

export class SessionMonitor {
  readonly displacements: DisplacementWatch | undefined
  readonly #observer: ObserverEdge | undefined
  readonly #causes: CauseWatch | undefined
  readonly #resets: SessionResets
  #frr: FrrModel | undefined
  /** The inputs of `#sessions`. */
  #known: object | undefined
  #late = NO_LATE_SETTINGS
  readonly #startedAt = performance.now()
  #sessions: readonly PeerSession[] = []
  /** The digest at the last report, see `#digest`. */
  #reported = ''

  constructor(
    observer: ObserverEdge | undefined,
    causes?: CauseWatch,
    displacements?: DisplacementWatch,
  ) {
    this.displacements = displacements
    this.#observer = observer
    this.#causes = causes
    this.#resets = new SessionResets(() => this.counters())
  }

  /** Calls back when a session changed in a way that users can see, and when FRR has said why one went down. */
  onChange(listener: () => void): void {
    this.#resets.onChange(listener)
    this.#causes?.onChange(listener)
    this.displacements?.onChange(listener)
    this.#observer?.on('change', () => {
      const digest = this.#digest()
      if (digest === this.#reported) return
      this.#reported = digest
      listener()
    })
  }

  /** From now on these are the sessions that this node should have. */
  follow(frr: FrrModel): void {
    this.#frr = frr
    if (frr.routers.length > 0) this.#observer?.start()
    this.#reported = this.#digest()
  }

  isFollowing(frr: FrrModel): boolean {
    return this.#frr === frr
  }

  /** Empty before the first plan. The same array until the plan or FRR's answer changes. */
  sessions(): readonly PeerSession[] {
    const frr = this.#frr
    if (!frr) return []
    const observed = this.#observer?.observed ?? NOTHING_OBSERVED
    const late = this.#late
    const inputs = () => ({ frr, observed, late, causes: this.#causes?.found })
    if (hasSameFields(this.#known, inputs())) return this.#sessions
    const sessions = peerSessions(frr, observed, (session) => {
      const taken = lateSettingsOf(late, session)
      // Another speaker may have changed settings of an older session.
      return (session.startedAt ?? 0) > this.#startedAt || taken.length > 0 ? taken : undefined
    })
    this.#resets.follow(sessions)
    this.#causes?.follow(sessions)
    this.displacements?.follow(sessions)
    this.#known = inputs()
    const lastSeen = observed.lastSeen && peerSessions(frr, observed.lastSeen)
    this.#sessions = sessions.map((now, at) => {
      const session = lastSeen ? { ...now, lastSeen: lastSeen[at]! } : now
      const cause = this.#causes?.found.get(placeKey(session))
      return cause ? { ...session, cause } : session
    })
    return this.#sessions
  }

  /** FRR took these settings just now. Sessions that are up use them only after their next start. */
  addLate(taken: readonly LateSetting[], earlier: readonly PeerSession[]): void {
    this.#late = addLateSettings(this.#late, taken, this.sessions(), earlier)
  }

  /** Daemons that do not answer, each with the reason. */
  silent(): ReadonlyMap<string, string> {
    return this.#observer?.observed.silent ?? NOTHING_OBSERVED.silent
  }

  /** Whether messages wait for a neighbor. */
  isSending(): boolean {
    const { sessions } = this.#observer?.observed ?? NOTHING_OBSERVED
    return sessions.some(({ queuedAfter }) => queuedAfter !== undefined)
  }

  get isObserved(): boolean {
    return this.#observer !== undefined
  }

  get hasPolled(): boolean {
    return this.#observer?.hasPolled ?? false
  }

  get frrVersion(): string | undefined {
    return this.#observer?.observed.version
  }

  async advertised(
    session: PeerSession,
    options: { withOrigins: boolean },
  ): Promise<SentPrefixes | undefined> {
    return await this.#observer?.advertised(session, options)
  }

  async counters(): Promise<FrrCounters> {
    return (await this.#observer?.counters()) ?? { sessions: [], bfd: [] }
  }

  /** Why sessions went down, by place, as far as FRR has answered. */
  resets(): ReadonlyMap<string, SessionFall> {
    return this.#resets.known(this.sessions())
  }

  /** The same, after FRR has answered for every session that went down until now. */
  latestResets(): Promise<ReadonlyMap<string, SessionFall>> {
    return this.#resets.latest(this.sessions())
  }

  /** Changes exactly when users must be notified. Numbers that only count are left out. */
  #digest(): string {
    const sessions = this.sessions().map(digestOf)
    return JSON.stringify([this.#observer?.hasPolled, ...this.silent().keys(), ...sessions])
  }
}

function digestOf(session: PeerSession) {
  const { vrf, peer, state, established, dropped, sent, wanted, bfd, pending, lastSeen } = session
  // Beside the prefixes of raw text, only the exact number shows one that is too many.
  const surplus = [sent[4] - wanted[4], sent[6] - wanted[6]].map((more) => Math.max(more, -1))
  const seen = [lastSeen?.state, lastSeen?.bfd?.status]
  return [vrf, peer, state, established, dropped, bfd?.status, surplus, pending, seen]
}

/** Each attempt of a session to come up again may fail for another reason. */
const AGAIN_MS = 30_000

/**
 * FRR's reasons why sessions went down. FRR names them only in a long answer about every neighbor, so the speaker
 * asks when a session goes down or a neighbor rejects an attempt, and twice a minute while one stays down.
 */
export class SessionResets {
  readonly #counters: () => Promise<FrrCounters>
  readonly #againMs: number
  #answeredAt = performance.now()
  /** The sessions at the last question that FRR answered, by place. */
  #askedAt: ReadonlyMap<string, PeerSession> = new Map()
  #reasons: ReadonlyMap<string, SessionFall> = new Map()
  /** By place: when the session was seen to go down. FRR's own time may be that of an earlier reset. */
  #fellAt: ReadonlyMap<string, number | undefined> = new Map()
  #question: Promise<void> | undefined
  #listener: () => void = () => {}

  constructor(counters: () => Promise<FrrCounters>, againMs = AGAIN_MS) {
    this.#counters = counters
    this.#againMs = againMs
  }

  /** Calls back after each answer with news. */
  onChange(listener: () => void): void {
    this.#listener = listener
  }

  /** Takes each new state. A bgpd that restarts counts from 0 again, so the reasons that the last one gave must go. */
  follow(sessions: readonly PeerSession[]): void {
    const before = this.#fellAt
    // A session that is up has an entry without a time.
    this.#fellAt = new Map(
      sessions.flatMap((session): [string, number | undefined][] => {
        const key = placeKey(session)
        if (session.isUp) return [[key, undefined]]
        return before.has(key) ? [[key, before.get(key) ?? Date.now()]] : []
      }),
    )
    const isRestarted = (session: PeerSession) =>
      session.dropped < (this.#askedAt.get(placeKey(session))?.dropped ?? 0)
    if (!sessions.some(isRestarted)) return
    this.#askedAt = new Map()
    this.#reasons = new Map()
  }

  /** Does not wait. The same map until FRR answers again. */
  known(sessions: readonly PeerSession[]): ReadonlyMap<string, SessionFall> {
    const isOld = performance.now() >= this.#answeredAt + this.#againMs
    const isDue = sessions.some(
      (session) => !session.isUp && (isOld || this.#isUnexplained(session)),
    )
    if (isDue) this.#question ??= this.#ask(sessions)
    return this.#reasons
  }

  async latest(sessions: readonly PeerSession[]): Promise<ReadonlyMap<string, SessionFall>> {
    while (sessions.some((session) => this.#isUnexplained(session))) {
      this.#question ??= this.#ask(sessions)
      await this.#question
    }
    return this.#reasons
  }

  #isUnexplained(session: PeerSession): boolean {
    const { dropped, answers } = session
    const asked = this.#askedAt.get(placeKey(session))
    if (answers !== undefined && answers !== asked?.answers) return true
    return dropped > 0 && dropped !== asked?.dropped
  }

  async #ask(all: readonly PeerSession[]): Promise<void> {
    const askedAt = new Map(all.map((session) => [placeKey(session), session]))
    const { sessions } = await this.#counters()
    const before = this.#reasons
    const reasons = sessions.map(({ lastReset: because, sinceResetMs, ...place }) => {
      const key = placeKey(place)
      const known = before.get(key)
      const isSameFall = known && this.#askedAt.get(key)?.dropped === askedAt.get(key)?.dropped
      const ofFrr = sinceResetMs === undefined ? undefined : Date.now() - sinceResetMs
      const at = this.#fellAt.get(key) ?? (isSameFall ? known.at : ofFrr)
      const isSame = isSameFall && because === known.because && at === known.at
      return [key, isSame ? known : { because, at }] as const
    })
    this.#askedAt = askedAt
    this.#answeredAt = performance.now()
    this.#question = undefined
    if (
      reasons.length === before.size &&
      reasons.every(([key, reason]) => before.get(key) === reason)
    )
      return
    this.#reasons = new Map(reasons)
    this.#listener()
  }
}
