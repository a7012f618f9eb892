// Finds the npm packages inside a bundle: those with at least one byte in esbuild's output. `npm run build`
// writes them beside the bundle, and the list of an image's parts (sbom.ts) includes them.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Metafile } from 'esbuild'

export interface BundledPackage {
  readonly name: string
  readonly version: string
  /** From its package.json; mostly an SPDX expression. */
  readonly license?: string
}

/** Matches the folder of a file's package: `node_modules/a/node_modules/@b/c` for `…/@b/c/x.js`. */
const PACKAGE = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/

/** The packages' folders, relative to the repository. */
export function bundledFolders({ outputs }: Pick<Metafile, 'outputs'>): string[] {
  const inputs = Object.values(outputs).flatMap(({ inputs }) =>
    Object.entries(inputs).flatMap(([path, { bytesInOutput }]) =>
      bytesInOutput > 0 ? [path] : [],
    ),
  )
  const folders = inputs.flatMap((path) => PACKAGE.exec(path)?.[0] ?? [])
  return [...new Set(folders)].sort()
}

export async function describePackages(
  root: string,
  folders: readonly string[],
): Promise<BundledPackage[]> {
  return await Promise.all(folders.map((folder) => describePackage(join(root, folder))))
}

export async function describePackage(folder: string): Promise<BundledPackage> {
  const text = await readFile(join(folder, 'package.json'), 'utf8')
  const { name, version, license } = JSON.parse(text) as BundledPackage
  return { name, version, ...(typeof license === 'string' ? { license } : {}) }
}
