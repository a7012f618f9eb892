// Pure. Go's duration syntax (`90s`, `1m30s`, `1.5h`), which the API uses for all times. Written here, because no
// package has exactly Go's grammar with signs and fractions.

const UNIT_NS = new Map<string, number>([
  ['ns', 1],
  ['us', 1e3],
  ['µs', 1e3],
  ['μs', 1e3],
  ['ms', 1e6],
  ['s', 1e9],
  ['m', 60e9],
  ['h', 3600e9],
])

/** Accepts the same texts as Go's parser. Go, CEL and JavaScript all understand this regular expression. */
export const DURATION = '^[+-]?(0|(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$'
const WHOLE = new RegExp(DURATION)
// `µ` is escaped here: with one literal character beyond Latin-1, Node stores the whole bundle with two bytes a
// character.
const NUMBERS = /(\d+(?:\.\d*)?|\.\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)/gy

/** No real duration is longer. `WHOLE` takes quadratic time, and any Pod may send text to the webhook. */
export const DURATION_CHARACTERS_MAX = 64

/** In seconds; undefined when the text is no duration. `0` is a duration, but `90` without a unit is not. */
export function parseDuration(text: string): number | undefined {
  if (text.length > DURATION_CHARACTERS_MAX || !WHOLE.test(text)) return undefined
  const sign = text.startsWith('-') ? -1 : 1
  let ns = 0
  for (const [, count, unit] of text.replace(/^[+-]/, '').matchAll(NUMBERS)) {
    ns += Number(count) * UNIT_NS.get(unit!)!
  }
  // Avoids -0, which prints like 0 but does not equal it in tests.
  return ns > 9.2e18 ? undefined : ns === 0 ? 0 : (sign * ns) / 1e9
}

/** Go's canonical text: 90 → `1m30s`, 0.3 → `300ms`, 0 → `0s`. */
export function printDuration(seconds: number): string {
  const sign = seconds < 0 ? '-' : ''
  const ns = Math.round(Math.abs(seconds) * 1e9)
  if (ns === 0) return '0s'
  if (ns < 1e9) {
    const [unit, size] = ns < 1e3 ? ['ns', 1] : ns < 1e6 ? ['µs', 1e3] : ['ms', 1e6]
    return `${sign}${ns / Number(size)}${unit}`
  }
  const hours = Math.floor(ns / 3600e9)
  const minutes = Math.floor((ns % 3600e9) / 60e9)
  const rest = (ns % 60e9) / 1e9
  return `${sign}${hours > 0 ? `${hours}h` : ''}${hours + minutes > 0 ? `${minutes}m` : ''}${rest}s`
}
