// Turns off one row of src/l2/disputes/decide.ts for a run, to show that the judge notices a broken product.
// product.ts edits the file while it loads, so the product knows nothing of this.
import assert from 'node:assert/strict'

/** The conditions of these rows, as the source has them. */
const CONDITIONS = {
  silent: 'rival',
  uncheckedRival: '!isAnswering && better.length > 0',
  unprobed: '!isAnswering && probesLeft > 0',
  paced: 'now < until',
  misled: 'misled',
  hadItFirst: 'dispute.isNew || now < dispute.cameLaterUntil',
}

export type DecisionRow = keyof typeof CONDITIONS

let rowOff: DecisionRow | undefined

/** Undefined turns all rows on again. */
export function turnOffRow(row: DecisionRow | undefined): void {
  assert.ok(row === undefined || row in CONDITIONS, `the rows are: ${Object.keys(CONDITIONS)}`)
  rowOff = row
}

/** Only the edited file calls this. */
export const isRowOn = (row: DecisionRow): boolean => row !== rowOff

export function withSwitchableRows(source: string): string {
  let edited = `import { isRowOn } from '${import.meta.url}';${source}`
  for (const [row, condition] of Object.entries(CONDITIONS)) {
    const parts = edited.split(`if (${condition})`)
    assert.equal(
      parts.length,
      2,
      `decide.ts must have "if (${condition})" once, for the row ${row}`,
    )
    edited = parts.join(`if (isRowOn('${row}') && (${condition}))`)
  }
  return edited
}
