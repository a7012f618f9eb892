// Compares the failures of a site with the hand-over with those of a site without. Chance decides about some failures and
// waits, so these have wider limits of their own.
import { type Excuse, LATER_MS, type RoundFailure } from './drawn-rounds.ts'
import { GIVE_UP_MS, TRAFFIC_CLASSES, type TrafficClass } from './drawn-traffic.ts'
import { ROUTED } from './handover-site.ts'

export interface OnAndOff {
  readonly on: readonly RoundFailure[]
  readonly off: readonly RoundFailure[]
  /** The number of rounds in which a node died. */
  readonly deaths: number
}

export interface OnOffJudgement {
  /** Lines for the reader of a run. */
  readonly figures: readonly string[]
  readonly worse: readonly string[]
}

type FailureFilter = (failure: RoundFailure) => boolean

const hasHung: FailureFilter = ({ waitMs }) => waitMs > GIVE_UP_MS - 100

/** A wait is comparable only with others after the same kind of change. */
const STORIES: Record<string, FailureFilter> = {
  moves: ({ story }) => story === 'moves',
  bystander: ({ story }) => story === 'a bystander dies',
  deaths: ({ story }) => story.endsWith('node dies'),
}

/** The number of failures is compared in each group. */
const GROUPS: Record<string, FailureFilter> = {
  IPv4: ({ host }) => host === ROUTED.v4,
  IPv6: ({ host }) => host === ROUTED.v6,
  link: ({ path }) => path === 'link',
  tunnel: ({ path }) => path === 'tunnel',
  hung: hasHung,
  ...STORIES,
}

/**
 * A poor network loses 2 % of the repetitions, and each loss doubles a wait. So the longest waits of a run may exceed the
 * limit by these factors: three have lost a repetition, and one of them has lost two.
 */
const chanceFactorsOf = (kind: TrafficClass): readonly number[] =>
  kind === 'loss' || kind === 'bad checksums' ? [4, 2, 2] : []

/** Two counts of the same rare event differ by more than three standard deviations once in 700 runs. */
const chanceLimitOf = (on: number, off: number): number => off + Math.floor(3 * Math.sqrt(on + off))

/** Of each class of traffic. */
const CLIENTS = 10

/** docs/measurements.md has 9 lost queries for 24 deaths. One death can cost each client a query. */
const toDeadOwnerLimitOf = (deaths: number): number => deaths + CLIENTS

export function judgeOnAgainstOff(run: OnAndOff): OnOffJudgement {
  const parts = [...TRAFFIC_CLASSES.map((kind) => judgeClass(run, kind)), judgeExcused(run)]
  return {
    figures: parts.flatMap(({ figures }) => figures),
    worse: parts.flatMap(({ worse }) => worse),
  }
}

function judgeClass({ on, off }: OnAndOff, kind: TrafficClass): OnOffJudgement {
  const worse: string[] = []
  const factors = chanceFactorsOf(kind)
  const cells = Object.entries(GROUPS).map(([group, isInGroup]) => {
    const figuresOf = (failures: readonly RoundFailure[], ofKind = kind) => {
      const own = failures.filter((some) => !some.excuse && some.kind === ofKind && isInGroup(some))
      const waits = own.flatMap((some) => (hasHung(some) ? [] : some.waitMs)).sort((a, b) => b - a)
      return { count: own.length, waits, usualMs: waits[factors.length] ?? 0 }
    }
    const [withIt, without] = [figuresOf(on), figuresOf(off)]
    const cell = `${group} ${withIt.count} / ${without.count} (${withIt.usualMs} / ${without.usualMs} ms)`
    if (withIt.count > without.count) worse.push(`${kind}: ${cell}`)
    if (!(group in STORIES)) return cell
    // A packet that leaves just after a death needs one more repetition, which doubles its wait. Only by chance does
    // an idle client send in that moment, so the busy ones show what it costs without the hand-over.
    const busyMs = kind === 'idle' ? figuresOf(off, 'busy').usualMs : 0
    const limitMs = Math.max(without.usualMs, busyMs) + LATER_MS
    const late = withIt.waits.find((waitMs, rank) => waitMs > (factors[rank] ?? 1) * limitMs)
    if (late !== undefined) worse.push(`${kind}: ${cell}, with a wait of ${late} ms`)
    return cell
  })
  return { figures: [`${kind}, failed on / off: ${cells.join(', ')}`], worse }
}

interface ExcuseLimit {
  readonly what: string
  readonly limitOf: typeof chanceLimitOf
  /** Absent: the failures that have this excuse. */
  readonly isCounted?: FailureFilter
}

function judgeExcused({ on, off, deaths }: OnAndOff): OnOffJudgement {
  const limits: Record<Excuse, ExcuseLimit> = {
    queryToDeadNode: {
      what: 'UDP queries that the router sent to a dead node',
      limitOf: chanceLimitOf,
    },
    connectionToDeadNode: {
      what: 'short connections in the rounds in which the routed node died',
      limitOf: chanceLimitOf,
      // Without the hand-over, most clients still hang from the move before the death, and cannot fail a second time.
      isCounted: ({ kind, isRerouted }) => kind === 'short' && isRerouted,
    },
    answerLost: { what: 'answers that died with their node', limitOf: chanceLimitOf },
    toDeadOwner: { what: 'UDP queries to a dead owner', limitOf: () => toDeadOwnerLimitOf(deaths) },
  }
  const rows = Object.entries(limits).map(([name, { what, limitOf, isCounted }]) => {
    const countIn = (failures: readonly RoundFailure[]) =>
      failures.filter(isCounted ?? (({ excuse }) => excuse === name)).length
    const [withIt, without] = [countIn(on), countIn(off)]
    const limit = limitOf(withIt, without)
    return {
      text: `${what}, on / off: ${withIt} / ${without} (limit ${limit})`,
      isWorse: withIt > limit,
    }
  })
  return {
    figures: rows.map(({ text }) => text),
    worse: rows.filter(({ isWorse }) => isWorse).map(({ text }) => text),
  }
}
