// Pure. Reads the differences that CHANGELOG.md declares. An entry declares one with a comment that repeats the line
// of the test: `<!-- differs: LINE -->`.

export interface Declaration {
  /** The version that brought the difference. It counts against earlier releases only. */
  readonly version: string
  readonly heading: string
  readonly difference: string
}

export function declarationsIn(changelog: string): Declaration[] {
  let [version, heading] = ['', '']
  return changelog.split('\n').flatMap((line) => {
    if (line.startsWith('## ')) [version, heading] = [line.split(' ')[1]!, '']
    if (line.startsWith('### ')) heading = line.slice('### '.length)
    const difference = /<!-- differs: (.*) -->/.exec(line)?.[1]
    return difference === undefined ? [] : [{ version, heading, difference }]
  })
}

/** The differences from `release` that the changelog may declare, and does. */
export function excusedFor(
  release: string,
  { declarations, released }: { declarations: readonly Declaration[]; released: readonly string[] },
): string[] {
  const mayDeclare = ({ version, heading, difference }: Declaration): boolean =>
    heading === 'Corrected results' ||
    // Nobody can take back a break that is released. A new version may add none.
    (heading === 'Breaking' && released.includes(version)) ||
    // No manifest shows whether Ferrule runs without a permission. The entry has to say so.
    (heading === 'Optional permissions' && difference.startsWith('permissions: '))
  return declarations
    .filter(({ version }) => version.localeCompare(release, 'en', { numeric: true }) > 0)
    .filter(mayDeclare)
    .map(({ difference }) => difference)
}
