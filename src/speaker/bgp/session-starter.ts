// Makes FRR start the sessions that it would otherwise leave down. FRR doubles its pause after each rejected attempt,
// up to two minutes, also if the peer or the router is corrected meanwhile. FRR 10.2 and 10.3 keep a neighbor `Idle`
// without any timer while its BFD session is down, so a router without BFD would never get a session. See
// docs/design.md#sessions-that-wait-for-bfd. The image has a corrected FRR, but people also run Debian's.
// Sending `timers connect` once more starts such a session. After a rejected attempt that line only makes FRR begin its pause
// again, so such a neighbor gets `clear bgp`, too. Also runs the repairs of session-stalls.ts.

import { endpointOf, type PeerSession, placeKey, wasEdited } from '../../frr/sessions/sessions.ts'
import type { Log } from '../../program/log.ts'
import type { FrrEdge } from './conf-sender.ts'
import type { ObserverEdge } from './session-monitor.ts'
import { NO_REPAIRS, planSessionRepairs, type SessionRepair } from './session-stalls.ts'

/**
 * The longest pause of an idle session, unless `connectTime` is longer. When a router with BFD is back, so is BFD, and FRR
 * starts the session sooner by itself.
 */
export const GONE_MS = 30_000

interface WatchedSession {
  readonly session: PeerSession
  readonly hadBfd: boolean
  /** The time since when the session is idle, or of the last start; undefined in other states. */
  readonly since: number | undefined
  readonly isStarted: boolean
}

/** By place. */
export type WatchedSessions = ReadonlyMap<string, WatchedSession>

export interface SessionStarts {
  readonly watched: WatchedSessions
  readonly start: readonly PeerSession[]
  /** When to decide again although nothing happens; undefined when there is nothing to wait for. */
  readonly nextAt: number | undefined
}

/**
 * `now` is the time of a monotonic clock in milliseconds. One start leads to one attempt. If the router ends that with a
 * notification, the session is idle again before anybody looks, so an idle session is started again and again.
 * An `Active` session gets a start only after an edit, because BIRD answers an aborted attempt with a pause. Adding BFD
 * only to sessions that are up would need no starts, but an FRR that starts without a speaker would lack BFD.
 */
export function planSessionStarts(
  before: WatchedSessions,
  sessions: readonly PeerSession[],
  now: number,
): SessionStarts {
  const watched = new Map<string, WatchedSession>()
  const start: PeerSession[] = []
  let nextAt: number | undefined
  for (const session of sessions) {
    const { state, bfd, connectSeconds } = session
    const last = before.get(placeKey(session))
    const isBfdUp = bfd?.status === 'up'
    const hadBfd = isBfdUp || (last?.hadBfd ?? false)
    const since = state === 'Idle' ? (last?.since ?? now) : undefined
    const wasStarted = since !== undefined && (last?.isStarted ?? false)
    // As long as FRR waits between two attempts to connect.
    const connectMs = connectSeconds * 1000
    const againMs = Math.max(GONE_MS, connectMs)
    const firstMs = hadBfd ? GONE_MS : bfd ? connectMs : againMs
    const delayMs = wasStarted ? againMs : firstMs
    const isCorrected = /^(Idle|Connect|Active)$/.test(state) && wasEdited(last?.session, session)
    const isDue = isCorrected || (since !== undefined && since + delayMs <= now)
    if (isDue) start.push(session)
    if (since !== undefined) {
      const dueAt = isDue ? now + againMs : since + delayMs
      nextAt = Math.min(nextAt ?? dueAt, dueAt)
    }
    const isStarted = wasStarted || isDue
    watched.set(placeKey(session), {
      session,
      hadBfd,
      since: isDue && since !== undefined ? now : since,
      isStarted,
    })
  }
  return { watched, start, nextAt }
}

const REPAIRS = {
  queue: 'messages for the router stood still in FRR; sent its routes again',
  bfd: 'FRR had lost the BFD session; started it again',
} as const

export interface SessionStarterOptions {
  readonly frr: Pick<FrrEdge, 'startSession' | 'repairSession'>
  readonly observer?: Pick<ObserverEdge, 'on' | 'observed'> | undefined
  /** The sessions as FRR showed them last. */
  readonly sessions: () => readonly PeerSession[]
  readonly log: Log
}

/** Decides at every look at FRR, not in a pass, because a pass that hangs must not delay a session. */
export class SessionStarter {
  readonly #options: SessionStarterOptions
  #starts: SessionStarts = { watched: new Map(), start: [], nextAt: undefined }
  #repairs = NO_REPAIRS
  #timer: NodeJS.Timeout | undefined
  #isFinished = false

  constructor(options: SessionStarterOptions) {
    this.#options = options
    options.observer?.on('change', () => this.look())
  }

  finish(): void {
    this.#isFinished = true
    clearTimeout(this.#timer)
  }

  /** Call this after each plan, too. */
  look(): void {
    if (this.#isFinished) return
    const now = performance.now()
    const { watched } = this.#starts
    const sessions = this.#options.sessions()
    this.#starts = planSessionStarts(watched, sessions, now)
    for (const session of this.#starts.start) {
      void this.#start(session, watched.get(placeKey(session))?.isStarted ?? false)
    }
    const isBfddSilent = this.#options.observer?.observed.silent.has('bfdd') ?? true
    this.#repairs = planSessionRepairs(this.#repairs.watched, { sessions, isBfddSilent }, now)
    for (const repair of this.#repairs.repair) void this.#repair(repair)
    const nextAt = Math.min(this.#starts.nextAt ?? Infinity, this.#repairs.nextAt ?? Infinity)
    clearTimeout(this.#timer)
    if (nextAt !== Infinity) this.#timer = setTimeout(() => this.look(), nextAt - now + 1).unref()
  }

  async #repair({ session, stall }: SessionRepair): Promise<void> {
    const { log, frr } = this.#options
    const { vrf, name } = session
    const fields = { op: 'session', event: 'sessionRepaired', peer: endpointOf(session), vrf, name }
    try {
      if (await frr.repairSession(session, stall)) log.info(fields, REPAIRS[stall])
    } catch (error) {
      log.warn({ ...fields, stall, error }, 'FRR leaves the work of a BGP session undone')
    }
  }

  /** Logs only the first start. */
  async #start(session: PeerSession, isRepeated: boolean): Promise<void> {
    const { log, frr } = this.#options
    const { vrf, name, state, bfd } = session
    const fields = { op: 'session', event: 'sessionStarted', peer: endpointOf(session), vrf, name }
    try {
      if (!(await frr.startSession(session)) || isRepeated) return
      log.info({ ...fields, state, bfd: bfd?.status }, 'FRR left a BGP session down; started it')
    } catch (error) {
      if (isRepeated) return
      log.warn({ ...fields, error }, 'FRR leaves a BGP session down, and it cannot be started')
    }
  }
}
