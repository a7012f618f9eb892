// The subnets of this node's interfaces. A route that a neighbor announces must not take their traffic away. Those of all
// VRFs count for each neighbor, because `imports` and raw text can take a route into another VRF.
import { keepIdentity } from '../../config/incremental/same.ts'
import { readMachine, watchInterfaces } from '../../net/interfaces.ts'
import { type Machine, ownSubnets } from '../../net/machine.ts'
import type { Prefix } from '../../net/prefix.ts'

const NONE: readonly Prefix[] = []

/** Reports a new interface, for which no object changes. */
export class SubnetWatch implements Disposable {
  readonly #everyMs: number
  #subnets = NONE
  #watch: Disposable | undefined
  #changed: (() => void) | undefined
  #machine: Machine | undefined

  constructor(everyMs = 1000) {
    this.#everyMs = everyMs
  }

  onChange(changed: () => void): void {
    this.#changed = changed
  }

  /** The last reading, because another one would cost as much again. */
  readonly machine = (): Machine => this.#machine ?? readMachine()

  /** The same list as before while nothing changes. */
  of({ isNeeded }: { readonly isNeeded: boolean }): readonly Prefix[] {
    if (!isNeeded) {
      this[Symbol.dispose]()
      return NONE
    }
    if (this.#watch) return this.#subnets
    this.#take(readMachine())
    const changed = this.#changed
    if (changed) {
      const onRead = (machine: Machine) => {
        if (this.#take(machine)) changed()
      }
      this.#watch = watchInterfaces({ everyMs: this.#everyMs, onRead })
    }
    return this.#subnets
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    this.#watch = undefined
  }

  /** Returns whether the subnets have changed. */
  #take(machine: Machine): boolean {
    this.#machine = machine
    const before = this.#subnets
    this.#subnets = keepIdentity(before, ownSubnets(machine.interfaces))
    return this.#subnets !== before
  }
}
