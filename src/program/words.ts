// Pure. Parts of sentences that commands, pages and statuses share.

/** `a, b and 3 more` */
export const someNames = (names: readonly (string | number)[], max = 5): string =>
  names.slice(0, max).join(', ') + (names.length > max ? ` and ${names.length - max} more` : '')

export const printCause = ({
  text,
  remedy,
}: {
  readonly text: string
  readonly remedy: string
}): string => `${text}. To fix: ${remedy}`

/** Such as `1,200 Services`. Not with `toLocaleString`: it loads megabytes of Unicode tables. */
export function countedNoun(number: number, singular: string, many = `${singular}s`): string {
  return `${withCommas(String(number))} ${number === 1 ? singular : many}`
}

const withCommas = (digits: string): string =>
  digits.length > 3 ? `${withCommas(digits.slice(0, -3))},${digits.slice(-3)}` : digits

/** A time as Kubernetes writes it: RFC 3339 in whole seconds. */
export const printTime = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`

/** Prints an age like kubectl: the two largest units. */
export function printAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000))
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const
  const first = parts.findIndex(([count]) => count > 0)
  const shown = first < 0 ? parts.slice(-1) : parts.slice(first, first + 2)
  return shown.map(([count, unit]) => `${count}${unit}`).join('')
}
