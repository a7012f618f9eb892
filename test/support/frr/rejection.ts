// The answer of a fake FRR that rejects some lines. Like the real client, it reports Ferrule's lines in FRR's spelling, and
// a line of raw text by its number.
import type { ApplyResult } from '../../../src/frr/apply/apply.ts'
import { commandsIn, splitConf } from '../../../src/frr/raw/split.ts'
import { type ConfigTree, parseTree } from '../../../src/frr/syntax/tree.ts'

/** Undefined when no line of the text matches. */
export function rejectionOf(text: string, rejected: RegExp): ApplyResult | undefined {
  const { own, raw } = splitConf(text)
  const inRaw = commandsIn(raw).map(({ at, line }) => ({ context: [], line, rawAt: at }))
  const found = [...linesIn(parseTree(own), []), ...inRaw].find(({ line }) => rejected.test(line))
  if (!found) return undefined
  return { kind: 'rejected', ...found, text: '% no', restored: true, daemon: 'bgpd' }
}

/** All lines, each with the openers around it. */
function linesIn(
  { lines, contexts }: ConfigTree,
  context: string[],
): { context: string[]; line: string }[] {
  const inner = [...contexts.values()].flatMap((child) => [
    { context, line: child.opener },
    ...linesIn(child, [...context, child.opener]),
  ])
  return [...[...lines.values()].map((line) => ({ context, line })), ...inner]
}
