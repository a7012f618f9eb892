// Waits for a condition in the outside world. Tests use this instead of a fixed sleep.
import { setTimeout as delay } from 'node:timers/promises'
import { pauseMs } from '../../tools/lab/until.ts'

/**
 * Repeats `check` until it no longer throws and returns its value. After the time limit it throws
 * the last error. A longer limit names its reason.
 */
export async function eventually<T>(check: () => T | Promise<T>, withinMs = 60_000): Promise<T> {
  const deadline = performance.now() + withinMs
  for (;;) {
    const started = performance.now()
    try {
      return await check()
    } catch (error) {
      if (performance.now() > deadline) throw error
    }
    await delay(pauseMs(started, 2))
  }
}
