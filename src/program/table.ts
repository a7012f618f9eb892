// Pure. Prints a table as kubectl does, in columns of text. The last column can have any length.

import { oneLine } from './print.ts'

/** Leaves out columns that are empty in every row. */
export function textTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const used = header.map((_, at) => rows.some((row) => (row[at] ?? '') !== ''))
  const lines = [header, ...rows].map((row) =>
    row.filter((_, at) => used[at] || at === 0).map(oneLine),
  )
  // There may be more rows than a call may have arguments, so this does not spread them into Math.max.
  const widths = lines[0]!.map((_, at) =>
    lines.reduce((widest, line) => Math.max(widest, line[at]?.length ?? 0), 0),
  )
  return lines
    .map((line) =>
      line
        .map((cell, at) => cell.padEnd(widths[at]!))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}
