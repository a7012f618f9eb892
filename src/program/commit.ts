// Names the commit that this Ferrule was built from.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { installedFile, isCheckout, version } from './installed-file.ts'

/** `npm run build` writes the commit into this file of the bundle. */
export const COMMIT_FILE = 'commit'

/** The commit of the sources. Undefined if they come from an archive instead of git. */
export function commit(): string | undefined {
  if (isCheckout) {
    const { status, stdout } = spawnSync('git', ['-C', installedFile(), 'rev-parse', 'HEAD'])
    return status === 0 ? stdout.toString().trim() : undefined
  }
  const file = join(import.meta.dirname, COMMIT_FILE)
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

/** `0.2.0 (commit 3bcbcae1b2c3)` */
export function versionAndCommit(): string {
  const id = commit()
  return id === undefined ? version() : `${version()} (commit ${id.slice(0, 12)})`
}
