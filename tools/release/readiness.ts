// Pure. Decides whether a checkout is a release. Its images get the version as their tag, and users trust that tag.

export interface CheckoutFacts {
  /** Of package.json. */
  readonly version: string
  /** The git tags of the commit. */
  readonly tags: readonly string[]
  /** The output of `git status --porcelain`. */
  readonly changes: string
  readonly changelog: string
}

/** Returns all reasons against a release. */
export function whyNoRelease({ version, tags, changes, changelog }: CheckoutFacts): string[] {
  const [heading = ''] = /^## .*/m.exec(changelog) ?? []
  const isDated = /^## (\S+) \(\d{4}-\d\d-\d\d\)$/.exec(heading)?.[1] === version
  return [
    !tags.includes(`v${version}`) && `the commit lacks the tag v${version}`,
    changes !== '' && 'the checkout has changes that are not committed',
    !isDated && `the first section of CHANGELOG.md is not "## ${version} (YYYY-MM-DD)"`,
  ].filter((reason) => reason !== false)
}
