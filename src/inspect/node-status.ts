// Pure. Computes the output of `ferrule status` from the answers of FRR and the speaker. It takes the
// sessions from FRR itself, not from the speaker's `/status.json`, so that the command also works while the
// speaker hangs. Then only Services and layer 2 are missing.

import { type Problem, printProblem } from '../config/problem.ts'
import type { ConfSession, Drift } from '../frr/apply/drift.ts'
import type { SessionAttempt } from '../frr/sessions/attempts.ts'
import { decideCause, decideFlaw, unknownCause } from '../frr/sessions/causes.ts'
import {
  type BfdSession,
  type BgpSession,
  bfdOfPeer,
  isSameTime,
  type ObservedSessions,
  placeKey,
  type SessionCause,
  type SessionPlace,
} from '../frr/sessions/sessions.ts'
import { type SettingsInUse, settingsInUse } from '../frr/sessions/settings-in-use.ts'
import type { Machine } from '../net/machine.ts'
import { printCause, someNames } from '../program/words.ts'
import {
  ANNOUNCE_REASONS,
  type AnnounceReason,
  explainReason,
} from '../reconciler/speaker/announce-reasons.ts'
import { bySlot } from '../reconciler/speaker/announcements.ts'
import { CANNOT_DELIVER } from '../report/delivery-faults.ts'
import { isFaulty } from '../report/node-conditions.ts'
import { mergeRemarks } from '../report/remarks/set-up.ts'
import { isListening, isMissing } from '../report/speaker-contacts.ts'
import {
  faultLines,
  isAddressFault,
  printRival,
  printWhySilent,
  WAITING_CLUSTER_CODE,
} from '../report/verdict/address-faults.ts'
import { verdictCause } from '../report/verdict/findings.ts'
import { type OwnAddress, OwnNodeView } from '../report/verdict/own-node.ts'
import {
  explainedAddresses,
  mayBeMeant,
  type UnreachedService,
  unreachedLines,
} from '../report/verdict/unreached.ts'
import { NO_API_SERVER_CODE } from '../report/without-api-server.ts'
import { answeringOwnerOf, bgpState, STATE_OF_REASON } from '../status/speaker-report.ts'
import type { AnnouncedState } from '../status/status-report.ts'
import {
  type ServedPlan,
  type SpeakerContacts,
  type SpeakerMemory,
  sessionsOf,
} from './served-plan.ts'

/** Everything that the command read from the node at one moment. */
export interface NodeObservation extends ObservedSessions {
  /** Milliseconds since 1970. */
  readonly at: number
  /** By `placeKey`, for the sessions that are down. */
  readonly attempts?: ReadonlyMap<string, SessionAttempt>
  /** Read only if a session is down. */
  readonly machine?: Machine
  /** Daemons of FRR that do not answer, each with the reason. */
  readonly silent: ReadonlyMap<string, string>
  /** The speaker's plan, or why the speaker does not answer. */
  readonly speaker: { readonly plan: ServedPlan } | { readonly silent: string }
  /** Absent while the speaker does not answer. */
  readonly memory?: SpeakerMemory
  /** The content of frr.conf, or why it cannot be read. */
  readonly conf:
    | { readonly sessions: readonly ConfSession[]; readonly drift: readonly Drift[] }
    | { readonly unread: string }
}

export interface NodeSession extends SessionPlace, Partial<SettingsInUse> {
  /** Name of the BGPPeer. */
  readonly name: string
  readonly state: string
  readonly isUp: boolean
  readonly upAt?: number
  readonly dropped: number
  readonly port: number
  /** Only if the session is down: why it went down last, in FRR's words. It may be older than `cause`. */
  readonly lastReset?: string
  /** Absent while the session works. */
  readonly cause?: SessionCause
  readonly sent: BgpSession['sent']
  /** Absent while the speaker does not answer. */
  readonly wanted?: BgpSession['sent']
  readonly bfd?: { readonly profile: string; readonly status: string }
}

export interface Layer2Address {
  readonly address: string
  /** This node if it answers, or else the elected one. Absent if that cannot answer. */
  readonly owner?: string
  readonly isHere: boolean
  /** The machine that has the address, so that this node does not answer for it on the interfaces `takenOn`. */
  readonly takenBy?: string
  readonly takenOn?: readonly string[]
  /** Empty: all interfaces. */
  readonly interfaces: readonly string[]
  readonly service: string
}

export interface UnannouncedService {
  readonly service: string
  readonly addresses: readonly string[]
  readonly because: AnnounceReason
  readonly sentence: string
}

/** The output of `ferrule status --json`. Programs of users read it, so fields keep their names. */
export interface NodeStatusReport
  extends Pick<SpeakerMemory, 'conditions' | 'passesTo' | 'exclusion' | 'unreached'> {
  readonly at: number
  readonly node?: string
  readonly sessions: readonly NodeSession[]
  readonly bfd: readonly BfdSession[]
  /** Absent while the speaker does not answer, like `node` and `services`. */
  readonly layer2?: readonly Layer2Address[]
  readonly services?: {
    readonly count: number
    readonly announced: number
    readonly unannounced: readonly UnannouncedService[]
    /** The failing addresses of Services that count as announced, because the node announces another one of theirs. */
    readonly except?: readonly UnannouncedService[]
  }
  /** Absent where speakers do not gossip. */
  readonly speakers?: SpeakerContacts
  readonly drift: readonly Drift[]
  /** One sentence for each problem. */
  readonly wrong: readonly string[]
  /** Warnings about other nodes and clusters. Absent without any. */
  readonly remarks?: readonly Problem[]
  /** True while the speaker does not know yet whether it hears all others; absent otherwise. */
  readonly isListening?: true
  /** The Services whose several addresses one node answers for, because a speaker cannot spread them. */
  readonly unspread?: readonly string[]
}

export function nodeStatus(observation: NodeObservation): NodeStatusReport {
  const plan = 'plan' in observation.speaker ? observation.speaker.plan : undefined
  const found = plan ? sessionsOf(plan, observation) : confSessions(observation)
  const {
    settings,
    speakers,
    conditions,
    passesTo,
    exclusion,
    troubles = [],
    unreached = [],
  } = observation.memory ?? {}
  const sessions = withRemembered(found, settings).map((session) => withCause(session, observation))
  const judged = (plan ? sessionsOf(plan, observation) : []).map((session) => {
    const cause = session.isUp && decideFlaw(session)
    return cause ? { ...session, cause } : session
  })
  const view = plan && new OwnNodeView(plan, judged)
  const services = plan && servicesOf(plan, view!)
  const drift = 'drift' in observation.conf ? observation.conf.drift : []
  const unspread = plan?.services.flatMap(({ key, l2 }) => (l2?.isUnspread ? key : [])) ?? []
  const remarks = mergeRemarks(
    (plan?.problems ?? []).filter(isRemark).map((problem) => ({ ...problem, severity: 'warning' })),
  )
  return {
    at: observation.at,
    ...(plan ? { node: plan.node, layer2: layer2Of(plan, view!) } : {}),
    sessions,
    bfd: observation.bfd,
    drift,
    ...(services ? { services } : {}),
    ...(speakers ? { speakers } : {}),
    ...(conditions ? { conditions } : {}),
    ...(passesTo ? { passesTo } : {}),
    ...(exclusion ? { exclusion } : {}),
    ...(unspread.length > 0 ? { unspread } : {}),
    ...(remarks.length > 0 ? { remarks } : {}),
    ...(unreached.length > 0 ? { unreached } : {}),
    ...(speakers && isListening(speakers.rows, observation.at) ? { isListening: true } : {}),
    wrong: [
      ...missingAnswers(observation, plan),
      ...troubles,
      ...missingSpeakers(observation.at, speakers),
      ...(conditions ?? []).filter(isFaulty).map(({ message }) => message),
      ...sessions.flatMap(sessionProblems),
      ...drift.map(driftSentence),
      ...(plan ? serviceProblems(plan, view!, { unreached, ...services! }) : []),
    ],
  }
}

const isRemark = ({ code }: Problem): boolean =>
  code === CANNOT_DELIVER || code === WAITING_CLUSTER_CODE || code === NO_API_SERVER_CODE

/** Each cause once. A session that is down is one problem, however many Services need it. */
function serviceProblems(
  { problems, conflicts = [] }: ServedPlan,
  { evidence }: OwnNodeView,
  found: {
    readonly unreached: readonly UnreachedService[]
    readonly unannounced: readonly UnannouncedService[]
  },
): string[] {
  const unreached = found.unreached.filter(
    (some) => !mayBeMeant(some) && !OF_SESSIONS.includes(some.reason),
  )
  const explained = explainedAddresses(unreached)
  const isOpen = ({ address }: { readonly address: string }) => !explained.has(address)
  const unanswered = [...evidence.unanswered.values()]
    .flat()
    .filter(({ reason }) => reason !== 'noInterface')
  const silent = new Set(unanswered.map(({ address }) => address))
  const listed = new Set(found.unreached.map(({ service }) => service))
  const others = found.unannounced.filter(
    ({ service, because, addresses }) =>
      isProblem(because) && !listed.has(service) && !addresses.some((text) => silent.has(text)),
  )
  // The gossip may show that another elected node has the fault of this one.
  const causeOf = ({ because }: UnannouncedService) =>
    unreached.find(({ text }) => text === ANNOUNCE_REASONS[because])
  const joined = others.flatMap((some) => {
    const cause = causeOf(some)
    return cause ? { ...verdictCause(cause.reason, cause.text, cause.remedy), ...some } : []
  })
  const apart = others.filter((some) => !causeOf(some))
  return [
    ...unreachedLines([...unreached, ...joined]),
    ...[...Map.groupBy(apart, ({ sentence }) => sentence)].map(([sentence, alike]) => {
      const names = someNames(alike.map(({ service }) => service))
      return `${alike.length === 1 ? `Service ${names} is` : `Services ${names} are`} not announced: ${sentence}`
    }),
    ...problems
      .filter((problem) => !isAddressFault(problem) && !isRemark(problem))
      .map(printProblem),
    ...faultLines(conflicts.filter(isOpen), unanswered.filter(isOpen)),
  ]
}

const OF_SESSIONS: readonly UnreachedService['reason'][] = ['SessionsDown', 'RoutesNotSent']

/** False on the machine of an administrator, also if FRR is installed there. */
export const isNode = (observation: NodeObservation): boolean =>
  'plan' in observation.speaker || confSessions(observation).length > 0

/** The speaker knows more: it has knocked at the router, and knows of edits. So FRR alone counts only without it. */
function withCause(
  session: NodeSession,
  { attempts, machine, memory }: NodeObservation,
): NodeSession {
  if (session.isUp) {
    const cause = decideFlaw(session)
    return cause ? { ...session, cause } : session
  }
  const attempt = attempts?.get(placeKey(session))
  const { because: text, reason, remedy } = memory?.settings.get(placeKey(session)) ?? {}
  const found = memory
    ? text && reason && remedy && { reason, text, remedy }
    : attempt && machine && decideCause({ session, attempt, machine })
  const { lastReset } = attempt ?? {}
  return {
    ...session,
    ...(lastReset ? { lastReset } : {}),
    cause: found || unknownCause(session.state),
  }
}

/** FRR's port of a neighbor without a line about it. */
const BGP_PORT = 179

/** The speaker knows more than FRR shows: which settings were changed since the session came up. */
const withRemembered = (
  sessions: readonly NodeSession[],
  remembered: SpeakerMemory['settings'] = new Map(),
): NodeSession[] =>
  sessions.map((session) => {
    const { since, holdTime, pending } = remembered.get(placeKey(session)) ?? {}
    if (!session.isUp || !isSameTime(since, session.upAt) || !holdTime) return session
    const { pending: _, ...rest } = session
    return { ...rest, holdTime, ...(pending ? { pending } : {}) }
  })

/**
 * Used while the speaker does not answer: the sessions of frr.conf, or those of FRR if it cannot be read.
 */
function confSessions({ conf, sessions, bfd }: NodeObservation): NodeSession[] {
  const known = new Map(sessions.map((session) => [placeKey(session), session]))
  const wanted: readonly ConfSession[] =
    'sessions' in conf
      ? conf.sessions
      : sessions.map((session) => ({ ...session, name: session.peer }))
  return wanted.map(({ vrf, peer, name, profile, timers, peerPort = BGP_PORT }) => {
    const found = known.get(placeKey({ vrf, peer }))
    const {
      state = 'Unknown',
      isUp = false,
      upAt,
      dropped = 0,
      sent = { 4: 0, 6: 0 },
    } = found ?? {}
    const inUse =
      found?.agreed && timers && settingsInUse(found.agreed, { timers, peerPort }, undefined)
    const { status } = bfdOfPeer({ vrf, peer }, bfd, [...wanted, ...sessions]) ?? {}
    return {
      vrf,
      peer,
      name,
      port: peerPort,
      state,
      isUp,
      dropped,
      sent,
      ...(upAt === undefined ? {} : { upAt }),
      ...(profile === undefined ? {} : { bfd: { profile, status: status ?? 'unknown' } }),
      ...inUse,
    }
  })
}

function layer2Of({ node, services }: ServedPlan, view: OwnNodeView): Layer2Address[] {
  return services.flatMap(bySlot).flatMap((row): Layer2Address[] => {
    const { key: service, addresses, l2 } = row
    if (!l2 || (!l2.announce && l2.owner === undefined && !isProblem(l2.because))) return []
    if (!l2.announce) {
      const owner = answeringOwnerOf(l2)
      return addresses.map((address) => ({
        address,
        service,
        isHere: false,
        interfaces: [],
        ...(owner && { owner }),
      }))
    }
    return view.answersOf(row).map(({ address, because, interfaces = [], taken = [] }) => ({
      address,
      service,
      isHere: !because,
      interfaces,
      ...(!because && { owner: node }),
      ...(taken[0] && {
        takenBy: printRival(taken[0]),
        takenOn: taken.map((some) => some.interface),
      }),
    }))
  })
}

/** This node should not announce the Service: by configuration, or because another node does. */
const EXPECTED: readonly AnnouncedState[] = ['off', 'elsewhere']

const isExpected = (because: AnnounceReason): boolean => EXPECTED.includes(STATE_OF_REASON[because])

/**
 * These Services appear in the list, and are no problem of their own: without endpoints the node is not at fault, one
 * session that is down is one problem, however many Services need it, and the speaker reports the machine that has an
 * address.
 */
const LISTED_ONLY: readonly AnnounceReason[] = [
  'noEndpoints',
  'waitingForProxy',
  'probing',
  'noPeers',
  'sessionsDown',
  'sessionsUnknown',
  'routesNotSent',
  'routesPartlySent',
  'addressTaken',
]

const isProblem = (because: AnnounceReason): boolean =>
  !isExpected(because) && !LISTED_ONLY.includes(because)

function servicesOf(
  plan: ServedPlan,
  view: OwnNodeView,
): NonNullable<NodeStatusReport['services']> {
  const silent = plan.services.filter(
    (row) => view.whyNoRoute(row) && (!row.l2 || view.whyNoAnswer(row)),
  )
  const unannounced = silent.flatMap((row) => {
    const { key, addresses, l2 } = row
    const ofLayer2 = view.whyNoAnswer(row)
    // If another node is elected on layer 2, the Service does not depend on the routes of this one.
    if (ofLayer2 && STATE_OF_REASON[ofLayer2] === 'elsewhere') return []
    const isOff = EXPECTED.includes(bgpState(row, view))
    const because = isOff ? ofLayer2 : view.whyNoRoute(row)
    if (!because || (isOff && isExpected(because))) return []
    const conflict = because === 'addressTaken' && view.answersOf(row)[0]?.taken?.[0]
    if (conflict) return [{ service: key, addresses, because, sentence: printWhySilent(conflict) }]
    const detail = isOff && l2 && !l2.announce ? l2.detail : undefined
    const sentence = because in ANNOUNCE_REASONS ? explainReason({ because, detail }) : because
    return [{ service: key, addresses, because, sentence }]
  })
  const except = plan.services.flatMap((row) => failingAddresses(row.key, view.addressesOf(row)))
  const { length: count } = plan.services
  return {
    count,
    announced: count - silent.length,
    unannounced,
    ...(except.length > 0 && { except }),
  }
}

/** Empty unless the node announces some addresses of the Service, and fails with others over every protocol. */
function failingAddresses(service: string, all: readonly OwnAddress[]): UnannouncedService[] {
  const announced = new Set(all.flatMap(({ address, because }) => (because ? [] : address)))
  if (announced.size === 0) return []
  return all.flatMap(({ address, because }) =>
    because && !isExpected(because) && !announced.has(address)
      ? { service, addresses: [address], because, sentence: ANNOUNCE_REASONS[because] }
      : [],
  )
}

/** Ignores FRR on a node whose plan has no BGP. */
function missingAnswers(
  { silent, speaker, conf }: NodeObservation,
  plan: ServedPlan | undefined,
): string[] {
  const needsFrr = !plan || plan.frr.routers.length > 0
  const daemons = needsFrr
    ? [...silent].map(([name, why]) => `${name} does not answer: ${why}`)
    : []
  return [
    ...('silent' in speaker ? [`the speaker does not answer: ${speaker.silent}`] : []),
    ...daemons,
    ...('unread' in conf && needsFrr ? [conf.unread] : []),
  ]
}

/** One sentence for all: a split ring may lack hundreds. */
function missingSpeakers(now: number, speakers: SpeakerContacts | undefined): string[] {
  if (!speakers) return []
  const { total, heard, rows } = speakers
  const missing = rows.filter((row) => isMissing(row, now))
  if (missing.length === 0) return []
  const names = someNames(missing.map(({ node, address }) => node ?? address))
  return [`this speaker reaches ${heard} of ${total} speakers, and not those of ${names}`]
}

function sessionProblems(session: NodeSession): string[] {
  const { name, state, isUp, cause } = session
  if (!cause) return []
  const fault = !isUp
    ? 'session down'
    : cause.reason === 'PrefixesMissing'
      ? 'prefixes missing'
      : 'BFD down'
  return [
    `${fault}: ${name} (${placeText(session)}): ${isUp ? '' : `${state}, `}${printCause(cause)}`,
  ]
}

export const placeText = ({ vrf, peer }: SessionPlace): string =>
  vrf === 'default' ? peer : `${peer} vrf ${vrf}`

function driftSentence({ daemon, missing, extra }: Drift): string {
  const parts = [
    ...(missing.length > 0 ? [`does not run ${countText(missing, 'line')} of frr.conf`] : []),
    ...(extra.length > 0 ? [`runs ${countText(extra, 'line')} that frr.conf does not have`] : []),
  ]
  return `${daemon} ${parts.join(' and ')}`
}

export const countText = (list: readonly unknown[], what: string): string =>
  `${list.length} ${what}${list.length === 1 ? '' : 's'}`
