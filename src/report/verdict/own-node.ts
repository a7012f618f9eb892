// Pure. The findings about the node of one speaker, from what it sees itself: its plan, its sessions, and other machines that
// have its addresses. Its page, its metrics and `ferrule status` on the node print them.
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import type { AnnounceReason } from '../../reconciler/speaker/announce-reasons.ts'
import { type AnnounceProtocol, answeredAddresses } from '../../reconciler/speaker/announcements.ts'
import type { Layer2Plan } from '../../reconciler/speaker/election/plan-layer2.ts'
import type { ServicePeers } from '../../reconciler/speaker/route-table.ts'
import { sentRoutesOf } from '../session-states.ts'
import { type NodeConflict, unansweredOfService } from './address-faults.ts'
import { type Evidence, faultsByAddress, NO_EVIDENCE, type NodeEvidence } from './evidence.ts'
import { type FoundAnswer, findAnswer, findRoute } from './on-node.ts'

type OwnRow = Parameters<typeof unansweredOfService>[0] & {
  /** `namespace/name` */
  readonly key: string
  readonly bgp: { readonly announce: boolean; readonly because?: AnnounceReason }
}

/** The fields of a speaker's plan that count here. `/plan.json` has them, too. */
export interface OwnPlan {
  readonly node: string
  readonly services: readonly OwnRow[]
  readonly bgpStatuses: readonly Pick<ServicePeers, 'service' | 'receivedBy'>[]
  readonly l2?: Pick<Layer2Plan, 'statuses'> | undefined
  readonly conflicts?: readonly NodeConflict[] | undefined
}

/** An address that the plan has this node announce over one protocol. */
export interface OwnAddress extends Partial<Omit<FoundAnswer, 'finding'>> {
  readonly address: string
  readonly protocol: AnnounceProtocol
  /** Why it does not. Undefined if it does. */
  readonly because: AnnounceReason | undefined
}

export class OwnNodeView {
  /** Knows nothing of other nodes. */
  readonly evidence: Evidence
  readonly #node: string
  readonly #peersOf: ReadonlyMap<string, readonly string[]>

  constructor(plan: OwnPlan, sessions: readonly PeerSession[]) {
    const { node, services, bgpStatuses, l2, conflicts = [] } = plan
    // A peer with two sessions gets the routes while one of them is up.
    const upLast = sessions.toSorted((a, b) => Number(a.isUp) - Number(b.isUp))
    const own: NodeEvidence = {
      speaker: 'ready',
      sessions: new Map(
        upLast.map((session) => [
          session.name,
          { state: session.state, sent: sentRoutesOf(session) },
        ]),
      ),
      reportsRoutes: false,
      answers: 'read',
    }
    const unanswered = l2 ? services.flatMap((row) => unansweredOfService(row, node)) : []
    const claims = (l2?.statuses ?? []).map((status) => ({ ...status, node, receivedBy: [] }))
    this.#node = node
    this.#peersOf = new Map(bgpStatuses.map(({ service, receivedBy }) => [service, receivedBy]))
    this.evidence = {
      ...NO_EVIDENCE,
      nodes: new Map([[node, own]]),
      answers: Map.groupBy(claims, ({ service }) => service),
      ...faultsByAddress([{ conflicts, unanswered }]),
    }
  }

  get hasSessions(): boolean {
    return this.#sessions.size > 0
  }

  /** The names of the peers that are to get the routes of the Service. */
  peersOf(key: string): readonly string[] {
    return this.#peersOf.get(key) ?? []
  }

  isUp(peer: string): boolean {
    return this.#sessions.get(peer)?.state === 'Established'
  }

  addressesOf(row: OwnRow): OwnAddress[] {
    return [...this.routesOf(row), ...this.answersOf(row)]
  }

  routesOf({ key, addresses, bgp }: OwnRow): OwnAddress[] {
    if (!bgp.announce) return []
    return addresses.map((address) => {
      const family = address.includes(':') ? 6 : 4
      const question = { node: this.#node, family, peers: this.peersOf(key) } as const
      const { state, because = 'sessionsUnknown' } = findRoute(this.evidence, question)
      return { address, protocol: 'bgp', because: state === 'announced' ? undefined : because }
    })
  }

  answersOf(row: OwnRow): OwnAddress[] {
    const node = this.#node
    const faulty = unansweredOfService(row, node).map(({ address }) => address)
    // A status leaves out the address of another node, and a silent slot. An elected node has no status until it answers.
    const unclaimed =
      this.evidence.answers.has(row.key) && !row.l2?.slots ? 'addressOfNode' : 'probing'
    return [...new Set([...answeredAddresses(row), ...faulty])].map((address) => {
      const { finding, ...found } = findAnswer(this.evidence, { node, service: row.key, address })
      const because = finding.cause && (finding.because ?? unclaimed)
      return { address, protocol: 'layer2', because, ...found }
    })
  }

  /** Why this node announces no address of the Service over BGP. Undefined if it announces one. */
  whyNoRoute(row: OwnRow): AnnounceReason | undefined {
    return row.bgp.announce ? whyNone(this.routesOf(row)) : row.bgp.because
  }

  /** The same for layer 2, which the Service must have a decision for. */
  whyNoAnswer(row: OwnRow): AnnounceReason | undefined {
    return row.l2?.announce ? whyNone(this.answersOf(row)) : row.l2?.because
  }

  get #sessions(): NodeEvidence['sessions'] {
    return this.evidence.nodes.get(this.#node)!.sessions
  }
}

/** An IP family without a peer says less than the failure of the other one. */
function whyNone(addresses: readonly OwnAddress[]): AnnounceReason | undefined {
  if (addresses.some(({ because }) => !because)) return undefined
  return (addresses.find(({ because }) => because !== 'noPeers') ?? addresses[0])?.because
}
