// Pure. Bounds the time of one plan. To name the owner of an address takes one digest for each of n candidates, which is
// seconds for thousands of addresses. To find a candidate that beats this node takes about ln(n), and the responder needs no
// more. So a draft names such a rival, and leaves the election open until the caller has time to finish it.
// Finishing it only when a report reads the owner would let a request for /plan.json stop the speaker for seconds.
import type { Address } from '../../../net/address.ts'
import { type Steps, WORK_AT_ONCE } from '../../../tasks/steps.ts'
import type { Elections } from './elect.ts'

interface OpenElection {
  readonly candidates: readonly string[]
  readonly address: Address
}

export class ElectionDraft {
  readonly #elections: Elections
  /** By address. */
  readonly #open = new Map<string, OpenElection>()
  /** The count of digests at which elections begin to stay open. */
  #digestsMax = Number.POSITIVE_INFINITY
  #hasRivals = false

  constructor(elections: Elections) {
    this.#elections = elections
  }

  /** True once `winner` has returned a rival, also after `finish`. */
  get hasRivals(): boolean {
    return this.#hasRivals
  }

  /** From now on, elections may take so many digests. */
  allow(digests: number): void {
    this.#digestsMax = this.#elections.digests + digests
  }

  /** Returns `node` exactly if it wins. Otherwise the winner, or a rival when the allowed digests are spent. */
  winner(candidates: readonly string[], address: Address, node: string): string | undefined {
    const elections = this.#elections
    if (!this.#isSpent() || candidates.length <= 1) return elections.winner(candidates, address)
    const known = elections.knownWinner(candidates, address)
    if (known !== undefined) return known
    this.#hasRivals = true
    this.#open.set(address.text, { candidates, address })
    return elections.rivalOf(node, candidates, address) ?? node
  }

  /** Finishes the open elections. Yields now and then, so that the caller can answer probes and the gossip, or stop. */
  *finish(): Steps {
    this.allow(WORK_AT_ONCE)
    for (const [text, { candidates, address }] of this.#open) {
      this.#elections.winner(candidates, address)
      this.#open.delete(text)
      if (!this.#isSpent()) continue
      yield
      this.allow(WORK_AT_ONCE)
    }
  }

  #isSpent(): boolean {
    return this.#elections.digests >= this.#digestsMax
  }
}
