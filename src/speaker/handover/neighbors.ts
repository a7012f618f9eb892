// The other nodes of the hand-over. A speaker that restarts leaves the gossip, while the kernel of its node keeps the
// connections. So a node whose offer is gone counts for the duration, as long as its kernel answers.
import { setTimeout as delay } from 'node:timers/promises'
import type { HandoverNode } from '../../handover/circles.ts'
import { parseOffer } from '../../handover/offer.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { contains, type Prefix } from '../../net/prefix.ts'
import type { OfferingSpeaker } from '../layer2/ring-view.ts'

export interface NeighborsOptions {
  readonly durationMs: number
  readonly isReachable: (address: Address) => Promise<boolean>
  readonly onChange: () => void
}

interface MissingNode {
  node: HandoverNode
  readonly until: number
  /** It is in the gossip without an offer, so it is up. */
  isMember: boolean
}

const PROBE_EVERY_MS = 500

export class HandoverNeighbors implements Disposable {
  readonly #options: NeighborsOptions
  #present: ReadonlyMap<string, HandoverNode> = new Map()
  readonly #missing = new Map<string, MissingNode>()

  constructor(options: NeighborsOptions) {
    this.#options = options
  }

  /** `speakers` are the other living ones. `nextAt` is the time at which the result changes by itself. */
  follow(
    speakers: readonly OfferingSpeaker[],
    subnet: Prefix,
    now: number,
  ): { readonly nodes: HandoverNode[]; readonly nextAt: number } {
    const before = this.#present
    const offering = speakers.flatMap((speaker) => nodeOf(speaker, subnet) ?? [])
    this.#present = new Map(offering.map((node) => [node.name, node]))
    for (const [name, node] of before) if (!this.#present.has(name)) this.#miss(node, now)
    for (const [name, missing] of this.#missing) {
      missing.isMember = speakers.some((speaker) => speaker.name === name)
      if (this.#present.has(name) || missing.until <= now) this.#missing.delete(name)
    }
    const missing = [...this.#missing.values()]
    return {
      nodes: [...offering, ...missing.map(({ node }) => node)],
      nextAt: Math.min(...missing.map(({ until }) => until)),
    }
  }

  [Symbol.dispose](): void {
    this.#missing.clear()
  }

  #miss(node: HandoverNode, now: number): void {
    const until = now + this.#options.durationMs
    const missing: MissingNode = { node: { ...node, state: 'absent' }, until, isMember: true }
    this.#missing.set(node.name, missing)
    void this.#probe(missing)
  }

  /** One failure is final: a machine that answers again has booted, and knows no connection. */
  async #probe(missing: MissingNode): Promise<void> {
    const { name, address } = missing.node
    do {
      await delay(PROBE_EVERY_MS, undefined, { ref: false })
      if (this.#missing.get(name) !== missing) return
    } while (missing.isMember || (await this.#options.isReachable(address)))
    missing.node = { ...missing.node, state: 'dead' }
    this.#options.onChange()
  }
}

function nodeOf({ name, ...speaker }: OfferingSpeaker, subnet: Prefix): HandoverNode | undefined {
  const address = parseAddress(speaker.address)
  const offer = address && contains(subnet, address) && parseOffer(speaker.offer ?? '')
  return offer ? { ...offer, name, address, state: 'present' } : undefined
}
