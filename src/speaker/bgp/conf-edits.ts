// Pure. Changes single lines of a rendered frr.conf, where no other version of an object can help. Separate from
// rejections.ts, because this is about text and not about objects.
import { declaredNeighbors, linesOfNeighbor, neighborOf } from '../../frr/diff/neighbor.ts'
import { printLines, readLines } from '../../frr/syntax/placed-lines.ts'
import { removalOf, slotOf } from '../../frr/syntax/slot.ts'
import { type ConfigContext, type ConfigTree, renderTree } from '../../frr/syntax/tree.ts'

/** A line with the openers of the contexts around it, as FRR reports it. */
export interface ReportedLine {
  readonly context: readonly string[]
  readonly line: string
}

/** The text without this line. The templates indent each context by one blank. */
export function withoutLine(text: string, { context, line }: ReportedLine): string {
  const path: string[] = []
  const isRejected = (written: string): boolean => {
    const depth = written.length - written.trimStart().length
    path.length = depth
    path[depth] = written.trim()
    const isHere = path.slice(0, depth).join('\n') === context.join('\n')
    return isHere && path[depth] === line
  }
  return text
    .split('\n')
    .filter((written) => !isRejected(written))
    .join('\n')
}

/**
 * An edit that leaves a setting of a neighbor as FRR runs it. Undefined when FRR does not have the neighbor, or runs the
 * rejected line itself.
 */
export function withRunningSetting(
  running: ConfigTree,
  rejected: ReportedLine,
): ((text: string) => string) | undefined {
  const router = placeOf(running, rejected.context)
  const name = neighborOf(rejected.line)
  if (router?.kind !== 'router' || name === undefined) return undefined
  if (!declaredNeighbors(router).has(name)) return undefined
  const before = router.lines.get(slotOf('router', rejected.line.split(' ')))
  if (before === rejected.line) return undefined
  const kept = before === undefined ? '' : printLines([{ path: rejected.context, line: before }])
  return (text) => {
    const rest = withoutLine(text, rejected)
    // The neighbor may have left this node since.
    return rest === text ? text : rest + kept
  }
}

/**
 * The text that keeps what FRR refuses to remove; undefined when FRR does not run it. `rejected` is the command that removes
 * it. A neighbor keeps all lines of its address family, because an active family without its route-map announces every route.
 */
export function textOfKept(running: ConfigTree, rejected: ReportedLine): string | undefined {
  const place = placeOf(running, rejected.context)
  if (!place) return undefined
  const { context, line } = rejected
  // FRR may also refuse to enter a context in which something else is removed. A route-map goes with all its entries.
  const named = line.replace(/^no /, '')
  const isNamed = ({ kind, opener }: ConfigContext): boolean =>
    opener === named || (kind === 'route-map' && opener.startsWith(`${named} `))
  const opened = [...place.contexts].filter(([, context]) => isNamed(context))
  if (opened.length > 0) {
    const text = renderTree({ ...place, lines: new Map(), contexts: new Map(opened) })
    return printLines(
      readLines(text).map(({ path, line }) => ({ path: [...context, ...path], line })),
    )
  }
  const name = line.startsWith('no neighbor ') ? neighborOf(line.slice(3)) : undefined
  if (name !== undefined && line === `no neighbor ${name}`) {
    const lines = linesOfNeighbor(place, name)
    return lines.length > 0 ? printLines(lines) : undefined
  }
  const isKept = ([slot, written]: readonly [string, string]): boolean =>
    place.kind === 'family' && name !== undefined
      ? neighborOf(slot) === name
      : removalOf(place.kind, written) === line
  const kept = [...place.lines].filter(isKept).map(([, line]) => ({ path: context, line }))
  return kept.length > 0 ? printLines(kept) : undefined
}

function placeOf(tree: ConfigTree, context: readonly string[]): ConfigContext | undefined {
  let place: ConfigContext | undefined = tree
  for (const opener of context) {
    place = [...(place?.contexts.values() ?? [])].find((context) => context.opener === opener)
  }
  return place
}
