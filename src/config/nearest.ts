// Pure. Finds the known word that a user probably meant by a misspelt one: a field, a flag or a command.

/** Undefined when no known word is close enough. */
export function nearest(written: string, known: readonly string[]): string | undefined {
  const sameLetters = known.find((word) => word.toLowerCase() === written.toLowerCase())
  if (sameLetters !== undefined) return sameLetters
  const ranked = known
    // Each letter more or less is an edit. Without this check, a very long word would take very long.
    .filter((word) => Math.abs(written.length - word.length) <= editsMax(word))
    .map((word) => ({ word, steps: edits(written, word) }))
    .sort((a, b) => a.steps - b.steps)
  const best = ranked[0]
  if (!best || best.steps >= best.word.length) return undefined
  return best.steps <= editsMax(best.word) ? best.word : undefined
}

/** The end of a sentence about an unknown name. Empty when no known name is close enough. */
export function didYouMean(written: string, known: readonly string[]): string {
  const guess = nearest(written, known)
  return guess === undefined ? '' : `; did you mean "${guess}"?`
}

/** Puts a semicolon between the clauses, except after a question. Keeps their letters, because one may begin with a field. */
export const joinClauses = (clauses: readonly string[]): string =>
  clauses.reduce((text, clause) => `${text}${text.endsWith('?') ? '' : ';'} ${clause}`)

/** At least two, because two swapped letters count as two edits. */
const editsMax = (word: string): number => Math.max(2, Math.floor(word.length / 3))

/** The Levenshtein distance: letters to insert, remove or replace. */
function edits(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, column) => column)
  for (let row = 1; row <= from.length; row++) {
    const current = [row]
    for (let column = 1; column <= to.length; column++) {
      const replaced = previous[column - 1]! + (from[row - 1] === to[column - 1] ? 0 : 1)
      current.push(Math.min(replaced, previous[column]! + 1, current[column - 1]! + 1))
    }
    previous = current
  }
  return previous[to.length]!
}
