// Pure. Compares the history with the samples of the oracle, in both directions.
import { median } from '../../../../bench/measure.ts'
import { NAMES, SHOP } from '../objects.ts'
import { expectedOf } from './causes.ts'
import type { WireSample } from './oracle.ts'
import type { PlayedHistory, TimeSpan } from './play.ts'

type RecordedEvent = PlayedHistory['events'][number]
export type WireTopic = 'outage' | 'move' | 'session'

/** For so long, one subject has one state: `up`, `down`, or the nodes that answer for it. */
interface Phase extends TimeSpan {
  readonly topic: WireTopic
  readonly subject: string
  readonly state: string
}

export interface HistoryJudgement {
  readonly wrong: string[]
  /** The changes on the wire that have their entry, outside of gaps. */
  readonly matches: { topic: WireTopic; startErrorMs: number; durationErrorMs?: number }[]
  /** The changes on the wire whose time a gap excuses. */
  readonly inGaps: number
  /** The certain entries that have their change on the wire, one for each Service or node. */
  readonly confirmed: number
  /** The outages that are too short to need an entry, and have none. */
  readonly unrecorded: readonly string[]
  /** The rounds in which the controller ran all the time. */
  readonly wholeRounds: number
}

/** A sample has the time of its start, and shows changes until its end. */
const SAMPLE_MS = 3_000
/** A router notices a dead node after its hold time of 6 s. docs/measurements.md has a highest error of 6.6 s. */
const TOLERANCE_MS = 6_000 + SAMPLE_MS
/** The same page has 0.3 s. The samples are a second apart. */
const MEDIAN_ERROR_MS = 1_000
/** docs/troubleshooting/history.md: "A change counts after 2 s, and a missing report after 10 s". */
const COUNTS_MS = { outage: 10_000 + SAMPLE_MS, other: 2_000 + SAMPLE_MS }
/** A killed controller loses its last 5 s, and the next one waits up to 15 s for the Lease. */
const GAP_EXCEEDS_MS = { before: 15_000, after: 45_000 }

/** The history says nothing about the sessions of a lost speaker, so its own entries stand for them. */
const REASONS: Readonly<Record<string, readonly string[]>> = {
  'outage down': ['NotAnnounced', 'ProbablyNotAnnounced'],
  'outage up': ['Announced'],
  'session down': ['SessionDown', 'SessionUnknown', 'SessionRemoved', 'SpeakerLost'],
  'session up': ['SessionUp', 'SpeakerReady'],
}
const CERTAIN = ['NotAnnounced', 'SessionDown', 'OwnerChanged']

export function judgeHistory(played: PlayedHistory): HistoryJudgement {
  const { rounds, samples } = played
  const events = played.events.filter(({ at }) => at >= rounds[0]!.from - 1_000)
  const gaps = events.flatMap(({ reason, at, durationMs }) =>
    reason === 'Gap' ? { from: at, to: at + durationMs! } : [],
  )
  const wrong = [...gapFaults(gaps, played.absences), ...nodeFaults(played, events)]
  const matches: HistoryJudgement['matches'] = []
  const gapAt = (at: number) => gaps.find(({ from, to }) => at >= from - SAMPLE_MS && at <= to)
  const fits = (event: RecordedEvent, phase: Phase) =>
    isAbout(event, phase) &&
    event.at >= phase.from - TOLERANCE_MS &&
    event.at <= (gapAt(phase.from)?.to ?? phase.from) + TOLERANCE_MS
  const entryOf = (phase: Phase) =>
    events
      .filter((event) => fits(event, phase))
      .sort((a, b) => Math.abs(a.at - phase.from) - Math.abs(b.at - phase.from))[0]
  const subjects = phasesIn(samples)
  let inGaps = 0
  for (const phases of subjects.map(lasting)) {
    for (const [at, phase] of phases.entries()) {
      const round = rounds.findLast(({ from }) => from <= phase.from + SAMPLE_MS)
      // The first sample shows the state before all faults, which is no change.
      if (!round || phase.from === samples[0]!.at) continue
      const [entry, gap, before] = [entryOf(phase), gapAt(phase.from), phases[at - 1]]
      const what = `${round.what}: ${phase.topic} of ${phase.subject}, ${phase.state} at ${printClock(phase.from)}`
      if (gap) inGaps++
      // A state that outlasts the gap must be in the record, and so must the end of a recorded one.
      if (gap && (phase.to - gap.to < countsMs(phase) || (before && !entryOf(before)))) continue
      if (!entry) {
        wrong.push(`${what}: no entry`)
        continue
      }
      const causes = events.flatMap((event) =>
        isAbout(event, phase) && event.at >= entry.at && event.at < phase.to
          ? (event.cause ?? '')
          : [],
      )
      const expected = expectedOf(round.what)[phase.topic]
      const needsCause = phase.state === 'down' || (phase.topic === 'move' && before)
      if (needsCause && !causes.some((cause) => expected?.test(cause)))
        wrong.push(`${what}: the cause is ${JSON.stringify(causes)}, not ${expected}`)
      if (gap) continue
      const match = { topic: phase.topic, startErrorMs: Math.abs(entry.at - phase.from) }
      const isEnd = phase.state === 'up' && before && !gapAt(before.from)
      // A session that was removed is new when it comes back.
      if (!isEnd || events.some((old) => old.reason === 'SessionRemoved' && fits(old, before))) {
        matches.push(match)
        continue
      }
      const durationErrorMs = Math.abs(entry.durationMs! - (before.to - before.from))
      if (!(durationErrorMs <= TOLERANCE_MS)) wrong.push(`${what}: after ${entry.durationMs} ms`)
      matches.push({ ...match, durationErrorMs })
    }
  }
  let confirmed = 0
  for (const event of events.filter(({ reason }) => CERTAIN.includes(reason))) {
    for (const subject of event.services ?? event.nodes!) {
      // A new cause is dated within its fault.
      const isSeen = (phase: Phase) =>
        phase.subject === subject &&
        (fits(event, phase) ||
          (event.isOngoing && isAbout(event, phase) && isNear(event.at, phase)))
      if (subjects.flat().some(isSeen)) confirmed++
      else wrong.push(`${event.reason} of ${subject} at ${printClock(event.at)}: not on the wire`)
    }
  }
  const unrecorded = subjects
    .flat()
    .filter((phase) => isShortOutage(phase) && !gapAt(phase.from) && !entryOf(phase))
    .map(({ subject, from, to }) => `${subject} at ${printClock(from)} for ${to - from} ms`)
  const wholeRounds = rounds.length - played.absences.length
  return { wrong, matches, inGaps, confirmed, unrecorded, wholeRounds }
}

/** All that is wrong in the clusters of one run. Counts and medians of a single cluster would depend too much on its draw. */
export function mistakesOfRun(judged: readonly HistoryJudgement[]): string[] {
  const mistakes = judged.flatMap(({ wrong }) => wrong)
  const matches = judged.flatMap((some) => some.matches)
  const unrecorded = judged.flatMap((some) => some.unrecorded)
  const rounds = judged.reduce((sum, { wholeRounds }) => sum + wholeRounds, 0)
  // docs/measurements.md has three for each round. A blind oracle has none, and would agree with an empty record.
  if (matches.length < rounds)
    mistakes.push(`only ${matches.length} changes of ${rounds} rounds have an entry`)
  if (unrecorded.length > rounds)
    mistakes.push(`${unrecorded.length} short outages have no entry: ${unrecorded.join(', ')}`)
  const errors = matches.flatMap(({ topic, startErrorMs }) =>
    topic === 'outage' ? startErrorMs : [],
  )
  if (errors.length > 0 && median(errors) > MEDIAN_ERROR_MS)
    mistakes.push(`the times of outages are off by ${median(errors)} ms in the median`)
  return mistakes
}

const printClock = (ms: number): string => new Date(ms).toISOString().slice(11, 21)

const isNear = (at: number, { from, to }: TimeSpan): boolean =>
  at >= from - 1_000 && at <= to + TOLERANCE_MS

const countsMs = ({ topic, state }: Phase): number =>
  COUNTS_MS[topic === 'outage' && state === 'down' ? 'outage' : 'other']

const isShortOutage = (phase: Phase): boolean =>
  phase.topic === 'outage' && phase.state === 'down' && phase.to - phase.from < countsMs(phase)

function isAbout(event: RecordedEvent, { topic, subject, state }: Phase): boolean {
  if (!(event.services ?? event.nodes)?.includes(subject)) return false
  if (topic === 'move') return event.reason === 'OwnerChanged' && event.to!.join() === state
  return REASONS[`${topic} ${state}`]!.includes(event.reason)
}

/** One list for each topic and subject. */
function phasesIn(samples: readonly WireSample[]): Phase[][] {
  const moments = samples.flatMap(({ at, services, sessions }, index) => {
    const span = { from: at, to: samples[index + 1]?.at ?? at }
    const phase = (topic: WireTopic, subject: string, state: string): Phase => ({
      ...span,
      topic,
      subject,
      state,
    })
    const ofServices = Object.entries(services).flatMap(([name, addresses]) => {
      const isUp = addresses.every(({ bgp, layer2 }) => bgp.length + layer2.length > 0)
      const owners = [...new Set(addresses.flatMap(({ layer2 }) => layer2))].sort().join()
      const hasOwners = owners !== '' && addresses.every(({ layer2 }) => layer2.length < 2)
      return [
        phase('outage', `${SHOP}/${name}`, isUp ? 'up' : 'down'),
        ...(hasOwners ? [phase('move', `${SHOP}/${name}`, owners)] : []),
      ]
    })
    const ofNodes = NAMES.map((node) =>
      phase('session', node, sessions.includes(node) ? 'up' : 'down'),
    )
    return [...ofServices, ...ofNodes]
  })
  // The Service `extra` is a new one in each round.
  const lives = Map.groupBy(moments, ({ topic, subject, from }) => {
    const born =
      subject.endsWith('/extra') &&
      samples.findLast(({ at, services }) => at < from && !services.extra)!.at
    return `${topic} ${subject} ${born}`
  })
  return [...lives.values()].map(joined)
}

function joined(phases: readonly Phase[]): Phase[] {
  const all: Phase[] = []
  for (const phase of phases) {
    const last = all.at(-1)
    if (last?.state === phase.state) all[all.length - 1] = { ...last, to: phase.to }
    else all.push(phase)
  }
  return all
}

const lasting = (phases: readonly Phase[]): Phase[] =>
  joined(
    phases.filter(
      (phase, at) =>
        (at === 0 && !phase.subject.endsWith('/extra')) || phase.to - phase.from >= countsMs(phase),
    ),
  )

function gapFaults(gaps: readonly TimeSpan[], absences: readonly TimeSpan[]): string[] {
  const covers = (gap: TimeSpan, absence: TimeSpan) =>
    // A controller that is told to end records for a moment longer.
    gap.from <= absence.from + 5_000 &&
    gap.from >= absence.from - GAP_EXCEEDS_MS.before &&
    gap.to >= absence.to &&
    gap.to <= absence.to + GAP_EXCEEDS_MS.after
  const print = ({ from, to }: TimeSpan) => `from ${printClock(from)} to ${printClock(to)}`
  return [
    ...absences.flatMap((absence) =>
      gaps.some((gap) => covers(gap, absence)) ? [] : `no gap for the absence ${print(absence)}`,
    ),
    ...gaps.flatMap((gap) =>
      absences.some((absence) => covers(gap, absence))
        ? []
        : `the gap ${print(gap)} fits no absence`,
    ),
  ]
}

/** The nodes of this site never forward packets, so their fault of delivery must not end. */
const OF_NODES = ['SpeakerLost', 'NodeAvoided', 'Delivers']

/** The wire does not show these, so the fault itself is the measure. */
function nodeFaults({ rounds }: PlayedHistory, events: readonly RecordedEvent[]): string[] {
  return rounds.flatMap((round) => {
    const { certain = [], possible = [] } = expectedOf(round.what)
    const named: readonly string[] = round.what.match(/\bn\d\b/g) ?? NAMES
    const found = events.filter(({ at }) => at >= round.from - 1_000 && at < round.to - 1_000)
    const missing = certain.filter((wanted) => !found.some(({ reason }) => reason === wanted))
    const surplus = found.filter(
      ({ reason, nodes = [] }) =>
        OF_NODES.includes(reason) &&
        !(
          [...certain, ...possible].includes(reason) && nodes.every((node) => named.includes(node))
        ),
    )
    return [
      ...missing.map((reason) => `${round.what}: no entry ${reason}`),
      ...surplus.map(({ reason, nodes }) => `${round.what}: a false ${reason} of ${nodes}`),
    ]
  })
}
