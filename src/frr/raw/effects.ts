// Pure. The effect of each line of raw text: the lines that FRR printed after it, and those that FRR no longer printed.
// Ferrule does not understand these lines. It only needs to know which line of the text each one belongs to.
import * as z from 'zod'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { isInTreeOf, type Overlay } from '../syntax/tree.ts'
import type { RawLine } from './split.ts'

/** A line that a daemon prints: the daemon, the contexts and the line, with line breaks between them. */
export type Fact = string

export const factOf = (daemon: string, placed: PlacedLine): Fact => `${daemon}\n${keyOf(placed)}`

export const keyOf = ({ path, line }: PlacedLine): string => [...path, line].join('\n')

export function parseFact(fact: Fact): PlacedLine & { readonly daemon: string } {
  const [daemon = '', ...path] = fact.split('\n')
  return { daemon, line: path.pop()!, path }
}

/** Whether the difference of two trees covers this fact. */
export function isInTree(fact: Fact): boolean {
  const placed = parseFact(fact)
  return isInTreeOf(placed.daemon, placed)
}

const Facts = z.array(z.string()).readonly()

export const LineEffect = z
  .object({
    /** The line as it was written, in the contexts in which FRR ran it. */
    key: z.string(),
    added: Facts,
    removed: Facts,
    /** FRR may have merged the line with these earlier ones, so the effect is true only while the text has them. */
    needs: Facts,
  })
  .readonly()
export type LineEffect = z.output<typeof LineEffect>

/** The keys of effects that belong to no single line: of a text without a file of effects, and of lines that FRR did not remove. */
export const WHOLE_TEXT = '\0whole text'
export const LEFT_OVER = '\0left over'

export interface Printed {
  /** Undefined when the daemon does not answer. */
  has(fact: Fact): boolean | undefined
}

export const isEmptyEffect = ({ added, removed }: LineEffect): boolean =>
  added.length + removed.length === 0

export const holds = (effect: LineEffect, printed: Printed): boolean =>
  effect.added.every((fact) => printed.has(fact) !== false) &&
  effect.removed.every((fact) => printed.has(fact) !== true)

/** The part of an effect that FRR still shows. */
export const shownPart = (effect: LineEffect, printed: Printed): LineEffect => ({
  ...effect,
  added: effect.added.filter((fact) => printed.has(fact) !== false),
  removed: effect.removed.filter((fact) => printed.has(fact) !== true),
})

export const overlayOf = (effects: readonly LineEffect[]): Overlay => ({
  added: effects.flatMap(({ added }) => added.filter(isInTree).map(parseFact)),
  removed: effects.flatMap(({ removed }) => removed.filter(isInTree).map(parseFact)),
})

/**
 * Of the effects of a text, in its order, those that a fresh FRR would show as well. `before` are the effects that FRR showed
 * before it got the text. The lines of the others must be undone, and run again.
 */
export function trustedEffects(
  effects: readonly LineEffect[],
  before: readonly LineEffect[],
): LineEffect[] {
  const keys = new Set(effects.map(({ key }) => key))
  const earlier = Map.groupBy(before, listOf)
  // FRR numbers an entry of a list by the entries that it has. So a list with such entries may only grow at its end.
  const isMisnumbered = (list: string, entries: readonly LineEffect[]): boolean =>
    entries.some(({ key }) => !key.includes(' seq ')) &&
    (earlier.get(list) ?? []).some(({ key }, at) => entries[at]?.key !== key)
  const lists = [...Map.groupBy(effects, listOf)]
  const wrong = new Set(
    lists.flatMap(([list, entries]) => (list && isMisnumbered(list, entries) ? entries : [])),
  )
  return effects.filter(
    (effect) => !wrong.has(effect) && effect.needs.every((key) => keys.has(key)),
  )
}

const SEQUENCE = / seq (\d+) /
const sequenceOf = (fact: Fact): number => Number(SEQUENCE.exec(fact)?.[1])

/**
 * FRR 10.3 appends an entry without a number each time that it gets the line, such as from frr.conf and from the speaker
 * while it starts. Returns the copies to remove, and the effects with the one entry that stays.
 */
export function withoutCopies(
  effects: readonly LineEffect[],
  printed: readonly Fact[],
): { readonly effects: readonly LineEffect[]; readonly copies: readonly Fact[] } {
  const claimed = (isMeant: (effect: LineEffect, fact: Fact) => boolean): Set<Fact> =>
    new Set(effects.flatMap((effect) => effect.added.filter((fact) => isMeant(effect, fact))))
  const written = claimed(({ key }, fact) => key.includes(` seq ${sequenceOf(fact)} `))
  const measured = claimed(({ key }) => key !== WHOLE_TEXT && key !== LEFT_OVER)
  const entries = printed
    .filter((fact) => /^\S+\n.+ seq \d/.test(fact) && !written.has(fact))
    .sort((a, b) => sequenceOf(a) - sequenceOf(b))
  const originals = new Map<Fact, Fact>()
  for (const alike of Map.groupBy(entries, (fact) => fact.replace(SEQUENCE, ' ')).values()) {
    if (!alike.some((fact) => measured.has(fact))) continue
    // The first one has the number that a fresh FRR gives it. In a tree it may be a line of Ferrule's own.
    const original = alike.find((fact) => measured.has(fact) || !isInTree(fact))!
    for (const fact of alike) if (fact !== original) originals.set(fact, original)
  }
  return {
    effects: effects.map((effect) => ({
      ...effect,
      added: [...new Set(effect.added.map((fact) => originals.get(fact) ?? fact))],
    })),
    copies: [...originals.keys()],
  }
}

const writtenOf = ({ key }: LineEffect): PlacedLine => parseFact(`\n${key}`)

/** The line as it was written. */
export function lineOf(effect: LineEffect): string {
  const { path, line } = writtenOf(effect)
  return line || (path.at(-1) ?? '')
}

/**
 * The keys of the effects whose lines come again behind a rejected line, after the same openers. FRR has not said where those
 * lines stand, so this only decides what stays until it has.
 */
export function likelyKept(
  effects: readonly LineEffect[],
  lines: readonly RawLine[],
  rejected: RawLine,
): string[] {
  const byLine = Map.groupBy(effects, lineOf)
  const openers: string[] = []
  return lines.flatMap(({ at, line }) => {
    const alike = byLine.get(line) ?? []
    const opened = alike.map(writtenOf).find((placed) => placed.line === '')
    if (opened) openers[opened.path.length - 1] = line
    if (at <= rejected.at) return []
    const isHere = (effect: LineEffect): boolean =>
      writtenOf(effect).path.every((opener, depth) => opener === openers[depth])
    return alike.filter(isHere).map(({ key }) => key)
  })
}

/** The words in front of `seq`, for an entry of a list. */
const listOf = ({ key, added: [fact = ''] }: LineEffect): string | undefined =>
  key === WHOLE_TEXT || key === LEFT_OVER ? undefined : /^\S+\n(.+) seq \d/.exec(fact)?.[1]

/** zebra does not delete an interface or a VRF that the kernel has, and mgmtd 10.3 can crash when zebra says so. */
const DEVICE = /^\S+\n(interface|vrf) .*\n$/

/**
 * The commands that undo the effects of `stale` outside of the trees, in the order to send: the latest first. `printed` are
 * all facts. A context goes as a whole unless something else is in it, or it belongs to a device.
 */
export function undoOf(
  stale: readonly LineEffect[],
  kept: readonly LineEffect[],
  printed: readonly Fact[],
): Pick<LineEffect, 'added' | 'removed'> {
  const own = (side: 'added' | 'removed'): Fact[] => {
    const claimed = new Set(kept.flatMap((effect) => effect[side]))
    const facts = stale.flatMap((effect) => effect[side]).reverse()
    return [...new Set(facts)].filter((fact) => !claimed.has(fact) && !isInTree(fact))
  }
  const added = new Set(own('added'))
  const isContext = (fact: Fact): boolean => fact.endsWith('\n')
  const isEmptied = (context: Fact): boolean =>
    printed.every((fact) => !fact.startsWith(context) || added.has(fact))
  // Contexts first: an entry of a route-map without its `match` would match every route.
  const contexts = [...added].filter(
    (fact) => isContext(fact) && !DEVICE.test(fact) && isEmptied(fact),
  )
  const lines = [...added].filter((fact) => !isContext(fact))
  return {
    added: [...contexts.sort((a, b) => a.length - b.length), ...lines],
    removed: own('removed'),
  }
}
