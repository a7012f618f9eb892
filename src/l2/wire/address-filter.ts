// Pure. Narrows the filters of packet-filter.ts to the frames that concern this node. Most ARP and NDP frames of a LAN are
// about other machines, and each one would wake the responder. The filter may pass too much, but never too little.
import type { Mac } from './bytes.ts'
import { ARP_FILTER, BPF, type BpfInstruction, NDP_FILTER, returning } from './packet-filter.ts'

/** Old kernels give the old and the new filter of a socket 20 KB together. */
const RANGES_MAX = 16

/** The offsets of the last four bytes of the sender's MAC address, and of the sender's and the target's IP address. */
const PLACES = {
  4: { filter: ARP_FILTER, mac: 24, addresses: [28, 38] },
  6: { filter: NDP_FILTER, mac: 8, addresses: [34, 74] },
} as const

export interface FilteredAddresses {
  readonly addresses: readonly bigint[]
  /** Frames from these show that two interfaces of the node are in one LAN. */
  readonly macs: readonly Mac[]
}

/** Frames with a VLAN tag are rare, and pass as before. */
export function narrowFilter(family: 4 | 6, own: FilteredAddresses): BpfInstruction[] {
  const { filter, mac, addresses } = PLACES[family]
  const acceptAt = filter.findIndex(({ code, value }) => code === BPF.return && value > 0)
  const accept = filter[acceptAt]!
  const addressRanges = rangesOf(own.addresses.map((bits) => Number(bits & 0xffff_ffffn)))
  const macRanges = rangesOf(own.macs.map((value) => value % 2 ** 32))
  return [
    ...filter.with(acceptAt, instruction(BPF.jump, filter.length - acceptAt - 1)),
    ...addresses.flatMap((at) => acceptingRanges(at, addressRanges, accept)),
    ...acceptingRanges(mac, macRanges, accept),
    returning(0),
  ]
}

type WordRange = readonly [first: number, last: number]

/** Covers all words, and leaves out the widest gaps between them. */
function rangesOf(words: readonly number[]): WordRange[] {
  const sorted = Uint32Array.from(words).sort()
  const gapBefore = (at: number): number => (at === 0 ? 2 ** 32 : sorted[at]! - sorted[at - 1]!)
  const starts = [...sorted.keys()]
    .filter((at) => gapBefore(at) > 1)
    .sort((a, b) => gapBefore(b) - gapBefore(a))
    .slice(0, RANGES_MAX)
    .sort((a, b) => a - b)
  return starts.map((at, nth) => [sorted[at]!, sorted[(starts[nth + 1] ?? sorted.length) - 1]!])
}

function acceptingRanges(
  at: number,
  ranges: readonly WordRange[],
  accept: BpfInstruction,
): BpfInstruction[] {
  return [
    instruction(BPF.load[4], at),
    ...ranges.flatMap(([first, last]) => [
      { ...instruction(BPF.jumpGreater, last), jumpTrue: 2 },
      { ...instruction(BPF.jumpAtLeast, first), jumpFalse: 1 },
      accept,
    ]),
  ]
}

const instruction = (code: number, value: number): BpfInstruction => ({
  code,
  jumpTrue: 0,
  jumpFalse: 0,
  value,
})
