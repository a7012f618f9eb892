// Pure. Lists the processes of a run: checks of the whole tree, and tests.
import { availableParallelism } from 'node:os'
import { KUBE_EDGES } from '../kube/support/go-build.ts'
import { FRR_VERSIONS } from '../net/support/frr-versions.ts'
import type { TestFile, Tier } from './tiers.ts'

export interface Job {
  /** Appears in the output, and identifies the job in the durations of earlier runs. */
  readonly name: string
  readonly argv: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** Nothing runs beside it. */
  readonly isAlone?: boolean
  /** It takes minutes. */
  readonly isLong?: boolean
  /** For a job that may take longer than others without hanging. */
  readonly limitMs?: number
  /** It waits until Kubernetes is built. */
  readonly needsKube?: boolean
  /**
   * It starts nodes with kubelets. Only half of the jobs at a time do, because many clusters keep each other's probes
   * waiting.
   */
  readonly hasNodes?: boolean
  /** It drives FRR, Kubernetes or a browser, whose timing a busy machine can upset. A failed one runs again. */
  readonly isOnRealParts?: boolean
}

const command = (name: string, ...argv: string[]): Job => ({ name, argv, env: {} })

export const CHECKS: readonly Job[] = [
  command('types', 'tsc', '--noEmit'),
  command('types of the status page', 'tsc', '--noEmit', '-p', 'src/status/page'),
  command('lint and format', 'biome', 'check', '--error-on-warnings', '.'),
]

/** Tests that start Ferrule start this bundle, see test/support/program.ts. */
export const BUILD_BUNDLE = command('bundle', 'node', 'src/cmd/build.ts')

/** A job of its own, because a build takes minutes after a new version of Kubernetes. */
export function buildKubeFor(jobs: readonly Job[]): Job {
  const edges = new Set(jobs.flatMap(({ env }) => env.TEST_KUBE ?? []))
  const build = command('Kubernetes for tests', 'node', 'test/kube/build.ts', ...edges)
  return { ...build, limitMs: 90 * 60_000 }
}

/** The files of these tiers share processes, because starting a process takes longer than most of their tests. */
const SHARED: readonly Tier[] = ['pure', 'local']

/** `flags` go to `node --test`. */
export function jobsOf(
  files: readonly TestFile[],
  flags: readonly string[],
  env = process.env,
): Job[] {
  // Both variables choose the API server of the whole run.
  const edges = env.TEST_KUBE || env.KUBEBUILDER_ASSETS ? [] : KUBE_EDGES
  const [shared, own] = partition(files, ({ tier, isAlone }) => SHARED.includes(tier) && !isAlone)
  return [
    ...SHARED.flatMap((tier) => {
      const paths = shared.filter((file) => file.tier === tier).map(({ path }) => path)
      return chunksOf(paths, availableParallelism()).map((chunk, index) =>
        testJob(`${tier} tests ${index + 1}`, chunk, { flags }),
      )
    }),
    ...own.flatMap((file) => {
      const { path, tier, isAlone, isLong, needsKube, hasNodes } = file
      const isOnRealParts = tier !== 'sim' && !SHARED.includes(tier)
      const rest = { flags, isAlone, isLong, needsKube, hasNodes, isOnRealParts }
      const jobWith = (name: string, own: Job['env']) =>
        testJob(`${path} ${name}`, [path], { ...rest, env: own })
      if (file.hasFrrVersions) {
        return FRR_VERSIONS.map((version) => jobWith(`${version} FRR`, { TEST_FRR: version }))
      }
      const others = file.hasKubeVersions ? edges : []
      return [
        testJob(path, [path], rest),
        ...others.map((edge) => jobWith(`${edge} API server`, { TEST_KUBE: edge })),
      ]
    }),
  ]
}

function testJob(
  name: string,
  paths: readonly string[],
  { flags, ...rest }: { readonly flags: readonly string[] } & Partial<Job>,
): Job {
  const own = ['--test-isolation=none', `--test-reporter=${REPORTER}`]
  return {
    name,
    argv: ['node', '--test', ...own, ...flags, ...paths],
    env: {},
    ...rest,
  }
}

const REPORTER = './test/runner/send-reports.ts'

/** Puts neighbours into different chunks, because the files of one folder take about the same time. */
function chunksOf<T>(items: readonly T[], count: number): T[][] {
  const chunks = Array.from({ length: count }, (_, chunk) =>
    items.filter((_, index) => index % count === chunk),
  )
  return chunks.filter((chunk) => chunk.length > 0)
}

function partition<T>(items: readonly T[], isFirst: (item: T) => boolean): [T[], T[]] {
  return [items.filter(isFirst), items.filter((item) => !isFirst(item))]
}
