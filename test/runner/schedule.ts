// Runs jobs side by side, the longest first. Jobs that measure time or memory run afterwards, one at a time.
import type { Job } from './jobs.ts'

export interface Schedule {
  readonly jobs: readonly Job[]
  /** The largest number of jobs at a time. */
  readonly width: number
  /** The duration of each job in an earlier run. Jobs without one start after the others that are long. */
  readonly seconds: ReadonlyMap<string, number>
  /** Jobs that run at the same time have different slots, from 0 on. */
  readonly run: (job: Job, slot?: number) => Promise<unknown>
}

/** For jobs that have not run here before, as in a fresh checkout. */
const LONG_SECONDS = 300
const USUAL_SECONDS = 60

export async function runJobs({ jobs, width, seconds, run }: Schedule): Promise<void> {
  const length = ({ name, isLong }: Job) =>
    seconds.get(name) ?? (isLong ? LONG_SECONDS : USUAL_SECONDS)
  const waiting = jobs.filter(({ isAlone }) => !isAlone).toSorted((a, b) => length(b) - length(a))
  const worker = async (slot: number) => {
    for (let job = waiting.shift(); job; job = waiting.shift()) await run(job, slot)
  }
  await Promise.all(Array.from({ length: width }, (_, slot) => worker(slot)))
  for (const job of jobs.filter(({ isAlone }) => isAlone)) await run(job)
}
