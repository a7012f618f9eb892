// Virtual time for a test with real sockets or files. The product's timeouts then pass only when
// the test says so, however slow the machine is. `eventually` keeps its real time.
import { Socket } from 'node:net'
import type { TestContext } from 'node:test'

export interface StoppedClock {
  advance(ms: number): void
}

/** Stops `setTimeout`, `setInterval` and `performance.now`. No socket times out any more. */
export function stopClock({ mock }: TestContext): StoppedClock {
  let now = Math.ceil(performance.now())
  mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  mock.method(performance, 'now', () => now)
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
