// The runner of `npm test`, `npm run test:…`, `make test` and `make drills`. Starts the processes of a run side by
// side, each of them once. selection.ts has its arguments.
import { availableParallelism } from 'node:os'
import { readSeconds, writeSeconds } from './earlier-runs.ts'
import { type Job, PACKAGES, setUpFor } from './jobs.ts'
import { Results } from './results.ts'
import { runJob, stopJobs } from './run-job.ts'
import { runJobs } from './schedule.ts'
import { selectStages, USAGE } from './selection.ts'
import { testFiles } from './tiers.ts'

/** More than one, because most tests wait for the timers of a protocol. */
const JOBS_PER_PROCESSOR = 2

const stages = selectStages(process.argv.slice(2), testFiles())
if (typeof stages === 'string') {
  console.error(`${stages}\n\n${USAGE}`)
  process.exit(2)
}

const results = new Results()
const seconds = await readSeconds()
let isStopped = false

async function run(job: Job, slot?: number): Promise<boolean> {
  if (isStopped) return false
  // On busy processors, the further threads of a Go program only spin.
  const beside = slot !== undefined && { TEST_SLOT: String(slot), GOMAXPROCS: '1' }
  const env = { ...job.env, ...beside }
  const end = await runJob({ ...job, env }, (report) => results.add(report))
  if (end.output) console.log(`${job.name} also printed:\n${end.output}\n`)
  if (!isStopped) seconds.set(job.name, end.seconds)
  results.addJob(job.tier, end.seconds)
  return !end.hasFailed
}

// The run goes on to its end without further jobs, so that it ends what the stopped ones have left running.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => {
    isStopped = true
    stopJobs()
  })
}

for (const { name, jobs, isBusy } of stages) {
  if (isStopped) break
  const started = performance.now()
  const setUp = [...(process.argv.includes('all') ? [PACKAGES] : []), ...setUpFor(jobs)]
  const isReady = Promise.all(setUp.map((job) => run(job))).then((ends) => ends.every(Boolean))
  const width = (isBusy ? 1 : JOBS_PER_PROCESSOR) * availableParallelism()
  await runJobs({ jobs, width, seconds, isReady, run })
  results.endStage(name, (performance.now() - started) / 1000)
}
await writeSeconds(seconds)
const hasPassed = results.end()
if (isStopped) console.log('The run was stopped before its end.')
process.exitCode = hasPassed && !isStopped ? 0 : 1
