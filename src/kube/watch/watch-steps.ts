// Pure. Decides how to keep a copy of one kind up to date: list it, watch it, and what to do when either
// fails. `watch.ts` sends the requests. Objects pass through as they arrive, so that memory does not grow with
// the list.
//
//   list ──last part──► watch ──closed──► watch
//    ▲ └─failed─► wait ──┐ │ └─failed─► wait ─► watch
//    └───────────────────┘◄┘ expired, outage
//
// The event `back` shortens a wait: the server has answered another request of this process.
import { backoffMs } from '../../tasks/backoff.ts'
import { type ErrorResponse, parseErrorEvent } from '../client/api-error.ts'
import type { ListPart } from '../client/list-items.ts'
import type { VersionedObject } from '../client/resources.ts'

/** After so many unreadable lines in a row, a new list skips the version that cannot be read. */
const MALFORMED_MAX = 3
/**
 * After so many failures in a row, the server was away long enough to come back with an etcd restored from a backup,
 * which counts on from an earlier version. Kubernetes 1.34 accepts a watch from a version that it has not reached, and
 * then sends nothing. So a list comes first. One failure alone is ordinary: another server continues the watch.
 */
const OUTAGE_MIN = 2
const BACKOFF = { firstMs: 200, maxMs: 30_000 }
/**
 * A kind that disappears may have its CRD replaced. The deletion of its objects counts after 3 to 10 s, so the watch must find them
 * again in time: for at least as long, the delay stays below a second.
 */
const AWAITED = { failuresMax: 40, delayStepsMax: 3 }
/**
 * A watch that ends sooner than this counts as a failure. Without this rule, a server that ends each watch
 * at once would be asked in an endless loop.
 */
const SHORT_MS = 1_000
/**
 * The server sends a bookmark every minute for a kind that has changes. After one bookmark, so much silence
 * means that the connection is dead. A kind without changes gets no bookmarks: there, the watch is trusted
 * until the server should have ended it.
 */
export const SILENCE_MS = 150_000
/** How long the server may exceed the timeout that the request asked for. */
const OVERDUE_MS = 30_000
/** Shortened waits end at random within this time, or every watch of every node would start at once. */
const SPREAD_MS = 1_000
/**
 * After a restart of the API server, all its clients list again. Their lists begin at random within this time for
 * each object: 3 s for 15,000 EndpointSlices, none for a small cluster.
 */
const SPREAD_PER_OBJECT_MS = 0.2
/** Waits are shortened no more often than this, in case the server goes up and down. */
const BACK_MS = 5_000

/**
 * `newest` makes some servers read everything from etcd. `cached` is the API server's cache, which may be behind
 * by a moment, and `since` the same as soon as it has reached that version.
 */
export type ListOrigin = 'newest' | 'cached' | { readonly since: string }

export interface WatchState {
  /** The version to watch from. Absent: list first. */
  readonly resourceVersion?: string
  readonly list: ListOrigin
  /** No list comes from a cache, which may lack what this process has written. */
  readonly isConsistent: boolean
  /** The objects in the last list. */
  readonly count: number
  /** Failures in a row. */
  readonly failures: number
  /** The server has forgotten the version, and the watch after the new list has not proved itself yet. */
  readonly isExpired: boolean
  readonly isSynced: boolean
  readonly openedAt: number
  readonly heardAt: number
  /** After so much silence the running watch is opened again. */
  readonly silenceMaxMs: number
  /** The running wait. The server may have demanded a part of it (`Retry-After`). */
  readonly wait?: { readonly until: number; readonly demandedUntil: number }
  /** When a wait was last shortened. */
  readonly backAt: number
  /** Silence to accept after a bookmark: `SILENCE_MS`, except in tests. */
  readonly silenceMs: number
}

export interface WatchSettings {
  /** The first list may be old by a moment. It costs the API server much less. */
  readonly mayBeOld?: boolean
  /** As in `WatchState`. */
  readonly isConsistent?: boolean
  readonly silenceMs?: number
}

export const initialWatch = ({
  silenceMs = SILENCE_MS,
  mayBeOld = false,
  isConsistent = false,
}: WatchSettings = {}): WatchState => ({
  list: mayBeOld ? 'cached' : 'newest',
  isConsistent,
  count: 0,
  failures: 0,
  isExpired: false,
  isSynced: false,
  openedAt: 0,
  heardAt: 0,
  silenceMaxMs: silenceMs,
  backAt: Number.NEGATIVE_INFINITY,
  silenceMs,
})

export type WatchEvent =
  | { readonly kind: 'start' }
  /** The caller has ended the running action, because it needs a list of the newest objects. */
  | { readonly kind: 'restart' }
  | { readonly kind: 'listed'; readonly part: ListPart<VersionedObject> }
  | { readonly kind: 'changed'; readonly type: 'put' | 'remove'; readonly object: VersionedObject }
  | { readonly kind: 'bookmark'; readonly resourceVersion: string }
  | { readonly kind: 'closed' }
  /** `response` is absent when no answer arrived. */
  | { readonly kind: 'failed'; readonly message: string; readonly response?: ErrorResponse }
  /** A line of the watch is no event. */
  | { readonly kind: 'malformed' }
  /** The wait is over. */
  | { readonly kind: 'waited' }
  /** The server was unreachable, and has now answered another request of this process. */
  | { readonly kind: 'back' }
  /** Comes regularly while a watch is open. */
  | { readonly kind: 'tick' }

/** The next thing to do. One action runs at a time; a new one ends the one before. */
export type WatchAction =
  | { readonly kind: 'list'; readonly from: ListOrigin }
  | { readonly kind: 'watch'; readonly resourceVersion: string; readonly timeoutSeconds: number }
  | { readonly kind: 'wait'; readonly ms: number }

export type WatchEffect =
  | WatchAction
  /** A list starts. Objects that it does not contain until `sweep` are gone. A list may start over. */
  | { readonly kind: 'begin' }
  | { readonly kind: 'put'; readonly object: VersionedObject }
  | { readonly kind: 'remove'; readonly object: VersionedObject }
  | { readonly kind: 'sweep' }
  /** The first list is complete. */
  | { readonly kind: 'synced' }
  | {
      readonly kind: 'failed'
      readonly message: string
      readonly status?: number
      readonly failures: number
    }
  | { readonly kind: 'recovered' }
  /** The server has forgotten the version. This is ordinary; a new list follows. */
  | { readonly kind: 'expired'; readonly message: string }

export interface WatchMoment {
  readonly now: number
  /** From 0 to 1. */
  readonly random: number
}

type Step = [WatchState, WatchEffect[]]

export function stepWatch(state: WatchState, event: WatchEvent, at: WatchMoment): Step {
  switch (event.kind) {
    case 'start':
    case 'waited':
      return proceed(state, at)
    case 'restart': {
      const { resourceVersion: _old, ...rest } = state
      return proceed({ ...rest, list: 'newest' }, at)
    }
    case 'listed':
      return takeListed(state, event.part, at)
    case 'changed': {
      const { object, type } = event
      return takeLine(state, object.metadata.resourceVersion, [{ kind: type, object }], at)
    }
    case 'bookmark': {
      const watched = { ...state, silenceMaxMs: state.silenceMs }
      return takeLine(watched, event.resourceVersion, [], at)
    }
    case 'closed':
      if (at.now - state.openedAt < SHORT_MS) {
        return fail(state, { message: 'the watch ended as soon as it began', isAnswered: true }, at)
      }
      return proceed(state, at)
    case 'failed':
      return fail(state, event, at)
    case 'malformed':
      return fail(
        state,
        { message: 'a line of the watch is no event', isAnswered: true, isMalformed: true },
        at,
      )
    case 'back':
      return shortenWait(state, at)
    case 'tick':
      return tick(state, at)
  }
}

/** The delay after so many failures in a row. Half of it is chance, or every node would return at once. */
export const requestDelayMs = (failures: number, random: number): number =>
  Math.round(backoffMs(BACKOFF, failures) * (0.5 + random / 2))

/** Continues with a list or the watch. */
function proceed({ wait: _over, ...state }: WatchState, at: WatchMoment): Step {
  const { resourceVersion, list } = state
  if (resourceVersion === undefined) {
    return [{ ...state, count: 0 }, [{ kind: 'begin' }, { kind: 'list', from: list }]]
  }
  // A random timeout, so that thousands of watches do not end in the same second.
  const timeoutSeconds = 300 + Math.floor(at.random * 300)
  const silenceMaxMs = Math.max(state.silenceMs, timeoutSeconds * 1000 + OVERDUE_MS)
  const opened = { ...state, openedAt: at.now, heardAt: at.now, silenceMaxMs }
  return [opened, [{ kind: 'watch', resourceVersion, timeoutSeconds }]]
}

function takeListed(
  state: WatchState,
  { items, resourceVersion }: ListPart<VersionedObject>,
  at: WatchMoment,
): Step {
  const effects: WatchEffect[] = items.map((object) => ({ kind: 'put', object }))
  const counted = { ...state, count: state.count + items.length }
  if (resourceVersion === undefined) return [counted, effects]
  effects.push({ kind: 'sweep' })
  if (state.failures > 0) effects.push({ kind: 'recovered' })
  if (!state.isSynced) effects.push({ kind: 'synced' })
  const [after, actions] = proceed({ ...counted, resourceVersion, isSynced: true }, at)
  return [after, [...effects, ...actions]]
}

function takeLine(
  state: WatchState,
  resourceVersion: string | undefined,
  effects: WatchEffect[],
  { now }: WatchMoment,
): Step {
  const recovered: WatchEffect[] = state.failures > 0 ? [{ kind: 'recovered' }] : []
  const version = resourceVersion === undefined ? {} : { resourceVersion }
  return [
    { ...state, ...version, failures: 0, isExpired: false, heardAt: now },
    [...recovered, ...effects],
  ]
}

/** A watch without any event also ends a row of failures, once it has stayed open for a while. */
function tick(state: WatchState, at: WatchMoment): Step {
  if (at.now - state.heardAt >= state.silenceMaxMs) return proceed(state, at)
  if (at.now - state.openedAt < SHORT_MS) return [state, []]
  const effects: WatchEffect[] = state.failures > 0 ? [{ kind: 'recovered' }] : []
  return [{ ...state, failures: 0, isExpired: false }, effects]
}

interface WatchTrouble {
  readonly message: string
  readonly response?: ErrorResponse
  /** The server has answered the request, but not as it should. */
  readonly isAnswered?: boolean
  readonly isMalformed?: boolean
}

function fail(state: WatchState, trouble: WatchTrouble, at: WatchMoment): Step {
  const { message, response, isMalformed = false, isAnswered = false } = trouble
  // An expired version is ordinary, also after an outage: list again soon. The second time in a row
  // is a failure, or a server that expires everything would be asked in an endless loop.
  if (response && isVersionLost(response) && !state.isExpired) {
    const ms = Math.round(at.random * state.count * SPREAD_PER_OBJECT_MS)
    const until = at.now + ms
    const again = { ...listAgain(state, response), isExpired: true }
    const wait = { until, demandedUntil: until }
    return [
      { ...again, wait },
      [
        { kind: 'expired', message },
        { kind: 'wait', ms },
      ],
    ]
  }
  const failures = state.failures + 1
  const isExpired = response ? isVersionLost(response) : isMalformed && failures >= MALFORMED_MAX
  const hasOutage = response ? response.status >= 500 : !isAnswered
  const isOutage = hasOutage && failures >= OUTAGE_MIN && state.resourceVersion !== undefined
  const counted = { ...state, failures, isExpired }
  const failed: WatchEffect = {
    kind: 'failed',
    message,
    failures,
    ...(response ? { status: response.status } : {}),
  }
  const demandedMs = Math.min(response?.retryAfterMs ?? 0, BACKOFF.maxMs)
  const isAwaited = response?.status === 404 && state.isSynced && failures <= AWAITED.failuresMax
  const steps = isAwaited ? Math.min(failures, AWAITED.delayStepsMax) : failures
  const ms = Math.max(demandedMs, requestDelayMs(steps, at.random))
  const wait = { until: at.now + ms, demandedUntil: at.now + demandedMs }
  return [
    { ...(isExpired || isOutage ? listAgain(counted, response) : counted), wait },
    [failed, { kind: 'wait', ms }],
  ]
}

function shortenWait(state: WatchState, { now, random }: WatchMoment): Step {
  const { wait, backAt } = state
  if (!wait || now - backAt < BACK_MS) return [state, []]
  const spreadMs = SPREAD_MS + state.count * SPREAD_PER_OBJECT_MS
  const until = Math.max(wait.demandedUntil, now + Math.round(random * spreadMs))
  if (until >= wait.until) return [state, []]
  const shortened = { ...state, backAt: now, wait: { ...wait, until } }
  return [shortened, [{ kind: 'wait', ms: until - now }]]
}

/**
 * Starts over with a list. Known objects stay until the list has confirmed or removed them. Where the server
 * does not know the version at all, its cache cannot reach it either.
 */
function listAgain(
  { resourceVersion: since, ...rest }: WatchState,
  response: ErrorResponse | undefined,
): WatchState {
  const isUnknown = response !== undefined && isVersionLost(response) && !isForgotten(response)
  const isCached = since !== undefined && !isUnknown && !rest.isConsistent
  return { ...rest, list: isCached ? { since } : 'newest' }
}

const isForgotten = ({ status, reason }: ErrorResponse): boolean =>
  status === 410 || reason === 'Expired' || reason === 'Gone'

/**
 * The server has forgotten the version (410), cannot parse it (400), or has not reached it yet: an etcd that
 * was restored from a backup counts on from an earlier revision.
 */
const isVersionLost = (response: ErrorResponse): boolean =>
  isForgotten(response) ||
  response.status === 400 ||
  response.causes.includes('ResourceVersionTooLarge')

/** Parses one line of a watch. */
export function parseLine(line: string, parse: (text: string) => unknown): WatchEvent {
  const malformed: WatchEvent = { kind: 'malformed' }
  let value: unknown
  try {
    value = parse(line)
  } catch {
    return malformed
  }
  const { type, object } = (value ?? {}) as { type?: unknown; object?: VersionedObject }
  if (type === 'ERROR') {
    const response = parseErrorEvent(object)
    return { kind: 'failed', message: `${response.reason}: ${response.detail}`, response }
  }
  const version = object?.metadata?.resourceVersion
  if (typeof version !== 'string') return malformed
  if (type === 'BOOKMARK') return { kind: 'bookmark', resourceVersion: version }
  if (typeof object?.metadata.name !== 'string') return malformed
  if (type === 'DELETED') return { kind: 'changed', type: 'remove', object }
  if (type === 'ADDED' || type === 'MODIFIED') return { kind: 'changed', type: 'put', object }
  return malformed
}
