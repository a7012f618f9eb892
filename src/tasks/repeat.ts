// Timers of a process that is mostly idle. To wake up costs more than most periodic work does, so all of it falls on whole
// seconds, together with the packets of the gossip.

/** Milliseconds since 1970 at the start of the process, and from there a clock that never jumps. */
export const steadyNow = (): number => performance.timeOrigin + performance.now()

/** A timer may fire so much too early. */
const EARLY_MS = 2

/** Shortens a delay so that it ends at a whole second, or at a multiple of itself if it is shorter. */
export function alignedMs(ms: number): number {
  return Math.ceil(ms + EARLY_MS - ((steadyNow() + ms + EARLY_MS) % Math.min(ms, 1_000)))
}

/** As `setInterval`, but the first call may come sooner. Keeps no process alive. */
export function repeatEvery(ms: number, work: () => void): Disposable {
  const fire = () => {
    timer = setTimeout(fire, alignedMs(ms)).unref()
    work()
  }
  let timer = setTimeout(fire, alignedMs(ms)).unref()
  return { [Symbol.dispose]: () => clearTimeout(timer) }
}

/** The CPU time of this process so far. */
export function processCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
