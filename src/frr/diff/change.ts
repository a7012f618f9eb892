// Pure. The lines that differ between two contexts, and for each one the command that changes it and the
// commands that roll it back. Separate from diff.ts, which is about the order of commands alone.
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { removalOf, secondSlotOf } from '../syntax/slot.ts'
import type { ConfigContext } from '../syntax/tree.ts'

export interface ConfigStep extends PlacedLine {
  /** Rolls the step back; in the order to send. */
  readonly undo: readonly PlacedLine[]
}

/** One setting that differs. `before` is absent for a new line, `after` for one that goes. */
export interface LineChange {
  readonly slot: string
  readonly before?: string
  readonly after?: string
}

/** New and changed lines in the order of `wanted`, then those that go in the order of `running`. */
export function changedLines(
  running: ConfigContext | undefined,
  wanted: ConfigContext,
): LineChange[] {
  const changes: LineChange[] = []
  for (const [slot, after] of wanted.lines) {
    const before = running?.lines.get(slot)
    if (before === undefined) changes.push({ slot, after })
    else if (before === after) continue
    else if (running!.lines.has(secondSlotOf(after))) changes.push({ slot, before })
    else changes.push({ slot, before, after })
  }
  for (const [slot, before] of running?.lines ?? []) {
    if (wanted.lines.has(slot)) continue
    const stays = slot === secondSlotOf(before) && [...wanted.lines.values()].includes(before)
    if (!stays) changes.push({ slot, before })
  }
  return changes
}

/** One command is enough: a new value overwrites the old one, and `no` removes a line. */
export function stepFor(
  context: ConfigContext,
  path: readonly string[],
  change: LineChange,
): ConfigStep {
  const { before, after } = change
  const line = after ?? removalOf(context.kind, before!)
  const back = before ?? removalOf(context.kind, after!)
  return { path, line, undo: [{ path, line: back }] }
}

/** Entering a context that does not exist creates it. Its lines follow as steps of their own. */
export function createStep(path: readonly string[], opener: string): ConfigStep {
  return { path: [...path, opener], line: '', undo: [{ path, line: `no ${opener}` }] }
}

/** Entering a route-map entry with `deny` instead of `permit` changes its action and keeps its lines. */
function reopenStep(path: readonly string[], before: string, after: string): ConfigStep {
  return { path: [...path, after], line: '', undo: [{ path: [...path, before], line: '' }] }
}

export function removeStep(path: readonly string[], context: ConfigContext): ConfigStep {
  const inside = [...path, context.opener]
  const undo = ['', ...context.lines.values()].map((line) => ({ path: inside, line }))
  return { path, line: `no ${context.opener}`, undo }
}

/** Creates or changes a route-map entry or BFD profile. The steps stay together: FRR never runs half of it. */
export function contextSteps(
  path: readonly string[],
  running: ConfigContext | undefined,
  wanted: ConfigContext,
): ConfigStep[] {
  const steps = changedLines(running, wanted).map((change) =>
    stepFor(wanted, [...path, wanted.opener], change),
  )
  if (!running) return [createStep(path, wanted.opener), ...steps]
  if (running.opener === wanted.opener) return steps
  return [reopenStep(path, running.opener, wanted.opener), ...steps]
}
