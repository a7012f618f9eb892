// Turns on V8's optimizing compiler when a process has much work; bin/ferrule.js has turned it off. Its first use makes 7 MB
// of Node.js resident, and a usual cluster gains nothing from it.
import { setFlagsFromString } from 'node:v8'
import { processCpuMs, repeatEvery } from '../tasks/repeat.ts'

const LOOK_EVERY_MS = 1_000
/** The start with thousands of Services needs more, and so does a large pass. */
const BUSY_MS = 500

export interface LateOptimizerOptions {
  readonly setFlags?: (flags: string) => void
  readonly cpuMs?: () => number
}

export function optimizeWhenBusy(options: LateOptimizerOptions = {}): Disposable {
  const { setFlags = setFlagsFromString, cpuMs = processCpuMs } = options
  // The rest of a usual start takes about as long as the loading so far, on a slow machine as on a fast one. It does not count.
  let before = 2 * cpuMs()
  const looks = repeatEvery(LOOK_EVERY_MS, () => {
    const spentMs = Math.max(0, cpuMs() - before)
    before += spentMs
    if (spentMs < BUSY_MS) return
    setFlags('--turbofan')
    looks[Symbol.dispose]()
  })
  return looks
}
