// Finds the versions of FRR that tests run with: the one installed on this machine, and the newer ones that
// `npm run setup` unpacks. Tests of a missing version are skipped with a message how to get it; with CI=true
// they fail. `make test` runs a file that calls `frrVersions` with the FRR of the images, the drills with the others.

import { execa } from 'execa'
import {
  FRR_SUITES,
  type FrrSuite,
  frrRoot,
  frrRootVersion,
  imageSuite,
} from '../../../tools/setup/frr-root.ts'
import { anyExists } from '../../../tools/setup/packages.ts'
import { skipOutsideCi } from '../harness/skip.ts'

export interface FrrVersion {
  readonly name: string
  /** The directory it is unpacked in, unless it is the installed one. */
  readonly root?: string
  /** The reason why this version cannot run here. */
  readonly missing?: string
}

/** Values of the environment variable TEST_FRR, which selects one version. `images` is another name for one of them. */
export const FRR_VERSIONS = ['installed', ...FRR_SUITES] as const

/** For behaviour that may differ between versions. */
export async function frrVersions(env = process.env): Promise<FrrVersion[]> {
  if (env.TEST_FRR === 'images') return [await imageFrr(env)]
  const wanted = FRR_VERSIONS.filter((one) => (env.TEST_FRR ?? one) === one)
  return await Promise.all(
    wanted.map((one) => (one === 'installed' ? installedFrr() : unpackedFrr(one, env))),
  )
}

const NEEDS_ROOT = 'network namespaces need root'
const isRoot = () => process.getuid?.() === 0

/** For the `skip` option of `test` and `suite`: the reason to skip, or false. In CI no test is skipped. */
export const skipOf = ({ missing }: FrrVersion): string | false => skipOutsideCi(missing)

/** Call it first in a suite: in CI it makes a missing version fail the suite. */
export function assertThere({ missing }: FrrVersion): void {
  if (missing !== undefined) throw new Error(missing)
}

const BGPD = '/usr/lib/frr/bgpd'

/** The version that the images contain. Outside of CI, a machine that cannot download it uses its own. */
export async function imageFrr(env = process.env): Promise<FrrVersion> {
  const unpacked = await unpackedFrr(await imageSuite(env), env)
  return skipOf(unpacked) ? await installedFrr() : unpacked
}

/** For behaviour that does not depend on FRR's version. */
export async function installedFrr(): Promise<FrrVersion> {
  if (!isRoot()) return { name: 'FRR', missing: NEEDS_ROOT }
  if (!(await anyExists([BGPD]))) {
    return { name: 'FRR', missing: `there is no ${BGPD}: run npm run setup` }
  }
  const { stdout } = await execa(BGPD, ['--version'])
  return { name: `FRR ${/version (\S+)/.exec(stdout)?.[1] ?? 'of this machine'}` }
}

async function unpackedFrr(suite: FrrSuite, env: NodeJS.ProcessEnv): Promise<FrrVersion> {
  const root = frrRoot(env, suite)
  if (!isRoot()) return { name: `${suite}'s FRR`, missing: NEEDS_ROOT }
  const version = await frrRootVersion(root)
  if (version) return { name: `FRR ${version}`, root }
  return { name: `${suite}'s FRR`, missing: `there is no FRR under ${root}: run npm run setup` }
}
