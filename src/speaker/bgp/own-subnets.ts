// The subnets of this node's interfaces. A route that a neighbor announces must not take their traffic away. Those of all
// VRFs count for each neighbor, because `imports` and raw text can take a route into another VRF.
import { keepIdentity } from '../../config/incremental/same.ts'
import { widthOf } from '../../net/address.ts'
import { readMachine, watchInterfaces } from '../../net/interfaces.ts'
import type { Machine } from '../../net/machine.ts'
import { type Prefix, parseCidr } from '../../net/prefix.ts'

/** Sorted. Single addresses are no subnets: the node itself answers for them, whatever it learns. */
export function ownSubnets(interfaces: Machine['interfaces']): readonly Prefix[] {
  const found = new Map<string, Prefix>()
  for (const { cidr, internal } of Object.values(interfaces).flatMap((list) => list ?? [])) {
    const subnet = internal || !cidr ? undefined : parseCidr(cidr)
    if (subnet && subnet.length < widthOf(subnet.family)) found.set(subnet.text, subnet)
  }
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1))
}

const NONE: readonly Prefix[] = []

/** Reports a new interface, for which no object changes. */
export class SubnetWatch implements Disposable {
  readonly #everyMs: number
  #subnets = NONE
  #watch: Disposable | undefined
  #changed: (() => void) | undefined

  constructor(everyMs = 1000) {
    this.#everyMs = everyMs
  }

  onChange(changed: () => void): void {
    this.#changed = changed
  }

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
  #take({ interfaces }: Machine): boolean {
    const before = this.#subnets
    this.#subnets = keepIdentity(before, ownSubnets(interfaces))
    return this.#subnets !== before
  }
}
