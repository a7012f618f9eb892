// Collects the files that each image is built from, and computes a fingerprint of them, which tells whether an
// image is stale. A build gets copies in a folder of its own, because another process may be writing dist/.
import { createHash } from 'node:crypto'
import { cp, glob, mkdir, readFile, rm } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { execa } from 'execa'
import { type Architecture, HOST } from './architecture.ts'
import { copyWithoutSymbols, findMachineCode, nodePackage } from './machine-code.ts'

const ROOT = join(import.meta.dirname, '../..')

export type ImageName = 'ferrule' | 'ferrule-frr'

interface Recipe {
  /** Patterns of the files that determine the image's content. */
  readonly sources: readonly string[]
  /** Files and folders that the build gets unchanged. */
  readonly copies: readonly string[]
  /** True when the build also needs Node and the output of `npm run build`. */
  readonly needsBundle: boolean
}

/** They choose the version of FRR, also for the vtysh in Ferrule's own image. */
const FRR_VERSION_FILES = ['images/frr/Dockerfile', 'images/frr/newest']

export const RECIPES: Readonly<Record<ImageName, Recipe>> = {
  'ferrule-frr': {
    sources: ['images/debian/**', 'images/frr/**'],
    copies: ['images/debian', 'images/frr', '.dockerignore'],
    needsBundle: false,
  },
  ferrule: {
    sources: [
      ...['images/debian/**', 'images/ferrule/**', 'src/**', 'bin/**', 'templates/**'],
      ...['manifests/**', 'package.json', 'package-lock.json', 'LICENSE', '.dockerignore'],
      ...['tools/images/build.ts', ...FRR_VERSION_FILES],
    ],
    copies: [
      ...['images/debian', 'images/ferrule', 'bin', 'templates', 'manifests', 'package.json'],
      ...['LICENSE', '.dockerignore', ...FRR_VERSION_FILES],
    ],
    needsBundle: true,
  },
}

export const dockerfile = (name: ImageName): string =>
  name === 'ferrule' ? 'images/ferrule/Dockerfile' : 'images/frr/Dockerfile'

/** A hash of the CPU architecture and of all source files. Tests do not count, because they never ship. */
export async function fingerprint(
  name: ImageName,
  architecture: Architecture = HOST,
  root = ROOT,
): Promise<string> {
  const hash = createHash('sha256').update(architecture)
  for (const path of await filesOf(RECIPES[name].sources, root)) {
    const content = createHash('sha256').update(await readFile(join(root, path)))
    hash.update(`\n${path} ${content.digest('hex')}`)
  }
  return hash.digest('hex').slice(0, 32)
}

async function filesOf(patterns: readonly string[], root: string): Promise<string[]> {
  const files: string[] = []
  for await (const entry of glob([...patterns], { cwd: root, withFileTypes: true })) {
    if (!entry.isFile() || entry.name.endsWith('.test.ts')) continue
    files.push(relative(root, join(entry.parentPath, entry.name)))
  }
  return files.sort()
}

export async function stageContext(
  name: ImageName,
  architecture: Architecture,
  dir: string,
): Promise<void> {
  for (const path of RECIPES[name].copies) {
    await mkdir(dirname(join(dir, path)), { recursive: true })
    await cp(join(ROOT, path), join(dir, path), { recursive: true })
  }
  if (!RECIPES[name].needsBundle) return
  const packages = await findMachineCode(architecture, join(dir, 'download'))
  const node = join(nodePackage(architecture), 'bin/node')
  await mkdir(join(dir, 'node_modules', dirname(node)), { recursive: true })
  await copyWithoutSymbols(join(packages, node), join(dir, 'node_modules', node))
  // A process of its own, because esbuild is installed in a checkout only.
  const build = join(ROOT, 'tools/images/build.ts')
  const koffi = join(packages, '@koromix')
  await execa(process.execPath, [build, join(dir, 'dist'), koffi], { cwd: ROOT })
  await rm(join(dir, 'download'), { recursive: true, force: true })
}
