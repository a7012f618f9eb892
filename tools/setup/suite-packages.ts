// Downloads packages of any Debian suite, for programs that tests unpack into the cache. apt resolves and verifies them with a
// state of its own. They are never installed: the machine's packages stay as they are, and no maintainer script runs.
import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { DEBIAN, debianMirror } from './debian-archive.ts'
import { anyExists, apt, KEYRING } from './packages.ts'

/** Why this machine cannot download such packages; undefined when it can. */
export async function whyNoSuites(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'downloading it needs root'
  if (!(await anyExists(['/usr/bin/apt-get']))) return 'there is no apt-get on this machine'
  if (!(await anyExists([KEYRING]))) return `${KEYRING} is missing (package debian-archive-keyring)`
  return undefined
}

export interface SuitePackages {
  readonly suite: string
  readonly names: readonly string[]
}

/** Downloads the packages and all that they need into the folder `work`. Returns their paths, sorted. */
export async function downloadPackages(
  work: string,
  { suite, names }: SuitePackages,
): Promise<string[]> {
  const options = await privateApt(work, suite)
  await apt([...options, 'update'])
  await apt([...options, 'install', '--download-only', '-y', ...names])
  const dir = join(work, 'cache/archives')
  const files = (await readdir(dir)).filter((name) => name.endsWith('.deb'))
  return files.sort().map((name) => join(dir, name))
}

/**
 * Unpacks the packages without their dependencies, so their programs run with the C library of this machine. All or
 * nothing: `dir` appears only after `finish` has completed or checked the unpacked files.
 */
export async function unpackPackages(
  dir: string,
  packages: SuitePackages,
  finish: (fresh: string) => Promise<void>,
): Promise<void> {
  await mkdir(dirname(dir), { recursive: true })
  const work = await mkdtemp(`${dir}.new-`)
  await using _ = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const fresh = join(work, 'root')
  for (const deb of await downloadPackages(work, packages)) {
    const [name = ''] = basename(deb).split('_')
    if (packages.names.includes(name)) await execa('dpkg-deb', ['-x', deb, fresh])
  }
  await finish(fresh)
  // Another setup may have finished first.
  if (!(await anyExists([dir]))) await rename(fresh, dir)
}

/** Options for an apt that takes no package for installed, so that it downloads every dependency. */
async function privateApt(work: string, suite: string): Promise<string[]> {
  for (const dir of ['state/lists/partial', 'cache/archives/partial']) {
    await mkdir(join(work, dir), { recursive: true })
  }
  await writeFile(join(work, 'status'), '')
  const { main } = (await debianMirror()) ?? DEBIAN
  const line = `deb [signed-by=${KEYRING}] ${main} ${suite} main\n`
  await writeFile(join(work, 'sources.list'), line)
  const settings = {
    'Dir::State': join(work, 'state'),
    'Dir::State::status': join(work, 'status'),
    'Dir::Cache': join(work, 'cache'),
    'Dir::Etc::sourcelist': join(work, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::Etc::preferences': '/dev/null',
    'Dir::Etc::preferencesparts': '/dev/null',
    // apt's own download user may have no access to the cache directory.
    'APT::Sandbox::User': 'root',
    'APT::Install-Recommends': 'false',
    // By default apt only warns when a signature does not match.
    'APT::Update::Error-Mode': 'any',
    'Acquire::Languages': 'none',
    'Acquire::IndexTargets::deb::DEP-11::DefaultEnabled': 'false',
  }
  return Object.entries(settings).flatMap(([key, value]) => ['-o', `${key}=${value}`])
}
