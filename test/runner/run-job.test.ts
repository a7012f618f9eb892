import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Job } from './jobs.ts'
import { runJob, stopJobs } from './run-job.ts'

const ENDS_QUIETLY = `
  process.on('SIGTERM', () => process.exit(0))
  process.on('message', () => {})
  process.send({ file: 'first', failures: [] })`

test('a job that the runner stops has failed, even with the code 0', async () => {
  const job = { name: 'slow', argv: [process.execPath, '-e', ENDS_QUIETLY] } as unknown as Job
  const failures: string[] = []
  const { hasFailed } = await runJob(job, (report) => {
    failures.push(...report.failures)
    stopJobs()
  })
  assert.deepEqual([hasFailed, failures], [true, ['✖ slow was stopped before its end']])
})
