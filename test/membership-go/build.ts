// Builds a member with hashicorp/memberlist into the user's cache directory, once for each version of
// memberlist. The file's name contains a hash of all sources, so a change of them leads to a new build.
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { anyExists, whyNoGo } from '../../src/lab/packages.ts'

type Env = Readonly<Record<string, string | undefined>>

/** The newest version that MetalLB uses and the one of MetalLB v0.13, each with a go.mod of its own. */
const VERSIONS = { 'v0.5.1': 'go', 'v0.3.1': 'v0.3.1' } as const
export type MemberlistVersion = keyof typeof VERSIONS

/** For the `skip` option of a suite: the reason why Go is not available, or false. CI skips nothing. */
export async function skipWithoutGo(env: Env = process.env): Promise<string | false> {
  const why = await whyNoGo()
  return why !== undefined && env.CI !== 'true' ? why : false
}

/** Returns the path of the program. */
export async function buildGoMember(
  version: MemberlistVersion = 'v0.5.1',
  env: Env = process.env,
): Promise<string> {
  const mod = VERSIONS[version]
  const hash = createHash('sha256')
  for (const name of ['main.go', `${mod}.mod`, `${mod}.sum`]) {
    hash.update(await readFile(join(import.meta.dirname, name)))
  }
  const cache = env.XDG_CACHE_HOME || join(env.HOME || '/root', '.cache')
  const dir = join(cache, 'ferrule', 'membership-go')
  const path = join(dir, `${version}-${hash.digest('hex').slice(0, 16)}`)
  if (await anyExists([path])) return path
  await mkdir(dir, { recursive: true })
  const work = await mkdtemp(`${path}.new-`)
  await using _work = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const fresh = join(work, 'member')
  const flags = [`-modfile=${mod}.mod`, '-mod=readonly', '-trimpath', '-o', fresh]
  await execa('go', ['build', ...flags, '.'], {
    cwd: import.meta.dirname,
    env: { CGO_ENABLED: '0' },
  })
  // A rename is atomic, also when two processes build at the same time.
  await rename(fresh, path)
  return path
}
