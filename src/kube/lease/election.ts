// Pure. Decides which of several controllers leads, by a Lease that all of them read; `lease.ts` sends the
// requests. The rules ignore the clocks of other machines: a Lease expires when it has not changed for its
// duration by this machine's clock. One stand-by may watch the leader over a direct connection, and then need not
// wait so long. `LeaseWatch` has the steps, and docs/design.md#one-leader the reasons.

export interface LeaseSpec {
  readonly holderIdentity?: string | null
  readonly leaseDurationSeconds?: number | null
  readonly acquireTime?: string | null
  readonly renewTime?: string | null
  readonly leaseTransitions?: number | null
}

/**
 * The stand-by that watches the leader. These steps keep the two from writing at the same time:
 *
 * 1. The Lease says where the leader answers, and the stand-by keeps asking there (leader-watch.ts).
 * 2. The stand-by writes a public key into the Lease, and the leader accepts it there with a renewal.
 * 3. Once it has sent that renewal, the leader writes only while the stand-by has heard it within `HEARD_MS`. The proof
 *    is a signature of the leader's last answer, which contains its time on the leader's clock.
 * 4. After `SILENT_MS` without an answer, the stand-by replaces the version of the Lease that accepts its key. The
 *    leader has stopped by then, because it counts a shorter time from an earlier moment.
 * 5. The stand-by never uses that key again: its write may take effect late, and a proof would let the leader continue.
 * 6. A leader without a proof for `LATE_MS` removes its acceptance from the Lease, and continues.
 *
 * A broken connection alone proves nothing, because a firewall can break it while the leader lives. If the leader
 * has accepted no key, the whole duration of the Lease applies.
 */
export interface LeaseWatch {
  /** The stand-by proves with this public key that it hears the leader. */
  readonly key: string
  /** The leader that writes only while this stand-by hears it. */
  readonly acceptedBy?: string | undefined
}

/** A Lease as the API server has it. A write must name its version. */
export interface CurrentLease {
  readonly resourceVersion: string
  readonly spec: LeaseSpec
  readonly watch?: LeaseWatch | undefined
}

export interface ElectionTimes {
  /** After this time without a renewal, another controller may take over. */
  readonly leaseMs: number
  /** After this time without a renewal, the leader stops by itself. Its last requests end in the rest. */
  readonly renewMs: number
  /** The time between renewals. In an idle cluster they are most of the controller's requests. */
  readonly everyMs: number
  /** The time between attempts after a failure, and between reads while another controller leads. */
  readonly retryMs: number
}

export const ELECTION_TIMES: ElectionTimes = {
  leaseMs: 15_000,
  renewMs: 10_000,
  everyMs: 5_000,
  retryMs: 2_000,
}

export interface Election {
  readonly identity: string
  readonly times: ElectionTimes
  /** The Lease as it was last read or written, and when this version was first seen. */
  readonly seen?: { readonly lease: CurrentLease; readonly since: number }
  /** When the last successful renewal was sent. Absent: this controller does not lead. */
  readonly renewedAt?: number
  /**
   * The key of the stand-by that may take over as soon as it no longer hears this leader. Set before the write that
   * accepts it, and until a write without it has succeeded: a write without an answer may still take effect.
   */
  readonly boundTo?: string | undefined
}

/** When a stand-by last heard this leader: the time of a message whose receipt it has proved. */
export interface LeaderHeard {
  readonly key: string
  readonly at: number
}

/** The leader as this stand-by sees it over their direct connection. */
export interface LeaderSeen {
  readonly key: string
  /** True once it has heard nothing for `SILENT_MS`. From then on it proves nothing more with this key. */
  readonly isSilent: boolean
}

/** A leader stops writing when its stand-by has not heard it for this time. */
export const HEARD_MS = 1_500
/** A leader releases a stand-by after this time, so that it need not stop. */
export const LATE_MS = 1_000
/** A stand-by takes over after this time. The leader's last requests end in between. */
export const SILENT_MS = 2_000

export type ElectionEvent =
  | { readonly kind: 'start' | 'waited' | 'stop' }
  /** `lease` is absent when none exists yet. */
  | { readonly kind: 'read'; readonly lease?: CurrentLease }
  /** A write has succeeded. */
  | { readonly kind: 'written'; readonly lease: CurrentLease; readonly sentAt: number }
  /** Another controller wrote first (`conflict`), or the request failed. */
  | { readonly kind: 'conflict' | 'failed' }

export type ElectionEffect =
  | { readonly kind: 'read' }
  /** Without a version, the write creates the Lease. */
  | ({ readonly kind: 'write'; readonly resourceVersion?: string } & Omit<
      CurrentLease,
      'resourceVersion'
    >)
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'done' }

export interface ElectionMoment {
  /** Milliseconds of a monotonic clock. */
  readonly now: number
  /** The wall-clock time, for people who read the Lease. */
  readonly time: string
  /** From 0 to 1. */
  readonly random: number
  /** Of a leader whose stand-by watches it. */
  readonly heard?: LeaderHeard | undefined
  /** Of a stand-by that has heard the leader. */
  readonly leader?: LeaderSeen | undefined
}

type Step = [Election, ElectionEffect]

/**
 * How long this controller may still write: until another one may take over, but not at all once a renewal is
 * overdue or its stand-by no longer hears it.
 */
export function leftMs(
  { renewedAt, times, boundTo }: Election,
  { now, heard }: Pick<ElectionMoment, 'now' | 'heard'>,
): number {
  if (renewedAt === undefined || now - renewedAt >= times.renewMs) return 0
  if (boundTo !== undefined && !isHeardBy(boundTo, heard, now - HEARD_MS)) return 0
  return renewedAt + times.leaseMs - now
}

const isHeardBy = (key: string, heard: LeaderHeard | undefined, since: number): boolean =>
  heard?.key === key && heard.at > since

export function stepElection(state: Election, event: ElectionEvent, at: ElectionMoment): Step {
  switch (event.kind) {
    case 'start':
      return [state, { kind: 'read' }]
    case 'waited':
      return continueAfterWait(state, at)
    case 'read':
      return read(state, event.lease, at)
    case 'written':
      return written(state, event, at)
    case 'conflict':
      return continueOrLose(state, at, { kind: 'read' })
    case 'failed':
      return continueOrLose(state, at, pause(state, at))
    case 'stop':
      return stop(state, at)
  }
}

/** The leader renews without reading first. If another controller has written, the version reveals it. */
function continueAfterWait(state: Election, at: ElectionMoment): Step {
  return leftMs(state, at) > 0 && state.seen
    ? claim(state, state.seen.lease, at)
    : lose(state, { kind: 'read' })
}

function read(state: Election, lease: CurrentLease | undefined, at: ElectionMoment): Step {
  if (!lease) return readNothing(state, at)
  const isSame = state.seen?.lease.resourceVersion === lease.resourceVersion
  const since = isSame ? state.seen!.since : at.now
  const after = { ...state, seen: { lease, since } }
  // After a restart under the same name, the controller takes its own Lease back at once.
  if (lease.spec.holderIdentity === state.identity || isFree(after, at) || isDead(lease, at)) {
    return claim(after, lease, at)
  }
  const { leader } = at
  if (!leader || leader.isSilent || lease.watch) return lose(after, pause(after, at))
  const { resourceVersion, spec } = lease
  return lose(after, { kind: 'write', spec, resourceVersion, watch: { key: leader.key } })
}

/**
 * Somebody has deleted the Lease. The leader creates it again. Another controller cannot know who led last, so it waits
 * as long as for a Lease that it sees for the first time.
 * A controller that has just started cannot know of the deletion. It leads at once, beside the old leader until that
 * one's next renewal.
 */
function readNothing(state: Election, at: ElectionMoment): Step {
  if (!state.seen || leftMs(state, at) > 0) return claim(state, undefined, at)
  const isNews = state.seen.lease !== DELETED
  const after = isNews ? { ...state, seen: { lease: DELETED, since: at.now } } : state
  return isFree(after, at) ? claim(after, undefined, at) : lose(after, pause(after, at))
}

const DELETED: CurrentLease = { resourceVersion: '', spec: { holderIdentity: 'unknown' } }

function isFree({ seen, times }: Election, { now }: ElectionMoment): boolean {
  const { holderIdentity, leaseDurationSeconds } = seen!.lease.spec
  // The holder writes its duration into the Lease. Without one, this controller's own duration counts.
  const durationMs = leaseDurationSeconds ? leaseDurationSeconds * 1000 : times.leaseMs
  return (holderIdentity ?? '') === '' || now - seen!.since >= durationMs
}

/** Whether the leader has stopped by itself, because it writes only while this stand-by hears it. */
const isDead = ({ spec, watch }: CurrentLease, { leader }: ElectionMoment): boolean =>
  leader?.isSilent === true && watch?.key === leader.key && watch.acceptedBy === spec.holderIdentity

function written(
  state: Election,
  event: ElectionEvent & { kind: 'written' },
  at: ElectionMoment,
): Step {
  const { lease, sentAt } = event
  const seen = { lease, since: sentAt }
  // A stand-by has offered to watch, or the leader has released the Lease at its end.
  if (lease.spec.holderIdentity !== state.identity) return [{ ...state, seen }, pause(state, at)]
  const boundTo = lease.watch?.acceptedBy === state.identity ? lease.watch.key : undefined
  const after = { ...state, seen, renewedAt: sentAt, boundTo }
  // The answer arrived after the renewal had expired.
  if (leftMs(after, at) === 0) return lose({ ...state, seen, boundTo }, { kind: 'read' })
  return [after, { kind: 'wait', ms: state.times.everyMs }]
}

/** Releases the Lease, so that another controller need not wait until it expires. */
function stop(state: Election, at: ElectionMoment): Step {
  const isHeld = leftMs(state, at) > 0 && state.seen
  if (!isHeld) return lose(state, { kind: 'done' })
  const { resourceVersion, spec } = state.seen.lease
  const free: LeaseSpec = {
    ...spec,
    holderIdentity: '',
    leaseDurationSeconds: 1,
    renewTime: at.time,
  }
  return lose(state, { kind: 'write', spec: free, resourceVersion })
}

/** Continues with this effect, and stops leading first if the renewal is overdue. */
function continueOrLose(state: Election, at: ElectionMoment, next: ElectionEffect): Step {
  return leftMs(state, at) > 0 ? [state, next] : lose(state, next)
}

function lose(state: Election, next: ElectionEffect): Step {
  const { renewedAt: _over, ...after } = state
  return [after, next]
}

function claim(state: Election, lease: CurrentLease | undefined, at: ElectionMoment): Step {
  const { identity, times } = state
  const { time } = at
  const isOwn = lease?.spec.holderIdentity === identity
  const transitions = lease?.spec.leaseTransitions ?? 0
  const spec: LeaseSpec = {
    holderIdentity: identity,
    leaseDurationSeconds: Math.ceil(times.leaseMs / 1000),
    acquireTime: isOwn ? (lease.spec.acquireTime ?? time) : time,
    renewTime: time,
    leaseTransitions: lease && !isOwn ? transitions + 1 : transitions,
  }
  const watch = isOwn ? nextWatch(state, lease, at) : undefined
  const boundTo = watch?.acceptedBy === undefined ? state.boundTo : watch.key
  const version = lease ? { resourceVersion: lease.resourceVersion } : {}
  return continueOrLose({ ...state, boundTo }, at, { kind: 'write', spec, watch, ...version })
}

/** Accepts a stand-by that hears this leader. Removes one that still does not hear it at the next renewal. */
function nextWatch(
  { identity, boundTo, seen, renewedAt }: Election,
  { watch }: CurrentLease,
  { now, heard }: ElectionMoment,
): LeaseWatch | undefined {
  if (!watch) return undefined
  const { key } = watch
  const isFirst = boundTo === undefined || boundTo === key
  if (isFirst && isHeardBy(key, heard, now - LATE_MS)) return { key, acceptedBy: identity }
  const isNew = seen?.since !== renewedAt
  return isNew || watch.acceptedBy !== undefined ? { key } : undefined
}

/** Up to 20 % longer by chance, so that two waiting controllers do not write at the same time. */
const pause = ({ times }: Election, { random }: ElectionMoment): ElectionEffect => ({
  kind: 'wait',
  ms: Math.round(times.retryMs * (1 + random / 5)),
})
