// Pure. Reports what happens to BGP and BFD sessions: a line in the log, with MetalLB's event name where MetalLB
// has one, and an event on the BGPPeer or FRRConfiguration. Separate from the passes, because FRR has to be asked why
// a session went down, and no pass should wait for that answer.

import type { Session } from '../config/frr-configurations/joined-sessions.ts'
import type { HomeNamespaces } from '../config/objects.ts'
import {
  endpointOf,
  isSameStart,
  type PeerSession,
  placeKey,
  type SessionFall,
} from '../frr/sessions/sessions.ts'
import { RESOURCES } from '../kube/client/resources.ts'
import type { InvolvedObject, ObjectEvent } from '../kube/write/event-book.ts'
import type { Log } from '../program/log.ts'
import { printCause, printTime } from '../program/words.ts'
import type { PeerDecision } from '../reconciler/speaker/plan-bgp.ts'
import { inVrf, ownerOfSession } from './session-warnings.ts'

/** The sessions at one moment. */
export interface SessionsSeen {
  readonly sessions: readonly PeerSession[]
  /** False until FRR has answered once. Until then a session that is not up may well be up. */
  readonly hasPolled: boolean
}

export const NO_SESSIONS_SEEN: SessionsSeen = { sessions: [], hasPolled: false }

export type SessionChange = { readonly session: PeerSession } & (
  | {
      readonly kind:
        | 'peerAdded'
        | 'sessionUp'
        | 'sessionDown'
        | 'sessionUnknown'
        | 'sessionFault'
        | 'bfdUp'
        | 'bfdDown'
    }
  | { readonly kind: 'peerRemoved'; readonly reason: RemovalReason }
  /** The session was up before this speaker started, so nothing happened that needs an event. */
  | { readonly kind: 'sessionStands' }
)

/** MetalLB's words, except for the last two. */
export type RemovalReason =
  'removedFromConfig' | 'filteredByNodeSelector' | 'refusedByFrr' | 'nodeValueMissing'

/** Compares two moments, so that each transition is reported once, however often a pass runs. */
export function sessionChanges(
  before: SessionsSeen,
  now: SessionsSeen,
  peers: readonly PeerDecision[],
): SessionChange[] {
  const known = new Map(before.sessions.map((session) => [identityOf(session), session]))
  const isFirst = now.hasPolled && !before.hasPolled
  const changes: SessionChange[] = []
  for (const session of now.sessions) {
    const last = known.get(identityOf(session))
    known.delete(identityOf(session))
    if (!last) changes.push({ kind: 'peerAdded', session })
    if (isFirst && session.isUp) changes.push({ kind: 'sessionStands', session })
    else if (now.hasPolled && !isFirst)
      changes.push(...transitionsOf(last?.lastSeen ?? last, session.lastSeen ?? session))
    if (last?.isUp && !session.isUp && session.lastSeen?.isUp)
      changes.push({ kind: 'sessionUnknown', session })
    const isNewCause = session.cause && session.cause.text !== last?.cause?.text
    if (isNewCause) changes.push({ kind: 'sessionFault', session })
  }
  const removed = [...known.values()].map((session) => {
    const reason = removalReason(session, peers)
    return { kind: 'peerRemoved', session, reason } as const
  })
  return [...removed, ...changes]
}

function transitionsOf(last: PeerSession | undefined, session: PeerSession): SessionChange[] {
  const wasUp = last?.isUp ?? false
  // A session can go down and come up again between two looks. After an edit, FRR's counters begin again.
  const hasFlapped =
    wasUp && session.isUp && (session.dropped > last!.dropped || !isSameStart(last!, session))
  const changes: SessionChange[] = []
  const [hadBfd, hasBfd] = [isBfdUp(last), isBfdUp(session)]
  if (hadBfd && !hasBfd) changes.push({ kind: 'bfdDown', session })
  if (wasUp && (!session.isUp || hasFlapped)) changes.push({ kind: 'sessionDown', session })
  if (!hadBfd && hasBfd) changes.push({ kind: 'bfdUp', session })
  if (session.isUp && (!wasUp || hasFlapped)) changes.push({ kind: 'sessionUp', session })
  return changes
}

const isBfdUp = (session: PeerSession | undefined): boolean => session?.bfd?.status === 'up'

/** A peer that gets another address has another session. */
const identityOf = (session: PeerSession): string => `${session.name} ${placeKey(session)}`

function removalReason({ name }: PeerSession, peers: readonly PeerDecision[]): RemovalReason {
  const because = peers.find((peer) => peer.name === name)?.because
  if (because === 'nodeNotSelected') return 'filteredByNodeSelector'
  return because ?? 'removedFromConfig'
}

export interface SessionNewsOptions {
  readonly node: string
  readonly log: Log
  readonly record?: ((event: ObjectEvent) => void) | undefined
  /** Asks FRR why sessions went down; by place. */
  readonly latestResets: () => Promise<ReadonlyMap<string, SessionFall>>
}

/** Facts that belong to the time of a change, because the report may come later. */
export interface SessionNewsContext {
  /** The planned peers, by name. */
  readonly peers: ReadonlyMap<string, Session>
  readonly namespaces: HomeNamespaces
  /** The reason why bgpd does not answer, if so. */
  readonly silence: string | undefined
}

/** FRR remembers nothing of the session before. */
const RENEWED = 'FRR has started it again with new settings'

export class SessionNews {
  readonly #options: SessionNewsOptions
  /** Keeps the reports in order. The chain stays short, because the speaker looks at FRR four times a second. */
  #last: Promise<void> = Promise.resolve()

  constructor(options: SessionNewsOptions) {
    this.#options = options
  }

  report(changes: readonly SessionChange[], context: SessionNewsContext): void {
    if (changes.length === 0) return
    this.#last = this.#last.then(() => this.#reportAll(changes, context))
  }

  /** Resolves when every change is reported. */
  finish(): Promise<void> {
    return this.#last
  }

  async #reportAll(changes: readonly SessionChange[], context: SessionNewsContext): Promise<void> {
    const { latestResets } = this.#options
    const { silence } = context
    const needsReason = changes.some(({ kind }) => kind === 'sessionDown') && !silence
    const resets = needsReason ? await latestResets() : new Map<string, SessionFall>()
    for (const change of changes) {
      const { session } = change
      const isRenewed = session.dropped === 0 && session.state !== 'Unknown'
      const because = isRenewed ? RENEWED : resets.get(placeKey(session))?.because
      this.#reportOne(change, silence ?? (because || 'FRR does not say why'), context)
    }
  }

  #reportOne(change: SessionChange, reason: string, context: SessionNewsContext): void {
    const { log } = this.#options
    const { kind: event, session } = change
    const { vrf, name, state, upAt, bfd, cause } = session
    const fields = { op: 'session', event, peer: endpointOf(session), vrf, name }
    switch (change.kind) {
      case 'peerAdded':
        log.info(fields, 'opening a BGP session')
        return
      case 'peerRemoved':
        log.info({ ...fields, reason: change.reason }, 'closing a BGP session')
        return
      case 'sessionStands':
        log.info({ ...fields, event: 'sessionUp', state, ...sinceOf(upAt) }, 'BGP session is up')
        return
      case 'sessionUp':
        log.info({ ...fields, state }, 'BGP session is up')
        this.#record(change, 'is up', context)
        return
      case 'sessionDown':
        log.warn({ ...fields, state, reason }, 'BGP session went down')
        this.#record(change, `went down: ${reason}`, context)
        return
      case 'sessionUnknown':
        log.warn({ ...fields, reason }, 'FRR does not report the BGP session')
        this.#record(change, `may still be up, but FRR does not answer: ${reason}`, context)
        return
      case 'sessionFault': {
        const fails = session.isUp ? 'has a fault' : 'cannot start'
        log.warn({ ...fields, reason: cause!.text, remedy: cause!.remedy }, `BGP session ${fails}`)
        this.#record(change, `${fails}: ${printCause(cause!)}`, context)
        return
      }
      case 'bfdUp':
        log.info({ ...fields, ...bfd }, 'BFD session is up')
        return
      case 'bfdDown':
        log.warn({ ...fields, ...bfd }, 'BFD session went down')
    }
  }

  #record({ kind, session }: SessionChange, text: string, context: SessionNewsContext): void {
    const { node, record } = this.#options
    record?.({
      involved: involvedIn(session, context),
      type: kind === 'sessionUp' ? 'Normal' : 'Warning',
      reason: kind,
      message: `BGP session of node "${node}" with ${endpointOf(session)}${inVrf(session)} ${text}`,
    })
  }
}

const sinceOf = (upAt: number | undefined) => (upAt === undefined ? {} : { since: printTime(upAt) })

function involvedIn({ name }: PeerSession, context: SessionNewsContext): InvolvedObject {
  const peer = context.peers.get(name)!
  const owner = ownerOfSession(peer, context.namespaces)
  const { apiVersion } = RESOURCES[owner.kind]
  return { apiVersion, ...owner, ...(peer.uid === undefined ? {} : { uid: peer.uid }) }
}
