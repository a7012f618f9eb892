// Builds the interfaces of a node for tests of the election.
import type { L2Link } from '../../../src/l2/layer2.ts'

/** An interface that answers ARP and NDP, unless `more` says otherwise. */
export const link = (name: string, more: Partial<L2Link> = {}): L2Link => ({
  name,
  index: 1,
  mac: '',
  arp: true,
  ndp: true,
  ...more,
})

export const links = (...names: readonly string[]): L2Link[] => names.map((name) => link(name))

export const NO_CARRIER = { arp: false, ndp: false, why: 'it has no carrier' } as const
