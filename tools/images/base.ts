// Finds the base on which the images are built, a minimal Debian stable: from a registry, or made here from
// Debian's packages when no registry is reachable. An image contains only the packages that its Dockerfile
// names, not the base.
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe } from '../../src/net/describe.ts'
import { DEBIAN, debianMirror } from '../setup/debian-archive.ts'
import { anyExists, KEYRING } from '../setup/packages.ts'
import type { Docker } from './docker.ts'

const SUITE = 'trixie'
const PUBLIC = `debian:${SUITE}-slim`
const OWN = `ferrule-base:${SUITE}`

export interface BaseOptions {
  readonly say: (line: string) => void
  /** Does not reuse an earlier base, to get today's packages of Debian. */
  readonly fresh: boolean
}

export async function findBase(docker: Docker, { say, fresh }: BaseOptions): Promise<string> {
  const whyNotPublic = await pull(docker, fresh)
  if (whyNotPublic === undefined) return PUBLIC
  if (!fresh && (await hasImage(docker, OWN))) return OWN
  const whyNotOwn = await whyNoBase()
  if (whyNotOwn !== undefined) throw new Error(`${whyNotOwn}, and ${whyNotPublic}`)
  say(`${PUBLIC} cannot be pulled: making ${OWN} of Debian's packages, which takes minutes`)
  await makeBase(docker, say)
  return OWN
}

export async function hasImage(docker: Docker, image: string): Promise<boolean> {
  return (await docker.run(['image', 'ls', '--quiet', image])) !== ''
}

/** Returns why the public base cannot be pulled; undefined when this engine has it. */
async function pull(docker: Docker, fresh: boolean): Promise<string | undefined> {
  if (!fresh && (await hasImage(docker, PUBLIC))) return undefined
  try {
    await docker.run(['pull', '--quiet', PUBLIC])
    return undefined
  } catch (error) {
    return `${PUBLIC} cannot be pulled: ${describe(error)}`
  }
}

async function whyNoBase(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'making a base needs root (debootstrap)'
  if (!(await anyExists(['/usr/sbin/debootstrap']))) return 'there is no debootstrap (its package)'
  if (!(await anyExists([KEYRING]))) return `${KEYRING} is missing (package debian-archive-keyring)`
  return undefined
}

async function makeBase(docker: Docker, say: BaseOptions['say']): Promise<void> {
  const { main } = (await debianMirror()) ?? DEBIAN
  const work = await mkdtemp(join(tmpdir(), 'ferrule-base-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const root = join(work, 'root')
  // apt needs certificates for an archive with https.
  const what = ['--variant=minbase', '--include=ca-certificates', `--keyring=${KEYRING}`]
  const debootstrap = execa('/usr/sbin/debootstrap', [...what, SUITE, root, main], {
    env: { LC_ALL: 'C' },
  })
  for await (const line of debootstrap) {
    // One line for each phase, not for each package.
    const phase = /^I: ((?:Resolving|Unpacking|Configuring) .*(?:packages|system))\.\.\.$/.exec(
      line,
    )?.[1]
    if (phase) say(`  ${phase.toLowerCase()}`)
  }
  await cleanBase(root)
  const tar = execa('tar', ['-C', root, '--numeric-owner', '-c', '.'], { buffer: false })
  await Promise.all([docker.run(['import', '-', OWN], { input: tar.stdout }), tar])
}

/** Removes downloads and logs, and replaces this machine's mirror by Debian's public archive. */
async function cleanBase(root: string): Promise<void> {
  for (const dir of ['var/cache/apt', 'var/lib/apt/lists', 'var/log']) {
    for (const name of await readdir(join(root, dir))) {
      await rm(join(root, dir, name), { recursive: true })
    }
  }
  const sources = [
    `deb ${DEBIAN.main} ${SUITE} main`,
    `deb ${DEBIAN.main} ${SUITE}-updates main`,
    `deb ${DEBIAN.security} ${SUITE}-security main`,
  ]
  await writeFile(join(root, 'etc/apt/sources.list'), `${sources.join('\n')}\n`)
}

const CHECK_AGE = 'Acquire::Check-Valid-Until/b'

/** Builds on a Debian machine use its mirror, which is known to be reachable. Others use the base's. */
export async function mirrorArgs(): Promise<string[]> {
  const { main, security } = (await debianMirror()) ?? {}
  // A build cannot read this machine's files, as a mirror with file: or mirror+file: needs.
  if (!main?.startsWith('http')) return []
  // This machine's apt takes lists of any age, because its mirror is a copy of an earlier day.
  const { stdout } = await execa('apt-config', ['shell', 'CHECKS', CHECK_AGE])
  return [
    `--build-arg=MIRROR=${main}`,
    ...(security?.startsWith('http') ? [`--build-arg=SECURITY_MIRROR=${security}`] : []),
    ...(stdout === "CHECKS='false'" ? ['--build-arg=SNAPSHOT=yes'] : []),
  ]
}
