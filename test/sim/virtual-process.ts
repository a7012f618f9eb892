// Runs unchanged code of the product in virtual time. Inside `VirtualProcess.run`, and in everything that starts there,
// timers, clocks and random numbers come from the simulation. So a seed can pause or kill a process at any moment.
import { AsyncLocalStorage } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import timers, { setImmediate as settle } from 'node:timers/promises'
import type { Clock } from './clock.ts'
import type { Random } from './random.ts'

export const EPOCH = Date.UTC(2030, 0, 1)

const running = new AsyncLocalStorage<VirtualProcess>()

export class VirtualProcess {
  readonly clock: Clock
  readonly random: Random
  /** The process does nothing before this time. Infinity: it is dead. */
  resumesAt = 0

  constructor(clock: Clock, random: Random) {
    this.clock = clock
    this.random = random
  }

  static current(): VirtualProcess | undefined {
    return running.getStore()
  }

  run<T>(work: () => T): T {
    return running.run(this, work)
  }

  after(ms: number, work: () => void): void {
    this.clock.after(ms, () => {
      if (this.resumesAt > this.clock.now) this.after(this.resumesAt - this.clock.now, work)
      else this.run(work)
    })
  }

  delay(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const abort = () => reject(signal?.reason)
      if (signal?.aborted) return abort()
      signal?.addEventListener('abort', abort)
      this.after(ms, () => {
        signal?.removeEventListener('abort', abort)
        resolve()
      })
    })
  }
}

/** Lets time pass. After each event, all promises settle that it has resolved. */
export async function passTime(clock: Clock, ms: number): Promise<void> {
  const until = clock.now + ms
  do await settle()
  while (clock.step(until))
}

class VirtualTimer {
  isCleared = false

  constructor(process: VirtualProcess, work: () => void, ms: number, repeats: boolean) {
    const fire = () => {
      if (this.isCleared) return
      if (repeats) process.after(ms, fire)
      work()
    }
    process.after(Math.max(1, ms), fire)
  }

  unref(): this {
    return this
  }
}

/** Replaces a function of the runtime for virtual processes only. */
export function replace<Args extends unknown[]>(
  owner: object,
  name: string,
  virtual: (process: VirtualProcess, ...args: Args) => unknown,
): void {
  const real = Reflect.get(owner, name).bind(owner)
  Reflect.set(owner, name, (...args: Args) => {
    const process = running.getStore()
    return process ? virtual(process, ...args) : real(...args)
  })
  syncBuiltinESMExports()
}

for (const kind of ['Timeout', 'Interval']) {
  replace(globalThis, `set${kind}`, (process, work: () => void, ms: number) => {
    return new VirtualTimer(process, work, ms, kind === 'Interval')
  })
  replace(globalThis, `clear${kind}`, (_process, timer?: VirtualTimer) => {
    if (timer) timer.isCleared = true
  })
}
replace(
  timers,
  'setTimeout',
  (process, ms: number, _: unknown, options?: { signal?: AbortSignal }) =>
    process.delay(ms, options?.signal),
)
replace(AbortSignal, 'timeout', (process, ms: number) => {
  const over = new AbortController()
  process.after(ms, () => over.abort())
  return over.signal
})
replace(performance, 'now', ({ clock }) => clock.now)
replace(Math, 'random', ({ random }) => random.next())
replace(Date, 'now', ({ clock }) => EPOCH + Math.floor(clock.now))
globalThis.Date = new Proxy(Date, {
  construct: (Real, args) => Reflect.construct(Real, args.length > 0 ? args : [Real.now()]),
})
Object.defineProperty(performance, 'timeOrigin', { value: EPOCH })
