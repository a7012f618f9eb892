// Pure. The speaker's part of the report: its sessions, and for each Service by which protocol this node
// announces it, to which peers, or why not.

import { type PeerSession, placeKey } from '../frr/sessions/sessions.ts'
import {
  ANNOUNCE_REASONS,
  type AnnounceReason,
  explainReason,
  PEER_REASONS,
  unheardBecause,
} from '../reconciler/speaker/announce-reasons.ts'
import { bySlot, type ServiceAnnouncement } from '../reconciler/speaker/announcements.ts'
import type { L2Decision } from '../reconciler/speaker/election/announce-l2.ts'
import type { SpeakerPlan } from '../reconciler/speaker/plan.ts'
import { addressesOfNode } from '../reconciler/speaker/plan-bgp.ts'
import type { ServicePeers } from '../reconciler/speaker/route-table.ts'
import { withoutTaken } from '../report/address-conflicts.ts'
import type { SpeakerStatus } from '../report/process-status.ts'
import type { SpeakerContact } from '../report/speaker-contacts.ts'
import type { StatusMemory } from './memory.ts'
import { listRows, type ReportQuery } from './report-list.ts'
import type {
  AnnouncedRow,
  AnnouncedState,
  BgpAnnounced,
  Layer2Announced,
  NotAnnounced,
  SessionRow,
  SpeakerReport,
} from './status-report.ts'

export function speakerReport(
  status: SpeakerStatus,
  memory: StatusMemory,
  query: ReportQuery,
): SpeakerReport | undefined {
  const { node, plan, sessions, conditions = [], passesTo, exclusion } = status
  if (!plan) return undefined
  const { audience, services, states, counts, addresses } = overviewOf(status, plan)
  const others = plan.peers.flatMap(({ name, because }) => (because ? [{ name, because }] : []))
  return {
    node,
    nodeAddresses: addressesOfNode(status.nodes?.get(node)).map(({ text }) => text),
    asNumbers: [...new Set(plan.frr.routers.map(({ asn }) => asn))],
    ...(status.frrVersion === undefined ? {} : { frrVersion: status.frrVersion }),
    ...(status.speakers ? { speakers: speakerList(status, status.speakers, query) } : {}),
    ...(conditions.length > 0 ? { conditions } : {}),
    ...(passesTo ? { passesTo } : {}),
    ...(exclusion ? { exclusion } : {}),
    addresses,
    states: counts,
    sessionsUp: sessions.filter(({ isUp }) => isUp).length,
    sessions: listRows(sessions, query, {
      textOf: ({ name, peer, vrf, state, bfd }) => [name, peer, vrf, state, bfd?.profile].join(' '),
      states: { order: ['down', 'up'], of: ({ isUp }) => (isUp ? 'up' : 'down') },
      rowOf: (session) => sessionRow(session, memory),
    }),
    otherPeers: listRows(others, query, {
      textOf: ({ name, because }) => `${name} ${because}`,
      rowOf: ({ name, because }) => ({ name, because, sentence: PEER_REASONS[because] }),
    }),
    services: listRows(services, query, {
      textOf: (announcement) => searchText(announcement, audience),
      states: { order: STATE_ORDER, of: (announcement) => states.get(announcement)! },
      rowOf: (announcement) => announcedRow(announcement, audience),
    }),
  }
}

/** A speaker that was never heard has only an address, by which its Node can be found. */
function speakerList(
  { nodes = new Map() }: SpeakerStatus,
  speakers: readonly SpeakerContact[],
  query: ReportQuery,
): SpeakerReport['speakers'] {
  const isComplete = speakers.every(({ node }) => node !== undefined)
  const names = new Map(
    [...(isComplete ? [] : nodes)].flatMap(([name, node]) =>
      addressesOfNode(node).map(({ text }) => [text, name] as const),
    ),
  )
  const named = speakers.map((speaker): SpeakerContact => {
    const node = speaker.node ?? names.get(speaker.address)
    return node === undefined ? speaker : { ...speaker, node }
  })
  const listed = listRows(named, query, {
    textOf: ({ node = '', address }) => `${node} ${address}`,
    states: { order: ['down', 'up'], of: ({ isHeard }) => (isHeard ? 'up' : 'down') },
    rowOf: (contact) => contact,
  })
  return { ...listed, heard: speakers.filter(({ isHeard }) => isHeard).length }
}

function sessionRow(session: PeerSession, { sessions }: StatusMemory): SessionRow {
  const { name, peer, vrf, state, isUp, upAt, dropped, sent, wanted, bfd } = session
  const { holdTime, pending, cause } = session
  const known = sessions.get(placeKey(session))
  const since = upAt ?? known?.since
  const because = known?.because
  return {
    name,
    peer,
    state,
    isUp,
    dropped,
    sent,
    wanted,
    ...(vrf === 'default' ? {} : { vrf }),
    ...(since === undefined ? {} : { since }),
    ...(because === undefined || because === '' ? {} : { because }),
    ...(cause ? { reason: cause.reason, remedy: cause.remedy } : {}),
    ...(bfd ? { bfd } : {}),
    ...(holdTime ? { holdTime } : {}),
    ...(pending ? { pending } : {}),
  }
}

/** Facts about all Services that headline and report both need. */
interface ServiceOverview {
  readonly audience: BgpAudience
  /** Those of the plan, apart from layer 2 where another machine has the address. */
  readonly services: readonly ServiceAnnouncement[]
  readonly states: ReadonlyMap<ServiceAnnouncement, AnnouncedState>
  readonly counts: Readonly<Record<AnnouncedState, number>>
  /** Number of addresses that this node announces, by any protocol. */
  readonly addresses: number
}

/** One overview for each status: an unchanged status is asked for several times. */
const overviews = new WeakMap<SpeakerStatus, ServiceOverview>()

export function overviewOf(status: SpeakerStatus, plan: SpeakerPlan): ServiceOverview {
  const known = overviews.get(status)
  if (known) return known
  const audience = audienceOf(plan, status.sessions)
  const problems = plan.problems.map(({ message }) => message)
  const services = withoutTaken(plan.services, problems)
  const states = new Map(services.map((service) => [service, announcedState(service, audience)]))
  const counts = Object.fromEntries(STATE_ORDER.map((state) => [state, 0])) as Record<
    AnnouncedState,
    number
  >
  for (const state of states.values()) counts[state] += 1
  const addresses = countAnnounced(services, audience)
  const overview = { audience, services, states, counts, addresses }
  overviews.set(status, overview)
  return overview
}

/** Counts what the plan announces, also to peers that are down at the moment, but not routes without any peer. */
function countAnnounced(
  services: readonly ServiceAnnouncement[],
  { peersOf }: BgpAudience,
): number {
  const announced = new Set<string>()
  for (const { key, addresses, l2 } of services.flatMap(bySlot)) {
    if (!peersOf.get(key)?.length && !l2?.announce) continue
    const missing = peersOf.get(key)?.length ? [] : (l2?.announce && l2.unanswered) || []
    for (const address of addresses) {
      if (!missing.some((some) => some.address === address)) announced.add(address)
    }
  }
  return announced.size
}

const STATE_ORDER: readonly AnnouncedState[] = [
  'fault',
  'degraded',
  'waiting',
  'announced',
  'elsewhere',
  'off',
]

/** The state that a reason means. Only `fault` needs an operator to act. */
export const STATE_OF_REASON: Readonly<Record<AnnounceReason, AnnouncedState>> = {
  notLoadBalancer: 'off',
  otherClass: 'off',
  noIPAllocated: 'waiting',
  invalidIP: 'fault',
  ipNotAllowed: 'fault',
  notOwner: 'off',
  noMatchingAdvertisement: 'off',
  nodeNotInAdvertisement: 'off',
  conflictingAdvertisements: 'fault',
  linkLocal: 'off',
  refusedByFrr: 'fault',
  waitingForFrr: 'waiting',
  nodeNetworkUnavailable: 'fault',
  nodeLabeledExcludeBalancers: 'off',
  noLocalEndpoints: 'off',
  waitingForProxy: 'waiting',
  nodeAvoided: 'elsewhere',
  noEndpoints: 'waiting',
  sharedIPWithServiceSelector: 'fault',
  speakerNotAlive: 'fault',
  ownersUnknown: 'fault',
  noSuchNode: 'fault',
  otherOwner: 'elsewhere',
  otherHolder: 'elsewhere',
  noInterface: 'fault',
  noWorkingInterface: 'fault',
  interfaceDown: 'elsewhere',
  addressTaken: 'fault',
  noPeers: 'fault',
  sessionsDown: 'fault',
  sessionsUnknown: 'fault',
}

/** The peers that get routes of this node. */
export interface BgpAudience {
  /** Service → names of its peers. */
  readonly peersOf: ReadonlyMap<string, readonly string[]>
  /** Name of a peer → state of its session. */
  readonly states: ReadonlyMap<string, string>
}

export function audienceOf(
  {
    bgpStatuses,
  }: { readonly bgpStatuses: readonly Pick<ServicePeers, 'service' | 'receivedBy'>[] },
  sessions: readonly PeerSession[],
): BgpAudience {
  // A peer with two sessions gets the routes while one of them is up.
  const upLast = sessions.toSorted((a, b) => Number(a.isUp) - Number(b.isUp))
  return {
    peersOf: new Map(bgpStatuses.map(({ service, receivedBy }) => [service, receivedBy])),
    states: new Map(upLast.map(({ name, state }) => [name, state])),
  }
}

/** The announcement as the plan has it. */
interface PlannedRoutes {
  /** `namespace/name` */
  readonly key: string
  readonly bgp:
    | { readonly announce: true }
    | {
        readonly announce: false
        readonly because: AnnounceReason
        readonly isUnadvertised?: true
      }
}

/** Why no router has the routes of the Service from this node. Undefined if one has them. */
export function noRouterBecause(
  { key, bgp }: PlannedRoutes,
  { peersOf, states }: BgpAudience,
): AnnounceReason | undefined {
  if (!bgp.announce) return bgp.because
  const peers = peersOf.get(key) ?? []
  return peers.length === 0
    ? 'noPeers'
    : unheardBecause(peers.map((name) => states.get(name) ?? 'Unknown'))
}

function announcedState(announcement: ServiceAnnouncement, audience: BgpAudience): AnnouncedState {
  const bgp = bgpState(announcement, audience)
  const { l2 } = announcement
  if (!l2) return bgp
  if (l2.announce && l2.unanswered) return 'degraded'
  const states = [bgp, l2.announce ? 'announced' : STATE_OF_REASON[l2.because]]
  if (!states.includes('announced')) return STATE_ORDER.find((state) => states.includes(state))!
  return states.includes('fault') || states.includes('degraded') ? 'degraded' : 'announced'
}

export function bgpState(item: PlannedRoutes, audience: BgpAudience): AnnouncedState {
  // An advertisement may leave out this node, but a Service without any is probably not meant.
  if (!item.bgp.announce && item.bgp.isUnadvertised) return 'waiting'
  const because = noRouterBecause(item, audience)
  // A node without any session has no BGP by configuration, which is no fault.
  if (because === 'noPeers' && audience.states.size === 0) return 'off'
  if (because) return STATE_OF_REASON[because]
  return audience.peersOf.get(item.key)!.every(isUpIn(audience)) ? 'announced' : 'degraded'
}

const isUpIn =
  ({ states }: BgpAudience) =>
  (peer: string): boolean =>
    states.get(peer) === 'Established'

function announcedRow(announcement: ServiceAnnouncement, audience: BgpAudience): AnnouncedRow {
  const { key, addresses, bgp, l2 } = announcement
  const pool = bgp.pool ?? l2?.pool
  return {
    service: key,
    state: announcedState(announcement, audience),
    addresses,
    ...(pool === undefined ? {} : { pool }),
    bgp: bgpCell(announcement, audience),
    ...(l2 ? { layer2: layer2Cell(l2) } : {}),
    ...(l2?.slots && {
      slots: l2.slots.map((slot) => ({ addresses: slot.addresses, layer2: layer2Cell(slot.l2) })),
    }),
  }
}

/** Peers in one row. /plan.json has all of them. */
const PEERS_MAX = 12

function bgpCell(
  announcement: ServiceAnnouncement,
  audience: BgpAudience,
): BgpAnnounced | NotAnnounced {
  const { key, bgp } = announcement
  const because = noRouterBecause(announcement, audience)
  const names = audience.peersOf.get(key) ?? []
  if (!bgp.announce || names.length === 0) return notAnnounced(because!)
  const isUp = isUpIn(audience)
  const peers = names.map((name) => ({ name, isUp: isUp(name) }))
  const up = peers.filter(({ isUp }) => isUp)
  const downFirst = [...peers.filter(({ isUp }) => !isUp), ...up]
  return {
    announced: true,
    prefixes: [...new Set(bgp.routes.map(({ prefix }) => prefix.text))],
    peers: downFirst.slice(0, PEERS_MAX),
    peersUp: up.length,
    peersTotal: peers.length,
    ...(because ? { sentence: ANNOUNCE_REASONS[because] } : {}),
  }
}

function layer2Cell(l2: L2Decision): Layer2Announced | NotAnnounced {
  if (l2.announce) {
    const { interfaces, insteadOf } = l2
    return { announced: true, interfaces, ...(insteadOf === undefined ? {} : { insteadOf }) }
  }
  const reason = { ...notAnnounced(l2.because), sentence: explainReason(l2) }
  const owner = answeringOwnerOf(l2)
  return owner === undefined ? reason : { ...reason, owner }
}

/** The elected node, unless it cannot answer. */
export const answeringOwnerOf = ({
  because,
  owner,
}: {
  readonly because: AnnounceReason
  readonly owner?: string
}): string | undefined =>
  because === 'noInterface' || because === 'noWorkingInterface' ? undefined : owner

const notAnnounced = (because: AnnounceReason): NotAnnounced => ({
  announced: false,
  because,
  sentence: ANNOUNCE_REASONS[because],
})

/** Everything that the row shows. */
function searchText(announcement: ServiceAnnouncement, audience: BgpAudience): string {
  const { key, addresses, bgp, l2 } = announcement
  const reasons = [bgp, l2].map((by) => (by && !by.announce ? by.because : ''))
  const owner = l2 && !l2.announce ? l2.owner : ''
  const interfaces = l2?.announce ? l2.interfaces : []
  const peers = audience.peersOf.get(key) ?? []
  const pools = [bgp.pool, l2?.pool]
  return [key, owner, ...addresses, ...pools, ...reasons, ...interfaces, ...peers].join(' ')
}
