// Pure. Compares the present state of a cluster with the recorded one, and adds an entry for each change that has lasted.
// A new leader goes on from the stored entries.
import type { History, HistoryEntry } from '../../api/history.ts'
import {
  type HistoryFact,
  type HistoryReason,
  historyKey,
  latestEntries,
  reasonRow,
  subjectsOf,
} from './entries.ts'
import type { HistoryObservation } from './observations.ts'

/** The reports about one change arrive within this time. */
export const SETTLE_MS = 2_000
/** A cause often changes in the first seconds of a fault, and again as it ends. */
const NEW_CAUSE_MS = 10_000
/** A node that has come back so recently explains a move to it. */
const RETURN_MS = 60_000
/** The times of a node's change and of a move that it causes differ by so much. */
const SKEW_MS = 5_000
/** A ConfigMap holds 1 MiB. */
export const HISTORY_BYTES_MAX = 1_000_000

type Subject = Pick<HistoryObservation, 'service' | 'node' | 'peer'>

interface Recorded
  extends Subject,
    Pick<HistoryFact, 'reason' | 'to' | 'cause' | 'hasUnknownStart' | 'durationMs'> {
  /** Undefined if the state is older than the record. */
  readonly since?: number | undefined
}

type Change = HistoryFact & Subject & { readonly at: number }

interface Absence {
  readonly leftAt: number
  readonly backAt: number
}

export interface TimelineStep {
  readonly added: readonly HistoryEntry[]
  /** The Services that were announced until these entries, or had lost that. */
  readonly losses: ReadonlySet<string>
  /** When a change will have lasted long enough. */
  readonly dueAt: number | undefined
}

export class Timeline {
  #history: Pick<History, 'beginsAt' | 'entries'>
  readonly #recorded = new Map<string, Recorded>()
  /** By key and new state: since when it differs from the recorded one. */
  #waiting = new Map<string, number>()
  /** By node, for one step. It sees the nodes before the Services. */
  readonly #absences = new Map<string, Absence[]>()
  /** The time of the first step after a gap. A fault that this step finds is older. */
  #foundAt: number | undefined

  constructor({ beginsAt, entries }: Pick<History, 'beginsAt' | 'entries'>) {
    this.#history = { beginsAt, entries }
    for (const [key, { entry, subject, ...start }] of latestEntries(entries)) {
      const { reason, to, cause, peer, durationMs, services } = entry
      const whose = services ? { service: subject } : { node: subject }
      this.#recorded.set(key, { reason, to, cause, peer, durationMs, ...start, ...whose })
    }
    this.#assumeSpeakers()
  }

  /** The same object until it changes. */
  get history(): Pick<History, 'beginsAt' | 'entries'> {
    return this.#history
  }

  get hasBegun(): boolean {
    return this.#foundAt !== undefined
  }

  addGap({ from, to, cause }: { from: number; to: number; cause: string }): void {
    this.#foundAt = undefined
    this.#waiting.clear()
    this.#add([{ reason: 'Gap', at: from, durationMs: Math.max(0, to - from), cause }])
  }

  /** `causeOf` says why a Service has lost its address, or why a session is gone. */
  step(
    observations: Iterable<HistoryObservation>,
    { now, causeOf }: { now: number; causeOf: (subject: Subject) => string | undefined },
  ): TimelineStep {
    const isFirst = this.#foundAt === undefined
    this.#foundAt ??= now
    const [waiting, gone] = [this.#waiting, new Map(this.#recorded)]
    this.#waiting = new Map()
    this.#absences.clear()
    const changes: Change[] = []
    const losses = new Set<string>()
    let dueAt = Number.POSITIVE_INFINITY
    for (const seen of observations) {
      const key = historyKey(seen, seen.service ?? seen.node!)
      const last = this.#recorded.get(key)
      gone.delete(key)
      if (seen.isUnknown || (last && isSame(last, seen))) continue
      const { isFault } = reasonRow(seen)
      const goesOn = isFault && last && reasonRow(last).isFault
      const isUnrecorded = !last || (goesOn && last.since === undefined)
      const isOld = isFirst && !(Date.parse(seen.createdAt ?? '') >= this.#history.beginsAt)
      if (isUnrecorded && (seen.isUsual || (isOld && !isFault))) {
        this.#recorded.set(key, recordedOf(seen, {}))
        continue
      }
      // All causes of a fault are one state.
      const state = `${key} ${isFault ?? seen.to}`
      const since = waiting.get(state) ?? now
      const endsAt = since + (goesOn ? NEW_CAUSE_MS : (seen.waitMs ?? SETTLE_MS))
      if (now < endsAt) {
        this.#waiting.set(state, since)
        dueAt = Math.min(dueAt, endsAt)
        continue
      }
      const at = goesOn ? since : this.#startOf(seen, last, since)
      const hasUnknownStart = isFault && !goesOn && at === this.#foundAt ? true : undefined
      const change = { hasUnknownStart, ...this.#changeOf(seen, last, { at, causeOf }) }
      changes.push({ ...change, ...(goesOn && { isOngoing: true }) })
      if (isFault && last?.reason === 'Announced') losses.add(seen.service!)
      this.#recorded.set(key, recordedOf(seen, goesOn ? last : { ...change, since: at }))
    }
    for (const [key, last] of gone) {
      this.#recorded.delete(key)
      const { service, node, peer, to: from } = last
      const reason = endOf(last)
      if (reason === 'AddressLost')
        this.#recorded.delete(historyKey({ reason: 'OwnerChanged' }, service!))
      if (reason) changes.push({ reason, at: now, service, node, peer, from, cause: causeOf(last) })
    }
    return { added: this.#add(changes), losses, dueAt: Number.isFinite(dueAt) ? dueAt : undefined }
  }

  /** A ready speaker has no entry. A session or an answer proves it, so its loss during a gap is news. */
  #assumeSpeakers(): void {
    const nodes = [...this.#recorded.values()].flatMap(({ reason, node, peer, to }) =>
      reason === 'OwnerChanged' ? (to ?? []) : peer && node ? [node] : [],
    )
    for (const node of nodes) {
      const ready = { reason: 'SpeakerReady', node }
      const key = historyKey(ready, node)
      if (!this.#recorded.has(key)) this.#recorded.set(key, ready)
    }
  }

  /** A speaker may still report the time of an earlier fault. */
  #startOf({ at }: HistoryObservation, last: Recorded | undefined, seenSince: number): number {
    const earliest = last ? (last.since ?? this.#foundAt!) : 0
    return at !== undefined && at >= earliest ? Math.min(at, seenSince) : seenSince
  }

  #changeOf(
    seen: HistoryObservation,
    last: Recorded | undefined,
    { at, causeOf }: { at: number; causeOf: (subject: Subject) => string | undefined },
  ): Change {
    const { reason, service, node, peer, to, cause, whyNot } = seen
    const change = { reason, at, service, node, peer, to, cause }
    if (last?.to && whyNot) {
      const left = last.to
        .filter((name) => !to!.includes(name))
        .flatMap((name) => whyNot(name) ?? [])
      const back = to!.find((name) => !last.to!.includes(name) && this.#hasReturned(name, last, at))
      return { ...change, from: last.to, cause: left[0] ?? (back ? `${back} is back` : ELECTED) }
    }
    if (last?.to) return { ...change, from: last.to, cause: causeOf(seen) }
    const isOver = last?.since && reasonRow(last).isFault && !reasonRow(seen).isFault
    if (!isOver) return change
    return { ...change, durationMs: at - last.since, hasUnknownStart: last.hasUnknownStart }
  }

  /** A return explains a move only if the Service got its last owners while the node was away, and the node has not stayed for long since. */
  #hasReturned(node: string, { since: ownedSince = 0 }: Recorded, at: number): boolean {
    if (!this.#absences.has(node)) this.#absences.set(node, this.#absencesOf(node))
    let until = at
    for (const { leftAt, backAt } of this.#absences.get(node)!) {
      if (backAt <= until - RETURN_MS) return false
      if (leftAt <= ownedSince + SKEW_MS && backAt >= ownedSince - SKEW_MS) return true
      until = Math.min(until, leftAt)
    }
    return false
  }

  /** The latest first. The last one may have no entry yet, or no end. */
  #absencesOf(node: string): Absence[] {
    const { entries } = this.#history
    const startOf = (seenAt: number, { hasUnknownStart }: HistoryFact): number =>
      hasUnknownStart
        ? (entries.findLast((gap) => subjectsOf(gap).length === 0 && gap.at <= seenAt)?.at ?? 0)
        : seenAt
    const endedAt = (backAt: number, fact: HistoryFact): Absence => ({
      leftAt: startOf(backAt - (fact.durationMs ?? backAt), fact),
      backAt,
    })
    const absences = ['SpeakerReady', 'NodeReturned'].flatMap((reason) => {
      const stored = entries
        .filter((entry) => entry.reason === reason && entry.nodes?.includes(node))
        .map((entry) => endedAt(entry.at, entry))
      const last = this.#recorded.get(historyKey({ reason }, node))
      if (!last) return stored
      const { since = 0 } = last
      if (last.reason === reason) return [...stored, endedAt(since, last)]
      return [...stored, { leftAt: startOf(since, last), backAt: Number.MAX_SAFE_INTEGER }]
    })
    return absences.sort((a, b) => b.backAt - a.backAt)
  }

  /** All subjects with the same change share an entry. */
  #add(changes: readonly Change[]): HistoryEntry[] {
    if (changes.length === 0) return []
    const { beginsAt, entries } = this.#history
    const firstId = entries.reduce((highest, { id }) => Math.max(highest, id), 0) + 1
    const alike = Map.groupBy(changes, ({ service, node, ...fact }) => JSON.stringify(fact))
    const added = [...alike].map(([fact, all], index): HistoryEntry => {
      const [services, nodes] = (['service', 'node'] as const).map((field) =>
        [...new Set(all.flatMap((change) => change[field] ?? []))].sort(),
      )
      const subjects = services!.length > 0 ? { services } : nodes!.length > 0 && { nodes }
      return { id: firstId + index, ...JSON.parse(fact), ...subjects }
    })
    this.#history = withinLimit({ beginsAt, entries: [...entries, ...added] })
    return added
  }
}

/** The entry for a subject that has vanished. */
function endOf(last: Recorded): HistoryReason | undefined {
  if (last.reason === 'AddressAssigned') return 'AddressLost'
  const { topic, isFault } = reasonRow(last)
  if (topic === 'session') return last.reason === 'SessionRemoved' ? undefined : 'SessionRemoved'
  return isFault && 'Removed'
}

const ELECTED = 'the election has changed, for example with an advertisement or an interface'

const recordedOf = (
  seen: HistoryObservation,
  { since, hasUnknownStart, durationMs }: Partial<Recorded>,
): Recorded => {
  const { reason, service, node, peer, to, cause } = seen
  return { reason, service, node, peer, to, cause, since, hasUnknownStart, durationMs }
}

/** The words on an avoided node change with each step of its drain. */
const isSame = (last: Recorded, seen: HistoryObservation): boolean =>
  last.reason === seen.reason &&
  last.to?.join() === seen.to?.join() &&
  (!reasonRow(seen).isWarning || (seen.cause ?? last.cause) === last.cause)

const SIZES = new WeakMap<HistoryEntry, number>()

function bytesOf(entries: readonly HistoryEntry[]): number {
  let bytes = 0
  for (const entry of entries) {
    if (!SIZES.has(entry)) SIZES.set(entry, Buffer.byteLength(JSON.stringify(entry)) + 1)
    bytes += SIZES.get(entry)!
  }
  return bytes
}

/** A subject with more entries than this flaps. */
const FLAPPING_MIN = 100

/** A subject that flaps gives up its own older half first, so that it does not push out the rest of the night. */
function withinLimit({ beginsAt, entries }: Pick<History, 'beginsAt' | 'entries'>) {
  while (bytesOf(entries) > HISTORY_BYTES_MAX) {
    const bySubject = Map.groupBy(entries, (entry) => historyKey(entry, subjectsOf(entry).join()))
    const [noisiest = []] = [...bySubject.values()].sort((a, b) => b.length - a.length)
    if (noisiest.length < FLAPPING_MIN || bytesOf(noisiest) < HISTORY_BYTES_MAX / 50) {
      const dropped = entries.slice(0, Math.ceil(entries.length / 10))
      beginsAt = dropped.reduce((latest, { at }) => Math.max(latest, at), beginsAt)
      entries = entries.slice(dropped.length)
      continue
    }
    const dropped = new Set(noisiest.slice(0, noisiest.length / 2))
    const { id, at, services, nodes } = noisiest[0]!
    const cause = `the record is full, and leaves out ${dropped.size} changes like "${noisiest[0]!.reason}"`
    const durationMs = noisiest[dropped.size]!.at - at
    const gap = { id, at, reason: 'Gap', services, nodes, durationMs, cause }
    entries = entries.flatMap((entry) => (entry.id === id ? gap : dropped.has(entry) ? [] : entry))
  }
  return { beginsAt, entries }
}
