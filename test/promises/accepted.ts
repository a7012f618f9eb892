// Pure. Decides which entries of accepted.yaml may excuse a difference from a release.

export interface AcceptedDifference {
  /** The version that brought the difference. It counts against earlier releases only. */
  readonly version: string
  readonly kind: 'corrected' | 'optionalPermissions'
  readonly lines: readonly string[]
}

/** The differences from `release` that the entries may excuse, and do. */
export function excusedFor(release: string, accepted: readonly AcceptedDifference[]): string[] {
  const mayExcuse = ({ kind }: AcceptedDifference, line: string): boolean =>
    kind === 'corrected' ||
    // No manifest shows whether Ferrule runs without a permission. The entry has to say so.
    (kind === 'optionalPermissions' && line.startsWith('permissions: '))
  return accepted
    .filter(({ version }) => version.localeCompare(release, 'en', { numeric: true }) > 0)
    .flatMap((entry) => entry.lines.filter((line) => mayExcuse(entry, line)))
}
