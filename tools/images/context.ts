// Collects the files that each image is built from, and computes a fingerprint of them, which tells whether an
// image is stale. A build gets copies in a folder of its own, so it does not see later edits.
import { createHash } from 'node:crypto'
import { cp, glob, readFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { execa } from 'execa'
import { installedFile } from '../../src/program/installed-file.ts'
import type { Architecture } from './architecture.ts'

export type ImageName = 'ferrule' | 'ferrule-frr'

/** Patterns of the files that determine the content of each image. */
const SOURCES: Readonly<Record<ImageName, readonly string[]>> = {
  'ferrule-frr': ['images/{debian,frr}/**'],
  ferrule: [
    '{images,src,bin,templates,manifests}/**',
    '{package.json,package-lock.json,LICENSE}',
    'tools/images/{build,bundled-packages,licenses,machine-code,program}.ts',
  ],
}

export const dockerfile = (name: ImageName): string =>
  name === 'ferrule' ? 'images/ferrule/Dockerfile' : 'images/frr/Dockerfile'

/** A hash of the CPU architecture and of all source files. Tests do not count, because they never ship. */
export async function fingerprint(name: ImageName, architecture: Architecture): Promise<string> {
  const hash = createHash('sha256').update(architecture)
  for (const path of await filesOf(SOURCES[name])) {
    const content = createHash('sha256').update(await readFile(installedFile(path)))
    hash.update(`\n${path} ${content.digest('hex')}`)
  }
  return hash.digest('hex').slice(0, 32)
}

async function filesOf(patterns: readonly string[]): Promise<string[]> {
  const files: string[] = []
  for await (const entry of glob([...patterns], { cwd: installedFile(), withFileTypes: true })) {
    if (!entry.isFile() || entry.name.endsWith('.test.ts')) continue
    files.push(relative(installedFile(), join(entry.parentPath, entry.name)))
  }
  return files.sort()
}

/** The context of a build with the argument PREBUILT. */
export async function stageContext(
  name: ImageName,
  architecture: Architecture,
  dir: string,
): Promise<void> {
  for (const path of ['images', 'package.json', 'package-lock.json']) {
    await cp(installedFile(path), join(dir, path), { recursive: true })
  }
  if (name !== 'ferrule') return
  // A process of its own, because esbuild is installed in a checkout only.
  const program = installedFile('tools/images/program.ts')
  await execa(process.execPath, [program, join(dir, 'program'), architecture])
}
