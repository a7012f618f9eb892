// Finds the tier of each test file, and how to run it, from the file's folder, its imports and its first line. There
// is no list to maintain.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { find, type Import, importsOf, ROOT, read } from '../support/repository/source.ts'
import { DRILLS } from './drills.ts'

/** Each of these tiers has a folder below test/. The slowest comes first. */
const FOLDERS = [
  'nodes',
  'containerlab',
  'images',
  'guest',
  'cluster',
  'net',
  'kube',
  'page',
  'sim',
] as const

/**
 * `pure` tests only compute and read files. `local` tests also open sockets, or start processes or threads, and
 * need no further programs.
 */
export const TIERS = ['pure', 'local', ...FOLDERS] as const
export type Tier = (typeof TIERS)[number]

export interface TestFile {
  readonly path: string
  readonly tier: Tier
  /** Its first line starts with `// Drill: PART.` It runs in that part of `make drills`, not in `make test`. */
  readonly drill: string | undefined
  /**
   * Its first line says `Alone.`, because it measures time or memory, or it is a drill with kubelets, whose probes
   * fail on a busy machine. Nothing runs beside it.
   */
  readonly isAlone: boolean
  /** Its first line says `Long.`, because it takes minutes. It starts first. */
  readonly isLong: boolean
  /** It calls `frrVersions`. The drills run it with the other versions. */
  readonly hasFrrVersions: boolean
  /** It calls `apiServerVersion`. The drills run it with the oldest and the newest API server. */
  readonly hasKubeVersions: boolean
  /** It uses fast-check or `runCount`. The part `random` runs it with all its runs. */
  readonly hasProperties: boolean
  /** It needs programs of Kubernetes, which a first run has to install. */
  readonly needsKube: boolean
  /** It runs Ferrule for arm64, which the runner has to build. */
  readonly needsArm64: boolean
}

const KUBE_PROGRAMS = 'test/kube/support/programs.ts'
export const ARM64_BUILD = 'test/guest/support/arm64.ts'
const NODES = 'test/nodes/support/kubernetes.ts'

export const testFiles = (): TestFile[] => find('{src,tools,test}/**/*.test.ts').map(testFile)

export function testFile(path: string): TestFile {
  const [, drill, mark] = /^\/\/(?: Drill: ([\w-]+)\.)?(?: (Alone|Long)\.)?/.exec(read(path)) ?? []
  if (drill !== undefined && !DRILLS.has(drill))
    throw new Error(`${path}: there is no drill ${drill}`)
  const loads = (file: string) => loadedBy(path).some(({ from }) => from === file)
  const isAlone = mark === 'Alone' || (drill !== undefined && loads(NODES))
  const names = valueImportsOf(path).flatMap((one) => one.names)
  const tier = tierOf(path, isAlone)
  return {
    path,
    tier,
    isAlone,
    isLong: mark === 'Long',
    drill,
    needsKube: loads(KUBE_PROGRAMS),
    needsArm64: loads(ARM64_BUILD),
    hasProperties:
      names.includes('runCount') || valueImportsOf(path).some(({ from }) => from === 'fast-check'),
    hasFrrVersions: names.includes('frrVersions'),
    hasKubeVersions: names.includes('apiServerVersion'),
  }
}

function tierOf(path: string, isAlone: boolean): Tier {
  const folder = FOLDERS.find((name) => path.startsWith(`test/${name}/`))
  // Simulations only compute, but for a minute. A guest is a process, whatever runs in it.
  if (folder === 'sim' || folder === 'guest') return folder
  if (!isAlone && !loadedBy(path).some(reachesOut)) return 'pure'
  return folder ?? 'local'
}

/** Modules that open sockets, start processes or threads, or call the kernel. */
const OUTSIDE =
  /^(?:node:(?:child_process|dgram|http|http2|https|net|tls|worker_threads)|@kubernetes\/client-node|esbuild|execa|koffi)$/
const reachesOut = ({ from, names }: Import): boolean =>
  OUTSIDE.test(from) && !(names.length > 0 && names.every((name) => name.startsWith('isIP')))

/** All imports that a file loads at run time, directly or through others. */
function loadedBy(path: string): Import[] {
  const files = new Set([path])
  const loaded: Import[] = []
  // The loop also visits files that it adds to the set.
  for (const file of files) {
    for (const one of valueImportsOf(file)) {
      loaded.push(one)
      // The tests of `importsOf` contain names of files that do not exist.
      if (one.from.endsWith('.ts') && existsSync(join(ROOT, one.from))) files.add(one.from)
    }
  }
  return loaded
}

const known = new Map<string, readonly Import[]>()

function valueImportsOf(file: string): readonly Import[] {
  const imports = known.get(file) ?? importsOf(file).filter(({ typeOnly }) => !typeOnly)
  known.set(file, imports)
  return imports
}
