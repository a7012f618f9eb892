// Pure. The controller's events on Services, with MetalLB's reasons. An event is sent when its cause appears or
// changes, however often a pass runs.

import { listChange } from '../config/incremental/sorted-lists.ts'
import { printUnknownAnnotation } from '../config/unknown-annotation.ts'
import {
  type ExplainedReason,
  printConsidered,
  type ServiceDecision,
  wholeSentence,
} from '../ipam/decision.ts'
import { ASKED_FOR, type ControllerReason } from '../ipam/reasons.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'

export interface ServiceEvent {
  /** `namespace/name` of the Service. */
  readonly key: string
  readonly identity: string
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly message: string
  /** A shorter message, for a line that begins with the Service. */
  readonly brief?: string
  /** The message without what differs between Services. */
  readonly outline?: string
}

interface EventWithCause extends Omit<ServiceEvent, 'key' | 'identity'> {
  /** The event is sent again only when this text changes. */
  readonly cause: string
}

export function serviceEvents(
  previous: ControllerPlan | undefined,
  next: ControllerPlan,
): ServiceEvent[] {
  // The memo returns the same object for an unchanged Service.
  const { gone, fresh } = listChange(previous?.decisions ?? [], next.decisions)
  const before = new Map(gone.map((decision) => [decision.identity, decision]))
  const writing = writers(previous)
  const writes = writers(next)
  return fresh.flatMap((decision) => {
    const { key, identity } = decision
    const last = before.get(identity)
    const isFirstWrite = writes.has(identity) && !writing.has(identity)
    const fresh = eventsOf(decision).filter((event) => !last || !wasSent(last, event))
    const old = isFirstWrite ? deprecationEvents(decision) : []
    return [...fresh, ...old].map(({ cause: _cause, ...event }) => ({ key, identity, ...event }))
  })
}

const writers = (plan?: ControllerPlan) => new Set(plan?.writes.map((write) => write.identity))

const wasSent = (last: ServiceDecision, { reason, cause }: EventWithCause): boolean =>
  eventsOf(last).some((event) => event.reason === reason && event.cause === cause)

const normal = (reason: string, message: string, cause = message): EventWithCause => ({
  type: 'Normal',
  reason,
  message,
  cause,
})
const warning = (reason: string, message: string, cause = message): EventWithCause => ({
  ...normal(reason, message, cause),
  type: 'Warning',
})

const causeOf = ({ because, subject }: Partial<ExplainedReason>) => `${because}: ${subject}`

/** All events that belong to a decision, sent before or not. */
function eventsOf(decision: ServiceDecision): EventWithCause[] {
  const unknown = (decision.unknownAnnotations ?? []).map((key) =>
    warning('UnknownAnnotation', printUnknownAnnotation(key)),
  )
  const { key, mismatch } = decision
  const mismatches = mismatch ? [warning('ReservationMismatch', `"${key}" ${mismatch}`, '')] : []
  return [
    ...unknown,
    ...lossEvents(decision),
    ...addressEvents(decision),
    ...passedOverEvents(decision),
    ...causeEvents(decision).map((event) => ({ ...event, outline: decision.sentence ?? '' })),
    ...mismatches,
  ]
}

function lossEvents({ key, lost }: ServiceDecision): EventWithCause[] {
  if (!lost) return []
  if (lost.because === 'invalidStatus') return [warning('nolbIPsIPFamily', lost.sentence)]
  const message = `"${key}" loses the address ${lost.addresses.join(', ')}, and the controller looks for another one: ${lost.sentence}`
  const event = ASKED_FOR.has(lost.because) ? normal : warning
  return [event('ClearAssignment', message, `${lost.addresses} ${causeOf(lost)}`)]
}

function addressEvents({ addresses, fresh, pool, lost }: ServiceDecision): EventWithCause[] {
  if (fresh.length === 0) return []
  const what = fresh.length < addresses.length && !lost ? 'additional address' : 'address'
  const brief = `${what} ${fresh.join(', ')} from pool "${pool}"`
  const outline = `${what} from pool "${pool}"`
  return [{ ...normal('IPAllocated', `the Service gets the ${brief}`), brief, outline }]
}

function passedOverEvents({ key, pool, passedOver }: ServiceDecision): EventWithCause[] {
  if (!passedOver) return []
  const message = `"${key}" gets an address of pool "${pool}" instead of its own (${printConsidered(passedOver)})`
  return [warning('PoolPassedOver', message)]
}

/** Reasons that need nothing from a user: the Service is not ready yet, or not for Ferrule. */
const SILENT: readonly ControllerReason[] = ['notLoadBalancer', 'noClusterIP', 'poolRefused']

/** The events of a Service that has an address, but not all that it asks for. */
const EVENT_BESIDE_ADDRESS: Partial<Record<ControllerReason, string>> = {
  unknownFamily: 'noclusterIPsIPFamily',
  invalidRequest: 'LoadBalancerFailed',
  requestedTwice: 'LoadBalancerFailed',
  invalidCount: 'LoadBalancerFailed',
  tooManyAddresses: 'LoadBalancerFailed',
}

function causeEvents(decision: ServiceDecision): EventWithCause[] {
  const { key, because, addresses } = decision
  if (because === undefined || SILENT.includes(because)) return []
  const sentence = wholeSentence(decision)
  if (because === 'notEnoughClusterIPs') return [warning('not enough clusterips', sentence)]
  const cause = because === 'noPoolFits' ? sentence : causeOf(decision)
  const content = [`"${key}": ${sentence}`, cause] as const
  if (because === 'gracePeriod') return [normal('AddressKept', ...content)]
  if (addresses.length === 0) return [warning('AllocationFailed', ...content)]
  const reason = EVENT_BESIDE_ADDRESS[because]
  return [reason ? warning(reason, ...content) : normal('AdditionalAssignFailed', ...content)]
}

function deprecationEvents({ deprecated }: ServiceDecision): EventWithCause[] {
  if (deprecated.length === 0) return []
  const message = `the Service has the deprecated annotation ${deprecated.join(', ')}; write metallb.io/ instead of metallb.universe.tf/`
  return [warning('deprecatedAnnotation', message)]
}
