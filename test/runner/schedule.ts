// Runs jobs side by side, the longest first. Jobs that measure time or memory run afterwards, one at a time.
import { type Job, needsSetUp } from './jobs.ts'

export interface Schedule {
  readonly jobs: readonly Job[]
  /** So many jobs run at a time, also on a busy machine. */
  readonly least: number
  readonly most: number
  /**
   * Asked before each further job. A test uses processor time while it waits, with its questions and its daemons, so
   * tests that slow each other down need up to 40 % more of it.
   */
  readonly isIdle: () => Promise<boolean>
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

export async function runJobs(schedule: Schedule): Promise<void> {
  const { jobs, least, most, seconds, isReady, isIdle, run } = schedule
  const length = ({ name, isLong }: Job) =>
    seconds.get(name) ?? (isLong ? LONG_SECONDS : USUAL_SECONDS)
  const waiting = jobs.filter(({ isAlone }) => !isAlone).toSorted((a, b) => length(b) - length(a))
  const running = new Map<number, Promise<unknown>>()
  const start = (job: Job) => {
    let slot = 0
    while (running.has(slot)) slot++
    running.set(
      slot,
      run(job, slot).then(() => running.delete(slot)),
    )
  }
  let isSetUp: boolean | undefined
  const setUp = isReady.then((isGood) => (isSetUp = isGood))
  for (;;) {
    const at = waiting.findIndex((job) => isSetUp || !needsSetUp(job))
    if (at < 0 && isSetUp !== undefined) break
    if (at < 0) await setUp
    else if (running.size >= most) await Promise.race(running.values())
    else if (running.size < least || (await isIdle())) start(waiting.splice(at, 1)[0]!)
  }
  await Promise.all(running.values())
  if (!isSetUp) return
  for (const job of jobs.filter(({ isAlone }) => isAlone)) await run(job)
}
