// Tells whether the machine has processor time to spare, because the running tests wait for the timers of protocols.
import { cpus } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'

const WATCH_MS = 1_000

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0)

/** True if half a processor was idle during the next second. */
export async function hasTimeToSpare(): Promise<boolean> {
  const before = idleMs()
  await delay(WATCH_MS)
  return idleMs() - before > WATCH_MS / 2
}
