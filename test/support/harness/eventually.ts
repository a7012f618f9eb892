// Waits for a condition in the outside world. Tests use this instead of a fixed sleep.
import { setTimeout as delay } from 'node:timers/promises'
import { pauseMs, usualPauseMs } from '../../../tools/lab/until.ts'

/** A test may stop `performance.now`, and a failed wait must still end. */
const realNow = performance.now.bind(performance)

/**
 * Repeats `check` until it no longer throws and returns its value. After the time limit it throws
 * the last error. A longer limit names its reason.
 */
export async function eventually<T>(check: () => T | Promise<T>, withinMs = 60_000): Promise<T> {
  const since = realNow()
  const deadline = since + withinMs
  for (;;) {
    const started = performance.now()
    try {
      return await check()
    } catch (error) {
      if (realNow() > deadline) throw error
    }
    await delay(pauseMs(started, Math.max(2, usualPauseMs(realNow() - since))))
  }
}
