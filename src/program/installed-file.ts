// Finds the files that ship with Ferrule, such as templates and manifests, and reads its version. The files are
// beside `src/` in a checkout, and beside `dist/` in a package.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Not in a bundle. */
export const isCheckout = import.meta.url.endsWith('.ts')
const ROOT = join(import.meta.dirname, isCheckout ? '../..' : '..')

export const installedFile = (...path: string[]): string => join(ROOT, ...path)

export function version(): string {
  const text = readFileSync(installedFile('package.json'), 'utf8')
  return (JSON.parse(text) as { version: string }).version
}
