// The answer of a fake FRR that rejects some lines. Like the real client, it reports a line in Ferrule's spelling.
import type { ApplyResult } from '../../../src/frr/apply/apply.ts'
import { type ConfigTree, parseTree } from '../../../src/frr/syntax/tree.ts'
import { withoutSecrets } from '../../../src/render/print.ts'

/** Undefined when no line of the text matches. */
export function rejectionOf(text: string, rejected: RegExp): ApplyResult | undefined {
  const found = linesIn(parseTree(text), []).find(({ line }) => rejected.test(line))
  if (!found) return undefined
  const line = withoutSecrets(found.line)
  return { kind: 'rejected', ...found, line, text: '% no', restored: true, daemon: 'bgpd' }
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
