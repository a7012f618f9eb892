// Pure. Remembers how FRR prints a line that it got in another form. canonical.ts knows the forms of today's versions.
// Without this memory the speaker would send a line again in every pass when a later version prints it otherwise.

import type { PlacedLine } from '../syntax/placed-lines.ts'
import {
  type ConfigContext,
  type ConfigTree,
  isEmptyTree,
  mergeTrees,
  subtractTree,
  treeOf,
} from '../syntax/tree.ts'

export interface PrintedForm {
  /** One line in its contexts. Empty for lines that FRR prints although nobody sent them. */
  readonly sent: ConfigTree
  /** What FRR printed for it. Empty for a line that FRR runs without printing it. */
  readonly printed: ConfigTree
}

/**
 * The configuration that FRR runs, in the words in which it was sent. A form counts only as long as FRR prints all
 * of it, so that a line that was removed is sent again.
 */
export function asSent(running: ConfigTree, forms: readonly PrintedForm[]): ConfigTree {
  let tree = running
  for (const { sent, printed } of forms) {
    if (!isEmptyTree(subtractTree(printed, tree))) continue
    tree = mergeTrees(subtractTree(tree, printed), sent)
  }
  return tree
}

/** Each line with its contexts, also the contexts that have no line. */
export function linesIn(context: ConfigContext, path: readonly string[] = []): PlacedLine[] {
  const inside = [...context.contexts.values()].flatMap((context) =>
    linesIn(context, [...path, context.opener]),
  )
  const own = [...context.lines.values()].map((line) => ({ path, line }))
  return path.length > 0 && own.length + inside.length === 0
    ? [{ path, line: '' }]
    : [...own, ...inside]
}

export const treeOfLine = (placed: PlacedLine): ConfigTree => treeOf([placed])

/**
 * Lines that carry routes. Every version of FRR prints them as they were sent, so a difference is never a matter of
 * spelling: another writer was there.
 */
export const hasKnownForm = ({ line }: PlacedLine): boolean =>
  line === '' || /^(network|set tag|match tag) /.test(line)

/** What FRR printed for a line: the lines that appeared with it, and the one that took its place. */
export function printedFor(sent: ConfigTree, before: ConfigTree, after: ConfigTree): ConfigTree {
  return mergeTrees(subtractTree(after, before), inSlotsOf(sent, after))
}

/** The part of `tree` that FRR would overwrite with `sent`. */
export function inSlotsOf(sent: ConfigContext, tree: ConfigContext): ConfigContext {
  const lines = [...tree.lines].filter(([slot]) => sent.lines.has(slot))
  const contexts = [...tree.contexts].flatMap(([key, context]): [string, ConfigContext][] => {
    const part = sent.contexts.get(key)
    const found = part && inSlotsOf(part, context)
    return found && !isEmptyTree(found) ? [[key, found]] : []
  })
  return { ...tree, lines: new Map(lines), contexts: new Map(contexts) }
}
