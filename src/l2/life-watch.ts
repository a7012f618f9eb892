// Lets the worker thread notice when the main thread hangs. The main thread answers the gossip, so the other nodes take
// a node with a hanging main thread for dead, and take over its addresses. The worker has no timer for this: it looks
// when another machine claims an address.
import { repeatEvery } from '../tasks/repeat.ts'
import type { FrameCounters } from './counters.ts'

/** The main thread writes a sign of life this often: with every third pulse of the gossip, when it is awake anyway. */
const BEAT_MS = 240
/** The other nodes take over in less time. */
const LAPSE_MS = 1_000

/** Both threads have this clock. */
const now = (): number => Number(process.hrtime.bigint()) / 1e6

/** When the whole process was stopped, both threads go on at the same time, and this may be true for a moment. */
export const isMainThreadHung = ({ beatAt }: FrameCounters): boolean =>
  beatAt > 0 && now() >= beatAt + LAPSE_MS

/** For the main thread. */
export function writeSignsOfLife(counters: FrameCounters): Disposable {
  counters.beatAt = now()
  const beats = repeatEvery(BEAT_MS, () => {
    counters.beatAt = now()
  })
  return {
    [Symbol.dispose]() {
      beats[Symbol.dispose]()
      counters.beatAt = 0
    },
  }
}
