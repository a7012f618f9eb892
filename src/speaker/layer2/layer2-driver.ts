// Pure. Makes the layer 2 responder answer for what the speaker planned. The responder is started with the first
// L2Advertisement, because a cluster that uses only BGP needs neither its thread nor its sockets.
import type { L2Address, L2ApplyOptions, L2Conflict, L2Link, Layer2 } from '../../l2/layer2.ts'

export class Layer2Driver {
  readonly #l2: Layer2
  #isStarted = false
  #linkNames: ReadonlySet<string> | undefined
  #linkFaults: ReadonlyMap<string, string> | undefined
  #lastApply: Promise<void> = Promise.resolve()
  /** Current conflicts that `conflicts` has returned already. */
  #known: ReadonlySet<string> = new Set()

  constructor(l2: Layer2) {
    this.#l2 = l2
  }

  /** Calls back when the interfaces or the conflicts change. */
  onChange(dirty: () => void): void {
    this.#l2.on('change', dirty)
    this.#l2.on('conflict', dirty)
  }

  /** Needed before planning, because the plan depends on the interfaces. Returns the reason if layer 2 cannot work. */
  async start(): Promise<Error | undefined> {
    try {
      await this.#l2.start()
      this.#isStarted = true
      return undefined
    } catch (error) {
      return error as Error
    }
  }

  get links(): readonly L2Link[] {
    return this.#l2.links()
  }

  /** The interfaces of this node, as the same set until they change. Undefined before the start. */
  get linkNames(): ReadonlySet<string> | undefined {
    if (!this.#isStarted) return undefined
    const names = new Set(this.links.map(({ name }) => name))
    const known = this.#linkNames
    if (!known || known.symmetricDifference(names).size > 0) this.#linkNames = names
    return this.#linkNames
  }

  /** Interfaces that cannot answer, with the reason. The same map until it changes. */
  get linkFaults(): ReadonlyMap<string, string> | undefined {
    const faults = this.links.flatMap(({ name, why }) => (why ? [[name, why] as const] : []))
    const isSame = [...(this.#linkFaults ?? [])].join() === faults.join()
    if (!isSame) this.#linkFaults = new Map(faults)
    return this.#linkFaults
  }

  /** Runs one call at a time, in the order of the calls. */
  async apply(addresses: readonly L2Address[], options: L2ApplyOptions): Promise<void> {
    const applied = this.#lastApply.then(() => this.#l2.apply(addresses, options))
    this.#lastApply = applied.catch(() => {})
    await applied
  }

  /** Returns the current conflicts. Each is `fresh` once, as long as it lasts. */
  conflicts(): { readonly all: readonly L2Conflict[]; readonly fresh: readonly L2Conflict[] } {
    const all = this.#l2.conflicts()
    const fresh = all.filter((conflict) => !this.#known.has(identityOf(conflict)))
    this.#known = new Set(all.map(identityOf))
    return { all, fresh }
  }
}

const identityOf = ({ address, interface: link, mac }: L2Conflict): string =>
  [address, link, mac].join(' ')
