import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRunning } from '../../tools/lab/process.ts'
import type { Job } from './jobs.ts'
import { runJob, stopJobs } from './run-job.ts'

const jobOf = (program: string, more = {}): Job => ({
  name: 'job',
  tier: 'local',
  argv: [process.execPath, '-e', program],
  env: {},
  ...more,
})

/** Like FRR's daemons, the child has a session of its own, and survives SIGTERM. It also keeps the job's output open. */
const STARTS_A_DAEMON = `
  const { pid } = require('node:child_process').spawn('sh', ['-c', 'trap "" TERM; tail -f /dev/null'], { detached: true, stdio: 'inherit' })
  process.on('SIGTERM', () => process.exit(0))
  process.on('message', () => {})
  process.send({ file: 'first', failures: [], figures: [pid] })`

const skip = process.platform !== 'linux' && 'only Linux shows the variables of other processes'

test('a job that the runner stops has failed, and its daemons end', { skip }, async () => {
  const failures: string[] = []
  const daemons: number[] = []
  const { hasFailed } = await runJob(jobOf(STARTS_A_DAEMON), (report) => {
    failures.push(...report.failures)
    daemons.push(...report.figures.map(Number))
    stopJobs()
  })
  assert.deepEqual([hasFailed, failures], [true, ['✖ job was stopped before its end']])
  assert.deepEqual(daemons.map(isRunning), [false])
})

test('the end of one job spares the daemons of another', { skip }, async () => {
  const daemon = Promise.withResolvers<number>()
  const first = runJob(jobOf(STARTS_A_DAEMON), ({ figures }) => daemon.resolve(Number(figures[0])))
  const pid = await daemon.promise
  await runJob(jobOf(''), () => {})
  const isSpared = isRunning(pid)
  stopJobs()
  await first
  assert.ok(isSpared)
})

for (const [expects, passed, failures] of [
  [undefined, 1, []],
  ['tests', 0, ['✖ job ran no test']],
  ['chosenTests', 0, []],
] as const) {
  test(`a job that expects ${expects ?? 'no tests'} ends with the code 0 and without a report`, async () => {
    const reports: unknown[] = []
    await runJob(jobOf('', { expects }), (report) => reports.push([report.passed, report.failures]))
    assert.deepEqual(reports, [[passed, failures]])
  })
}
