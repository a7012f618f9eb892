// Waits for a condition of the outside world, such as a socket that answers or a process that has ended. Every
// part of the lab waits with this function, so every timeout says what did not happen, and why.
import { setTimeout as delay } from 'node:timers/promises'

export interface UntilOptions {
  /** After this time the wait fails. */
  timeoutMs?: number
  /** The pause between two checks. It is longer after a slow check, see `pauseMs`. Default: `usualPauseMs`. */
  everyMs?: number
  signal?: AbortSignal
}

/**
 * The pause after a check that began at `started`. Checks that start a program take processor time from the event
 * that they wait for, so they run at most a third of the time.
 */
export const pauseMs = (started: number, leastMs: number): number =>
  Math.max(leastMs, 2 * (performance.now() - started))

/** Checks become rarer in a long wait, which therefore ends up to 10 % later. A measurement names its own pause. */
export const usualPauseMs = (waitedMs: number): number => Math.min(waitedMs / 10, 250)

/**
 * Resolves with the first value that is neither undefined nor false. A check that throws counts as "not yet",
 * because a daemon that is starting answers with errors. The last error becomes the cause of a timeout.
 */
export async function until<T>(
  what: string,
  check: () => T | Promise<T>,
  { timeoutMs = 60_000, everyMs, signal }: UntilOptions = {},
): Promise<Exclude<T, undefined | false>> {
  const since = performance.now()
  const deadline = since + timeoutMs
  for (;;) {
    signal?.throwIfAborted()
    const started = performance.now()
    let cause: unknown
    try {
      const value = await check()
      if (value !== undefined && value !== false) return value as Exclude<T, undefined | false>
    } catch (error) {
      cause = error
    }
    if (performance.now() >= deadline) {
      throw new Error(`waited ${timeoutMs / 1000} s in vain: ${what}`, { cause })
    }
    const leastMs = everyMs ?? Math.max(20, usualPauseMs(started - since))
    await delay(pauseMs(started, leastMs), undefined, signal ? { signal } : {})
  }
}
