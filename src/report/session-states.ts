// Pure. Builds one BGPSessionState for each session of a node, in frr-k8s's format. A session that stays down
// changes between `Idle`, `Connect` and `Active` every few seconds, on every node of a cluster, so its state is
// written once a minute at most.

import { nameWithHash, shortLabel } from '../api/short-name.ts'
import {
  type BgpSessionStateStatus,
  FRR_K8S_GROUP,
  NO_BFD,
  type SentRoutes,
} from '../api/status-kinds.ts'
import { isBgpPeer } from '../config/config.ts'
import { sameValue } from '../config/incremental/same.ts'
import { type PeerSession, placeKey, type SessionFall } from '../frr/sessions/sessions.ts'
import { type Family, parseAddress } from '../net/address.ts'
import { printTime } from '../program/words.ts'
import { nodeLabel, type WrittenStatus } from './status-objects.ts'

export type SessionState = WrittenStatus<BgpSessionStateStatus>

/** A BGPSessionState. */
export interface SessionReport {
  readonly status?: BgpSessionStateStatus
}

export interface SessionStateList {
  /** An unchanged state is the same object as before, so that it is not written again. */
  readonly objects: readonly SessionState[]
  /** When to call `of` again although nothing happens, because a change is held back. */
  readonly nextAt?: number
}

const HOLD_MS = 60_000

interface BuiltState {
  readonly isUp: boolean
  /** The time when the object was built. */
  readonly at: number
  readonly object: SessionState
}

export interface SessionStatesInput {
  readonly node: string
  readonly sessions: readonly PeerSession[]
  /** By `placeKey`, as far as they are known. */
  readonly resets: ReadonlyMap<string, SessionFall>
  /** The time of a monotonic clock in milliseconds. */
  readonly now: number
}

export class SessionStates {
  readonly #namespace: string
  #known = new Map<string, BuiltState>()

  constructor(namespace: string) {
    this.#namespace = namespace
  }

  of({ node, sessions, resets, now }: SessionStatesInput): SessionStateList {
    const next = new Map<string, BuiltState>()
    let nextAt = Number.POSITIVE_INFINITY
    for (const session of sessions) {
      const key = placeKey(session)
      const known = this.#known.get(key)
      const status = statusOf(node, session, resets.get(key))
      if (known && isSame(known.object.status, status)) next.set(key, known)
      else if (known && isHeld(known, session, status, now)) {
        next.set(key, known)
        nextAt = Math.min(nextAt, known.at + HOLD_MS)
      } else {
        const object = this.#build(key, status)
        next.set(key, { isUp: session.isUp, at: now, object })
      }
    }
    this.#known = next
    const objects = [...next.values()].map(({ object }) => object)
    return { objects, ...(Number.isFinite(nextAt) ? { nextAt } : {}) }
  }

  #build(key: string, status: BgpSessionStateStatus): SessionState {
    const { node = '', peer = '', vrf = '' } = status
    const name = nameWithHash(node, `${node}/${key}`)
    const labels = {
      // This label marks Ferrule's objects. frr-k8s may write the same states for itself.
      ...nodeLabel(node),
      [`${FRR_K8S_GROUP}/node`]: labelValue(shortLabel(node)),
      [`${FRR_K8S_GROUP}/peer`]: labelValue(peer),
      [`${FRR_K8S_GROUP}/vrf`]: labelValue(vrf),
    }
    const metadata = { name, namespace: this.#namespace, labels }
    return { apiVersion: `${FRR_K8S_GROUP}/v1beta1`, kind: 'BGPSessionState', metadata, status }
  }
}

function statusOf(
  node: string,
  session: PeerSession,
  reset: SessionFall | undefined,
): BgpSessionStateStatus {
  const { name, peer, vrf, state, isUp, bfd, holdTime, pending, cause } = session
  const { 4: ipv4, 6: ipv6 } = sentRoutesOf(session)
  const { because = '', at } = (isUp ? undefined : reset) ?? {}
  return {
    bgpStatus: state,
    bfdStatus: bfd?.status ?? NO_BFD,
    node,
    peer: peerInState(peer),
    vrf: vrf === 'default' ? '' : vrf,
    ...(isBgpPeer(session) ? { bgpPeer: name } : {}),
    sentRoutes: { ...(ipv4 && { ipv4 }), ...(ipv6 && { ipv6 }) },
    ...(holdTime ? { holdTime: `${holdTime.seconds}s` } : {}),
    ...(pending ? { pendingSettings: [...pending] } : {}),
    ...(at === undefined ? {} : { downSince: printTime(at) }),
    ...(because === '' ? {} : { lastReset: because }),
    ...(cause ? { reason: cause.reason, cause: cause.text, remedy: cause.remedy } : {}),
  }
}

/** The numbers also differ for a moment after each change, so they count only with the cause. */
export function sentRoutesOf(session: PeerSession): { [Carried in Family]?: SentRoutes } {
  const { families, isUp, sent, wanted, cause } = session
  const shareOf = (family: Family): SentRoutes => {
    if (!isUp) return 'None'
    if (cause?.reason !== 'PrefixesMissing' || sent[family] >= wanted[family]) return 'All'
    return sent[family] === 0 ? 'None' : 'Some'
  }
  return Object.fromEntries(families.map((family) => [family, shareOf(family)]))
}

/** frr-k8s writes IPv6 addresses with dashes, because a label cannot hold a colon. */
export function peerInState(peer: string): string {
  const address = parseAddress(peer)
  if (address?.family !== 6) return peer
  const hex = address.bits.toString(16).padStart(32, '0')
  return hex.match(/.{4}/g)!.join('-')
}

/** The neighbor as people write it. */
export const peerFromState = (peer: string): string =>
  parseAddress(peer.replaceAll('-', ':'))?.text ?? peer

/** The name of an interface can have characters that a label forbids. */
const labelValue = (text: string): string =>
  text
    .replaceAll(/[^\w.-]/g, '-')
    .slice(0, 63)
    .replaceAll(/^[^A-Za-z0-9]+|(?<![^A-Za-z0-9])[^A-Za-z0-9]+$/g, '')

const isSame = (a: BgpSessionStateStatus, b: BgpSessionStateStatus): boolean =>
  JSON.stringify(a) === JSON.stringify(b)

function isHeld(
  known: BuiltState,
  session: PeerSession,
  status: BgpSessionStateStatus,
  now: number,
) {
  const { bfdStatus, lastReset, downSince, cause, bgpStatus, bgpPeer, sentRoutes } =
    known.object.status
  const isBfdSame = bfdStatus === status.bfdStatus
  // FRR says a moment later why a session went down. An edit of the peer's AS resets its count of drops meanwhile.
  const hasFallen = session.dropped > 0 || status.downSince !== undefined
  const isReason = hasFallen && lastReset === undefined && status.lastReset !== undefined
  // The verdict on addresses rests on these fields.
  const evidence = [bgpStatus === 'Unknown', bgpPeer, sentRoutes]
  const isEvidenceSame = sameValue(evidence, [
    status.bgpStatus === 'Unknown',
    status.bgpPeer,
    status.sentRoutes,
  ])
  // Until FRR answers, a session that has fallen again has the time and the reason of its last fall.
  const isNewFall = downSince !== undefined && downSince !== status.downSince
  const isNews = isReason || isNewFall || cause !== status.cause || !isEvidenceSame
  return !known.isUp && !session.isUp && isBfdSame && !isNews && now < known.at + HOLD_MS
}
