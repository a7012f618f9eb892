// The other nodes of the hand-over. A speaker that restarts leaves the gossip, while the kernel of its node keeps the
// connections, and answers for them. So a node whose offer is gone counts until its machine is down.

import { parseOffer } from '../../handover/offer.ts'
import type { HandoverNode } from '../../handover/paths.ts'
import type { StoredNode } from '../../handover/rules/stored-nodes.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import type { OfferingSpeaker } from '../layer2/ring-view.ts'

export interface NeighborsOptions {
  readonly isReachable: (address: Address, timeoutMs: number) => Promise<boolean>
  /** An absent node has turned out to be dead. */
  readonly onChange: () => void
}

/** A machine that has left the cluster must not get copies of packets for ever. */
const ABSENT_MAX_MS = 3_600_000
/** Two tests of the node get lost in the same time. */
const PROBE_MS = 400

export class HandoverNeighbors {
  readonly #options: NeighborsOptions
  /** By address. `until` is Infinity while the node has an offer. */
  readonly #known = new Map<string, { readonly node: HandoverNode; readonly until: number }>()
  readonly #probing = new Set<string>()
  #lastNumber = 0

  constructor(options: NeighborsOptions) {
    this.#options = options
  }

  /** Takes the nodes of this node's last speaker, because their speakers may be restarting as well. */
  recall(stored: readonly StoredNode[], now: number): void {
    for (const some of stored) {
      const node = {
        ...some,
        name: some.address.text,
        needsTunnel: false,
        isUntracked: false,
        isAbsent: true,
      }
      this.#known.set(some.address.text, { node, until: now + ABSENT_MAX_MS })
      this.#lastNumber = Math.max(this.#lastNumber, some.number)
    }
  }

  /** `speakers` are the other living ones. The result is sorted by number. */
  follow(speakers: readonly OfferingSpeaker[], now: number): HandoverNode[] {
    const offering = new Set<string>()
    for (const { name, ...speaker } of speakers) {
      const address = parseAddress(speaker.address)
      const offer = parseOffer(speaker.offer ?? '')
      if (!address || !offer) continue
      const before = this.#known.get(address.text)?.node
      const number = before && before.secret === offer.secret ? before.number : ++this.#lastNumber
      const node = { ...offer, name, address, number, isAbsent: false }
      this.#known.set(address.text, { node, until: Infinity })
      offering.add(address.text)
    }
    for (const [key, { node, until }] of this.#known) {
      if (until <= now) this.#known.delete(key)
      if (offering.has(key) || node.isAbsent) continue
      this.#known.set(key, { node: { ...node, isAbsent: true }, until: now + ABSENT_MAX_MS })
    }
    return [...this.#known.values()].map(({ node }) => node).sort((a, b) => a.number - b.number)
  }

  /** The node's machine is up, but has lost its rules. */
  forget({ address }: HandoverNode): void {
    this.#known.delete(address.text)
  }

  /** Finds out whether an absent node is dead. One failure is final: a machine that answers again knows no connection. */
  async probe(node: HandoverNode, isAnswering: () => boolean): Promise<void> {
    const { isReachable, onChange } = this.#options
    const key = node.address.text
    if (this.#probing.has(key)) return
    this.#probing.add(key)
    const isUp = await isReachable(node.address, PROBE_MS)
    this.#probing.delete(key)
    if (isUp || isAnswering() || this.#known.get(key)?.node !== node) return
    this.forget(node)
    onChange()
  }
}
