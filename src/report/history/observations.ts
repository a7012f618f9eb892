// Pure. Turns the findings about a cluster into the present state of each subject of the history. `timeline.ts` compares it
// with the recorded one, so no change depends on an event having arrived.
import { isLost } from '../../api/core.ts'
import { needsOwnPod } from '../../config/config.ts'
import { UP_SETTLES_MS } from '../../frr/sessions/causes.ts'
import { readyNodes } from '../../reconciler/speaker/announce.ts'
import { nodeRankOf, reportedCauses } from '../../reconciler/speaker/avoidance.ts'
import type { ClusterFindings, ClusterObjects, ClusterObservation } from '../cluster-status.ts'
import { deliveryCause } from '../delivery-faults.ts'
import { readStates } from '../reported-states.ts'
import { peerFromState } from '../session-states.ts'
import { FINDINGS, OBJECT_CAUSES, type ServiceVerdict } from '../verdict/findings.ts'
import { isUnconfirmed, printOnly, unreachedOf, withDetail } from '../verdict/unreached.ts'
import type { HistoryFact, HistoryReason } from './entries.ts'

export interface HistoryObservation extends Omit<HistoryFact, 'reason' | 'services' | 'nodes'> {
  readonly reason: HistoryReason
  readonly service?: string
  readonly node?: string
  /** The reports say nothing at the moment, so the recorded state of the reason's topic stays. */
  readonly isUnknown?: boolean
  /** As the first state of its subject, it is no news. */
  readonly isUsual?: boolean
  /** It counts only after so long, because reports come one by one. Absent: `SETTLE_MS`. */
  readonly waitMs?: number | undefined
  /** When it began, if a speaker says so. */
  readonly at?: number | undefined
  /** Of the Service, as Kubernetes writes it. */
  readonly createdAt?: string | null | undefined
  /** The cause of a move. */
  readonly whyNot?: (node: string) => string | undefined
}

export interface ExaminedCluster {
  readonly observation: ClusterObservation & { readonly objects: ClusterObjects }
  readonly findings: ClusterFindings
}

/** A missing status is no evidence: after a move, the new owner needs seconds to write a thousand. */
const doubtMs = (services: number): number => 10_000 + 20 * services

/** A speaker that restarts reports no fault of delivery until it has found it again. */
const FIRST_LOOKS_MS = 60_000

/** Causes come before their effects. */
export function* observeHistory(cluster: ExaminedCluster): Generator<HistoryObservation> {
  const { observation, findings } = cluster
  const { world } = observation.objects
  const states = readStates(observation.states ?? [])
  const stateOf = new Map(states.map((state) => [state.node, state]))
  const away = new Map<string, string>()
  const silent = new Set<string>()
  for (const { node, speaker, avoided, drain } of findings.nodes) {
    const unheard = findings.evidence.unheard?.get(node)
    const cause = isLost(world.nodes.get(node))
      ? (unheard || speaker !== 'ready') && 'its node is not Ready'
      : (unheard && LEFT_GOSSIP) || SPEAKER_CAUSES[speaker]
    const { at, isAlive } = unheard ?? {}
    if (cause && !(cause === LEFT_GOSSIP && isAlive && speaker === 'ready')) silent.add(node)
    const how = drain ? nodeRankOf(reportedCauses(drain.causes)) : 'excluded'
    if (cause) away.set(node, `the speaker of ${node} is lost`)
    else if (avoided) away.set(node, `${node} is ${how}`)
    if (cause) yield { reason: 'SpeakerLost', node, cause, at, isUsual: !at }
    else yield { reason: 'SpeakerReady', node, isUsual: true }
    const isUnknown = silent.has(node)
    if (avoided) yield { reason: 'NodeAvoided', node, cause: drain?.why ?? avoided, isUnknown }
    else yield { reason: 'NodeReturned', node, isUsual: true, isUnknown }
    const fault = stateOf.get(node)?.delivery?.find(({ isProven }) => isProven)
    if (fault)
      yield { reason: 'CannotDeliver', node, cause: `it ${deliveryCause(fault).text}`, isUnknown }
    else yield { reason: 'Delivers', node, isUsual: true, isUnknown, waitMs: FIRST_LOOKS_MS }
  }
  for (const { status = {} } of observation.sessions) {
    const { node, peer = '', vrf, bgpStatus, downSince = '' } = status
    if (!node) continue
    const place = {
      node,
      peer: peerFromState(peer) + (vrf ? ` in VRF ${vrf}` : ''),
      isUnknown: silent.has(node),
    }
    const cause = status.cause ?? status.lastReset
    if (bgpStatus === 'Established') yield { reason: 'SessionUp', ...place, waitMs: 0 }
    else if (bgpStatus === 'Unknown')
      yield { reason: 'SessionUnknown', ...place, cause: 'FRR does not answer' }
    else yield { reason: 'SessionDown', ...place, cause, at: Date.parse(downSince) || undefined }
  }
  const waitMs = doubtMs(findings.verdicts.size)
  const lacksPrefixes = observation.sessions.some(
    ({ status }) => status?.reason === 'PrefixesMissing',
  )
  const unsentAt = lacksPrefixes ? observation.at - UP_SETTLES_MS : undefined
  for (const verdict of findings.verdicts.values()) {
    const { service, addresses } = verdict
    const { metadata, spec } = world.services.get(service)!
    const createdAt = metadata.creationTimestamp
    if (addresses.length > 0) {
      const to = addresses.map(({ address }) => address)
      yield { reason: 'AddressAssigned', service, createdAt, to, waitMs: 0 }
    }
    yield { ...announcementOf(verdict, { silent, waitMs, unsentAt }), createdAt }
    const whyNot = (node: string) => {
      const lacksPod = needsOwnPod(spec) && !readyNodes(world.slices.get(service) ?? []).has(node)
      return away.get(node) ?? (lacksPod ? `${node} has no ready Pod of it` : undefined)
    }
    const to = [...new Set(addresses.flatMap(({ layer2 }) => layer2))].sort()
    // During a move, both nodes have a status for a moment.
    const isUnknown = to.length === 0 || addresses.some(({ layer2 }) => layer2.length > 1)
    yield { reason: 'OwnerChanged', service, createdAt, to, isUnknown, whyNot }
  }
}

const LEFT_GOSSIP = 'it has left the gossip'

const SPEAKER_CAUSES = {
  ready: undefined,
  unknown: undefined,
  lost: LEFT_GOSSIP,
  notReady: 'its Pod is not ready',
  none: 'it has no Pod',
} as const

interface AnnouncementContext {
  /** The nodes whose speakers are lost. */
  readonly silent: ReadonlySet<string>
  readonly waitMs: number
  /** A speaker names missing prefixes only after a delay. */
  readonly unsentAt: number | undefined
}

function announcementOf(
  verdict: ServiceVerdict,
  { silent, waitMs, unsentAt }: AnnouncementContext,
): HistoryObservation {
  const { service, addresses } = verdict
  if (verdict.cause === OBJECT_CAUSES.noAddressYet)
    return { reason: 'Announced', service, isUnknown: true }
  const unreached = unreachedOf(verdict)
  if (unreached) {
    const { reason, text, detail, only, isUncertain } = unreached
    const cause = withDetail(text, detail) + printOnly(only)
    if (isUncertain) return { reason: 'ProbablyNotAnnounced', service, cause, waitMs }
    const isMissing = text === FINDINGS.noAnswer.cause!.text
    const at = reason === 'RoutesNotSent' ? unsentAt : undefined
    return { reason: 'NotAnnounced', service, cause, at, waitMs: isMissing ? waitMs : undefined }
  }
  if (addresses.some(isUnconfirmed)) return { reason: 'Announced', service, isUnknown: true }
  const isOrphan = addresses.some(({ bgp, layer2 }) =>
    [...bgp, ...layer2].every((node) => silent.has(node)),
  )
  if (!isOrphan) return { reason: 'Announced', service, waitMs: 0 }
  const cause = 'only nodes whose speakers are lost may still announce it'
  return { reason: 'ProbablyNotAnnounced', service, cause, waitMs }
}

/** Why a Service has no address any more, or why a session or a node is gone. */
export function whyGone(
  { observation: { objects }, findings }: ExaminedCluster,
  { service, node, peer }: Pick<HistoryObservation, 'service' | 'node' | 'peer'>,
): string | undefined {
  if (peer) {
    const { speaker } = findings.status.nodes.find((row) => row.node === node) ?? {}
    return speaker === 'ready'
      ? 'its speaker no longer reports it'
      : 'the Pod of the speaker is gone'
  }
  if (!service) return 'the Node is deleted'
  if (!objects.world.services.has(service)) return 'the Service is deleted'
  const verdict = findings.verdicts.get(service)
  return verdict ? verdict.cause?.text : 'Ferrule no longer serves the Service'
}
