// The election of layer 2 as MetalLB defines it, without the product's shortcuts. Tests compare the product with it, and predict owners.
import { hash } from 'node:crypto'
import type { Address } from '../../../src/net/address.ts'

/** Sorts the candidates, best first: the higher score, then the lower digest. */
export function elect(
  candidates: Iterable<string>,
  { text }: Address,
  scores: ReadonlyMap<string, number> = new Map(),
): string[] {
  const digests = new Map([...candidates].map((node) => [node, hash('sha256', `${node}#${text}`)]))
  return [...digests.keys()].sort((a, b) => {
    const byScore = (scores.get(b) ?? 0) - (scores.get(a) ?? 0)
    return byScore || (digests.get(a)! < digests.get(b)! ? -1 : 1)
  })
}
