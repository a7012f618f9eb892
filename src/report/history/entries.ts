// Pure. The reasons of the history with their words, and the questions that readers ask of its entries.
import type { History, HistoryEntry } from '../../api/history.ts'
import { countedNoun, printAge, printTime, someNames } from '../../program/words.ts'
import type { AddressVerdict } from '../verdict/findings.ts'

/** An entry before it has its place in the history. */
export type HistoryFact = Omit<HistoryEntry, 'id' | 'at'>

interface ReasonRow {
  /** Of one topic and subject, only the latest entry holds. */
  readonly topic: string
  /** It lasts until another entry of its topic ends it. */
  readonly isFault?: true
  readonly isWarning?: true
  readonly words: (entry: HistoryFact) => string
}

const fault = (topic: string, words: ReasonRow['words']): ReasonRow => ({
  topic,
  words,
  isFault: true,
  isWarning: true,
})
const list = (names: readonly string[] = []): string => someNames(names, 3)

const REASONS = {
  AddressAssigned: {
    topic: 'address',
    words: ({ from, to }) => `gets ${list(to)}${from ? ` instead of ${list(from)}` : ''}`,
  },
  AddressLost: { topic: 'address', words: ({ from }) => `loses ${list(from)}` },
  OwnerChanged: {
    topic: 'owner',
    words: ({ from, to }) =>
      from ? `moves from ${list(from)} to ${list(to)}` : `answered on layer 2 by ${list(to)}`,
  },
  Announced: { topic: 'announcement', words: () => 'announced' },
  NotAnnounced: fault('announcement', () => 'not announced'),
  ProbablyNotAnnounced: fault('announcement', () => 'probably not announced'),
  SessionUp: { topic: 'session', words: ({ peer }) => `session with ${peer} up` },
  SessionDown: fault('session', ({ peer }) => `session with ${peer} down`),
  SessionUnknown: fault('session', ({ peer }) => `session with ${peer} unknown`),
  SessionRemoved: { topic: 'session', words: ({ peer }) => `session with ${peer} removed` },
  SpeakerReady: { topic: 'speaker', words: () => 'speaker ready' },
  SpeakerLost: fault('speaker', () => 'speaker lost'),
  NodeAvoided: { topic: 'avoidance', isFault: true, words: () => 'stops attracting traffic' },
  NodeReturned: { topic: 'avoidance', words: () => 'attracts traffic again' },
  CannotDeliver: fault('delivery', () => 'cannot deliver packets'),
  Delivers: { topic: 'delivery', words: () => 'no longer reports a fault of delivery' },
  Removed: { topic: 'existence', words: () => 'is gone' },
  Gap: {
    topic: 'gap',
    words: ({ durationMs = 0 }) => `no record for ${printAge(durationMs)}`,
  },
} as const satisfies Record<string, ReasonRow>

export type HistoryReason = keyof typeof REASONS

/** A later version may have written it. */
export const reasonRow = ({ reason }: Pick<HistoryFact, 'reason'>): ReasonRow =>
  Object.hasOwn(REASONS, reason)
    ? REASONS[reason as HistoryReason]
    : { topic: reason, words: () => reason }

export const historyKey = (fact: HistoryFact, subject: string): string =>
  `${reasonRow(fact).topic} ${subject} ${fact.peer ?? ''}`

export const subjectsOf = ({ services, nodes }: HistoryFact): readonly string[] =>
  services ?? nodes ?? []

export interface LatestEntry {
  readonly entry: HistoryEntry
  readonly subject: string
  /** When the state began. The cause of a fault may have changed since. */
  readonly since: number
  readonly hasUnknownStart: boolean | undefined
}

/** By `historyKey`. */
export function latestEntries(entries: readonly HistoryEntry[]): Map<string, LatestEntry> {
  const latest = new Map<string, LatestEntry>()
  for (const entry of entries) {
    for (const subject of subjectsOf(entry)) {
      if (entry.reason === 'Removed')
        for (const reason in REASONS) latest.delete(historyKey({ reason }, subject))
      // A deleted Service leaves no other entry, and a new one may take its name.
      if (entry.reason === 'AddressLost') {
        latest.delete(historyKey({ reason: 'OwnerChanged' }, subject))
        const announcement = historyKey({ reason: 'Announced' }, subject)
        if (latest.get(announcement)?.entry.reason === 'Announced') latest.delete(announcement)
      }
      const key = historyKey(entry, subject)
      const last = latest.get(key)
      const goesOn = entry.isOngoing && last && reasonRow(last.entry).isFault
      const { at: since, hasUnknownStart } = entry
      latest.set(key, goesOn ? { ...last, entry } : { entry, subject, since, hasUnknownStart })
    }
  }
  return latest
}

/** The entries of the faults that have not ended. */
export const lastingFaults = (entries: readonly HistoryEntry[]): LatestEntry[] =>
  [...latestEntries(entries).values()].filter(({ entry }) => reasonRow(entry).isFault)

/** In the order of time. Keeps the gaps of the whole record. */
export function entriesOf(
  { entries }: Pick<History, 'entries'>,
  isMeant?: (service: string) => boolean,
): HistoryEntry[] {
  const meant = entries.flatMap((entry) => {
    if (!isMeant || subjectsOf(entry).length === 0) return entry
    const services = entry.services?.filter(isMeant) ?? []
    return services.length > 0 ? { ...entry, services } : []
  })
  return meant.sort((a, b) => a.at - b.at || a.id - b.id)
}

export function printSubject({ services, nodes }: HistoryFact): string {
  if (nodes) return `${nodes.length === 1 ? 'node' : 'nodes'} ${someNames(nodes, 3)}`
  if (!services) return 'history'
  return services.length > 2 ? `${countedNoun(services.length, 'Service')}` : services.join(', ')
}

export function printEntry(entry: HistoryFact): string {
  const { cause, isOngoing, services = [] } = entry
  const words = `${isOngoing ? 'still: ' : ''}${reasonRow(entry).words(entry)}${printLength(entry)}`
  const which = services.length > 2 ? `; affects ${someNames(services, 3)}` : ''
  return words + (cause ? `: ${cause}` : '') + which
}

function printLength({ reason, durationMs, hasUnknownStart }: HistoryFact): string {
  if (reason === 'Gap') return ''
  if (durationMs === undefined) return hasUnknownStart ? ', since an unknown time' : ''
  return ` after ${hasUnknownStart ? 'at least ' : ''}${printAge(durationMs)}`
}

export const printMoment = (ms: number): string => printTime(ms).replace('T', ' ').slice(0, -1)

const LAST_CHANGES = 5

/** For `explain`. */
export interface ServiceHistory {
  /** When the Service began to be announced, or not to be. Absent if the record does not have its present state. */
  readonly since?: number | undefined
  readonly isAnnounced: boolean
  /** The last ones, the oldest first. */
  readonly changes: readonly HistoryEntry[]
}

export function historyOfService(
  history: History,
  service: string,
  verdicts: readonly AddressVerdict[],
): ServiceHistory {
  const all = entriesOf(history, (key) => key === service)
  const last = latestEntries(all).get(historyKey({ reason: 'Announced' }, service))
  const isAnnounced = verdicts.length > 0 && verdicts.every(({ cause }) => !cause)
  const isRecorded = last && isAnnounced === (last.entry.reason === 'Announced')
  const own = all.filter(({ services }) => services).slice(-LAST_CHANGES)
  // Each new leader leaves a gap, so only the last one is named.
  const gap = all.findLast(({ services, at }) => !services && own[0] && at >= own[0].at)
  return {
    since: isRecorded && !(last.hasUnknownStart && !isAnnounced) ? last.since : undefined,
    isAnnounced,
    changes: all.filter((entry) => own.includes(entry) || entry === gap),
  }
}

export function historyLines({ since, isAnnounced, changes }: ServiceHistory): string[] {
  if (changes.length === 0) return []
  const state = isAnnounced ? 'Announced' : 'Not announced'
  return [
    `${since ? `${state} since ${printMoment(since)} UTC. ` : ''}Last changes ("ferrule events" has all):`,
    ...changes.map((entry) => `${printMoment(entry.at)} ${printEntry(entry)}`),
  ]
}
