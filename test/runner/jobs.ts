// Pure. Lists the processes of a run: checks of the whole tree, and tests.
import { availableParallelism } from 'node:os'
import { DRILLS } from './drills.ts'
import { ARM64_BUILD, type TestFile, type Tier } from './tiers.ts'

export interface Job {
  /** Appears in the output, and identifies the job in the durations of earlier runs. */
  readonly name: string
  readonly tier: Tier | 'checks' | 'set-up'
  readonly argv: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** The job must report tests. If a flag chooses among them, a file may have none. A check only has an exit code. */
  readonly expects?: 'tests' | 'chosenTests'
  /** Nothing runs beside it. */
  readonly isAlone?: boolean
  /** It takes minutes. */
  readonly isLong?: boolean
  /** It waits until the programs of Kubernetes are installed. */
  readonly needsKube?: boolean
  /** It waits until Ferrule is built for arm64. */
  readonly needsArm64?: boolean
}

const command = (tier: Job['tier'], name: string, ...argv: string[]): Job => ({
  name,
  tier,
  argv,
  env: {},
})

export const CHECKS: readonly Job[] = [
  command('checks', 'types', 'tsc', '--noEmit'),
  command('checks', 'types of the status page', 'tsc', '--noEmit', '-p', 'src/status/page'),
  command('checks', 'lint and format', 'biome', 'check', '--error-on-warnings', '.'),
]

/** The other jobs only compute, so a fresh machine runs them while it installs programs. */
export const needsSetUp = ({ tier }: Job): boolean => !['checks', 'pure', 'sim'].includes(tier)

/** These jobs may create network namespaces. */
export const needsRoot = (job: Job): boolean =>
  needsSetUp(job) && !['set-up', 'local'].includes(job.tier)

export const PACKAGES = command('set-up', 'packages', 'node', 'src/main.ts', 'setup', 'test')

/** The jobs that have to pass before these can start. */
export function setUpFor(jobs: readonly Job[]): Job[] {
  // Tests that start Ferrule start this bundle, see test/support/repository/program.ts.
  const bundle = command('set-up', 'bundle', 'node', 'tools/images/build.ts')
  const arm64 = command('set-up', 'Ferrule for arm64', 'node', ARM64_BUILD)
  const versions = new Set(jobs.filter((job) => job.needsKube).map(({ env }) => env.TEST_KUBE))
  return [
    ...(jobs.some(needsSetUp) ? [bundle] : []),
    ...(jobs.some(({ needsArm64 }) => needsArm64) ? [arm64] : []),
    ...[...versions].map(installKubernetes),
  ]
}

function installKubernetes(TEST_KUBE: string | undefined): Job {
  const job = command('set-up', 'Kubernetes and Helm', 'node', 'test/kube/install-programs.ts')
  return TEST_KUBE ? { ...job, name: `the ${TEST_KUBE} Kubernetes`, env: { TEST_KUBE } } : job
}

/** The files of these tiers share processes, because starting a process takes longer than most of their tests. */
const SHARED: readonly Tier[] = ['pure', 'local']

/** `flags` go to `node --test`. */
export function jobsOf(files: readonly TestFile[], flags: readonly string[]): Job[] {
  const isShared = ({ tier, isAlone, isLong }: TestFile) =>
    SHARED.includes(tier) && !isAlone && !isLong
  return [
    ...SHARED.flatMap((tier) => {
      const paths = files.filter((file) => file.tier === tier && isShared(file)).map(pathOf)
      return chunksOf(paths, availableParallelism()).map((chunk, index) => ({
        ...command(tier, `${tier} tests ${index + 1}`, ...testArgv(chunk, flags)),
        expects: expectationWith(flags),
      }))
    }),
    ...files.filter((file) => !isShared(file)).map((file) => fileJob(file, flags)),
  ]
}

/** The files that name this part, and those that it repeats. */
export function jobsOfDrill(
  part: string,
  files: readonly TestFile[],
  flags: readonly string[],
): Job[] {
  const variantsOf = DRILLS.get(part)?.variantsOf ?? (() => [])
  return files.flatMap((file) => {
    const own = file.drill === part ? [fileJob(file, flags)] : []
    return [...own, ...variantsOf(file).map((env) => fileJob(file, flags, env))]
  })
}

function fileJob(file: TestFile, flags: readonly string[], env: Job['env'] = {}): Job {
  const { path, tier, isAlone, isLong, needsKube, needsArm64 } = file
  const name = [path, ...Object.entries(env).map((pair) => pair.join('='))].join(' ')
  const argv = [...(tier === 'guest' ? IN_GUEST : []), ...testArgv([path], flags)]
  const expects = expectationWith(flags)
  return { name, tier, argv, env, expects, isAlone, isLong, needsKube, needsArm64 }
}

const expectationWith = (flags: readonly string[]): Job['expects'] =>
  flags.length === 0 ? 'tests' : 'chosenTests'

const IN_GUEST = ['node', 'test/guest/run.ts']

const testArgv = (paths: readonly string[], flags: readonly string[]): string[] => [
  ...['node', '--test', '--test-isolation=none', '--test-reporter=./test/runner/send-reports.ts'],
  '--import=./test/support/harness/seed.ts',
  ...flags,
  ...paths,
]

const pathOf = ({ path }: TestFile): string => path

/** Puts neighbors into different chunks, because the files of one folder take about the same time. */
function chunksOf<T>(items: readonly T[], count: number): T[][] {
  const chunks = Array.from({ length: count }, (_, chunk) =>
    items.filter((_, index) => index % count === chunk),
  )
  return chunks.filter((chunk) => chunk.length > 0)
}
