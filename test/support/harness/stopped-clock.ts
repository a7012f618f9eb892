// Virtual time for a test with real sockets or files. The product's timeouts then pass only when
// the test says so, however slow the machine is. `eventually` keeps its real time.
import { Socket } from 'node:net'
import type { TestContext } from 'node:test'

export interface StoppedClock {
  /** Do not call this in a check of `eventually`, which would pause as after a slow check. */
  advance(ms: number): void
}

/** Stops `setTimeout`, `setInterval`, `AbortSignal.timeout` and `performance.now`. No socket times out. */
export function stopClock({ mock }: TestContext): StoppedClock {
  let now = Math.ceil(performance.now())
  mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  mock.method(performance, 'now', () => now)
  mock.method(AbortSignal, 'timeout', (ms: number) => {
    const limit = new AbortController()
    setTimeout(() => limit.abort(new DOMException('timed out', 'TimeoutError')), ms)
    return limit.signal
  })
  mock.method(Socket.prototype, 'setTimeout', function (this: Socket) {
    return this
  })
  return {
    advance(ms) {
      now += ms
      mock.timers.tick(ms)
    },
  }
}
