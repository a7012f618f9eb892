// Pure. Compares two states of a process and describes the differences as sentences for "Last changes" on
// the status page. No other code has to report changes.

import { hasSameItems, listChange } from '../config/incremental/sorted-lists.ts'
import { type Problem, printRef } from '../config/problem.ts'
import { countedNoun } from '../program/words.ts'
import { bySlot, type ServiceAnnouncement } from '../reconciler/speaker/announcements.ts'
import {
  type ControllerStatus,
  type ProcessStatus,
  type SpeakerStatus,
  statusProblems,
  statusTroubles,
} from '../report/process-status.ts'
import { serviceEvents } from '../report/service-events.ts'
import { type SessionChange, type SessionsSeen, sessionChanges } from '../report/session-news.ts'
import { announcementChanges } from '../report/speaker-news.ts'
import type { StatusChange } from './status-report.ts'

/** A change without its time. */
export type UntimedChange = Omit<StatusChange, 'at'>

/** `outline` is the text without what differs between Services, such as their addresses. */
type AlikeChange = UntimedChange & { readonly outline?: string | undefined }

export function statusChanges(before: ProcessStatus, after: ProcessStatus): UntimedChange[] {
  return [
    ...troubleChanges(before, after),
    ...clusterChanges(before.cluster, after.cluster),
    ...peerChanges(before.speaker, after.speaker),
    ...configChanges(before.speaker, after.speaker),
    ...problemChanges(before, after),
    ...leaderChanges(before.controller, after.controller),
    ...groupAlike([
      ...announceChanges(before.speaker, after.speaker),
      ...addressChanges(before.controller, after.controller),
    ]),
  ]
}

function troubleChanges(before: ProcessStatus, after: ProcessStatus): UntimedChange[] {
  const [old, now] = [statusTroubles(before), statusTroubles(after)]
  const topic = 'trouble'
  return [
    ...onlyIn(now, old).map(
      ({ subject, text }): UntimedChange => ({ topic, tone: 'bad', subject, text }),
    ),
    ...onlyIn(old, now).map(
      ({ subject, over }): UntimedChange => ({ topic, tone: 'good', subject, text: over }),
    ),
  ]
}

function clusterChanges(
  before: ProcessStatus['cluster'],
  after: ProcessStatus['cluster'],
): UntimedChange[] {
  if (!before || !after) return []
  const subjectsOf = ({ faults }: typeof before) =>
    new Set(faults.flatMap(({ subjects }) => subjects))
  const [old, now] = [subjectsOf(before), subjectsOf(after)]
  const known = new Set(before.faults.map(({ text }) => text))
  const topic = 'trouble'
  // A fault whose cause changes is not over.
  const over = before.faults.filter(({ subjects }) => !subjects.some((some) => now.has(some)))
  return [
    ...after.faults
      .filter(({ text }) => !known.has(text))
      .map(({ text, subjects }): UntimedChange => {
        const subject = subjects.every((some) => old.has(some)) ? 'Still:' : 'New:'
        return { topic, tone: 'bad', subject, text }
      }),
    ...over.map(({ text }): UntimedChange => ({ topic, tone: 'good', subject: 'Over:', text })),
  ]
}

function problemChanges(before: ProcessStatus, after: ProcessStatus): UntimedChange[] {
  const [old, now] = [statusProblems(before), statusProblems(after)]
  return groupAlike([
    ...onlyIn(now, old).map((problem) => problemChange('bad', '', problem)),
    ...onlyIn(old, now).map((problem) => problemChange('good', 'solved:', problem)),
  ])
}

function problemChange(
  tone: StatusChange['tone'],
  prefix: string,
  problem: Problem,
): UntimedChange {
  const text = [prefix, problem.path, problem.message].filter((part) => part !== '').join(' ')
  return { topic: 'problem', tone, subject: printRef(problem), text }
}

/** The values whose key the other map does not have. */
const onlyIn = <T>(first: ReadonlyMap<string, T>, other: ReadonlyMap<string, T>): T[] =>
  [...first].flatMap(([key, value]) => (other.has(key) ? [] : [value]))

function peerChanges(
  before: SpeakerStatus | undefined,
  after: SpeakerStatus | undefined,
): UntimedChange[] {
  // The first look after a start finds old sessions, which are no changes.
  if (!before?.plan || !after) return []
  const changes = sessionChanges(sessionsSeen(before), sessionsSeen(after), after.plan?.peers ?? [])
  return groupAlike(
    changes.flatMap(({ kind, session }) => {
      const words =
        kind === 'sessionFault'
          ? { tone: 'bad' as const, text: `has a fault: ${session.cause!.text}` }
          : SESSION_WORDS[kind]
      // A session that is down has a line of its own.
      if (kind === 'bfdDown' && !session.isUp) return []
      return words ? [{ topic: 'session', subject: session.name, ...words } as const] : []
    }),
  )
}

const sessionsSeen = ({ sessions, hasPolled = true }: SpeakerStatus): SessionsSeen => ({
  sessions,
  hasPolled,
})

export const SESSION_DOWN = 'down'

const SESSION_WORDS: Partial<Record<SessionChange['kind'], Pick<StatusChange, 'tone' | 'text'>>> = {
  peerAdded: { tone: 'plain', text: 'new' },
  peerRemoved: { tone: 'plain', text: 'removed' },
  sessionUp: { tone: 'good', text: 'up' },
  sessionDown: { tone: 'bad', text: SESSION_DOWN },
  bfdDown: { tone: 'bad', text: 'BFD down' },
}

function configChanges(
  before: SpeakerStatus | undefined,
  after: SpeakerStatus | undefined,
): UntimedChange[] {
  const applied = after?.applied
  if (!applied || applied === before?.applied) return []
  const { commands, resets, ms, isDrift, late = [] } = applied
  const cost = resets === 0 ? 'no session reset' : `${countedNoun(resets, 'session')} reset`
  const why = isDrift ? 'had lost or changed lines, now restored: ' : ''
  const isOne = late.length === 1
  const rest = `${countedNoun(late.length, 'setting')} ${isOne ? 'waits' : 'wait'} for a new session`
  const effects = late.length === 0 ? cost : `${cost}, ${rest}`
  const text = `${why}took ${countedNoun(commands, 'command')} in ${Math.round(ms)} ms, ${effects}`
  const tone = isDrift || resets > 0 ? 'bad' : 'plain'
  return [{ topic: 'config', tone, subject: 'FRR', text }]
}

function leaderChanges(
  before: ControllerStatus | undefined,
  after: ControllerStatus | undefined,
): UntimedChange[] {
  if (!before || !after || before.isLeading === after.isLeading) return []
  const text = after.isLeading ? 'leads now' : 'is now on standby; another controller leads'
  return [{ topic: 'leader', tone: 'plain', subject: 'This controller', text }]
}

function announceChanges(
  before: SpeakerStatus | undefined,
  after: SpeakerStatus | undefined,
): AlikeChange[] {
  const [old, now] = [before?.plan?.services ?? [], after?.plan?.services ?? []]
  if (hasSameItems(old, now)) return []
  const moves = layer2Moves(old, now)
  const moved = new Set(moves.map(({ subject }) => subject))
  const others = announcementChanges(old, now).filter(
    ({ key, protocol }) => protocol !== 'layer2' || !moved.has(key),
  )
  return [...moves, ...others.map(announceChange)]
}

function announceChange(change: ReturnType<typeof announcementChanges>[number]): AlikeChange {
  const by = change.protocol === 'bgp' ? 'by BGP' : 'on layer 2'
  switch (change.kind) {
    case 'announced':
      return serviceChange(change, 'good', `announced ${by} from pool ${change.pool}`)
    case 'withdrawn': {
      const reason = change.reason === 'serviceDeleted' ? 'the Service was deleted' : change.reason
      return serviceChange(change, 'bad', `no longer announced ${by}: ${reason}`)
    }
    case 'failed':
      return serviceChange(change, 'bad', `not announced ${by}: ${change.because}`)
  }
}

function serviceChange(
  { key: subject, addresses }: Pick<ServiceAnnouncement, 'key' | 'addresses'>,
  tone: StatusChange['tone'],
  outline: string,
): AlikeChange {
  const text = addresses.length === 0 ? outline : `${outline} (${addresses.join(', ')})`
  return { topic: 'service', tone, subject, text, outline }
}

/** Services whose addresses moved from one node to another on layer 2, this one or others. */
function layer2Moves(
  before: readonly ServiceAnnouncement[],
  after: readonly ServiceAnnouncement[],
): AlikeChange[] {
  const { gone, fresh } = listChange(before, after)
  const slotOf = ({ key, addresses }: ServiceAnnouncement) => `${key} ${addresses[0]}`
  const known = new Map(gone.flatMap(bySlot).map((slot) => [slotOf(slot), slot]))
  return fresh.flatMap(bySlot).flatMap((announcement): AlikeChange[] => {
    const last = known.get(slotOf(announcement))
    const [from, to] = [ownerOf(last), ownerOf(announcement)]
    if (from === undefined || to === undefined || from === to) return []
    return [serviceChange(announcement, 'plain', `moved on layer 2 from ${from} to ${to}`)]
  })
}

const HERE = 'this node'

function ownerOf(announcement: ServiceAnnouncement | undefined): string | undefined {
  if (!announcement?.l2) return undefined
  return announcement.l2.announce ? HERE : announcement.l2.owner
}

function addressChanges(
  before: ControllerStatus | undefined,
  after: ControllerStatus | undefined,
): AlikeChange[] {
  if (!after?.plan || after.plan === before?.plan) return []
  return serviceEvents(before?.plan, after.plan).map(({ key, type, message, brief, outline }) => {
    const tone = type === 'Warning' ? 'bad' : 'good'
    return { topic: 'service', tone, subject: key, text: brief ?? message, outline }
  })
}

/** Up to so many changes of one kind get a line each. */
const ONE_BY_ONE_MAX = 4
const EXAMPLES = 3

/** Thousands of Services may change at once. One line for all of them leaves the older changes visible. */
function groupAlike(all: readonly AlikeChange[]): UntimedChange[] {
  const kinds = Map.groupBy(
    all,
    ({ topic, tone, text, outline = text }) => `${topic} ${tone} ${outline}`,
  )
  return [...kinds.values()].flatMap((group) => {
    if (group.length <= ONE_BY_ONE_MAX) return group.map(({ outline: _, ...change }) => change)
    const { topic, tone, text, outline = text } = group[0]!
    const some = group.slice(0, EXAMPLES).map(({ subject }) => subject)
    const subject = countedNoun(group.length, NOUNS[topic] ?? 'change')
    return [{ topic, tone, subject, text: `${outline}: ${some.join(', ')}, …` }]
  })
}

const NOUNS: Partial<Record<StatusChange['topic'], string>> = {
  service: 'Service',
  session: 'session',
  problem: 'problem',
}
