// Pure. Reads the lines of a configuration that FRR printed or Ferrule rendered, each with its contexts. In both, the
// indentation shows the context. In users' text it does not, so this file never reads that.

/** A line and the openers of the contexts around it. An empty line stands for the innermost context itself. */
export interface PlacedLine {
  readonly path: readonly string[]
  readonly line: string
}

const NOISE = /^(?:$|[!#]|end$|Building configuration\.\.\.$|Current configuration:$)/
const EXIT = /^exit(-\S+)?$/

/** `at` is the number of the line, from 0. */
export function readLines(text: string): (PlacedLine & { readonly at: number })[] {
  const lines: ReturnType<typeof readLines> = []
  const contexts: { readonly path: readonly string[]; readonly indent: number }[] = [
    { path: [], indent: -1 },
  ]
  /** Of the line before, as long as the next line may make it an opener. */
  let lastIndent = Number.POSITIVE_INFINITY
  for (const [at, written] of text.split('\n').entries()) {
    const line = written.trim()
    if (NOISE.test(line)) continue
    const indent = written.indexOf(line)
    const isExit = line.startsWith('exit') && EXIT.test(line)
    if (indent > lastIndent || (isExit && indent === lastIndent)) {
      const opener = lines.pop()!
      const path = [...opener.path, opener.line]
      lines.push({ path, line: '', at: opener.at })
      contexts.push({ path, indent: lastIndent })
    }
    while (contexts.at(-1)!.indent >= indent) contexts.pop()
    if (!isExit) lines.push({ path: contexts.at(-1)!.path, line, at })
    lastIndent = isExit ? Number.POSITIVE_INFINITY : indent
  }
  return lines
}

/** A text that FRR and `readLines` read alike. */
export const printLines = (lines: readonly PlacedLine[]): string =>
  lines
    .flatMap(({ path, line }) => [
      ...[...path, line].map(indented),
      ...path.map((_, depth) => indented('exit', depth)).reverse(),
    ])
    .join('')

const indented = (line: string, depth: number): string => line && `${' '.repeat(depth)}${line}\n`
