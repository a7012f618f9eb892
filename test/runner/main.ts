// The runner of `npm test`, `npm run test:…` and `make test`. Starts all processes of a run side by side.
//
//   node test/runner/main.ts all|checks|TIER… [PART OF A PATH…] [FLAG OF node --test…]
import { availableParallelism } from 'node:os'
import { readSeconds, writeSeconds } from './earlier-runs.ts'
import { BUILD_BUNDLE, buildKubeFor, CHECKS, type Job, jobsOf } from './jobs.ts'
import { Results } from './results.ts'
import { runJob, stopJobs } from './run-job.ts'
import { runJobs } from './schedule.ts'
import { TIERS, testFiles } from './tiers.ts'

/** More than one, because most tests wait for the timers of a protocol. */
const JOBS_PER_PROCESSOR = 2
/** More failures than these have one cause, and a second attempt would only take time. */
const SECOND_ATTEMPTS_MAX = 3
const args = process.argv.slice(2)
const flags = args.filter((arg) => arg.startsWith('-'))
const has = (name: string) => args.includes(name) || args.includes('all')
const parts = args.filter((arg) => !['all', 'checks', ...TIERS, ...flags].includes(arg))
const files = testFiles().filter(
  ({ tier, path }) =>
    has(tier) && (parts.length === 0 || parts.some((part) => path.includes(part))),
)

const started = performance.now()
const results = new Results()
const seconds = await readSeconds()

const failed: Job[] = []

async function run(job: Job): Promise<void> {
  const end = await runJob(job, (report) => results.add(report))
  if (end.output) console.log(`${job.name} also printed:\n${end.output}\n`)
  if (end.hasFailed) failed.push(job)
  seconds.set(job.name, end.seconds)
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    stopJobs()
    process.exit(1)
  })
}

if (files.some(({ tier }) => tier !== 'pure')) await run(BUILD_BUNDLE)
const jobs = [...(has('checks') ? CHECKS : []), ...jobsOf(files, flags)]
await runJobs({
  jobs,
  width: JOBS_PER_PROCESSOR * availableParallelism(),
  seconds,
  kube: files.some(({ needsKube }) => needsKube) ? run(buildKubeFor(jobs)) : Promise.resolve(),
  run,
})
const mayPass = failed.every(({ isOnRealParts }) => isOnRealParts)
if (process.env.CI === 'true' && mayPass && failed.length <= SECOND_ATTEMPTS_MAX) {
  for (const job of failed.splice(0)) {
    results.forget(job.name)
    await run(job)
  }
}
await writeSeconds(seconds)
process.exitCode = results.end((performance.now() - started) / 1000) ? 0 : 1
