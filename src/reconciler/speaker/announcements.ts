// Pure. The decisions of this node about one Service. BGP and layer 2 decide on their own, and reports show both together.
import type { Service } from '../../api/core.ts'
import { listChange, rowOf, withRows } from '../../config/incremental/sorted-lists.ts'
import type { BgpDecision } from './announce.ts'
import type { L2Decision } from './election/announce-l2.ts'

export type AnnounceProtocol = 'bgp' | 'layer2'

export interface ServiceAnnouncement {
  /** `namespace/name` */
  readonly key: string
  readonly addresses: readonly string[]
  readonly bgp: BgpDecision
  /** Undefined in the plan of BGP alone, and in a configuration without an L2Advertisement. */
  readonly l2?: L2Decision
}

export type Layer2Announcement = Omit<ServiceAnnouncement, 'bgp'>

/** As written in the status, where an entry may be a host name. */
export const ingressOf = ({ status }: Service): string[] =>
  status.loadBalancer.ingress.map(({ ip, hostname }) => ip ?? hostname ?? '')

/** A Service, or one of its slots, with the decision for layer 2. */
interface OnLayer2 {
  readonly addresses: readonly string[]
  readonly l2?: { readonly announce: boolean; readonly slots?: readonly OnLayer2[] } | undefined
}

/** One row for each slot, with its addresses and its decision. Reports about layer 2 treat these rows like Services. */
export const bySlot = <Row extends OnLayer2>(row: Row): Row[] =>
  row.l2?.slots?.map((slot) => ({ ...row, ...slot })) ?? [row]

/** The addresses that this node answers for on layer 2, or is to answer for. */
export const answeredAddresses = (row: OnLayer2): string[] =>
  bySlot(row).flatMap(({ addresses, l2 }) => (l2?.announce ? addresses : []))

const WAITING: BgpDecision = { announce: false, because: 'waitingForFrr' }

/** Joins the decisions of both protocols. One of them may be ahead of the other, for example while FRR hangs. */
export class JoinedAnnouncements {
  #bgp: readonly ServiceAnnouncement[] = []
  #layer2: readonly Layer2Announcement[] = []
  #joined: readonly ServiceAnnouncement[] = []

  /** Sorted by key. A Service stays the same object while both of its decisions do. */
  of(
    bgp: readonly ServiceAnnouncement[],
    layer2: readonly Layer2Announcement[],
  ): readonly ServiceAnnouncement[] {
    const [ofBgp, ofLayer2] = [keysOfChange(this.#bgp, bgp), keysOfChange(this.#layer2, layer2)]
    this.#bgp = bgp
    this.#layer2 = layer2
    this.#joined =
      layer2.length === 0
        ? bgp
        : withRows(this.#joined, ofBgp.union(ofLayer2), (key) => {
            const [byBgp, byLayer2] = [rowOf(bgp, key), rowOf(layer2, key)]
            if (!byLayer2?.l2) return byBgp
            // The protocol that has just changed knows the newer state of the Service.
            const newer = ofBgp.has(key) ? byBgp : byLayer2
            if (!newer) return undefined
            return { key, addresses: newer.addresses, bgp: byBgp?.bgp ?? WAITING, l2: byLayer2.l2 }
          })
    return this.#joined
  }
}

function keysOfChange(
  before: readonly Layer2Announcement[],
  now: readonly Layer2Announcement[],
): Set<string> {
  const { gone, fresh } = listChange(before, now)
  return new Set([...gone, ...fresh].map(({ key }) => key))
}
