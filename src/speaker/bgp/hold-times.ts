// Pure. Finds the routers that do not work with the default hold time, from what happens to their sessions. The plan
// gives those peers the longer time of FRR. A hold time that a user wrote never changes.
import {
  DEFAULT_HOLD_SECONDS,
  type HoldFallback,
  isFallback,
} from '../../api/specs/bgp-peer-rules.ts'
import type { Peer } from '../../config/config.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import {
  type PeerSession,
  placeKey,
  placeOfPeer,
  type SessionFall,
} from '../../frr/sessions/sessions.ts'
import type { FrrModel } from '../../render/model.ts'

/** The hold time that FRR offers one neighbor, and what came of it. Times are those of a monotonic clock. */
export interface HoldOffer {
  readonly seconds: number | undefined
  readonly fallback?: HoldFallback | undefined
  /** When FRR took `seconds` in place of another time, or the BGPPeer was edited. */
  readonly changedAt?: number | undefined
  /** See `BgpSession`. */
  readonly answers?: number | undefined
  /** The session at the last look, if it was up with the default time. */
  readonly up?: Pick<PeerSession, 'startedAt' | 'dropped'> | undefined
  /** A session has lasted with the default time. */
  readonly hasWorked?: boolean
  readonly triedAt?: number | undefined
}

/** By `placeKey`. */
export type HoldOffers = ReadonlyMap<string, HoldOffer>

export interface HoldLook {
  /** Of a plan that FRR runs. */
  readonly sessions: readonly PeerSession[]
  readonly resets: ReadonlyMap<string, SessionFall>
  readonly now: number
}

/** RFC 4271 §6.2. */
const REJECTED = /received: .*Unacceptable Hold Time/
/**
 * The router sent a notification in place of its OPEN. FRR answers with an error of its own, and shows only that. So
 * only a trial with the longer time reveals whether the hold time is the cause.
 */
const REJECTED_UNSAID = /Unexpected Message in OpenSent State/
const EXPIRED = /send: Hold Timer Expired/

/** The first keepalive is due after 7.5 to 10 s (RFC 4271 §10), so a session that got one lasts longer than this. */
const SILENT_MS = (DEFAULT_HOLD_SECONDS + 5) * 1000
const WORKED_MS = 3 * DEFAULT_HOLD_SECONDS * 1000
/** An answer that the speaker sees so soon after a change may be to the earlier offer. */
const SETTLE_MS = 2000
/** Trials are rare, because a router that is repaired during one keeps the longer time. */
const TRIAL_EVERY_MS = 300_000
/** A trial ends also if the router has stopped answering. */
export const TRIAL_MS = 15_000

/** Forgets the neighbors that the plan no longer has. */
export function stepHoldOffers(before: HoldOffers, look: HoldLook): HoldOffers {
  return new Map(
    look.sessions.map((session) => {
      const key = placeKey(session)
      return [key, stepOffer(before.get(key), session, look)]
    }),
  )
}

export interface PeerEdit {
  readonly before: readonly Peer[]
  readonly after: readonly Peer[]
  readonly now: number
}

/**
 * A trial proves nothing if the BGPPeer changes meanwhile: the edit may be what the router waited for. So an edit ends the
 * trial before FRR gets it, and allows a new one.
 */
export function stepEditedPeers(offers: HoldOffers, { before, after, now }: PeerEdit): HoldOffers {
  if (before === after) return offers
  const byPlace = (peers: readonly Peer[]) =>
    Map.groupBy(peers, (peer) => placeKey(placeOfPeer(peer)))
  const [earlier, later] = [byPlace(before), byPlace(after)]
  return new Map(
    [...offers].map(([key, offer]) => {
      if (sameValue(earlier.get(key), later.get(key))) return [key, offer]
      const fallback = offer.fallback === 'trial' ? undefined : offer.fallback
      return [key, { ...offer, fallback, changedAt: now, triedAt: undefined }]
    }),
  )
}

function stepOffer(
  before: HoldOffer | undefined,
  session: PeerSession,
  { resets, now }: HoldLook,
): HoldOffer {
  const { holdSeconds: seconds, origin } = session.timers ?? {}
  const { answers = before?.answers, startedAt, dropped, holdTime } = session
  const changedAt = before && before.seconds !== seconds ? now : before?.changedAt
  if (!origin) return { seconds, changedAt, answers }
  const upMs = now - (before?.up?.startedAt ?? now)
  const offer = {
    ...before,
    seconds,
    changedAt,
    answers,
    up: holdTime?.seconds === DEFAULT_HOLD_SECONDS ? { startedAt, dropped } : undefined,
    hasWorked: before?.hasWorked === true || upMs > WORKED_MS,
  }
  const because = resets.get(placeKey(session))?.because ?? ''
  const offeredMs = now - (changedAt ?? -Infinity)
  const isAnswered = answers !== before?.answers && offeredMs >= SETTLE_MS
  if (offer.fallback === 'trial') {
    const isOver = origin === 'trial' && (holdTime || isAnswered || offeredMs >= TRIAL_MS)
    if (!isOver) return offer
    const hasHelped = (holdTime?.seconds ?? 0) > DEFAULT_HOLD_SECONDS
    return { ...offer, fallback: hasHelped ? 'rejected' : undefined }
  }
  if (offer.fallback || origin !== 'default') return offer
  if (isAnswered && REJECTED.test(because)) return { ...offer, fallback: 'rejected' }
  const mayTry = now >= (offer.triedAt ?? -Infinity) + TRIAL_EVERY_MS
  if (isAnswered && mayTry && REJECTED_UNSAID.test(because)) {
    return { ...offer, fallback: 'trial', triedAt: now }
  }
  const hasExpired = before?.up?.dropped === dropped - 1 && EXPIRED.test(because)
  const isSilent = hasExpired && upMs < SILENT_MS && !offer.hasWorked
  return isSilent ? { ...offer, fallback: 'silent' } : offer
}

const REMEDY = 'so this node offers it 180s; set holdTime: 180s, or change the router'

export const FALLBACK_SENTENCES = {
  rejected: `the router rejects the default hold time of 30s, ${REMEDY}`,
  silent: `the router sent no keepalive within the default hold time of 30s, ${REMEDY}`,
} as const

export function holdTimeWarnings({ routers }: FrrModel, namespace: string): Problem[] {
  const peers = routers.flatMap(({ neighbors }) => neighbors.map(({ peer }) => peer))
  return peers.flatMap(({ name, timers: { origin } }) => {
    if (!isFallback(origin)) return []
    const ref = { kind: 'BGPPeer', namespace, name }
    const problem = problemAt(ref, 'spec.holdTime', 'longer-hold-time', FALLBACK_SENTENCES[origin])
    return [{ ...problem, severity: 'warning' }]
  })
}
