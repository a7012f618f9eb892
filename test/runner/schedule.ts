// Runs jobs side by side, the longest first. Jobs that measure time or memory run afterwards, one at a time.
import { type Job, needsSetUp } from './jobs.ts'

export interface Schedule {
  readonly jobs: readonly Job[]
  /** The largest number of jobs at a time. */
  readonly width: number
  /** The duration of each job in an earlier run. Jobs without one start after the others that are long. */
  readonly seconds: ReadonlyMap<string, number>
  /** Resolves when the set-up has ended, with false if it has failed. Until then only jobs that need none run. */
  readonly isReady: Promise<boolean>
  /** Jobs that run at the same time have different slots, from 0 on. */
  readonly run: (job: Job, slot?: number) => Promise<unknown>
}

/** For jobs that have not run here before, as in a fresh checkout. */
const LONG_SECONDS = 300
const USUAL_SECONDS = 60

export async function runJobs({ jobs, width, seconds, isReady, run }: Schedule): Promise<void> {
  const length = ({ name, isLong }: Job) =>
    seconds.get(name) ?? (isLong ? LONG_SECONDS : USUAL_SECONDS)
  const waiting = jobs.filter(({ isAlone }) => !isAlone).toSorted((a, b) => length(b) - length(a))
  let hasSetUp = false
  const setUp = isReady.then((isGood) => (hasSetUp = isGood))
  const next = () => {
    const at = waiting.findIndex((job) => hasSetUp || !needsSetUp(job))
    return at < 0 ? undefined : waiting.splice(at, 1)[0]
  }
  const work = async (slot: number) => {
    for (let job = next(); job; job = next()) await run(job, slot)
  }
  const worker = async (slot: number) => {
    // The set-up mostly downloads, so half of the workers leave it enough processor time.
    if (slot < width / 2) await work(slot)
    await setUp
    await work(slot)
  }
  await Promise.all(Array.from({ length: width }, (_, slot) => worker(slot)))
  if (!hasSetUp) return
  for (const job of jobs.filter(({ isAlone }) => isAlone)) await run(job)
}
