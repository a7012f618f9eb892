// Pure. Plans to whom this node passes the packets of unknown connections. The nodes that may know connections of a
// group form a circle in the order of their names. Every node computes the same circles from the offers
// (docs/design.md#the-hand-over).
import type { Address, Family } from '../net/address.ts'
import { GROUP_COUNT, type HandoverOffer, hasGroup } from './offer.ts'

/** The hop limit counts the nodes, and a packet from far away arrives with little more than 32. */
export const CIRCLE_MAX = 16

/** A node on this node's link, or this node itself. */
export interface HandoverNode extends HandoverOffer {
  readonly name: string
  /** Of its gossip. */
  readonly address: Address
  /** `absent`: its speaker is away, and its kernel still has the connections. `dead`: it does not answer at all. */
  readonly state: 'present' | 'absent' | 'dead'
}

export interface HandoverCircle {
  readonly family: Family
  readonly groups: readonly number[]
  /** The number of present nodes, this one included. */
  readonly size: number
  readonly next: Address
  /** They get a packet after all present nodes, because their rules may not pass it on. */
  readonly absent: readonly Address[]
}

export interface CirclePlan {
  readonly circles: readonly HandoverCircle[]
  /** The groups of this node that have too many nodes for a circle. */
  readonly crowded: readonly number[]
}

/** `nodes` includes this node. */
export function planCircles(nodes: readonly HandoverNode[], self: string): CirclePlan {
  const sorted = nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const circles = new Map<string, HandoverCircle & { readonly groups: number[] }>()
  const crowded: number[] = []
  for (let group = 0; group < GROUP_COUNT; group++) {
    const knowing = sorted.filter(({ known }) => hasGroup(known, group))
    if (!knowing.some(({ name }) => name === self)) continue
    if (knowing.filter(({ state }) => state !== 'dead').length > CIRCLE_MAX) {
      crowded.push(group)
      continue
    }
    if (!knowing.some((node) => node.state !== 'present' || hasGroup(node.changed, group))) continue
    for (const family of [4, 6] as const) {
      const circle = circleOf(knowing, self, family)
      if (!circle) continue
      const key = [circle.size, ...[circle.next, ...circle.absent].map(({ text }) => text)].join()
      circles.set(key, circles.get(key) ?? { ...circle, groups: [] })
      circles.get(key)!.groups.push(group)
    }
  }
  return { circles: [...circles.values()], crowded }
}

function circleOf(
  nodes: readonly HandoverNode[],
  self: string,
  family: Family,
): Omit<HandoverCircle, 'groups'> | undefined {
  const hops = nodes.flatMap(({ name, state, address, second }) => {
    const at = [address, second].find((some) => some?.family === family)
    return at ? { name, state, at } : []
  })
  const present = hops.filter(({ state }) => state === 'present')
  const absent = hops.filter(({ state }) => state === 'absent').map(({ at }) => at)
  const own = present.findIndex(({ name }) => name === self)
  if (own < 0 || present.length + absent.length < 2) return undefined
  return { family, size: present.length, next: present[(own + 1) % present.length]!.at, absent }
}
