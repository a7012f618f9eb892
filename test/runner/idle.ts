// Tells the schedule when the machine has processor time to spare.
import { cpus } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'

const WATCH_MS = 1000

/** Watches for a second. True if the processors together were idle for a third of it. */
export async function isIdle(): Promise<boolean> {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0)
  const before = idleMs()
  await delay(WATCH_MS)
  return idleMs() - before > WATCH_MS / 3
}
