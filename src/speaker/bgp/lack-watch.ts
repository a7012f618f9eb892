// Looks at the interfaces of the node while a session is down that names a VRF, an interface or a source address. Separate from
// session-monitor.ts, because FRR shows no change when the node gets or loses them.
import { keepIdentity } from '../../config/incremental/same.ts'
import { findLack, needsAnything, type SessionNeeds } from '../../frr/sessions/lacks.ts'
import { placeKey } from '../../frr/sessions/sessions.ts'
import { watchInterfaces } from '../../net/interfaces.ts'
import type { Machine } from '../../net/machine.ts'

const EVERY_MS = 1_000
const NONE: ReadonlyMap<string, string> = new Map()

export class LackWatch implements Disposable {
  readonly #watchMachine: typeof watchInterfaces
  #down: readonly SessionNeeds[] = []
  #found = NONE
  #watch: Disposable | undefined
  #listener: () => void = () => {}

  constructor(watchMachine = watchInterfaces) {
    this.#watchMachine = watchMachine
  }

  /** By `placeKey`. The same map until it changes. */
  get found(): ReadonlyMap<string, string> {
    return this.#found
  }

  onChange(listener: () => void): void {
    this.#listener = listener
  }

  /** Takes the sessions that are down. */
  follow(down: readonly SessionNeeds[]): void {
    this.#down = down.filter(needsAnything)
    if (this.#down.length === 0) this[Symbol.dispose]()
    else this.#watch ??= this.#watchMachine({ everyMs: EVERY_MS, onRead: this.#look })
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    this.#watch = undefined
    this.#found = NONE
  }

  readonly #look = (machine: Machine): void => {
    const before = this.#found
    const found = this.#down.flatMap((session) => {
      const lack = findLack(session, machine)
      return lack ? [[placeKey(session), lack] as const] : []
    })
    this.#found = keepIdentity(before, new Map(found))
    if (this.#found !== before) this.#listener()
  }
}
