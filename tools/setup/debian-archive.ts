// Finds the archive for Debian's packages: the mirror of this machine, if it runs Debian. The images, their base and
// the unpacked programs of the tests come from there.
import { anyExists, apt } from './packages.ts'

export interface DebianArchives {
  readonly main: string
  /** Security updates; absent when this machine does not use them. */
  readonly security?: string
}

/** For machines without a mirror. */
export const DEBIAN: Required<DebianArchives> = {
  main: 'http://deb.debian.org/debian',
  security: 'http://deb.debian.org/debian-security',
}

/** Undefined on other distributions, also on those with apt, such as Ubuntu. */
export async function debianMirror(): Promise<DebianArchives | undefined> {
  if (!(await anyExists(['/usr/bin/apt-get']))) return undefined
  const targets = await aptTargets()
  if (targets !== '' || process.getuid?.() !== 0) return archivesIn(targets)
  // apt reads origin and label from the package lists, which a fresh machine does not have.
  await apt(['update'])
  return archivesIn(await aptTargets())
}

const aptTargets = (): Promise<string> =>
  apt(['indextargets', '--format', '$(REPO_URI) $(ORIGIN) $(LABEL) $(CODENAME)'])

export function archivesIn(targets: string): DebianArchives | undefined {
  const main = /^(\S+) Debian Debian [a-z]+$/m.exec(targets)?.[1]
  const security = /^(\S+) Debian Debian-Security [a-z]+-security$/m.exec(targets)?.[1]
  return main === undefined ? undefined : { main, ...(security === undefined ? {} : { security }) }
}
