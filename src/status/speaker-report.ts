// Pure. The speaker's part of the report: its sessions, and for each Service by which protocol this node
// announces it, to which peers, or why not.

import { type PeerSession, placeKey } from '../frr/sessions/sessions.ts'
import {
  ANNOUNCE_REASONS,
  type AnnounceReason,
  explainReason,
  PEER_REASONS,
} from '../reconciler/speaker/announce-reasons.ts'
import { bySlot, type ServiceAnnouncement } from '../reconciler/speaker/announcements.ts'
import { addressesOfNode } from '../reconciler/speaker/plan-bgp.ts'
import type { ReportedPlan, SpeakerStatus } from '../report/process-status.ts'
import type { SpeakerContact } from '../report/speaker-contacts.ts'
import { printWhySilent } from '../report/verdict/address-faults.ts'
import { type OwnAddress, OwnNodeView, type OwnPlan } from '../report/verdict/own-node.ts'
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
  const { view, states, counts, addresses } = overviewOf(status, plan)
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
    services: listRows(plan.services, query, {
      textOf: (announcement) => searchText(announcement, view),
      states: { order: STATE_ORDER, of: (announcement) => states.get(announcement)! },
      rowOf: (announcement) => announcedRow(announcement, view),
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
  readonly view: OwnNodeView
  readonly states: ReadonlyMap<ServiceAnnouncement, AnnouncedState>
  readonly counts: Readonly<Record<AnnouncedState, number>>
  /** Number of addresses that this node announces, by any protocol. */
  readonly addresses: number
}

/** One overview for each status: an unchanged status is asked for several times. */
const overviews = new WeakMap<SpeakerStatus, ServiceOverview>()

export function overviewOf(status: SpeakerStatus, plan: ReportedPlan): ServiceOverview {
  const known = overviews.get(status)
  if (known) return known
  const view = new OwnNodeView(plan, status.sessions)
  const states = new Map(plan.services.map((service) => [service, announcedState(service, view)]))
  const counts = Object.fromEntries(STATE_ORDER.map((state) => [state, 0])) as Record<
    AnnouncedState,
    number
  >
  for (const state of states.values()) counts[state] += 1
  const announced = plan.services.flatMap((row) => view.addressesOf(row)).filter(isAnnounced)
  const overview = {
    view,
    states,
    counts,
    addresses: new Set(announced.map(({ address }) => address)).size,
  }
  overviews.set(status, overview)
  return overview
}

const isAnnounced = ({ because }: OwnAddress): boolean => because === undefined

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
  noPodOfSharer: 'off',
  sharersElsewhere: 'fault',
  waitingForProxy: 'waiting',
  nodeAvoided: 'elsewhere',
  noEndpoints: 'waiting',
  sharedIPWithServiceSelector: 'fault',
  speakerNotAlive: 'fault',
  ownersUnknown: 'fault',
  nodeOutOfService: 'off',
  noSuchNode: 'fault',
  otherOwner: 'elsewhere',
  otherHolder: 'elsewhere',
  noInterface: 'fault',
  noWorkingInterface: 'fault',
  interfaceDown: 'elsewhere',
  addressTaken: 'fault',
  addressOfNode: 'elsewhere',
  addressOfGateway: 'fault',
  noSpeaker: 'fault',
  speakerNotReady: 'fault',
  noApiServer: 'fault',
  probing: 'waiting',
  noAnswer: 'fault',
  routesNotSent: 'fault',
  routesPartlySent: 'fault',
  noPeers: 'fault',
  sessionsDown: 'fault',
  sessionsUnknown: 'fault',
}

function announcedState(row: ServiceAnnouncement, view: OwnNodeView): AnnouncedState {
  const bgp = bgpState(row, view)
  if (!row.l2) return bgp
  const states = [bgp, layer2State(row, view)]
  if (!states.includes('announced') && !states.includes('degraded'))
    return STATE_ORDER.find((state) => states.includes(state))!
  return states.includes('fault') || states.includes('degraded') ? 'degraded' : 'announced'
}

export function bgpState(row: OwnPlan['services'][number], view: OwnNodeView): AnnouncedState {
  // An advertisement may leave out this node, but a Service without any is probably not meant.
  if ('isUnadvertised' in row.bgp) return 'waiting'
  const because = view.whyNoRoute(row)
  // A node without any session has no BGP by configuration, which is no fault.
  if (because === 'noPeers' && !view.hasSessions) return 'off'
  if (because) return STATE_OF_REASON[because]
  const areAllUp = view.peersOf(row.key).every((peer) => view.isUp(peer))
  return areAllUp && view.routesOf(row).every(isAnnounced) ? 'announced' : 'degraded'
}

function layer2State(row: ServiceAnnouncement, view: OwnNodeView): AnnouncedState {
  const because = view.whyNoAnswer(row)
  if (because) return STATE_OF_REASON[because]
  const hasFault = view
    .answersOf(row)
    .some((own) => own.because && STATE_OF_REASON[own.because] === 'fault')
  return hasFault ? 'degraded' : 'announced'
}

function announcedRow(row: ServiceAnnouncement, view: OwnNodeView): AnnouncedRow {
  const { key, addresses, bgp, l2 } = row
  const pool = bgp.pool ?? l2?.pool
  return {
    service: key,
    state: announcedState(row, view),
    addresses,
    ...(pool === undefined ? {} : { pool }),
    bgp: bgpCell(row, view),
    ...(l2 ? { layer2: layer2Cell(row, view) } : {}),
    ...(l2?.slots && {
      slots: bySlot(row).map((slot) => ({
        addresses: slot.addresses,
        layer2: layer2Cell(slot, view),
      })),
    }),
  }
}

/** Peers in one row. /plan.json has all of them. */
const PEERS_MAX = 12

function bgpCell(row: ServiceAnnouncement, view: OwnNodeView): BgpAnnounced | NotAnnounced {
  const { key, bgp } = row
  const because = view.whyNoRoute(row)
  const names = view.peersOf(key)
  if (!bgp.announce || names.length === 0) return notAnnounced(because!)
  const peers = names.map((name) => ({ name, isUp: view.isUp(name) }))
  const up = peers.filter(({ isUp }) => isUp)
  const downFirst = [...peers.filter(({ isUp }) => !isUp), ...up]
  return {
    announced: true,
    prefixes: [...new Set(bgp.routes.map(({ prefix }) => prefix.text))],
    peers: downFirst.slice(0, PEERS_MAX),
    peersUp: up.length,
    peersTotal: peers.length,
    ...(because ? { sentence: ANNOUNCE_REASONS[because] } : leftOut(view.routesOf(row))),
  }
}

/** For a Service of which the node announces some addresses. */
function leftOut(addresses: readonly OwnAddress[]): Pick<BgpAnnounced, 'except'> {
  const except = addresses.flatMap(({ address, because }) =>
    because ? { address, because, sentence: ANNOUNCE_REASONS[because] } : [],
  )
  return except.length > 0 ? { except } : {}
}

function layer2Cell(row: ServiceAnnouncement, view: OwnNodeView): Layer2Announced | NotAnnounced {
  const l2 = row.l2!
  if (!l2.announce) {
    const reason = { ...notAnnounced(l2.because), sentence: explainReason(l2) }
    const owner = answeringOwnerOf(l2)
    return owner === undefined ? reason : { ...reason, owner }
  }
  const answers = view.answersOf(row)
  const answered = answers.filter(isAnnounced)
  if (answered.length === 0) {
    const reason = notAnnounced(view.whyNoAnswer(row)!)
    const conflict = answers[0]?.taken?.[0]
    return conflict ? { ...reason, sentence: printWhySilent(conflict) } : reason
  }
  const { interfaces = [] } = answered.find(({ taken }) => taken?.length) ?? answered[0]!
  const { insteadOf } = l2
  return { announced: true, interfaces, ...(insteadOf && { insteadOf }), ...leftOut(answers) }
}

/** The elected node, unless it cannot answer. */
export const answeringOwnerOf = ({
  because,
  owner,
}: {
  readonly because: AnnounceReason
  readonly owner?: string
}): string | undefined =>
  ['noInterface', 'noWorkingInterface', 'addressOfGateway'].includes(because) ? undefined : owner

const notAnnounced = (because: AnnounceReason): NotAnnounced => ({
  announced: false,
  because,
  sentence: ANNOUNCE_REASONS[because],
})

/** Everything that the row shows. */
function searchText(row: ServiceAnnouncement, view: OwnNodeView): string {
  const { key, addresses, bgp, l2 } = row
  const reasons = [view.whyNoRoute(row), view.whyNoAnswer(row)]
  const owner = l2 && !l2.announce ? l2.owner : ''
  const interfaces = l2?.announce ? l2.interfaces : []
  const pools = [bgp.pool, l2?.pool]
  return [key, owner, ...addresses, ...pools, ...reasons, ...interfaces, ...view.peersOf(key)].join(
    ' ',
  )
}
