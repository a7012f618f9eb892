// Pure. Which node answers for an address on layer 2. Every speaker computes it alone and in the same way as
// MetalLB's. So the order of the nodes is part of a protocol, although no packet carries it: never change it.
import { hash } from 'node:crypto'
import type { Address } from '../../../net/address.ts'
import { addedTo, isAmong } from './node-lists.ts'

/** Node → the sum of the weights that prefer it. A node that is not in the map has 0. */
export type PreferenceScores = ReadonlyMap<string, number>

/** Among equal scores the lowest digest wins. Hexadecimal text sorts in the same order as the bytes. */
const digestOf = (node: string, { text }: Pick<Address, 'text'>): string =>
  hash('sha256', `${node}#${text}`, 'hex')

/** The candidates with the highest score. The others cannot win. */
export function withHighestScore(
  candidates: readonly string[],
  scores: PreferenceScores,
): readonly string[] {
  if (scores.size === 0) return candidates
  const best = Math.max(...candidates.map((node) => scores.get(node) ?? 0))
  return candidates.filter((node) => (scores.get(node) ?? 0) === best)
}

/** A node with the first 48 bits of its digest, which a number holds exactly. */
interface RankedNode {
  readonly node: string
  readonly head: number
}

/** The beginning of the order of some nodes for one address. */
interface Ranking {
  readonly among: readonly string[]
  readonly best: readonly RankedNode[]
}

/** An address is hashed with all nodes again only after so many of its best ones have gone. */
const BEST_MAX = 6
/** So few addresses are not worth a look at all Services. */
const SWEEP_MIN = 64

/**
 * Remembers the best nodes for each address. When a node dies, the others elect new owners for thousands of addresses, and
 * clients wait for the result. That needs no digest, and a new node needs one for each address. All digests of 1,000 nodes
 * and 10,000 addresses take ten seconds, and would take 80 MB.
 */
export class Elections {
  readonly #headOf: typeof headOf
  readonly #wide = new Map<string, Ranking>()
  /** For an address that is also elected among much fewer nodes, such as preferred ones. */
  readonly #narrow = new Map<string, Ranking>()
  #digests = 0
  #sweepAt = SWEEP_MIN

  constructor(head = headOf) {
    this.#headOf = head
  }

  /** The work so far. */
  get digests(): number {
    return this.#digests
  }

  /** Elects among candidates with equal scores. Returns undefined if there is no candidate. */
  winner(candidates: readonly string[], address: Address): string | undefined {
    if (candidates.length <= 1) return candidates[0]
    const known = this.knownWinner(candidates, address)
    if (known !== undefined) return known
    const { text } = address
    const wide = this.#wide.get(text)
    const isNarrow = wide !== undefined && candidates.length * 2 < wide.among.length
    const rankings = isNarrow ? this.#narrow : this.#wide
    const best = this.#bestOf(candidates, address, rankings.get(text))
    rankings.set(text, { among: candidates, best })
    return best[0]!.node
  }

  /** Undefined if the election needs a digest. */
  knownWinner(candidates: readonly string[], { text }: Address): string | undefined {
    return (
      winnerBy(this.#wide.get(text), candidates) ?? winnerBy(this.#narrow.get(text), candidates)
    )
  }

  /** Forgets all other addresses. It asks for them only when the number of its own has doubled. */
  keepOnly(inUse: () => Iterable<string>): void {
    if (this.#wide.size < this.#sweepAt) return
    const kept = new Set(inUse())
    for (const rankings of [this.#wide, this.#narrow]) {
      for (const text of rankings.keys()) if (!kept.has(text)) rankings.delete(text)
    }
    this.#sweepAt = 2 * this.#wide.size + SWEEP_MIN
  }

  /** Any candidate that beats `node`. Undefined if `node` wins. */
  rivalOf(node: string, candidates: readonly string[], address: Address): string | undefined {
    if (!isAmong(candidates, node)) return candidates[0]
    const own = this.#rank(node, address)
    return candidates.find(
      (other) => other !== node && precedes(this.#rank(other, address), own, address),
    )
  }

  #rank(node: string, address: Address): RankedNode {
    this.#digests++
    return { node, head: this.#headOf(node, address) }
  }

  #bestOf(candidates: readonly string[], address: Address, before?: Ranking): RankedNode[] {
    const best = before?.best.filter(({ node }) => isAmong(candidates, node)) ?? []
    const from = best.length > 0 ? before : undefined
    // Nodes that are not ranked may come right after the last one that is.
    const isWhole = !from || from.best.length === from.among.length
    for (const node of from ? addedTo(from.among, candidates) : candidates) {
      const ranked = this.#rank(node, address)
      let at = best.length
      while (at > 0 && precedes(ranked, best[at - 1]!, address)) at--
      if (at >= BEST_MAX || (at === best.length && !isWhole)) continue
      best.splice(at, 0, ranked)
      if (best.length > BEST_MAX) best.pop()
    }
    // An array that has grown has room for many more.
    return best.slice()
  }
}

/** Undefined when the ranking does not tell: a candidate is new to it, or none is among its best. */
function winnerBy(ranking: Ranking | undefined, candidates: readonly string[]): string | undefined {
  if (!ranking || addedTo(ranking.among, candidates).length > 0) return undefined
  return ranking.best.find(({ node }) => isAmong(candidates, node))?.node
}

const HEAD_DIGITS = 12

export const headOf = (node: string, address: Address): number =>
  Number.parseInt(digestOf(node, address).slice(0, HEAD_DIGITS), 16)

/** The same bits as bytes. They sort as the digests do. */
export const digestHeadOf = (node: string, address: Address): Uint8Array =>
  Buffer.from(digestOf(node, address).slice(0, HEAD_DIGITS), 'hex')

/** Two heads are equal once in many billions of elections. Then the whole digests decide. */
const precedes = (a: RankedNode, b: RankedNode, address: Address): boolean =>
  a.head === b.head ? digestOf(a.node, address) < digestOf(b.node, address) : a.head < b.head
