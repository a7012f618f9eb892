// Pure. The history that the status page shows beside the present state: since when, and the last changes. Each new
// status is one step from the old memory to the next; the size stays bounded.
import { placeKey } from '../frr/sessions/sessions.ts'
import { type ProcessStatus, statusProblems, statusTroubles } from '../report/process-status.ts'
import { SESSION_DOWN, statusChanges } from './changes.ts'
import type { StatusChange, TroubleRow } from './status-report.ts'

export interface StatusMemory {
  readonly status: ProcessStatus
  /** By `placeKey`. */
  readonly sessions: ReadonlyMap<string, SessionMemory>
  readonly troubles: readonly TroubleRow[]
  /** Printed problem → since when. */
  readonly problems: ReadonlyMap<string, number>
  /** Newest first. */
  readonly changes: readonly StatusChange[]
}

export interface SessionMemory {
  readonly isUp: boolean
  /** When the session went up or down; absent if unknown. */
  readonly since?: number
  /** Why the session is down. */
  readonly because?: string
  /** The speaker has found a cause since the session went down, so FRR's last reset may be out of date. */
  readonly isExamined?: true
}

const CHANGES_MAX = 50
/** For so long FRR's last reset is the present reason. */
const FRESH_MS = 15_000

export function startMemory(now: number): StatusMemory {
  return {
    status: {},
    sessions: new Map(),
    troubles: [],
    problems: new Map(),
    changes: [{ at: now, topic: 'start', tone: 'plain', subject: 'This process', text: 'started' }],
  }
}

export function remember(before: StatusMemory, status: ProcessStatus, now: number): StatusMemory {
  const latest = statusChanges(before.status, status).map((change) => ({ at: now, ...change }))
  const changes = [...latest, ...before.changes].slice(0, CHANGES_MAX)
  const troubles = new Map(before.troubles.map((trouble) => [trouble.subject, trouble]))
  return {
    status,
    sessions: rememberSessions(before.sessions, status, now),
    changes: addReasons(changes, status),
    troubles: [...statusTroubles(status).values()].map(({ source, subject, text }) => ({
      source,
      subject,
      text,
      since: troubles.get(subject)?.since ?? now,
    })),
    problems: new Map(
      [...statusProblems(status).keys()].map((key) => [key, before.problems.get(key) ?? now]),
    ),
  }
}

function rememberSessions(
  before: StatusMemory['sessions'],
  { speaker }: ProcessStatus,
  now: number,
): Map<string, SessionMemory> {
  return new Map(
    (speaker?.sessions ?? []).map((session) => {
      const { isUp } = session
      const key = placeKey(session)
      const last = before.get(key)
      const { because: reset, at } = (isUp ? undefined : speaker?.resets?.get(key)) ?? {}
      const since = last && last.isUp !== isUp ? now : (last?.since ?? at)
      const isExamined = !isUp && (session.cause !== undefined || last?.isExamined === true)
      const isFresh = !isExamined && session.dropped > 0 && now - (since ?? now) < FRESH_MS
      const because = session.cause?.text ?? (isFresh ? reset : undefined)
      return [
        key,
        {
          isUp,
          ...(since === undefined ? {} : { since }),
          ...(because ? { because } : {}),
          ...(isExamined ? { isExamined } : {}),
        },
      ]
    }),
  )
}

/** Adds the reason to "down" afterwards: the speaker asks FRR for it only when it sees a session down. */
function addReasons(
  changes: readonly StatusChange[],
  { speaker }: ProcessStatus,
): readonly StatusChange[] {
  const resets = new Map<string, string>()
  for (const session of speaker?.sessions ?? []) {
    const because = session.isUp ? undefined : speaker?.resets?.get(placeKey(session))?.because
    if (because) resets.set(session.name, because)
  }
  // Only the newest change of a session: older ones had other reasons.
  return changes.map((change) => {
    const because = change.topic === 'session' ? resets.get(change.subject) : undefined
    if (because === undefined) return change
    resets.delete(change.subject)
    return change.text === SESSION_DOWN
      ? { ...change, text: `${SESSION_DOWN} (${because})` }
      : change
  })
}
