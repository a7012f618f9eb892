// Pure. Decides when an interface may answer again after its carrier came back, and when all addresses may be
// announced again.
//
// A node that was cut off takes itself for the only one and every address for its own, until the gossip has
// found the other nodes. An answer before that would send neighbors to the wrong machine, so the interface
// waits. A new interface does not wait, and none waits while all other nodes are known to be alive.
import type { L2Link } from '../layer2.ts'
import type { AnsweringLink } from '../table.ts'

/** The gossip finds the other nodes again in less time. */
export const RETURN_MS = 1_000

export interface LinksToAdmit {
  /** All interfaces that are not excluded. */
  readonly seen: readonly L2Link[]
  /** Those of them that could answer. */
  readonly answering: readonly AnsweringLink[]
}

export interface AdmittedLinks {
  /** Interfaces that may answer now. */
  readonly answering: readonly AnsweringLink[]
  /** True if an interface that answered before has its carrier again, whether it has to wait or not. */
  readonly hasReturned: boolean
  /** True if all addresses are to be announced again now. */
  readonly announceAll: boolean
}

export class LinkAdmission {
  #allNodesAlive = false
  #answering: ReadonlySet<number> = new Set()
  /** Indexes of interfaces that answered before, cannot answer now, and still exist. */
  #lost: ReadonlySet<number> = new Set()
  /** Index of an interface → the time until which it waits. */
  readonly #waiting = new Map<number, number>()
  #announceAllAt = Number.POSITIVE_INFINITY

  /** Says whether all nodes that could answer instead of this one are alive. Until the first call: no. */
  setNodes(allAlive: boolean): void {
    this.#allNodesAlive = allAlive
    if (!allAlive) return
    this.#waiting.clear()
    if (this.#announceAllAt !== Number.POSITIVE_INFINITY) {
      this.#announceAllAt = Number.NEGATIVE_INFINITY
    }
  }

  /**
   * Call this when other nodes believed that this one was dead, and may have claimed its addresses. If some
   * nodes are missing, this node may have been cut off together with them, so the announcement waits for the
   * gossip, too.
   */
  requestAnnounceAll(now: number): void {
    const at = this.#allNodesAlive ? now : now + RETURN_MS
    this.#announceAllAt = Math.min(this.#announceAllAt, at)
  }

  admit({ seen, answering }: LinksToAdmit, now: number): AdmittedLinks {
    const existing = new Set(seen.map(({ index }) => index))
    const able = new Set(answering.map(({ index }) => index))
    const returned = this.#lost.intersection(able)
    for (const index of returned) {
      if (!this.#allNodesAlive) this.#waiting.set(index, now + RETURN_MS)
    }
    for (const [index, until] of this.#waiting) {
      if (now >= until || !able.has(index)) this.#waiting.delete(index)
    }
    this.#lost = this.#lost.union(this.#answering).intersection(existing).difference(able)
    this.#answering = able
    const admitted = answering.filter(({ index }) => !this.#waiting.has(index))
    const announceAll = now >= this.#announceAllAt
    if (announceAll) this.#announceAllAt = Number.POSITIVE_INFINITY
    return { answering: admitted, hasReturned: returned.size > 0, announceAll }
  }

  /** When to call `admit` again. `Infinity`: not before something changes. */
  nextAt(): number {
    return Math.min(this.#announceAllAt, ...this.#waiting.values())
  }
}
