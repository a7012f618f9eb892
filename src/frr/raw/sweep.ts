// Removes from FRR what neither Ferrule's own lines nor the raw text ask for, and restores what a line of raw text had
// replaced. Goes on after a command that FRR rejects, because no other text could help.
import { isAccepted } from '../daemons/send.ts'
import { isSyntaxError } from '../daemons/vty.ts'
import { diffTrees } from '../diff/diff.ts'
import { DAEMONS } from '../syntax/grammar.ts'
import type { LoggingDaemon } from '../syntax/log-lines.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { type ConfigTree, mergeOwned, type Overlay, ownedBy, parseTree } from '../syntax/tree.ts'
import {
  type Fact,
  factOf,
  isInTree,
  type LineEffect,
  overlayOf,
  parseFact,
  undoOf,
} from './effects.ts'
import type { Shell } from './shell.ts'

export interface OwnPart {
  /** Ferrule's own lines, with the effects of raw text. */
  wanted(overlay: Overlay): ConfigTree
  /** See `ReadBack`. */
  asSent(running: ConfigTree): ConfigTree
}

export interface Swept {
  readonly isChanged: boolean
  /** Lines that FRR did not remove. */
  readonly left: readonly Fact[]
}

export async function sweep(
  shell: Shell,
  own: OwnPart,
  { stale, kept }: Record<'stale' | 'kept', readonly LineEffect[]>,
): Promise<Swept> {
  // zebra also prints some lines that mgmtd got.
  await shell.read()
  const undo = undoOf(stale, kept, shell.facts)
  let changes = 0
  const unasked: Fact[] = []
  const read = async (daemons?: LoggingDaemon[]): Promise<void> => {
    const { added, removed } = await shell.read(daemons)
    changes += added.length + removed.length
    // Some `no` commands leave a line of their own.
    unasked.push(...added.filter((fact) => !isInTree(fact) && !undo.removed.includes(fact)))
  }
  // These go first: FRR keeps a router as long as its VRF has a VNI.
  for (const fact of undo.added) {
    const placed = parseFact(fact)
    if (!shell.has(fact)) continue
    await send(shell, placed.daemon, removalOf(placed))
    // To remove a line of a context that has gone would create the context again.
    if (placed.line === '') await read([placed.daemon as LoggingDaemon])
  }
  const running = DAEMONS.map((daemon) => ownedBy(daemon, parseTree(shell.textOf(daemon) ?? '')))
  const { groups } = diffTrees(own.asSent(mergeOwned(running)), own.wanted(overlayOf(kept)))
  // A line that stays may need one that goes: `addpath-tx-bestpath-per-AS` needs `bgp deterministic-med`.
  const needed: Fact[] = []
  const unwanted = new Set(stale.flatMap(({ added }) => added))
  for (const { daemon, steps } of groups) {
    for (const step of steps) {
      const isRejected = !(await send(shell, daemon, step))
      const fact = step.undo.length === 1 ? factOf(daemon, step.undo[0]!) : ''
      if (isRejected && unwanted.has(fact)) needed.push(fact)
    }
  }
  for (const placed of undo.removed.map(parseFact)) await send(shell, placed.daemon, placed)
  await read()
  // The empty context of an interface or a VRF stays, and configures nothing.
  const left = [...undo.added, ...unasked, ...needed].filter(
    (fact) => !fact.endsWith('\n') && shell.has(fact) !== false,
  )
  return { isChanged: changes > 0, left }
}

function removalOf({ path, line }: PlacedLine): PlacedLine {
  if (line === '') return { path: path.slice(0, -1), line: `no ${path.at(-1)}` }
  return { path, line: line.startsWith('no ') ? line.slice(3) : `no ${line}` }
}

/**
 * Returns whether FRR accepted the line. FRR knows many `no` commands only without their value. `no neighbor NAME` alone
 * would remove the neighbor.
 */
async function send(shell: Shell, daemon: string, { path, line }: PlacedLine): Promise<boolean> {
  const words = line.split(' ')
  const shortest = words[0] !== 'no' ? words.length : words[1] === 'neighbor' ? 4 : 2
  do {
    const reply = await shell.runAt(daemon as LoggingDaemon, { path, line: words.join(' ') })
    if (!reply) return false
    if (!isSyntaxError(reply)) return isAccepted(reply, line)
    words.pop()
  } while (words.length >= shortest)
  return false
}
