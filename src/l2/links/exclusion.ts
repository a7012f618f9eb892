// Pure. The patterns of excludel2.yaml, which hide interfaces from layer 2. Users write them for Go's regular
// expressions (RE2). This file translates the syntax that differs, and rejects patterns that JavaScript would
// read in another sense.

export type Exclusion = (interfaceName: string) => boolean

/**
 * One matching pattern excludes an interface, and a pattern may match anywhere in its name. Throws for a bad
 * pattern.
 */
export function parseExclusion(patterns: readonly string[]): Exclusion {
  const expressions = patterns.map(parsePattern)
  return (name) => expressions.some((expression) => expression.test(name))
}

function parsePattern(pattern: string, place: number): RegExp {
  const [, flags = '', rest = ''] = /^(?:\(\?([ims]+)\))?([\s\S]*)$/.exec(pattern) ?? []
  try {
    const source = translateFromGo(rest)
    // Without `u` JavaScript would read an unknown escape as a plain letter. With `u` it throws.
    return new RegExp(source, [...new Set(`${flags}u`)].join(''))
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    throw new Error(
      `announcedInterfacesToExclude[${place}]: "${pattern}" is not a pattern that Ferrule can use: ${why}`,
      { cause: error },
    )
  }
}

/** Go may escape any punctuation, writes \A and \z for both ends, and (?P<name> for a named group. */
function translateFromGo(pattern: string): string {
  return pattern.replace(/\\([\s\S])|\(\?P</g, (whole, escaped: string | undefined) => {
    if (escaped === undefined) return '(?<'
    if (escaped === 'A') return '^'
    if (escaped === 'z') return '$'
    if (/[A-Za-z0-9^$\\.*+?()[\]{}|/]/.test(escaped)) return whole
    // A plain minus sign inside brackets would mean a range.
    if (escaped === '-') return '\\x2d'
    return escaped
  })
}
