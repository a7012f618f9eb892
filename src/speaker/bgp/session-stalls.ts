// Pure. Finds sessions that are up while FRR leaves a part of their work undone, and decides when the speaker steps in.
// Since 10.6, bgpd on a busy node can leave routes in its queue until the next KEEPALIVE, and bfdd can lack a session. The
// speaker then has the routes sent again, or registers BFD again.
// Separate from the starts in session-starter.ts, which are about sessions that are down.
import type { SessionStall } from '../../frr/sessions/session-repairs.ts'
import { type PeerSession, placeKey } from '../../frr/sessions/sessions.ts'

/** A queue that moves is empty or shorter by then. bfdd needs seconds to learn all sessions after its start. */
const FIRST_DELAY_MS: Readonly<Record<SessionStall, number>> = { queue: 200, bfd: 10_000 }
/** The delay doubles, because a router that reads slowly stops the queue, too, and gets all routes again each time. */
const DELAY_MAX_MS = 600_000

interface WatchedStall {
  readonly delayMs: number
  /** Absent while the session is down. The delay stays, in case the repair has ended it. */
  readonly dueAt?: number
}

export interface SessionRepair {
  readonly session: PeerSession
  readonly stall: SessionStall
}

export interface SessionRepairs {
  /** By kind and place. */
  readonly watched: ReadonlyMap<string, WatchedStall>
  readonly repair: readonly SessionRepair[]
  /** When to decide again although nothing happens. */
  readonly nextAt: number | undefined
}

export const NO_REPAIRS: SessionRepairs = { watched: new Map(), repair: [], nextAt: undefined }

export interface StallEvidence {
  readonly sessions: readonly PeerSession[]
  /** A bfdd that does not answer may well have its sessions. */
  readonly isBfddSilent: boolean
}

/** `now` is the time of a monotonic clock in milliseconds. */
export function planSessionRepairs(
  before: SessionRepairs['watched'],
  { sessions, isBfddSilent }: StallEvidence,
  now: number,
): SessionRepairs {
  const watched = new Map<string, WatchedStall>()
  const repair: SessionRepair[] = []
  for (const session of sessions) {
    const stalls: SessionStall[] = []
    if (session.queuedAfter !== undefined) stalls.push('queue')
    if (session.bfd?.status === 'unknown' && !isBfddSilent) stalls.push('bfd')
    for (const stall of stalls) {
      const key = `${stall} ${placeKey(session)} ${stall === 'queue' ? session.established : ''}`
      const { delayMs, dueAt = now + delayMs } = before.get(key) ?? {
        delayMs: FIRST_DELAY_MS[stall],
      }
      const longerMs = Math.min(2 * delayMs, DELAY_MAX_MS)
      if (!session.isUp) watched.set(key, { delayMs })
      else if (now < dueAt) watched.set(key, { delayMs, dueAt })
      else {
        repair.push({ session, stall })
        watched.set(key, { delayMs: longerMs, dueAt: now + longerMs })
      }
    }
  }
  const times = [...watched.values()].flatMap(({ dueAt }) => dueAt ?? [])
  return { watched, repair, nextAt: times.length > 0 ? Math.min(...times) : undefined }
}
