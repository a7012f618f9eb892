// Pure. One Service in one pass of the controller: its request, the state of its addresses, and the outcome
// with the write that makes the Service's status agree. Most Services and pools are the same objects as in
// the pass before, so their results are kept.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Ingress, Service } from '../api/core.ts'
import { type Address, parseAddress } from '../net/address.ts'
import {
  type AddressLoss,
  type AddressState,
  type AllocationContext,
  addressStateOf,
} from './address-state.ts'
import { type AddressOutcome, decisionOf, type ServiceDecision } from './decision.ts'
import { renumbered } from './pool-index.ts'
import {
  type AddressRequest,
  addressRequestOf,
  heldAddresses,
  statusAddresses,
  wantedBy,
} from './request.ts'
import { reservationMismatches } from './reservation-mismatch.ts'

export interface ServiceCase {
  readonly service: Service
  readonly request: AddressRequest
  readonly state: AddressState
  readonly reserved: AllocationContext['reserved']
  /** Addresses that it gives up at once. `state` is that of a status without them. */
  readonly yielded?: AddressLoss
  /** Filled by `undisputed` on its first call. */
  undisputedOutcome?: ServiceOutcome
}

export interface ServiceOutcome {
  readonly decision: ServiceDecision
  /** Undefined when the Service's status already says what was decided. */
  readonly write: StatusWrite | undefined
}

export interface StatusWrite {
  /** `namespace/name` */
  readonly key: string
  readonly identity: string
  readonly ingress: Ingress[]
  /** The value of `ip-allocated-from-pool`; null removes the annotation. */
  readonly annotation: string | null
}

export function serviceCaseOf(service: Service, context: AllocationContext): ServiceCase {
  const request = addressRequestOf(service, context.index, context.lbClass)
  const serviceCase = afterYielding({ service, request }, undefined, context)
  const { apiAddresses } = context
  if (!apiAddresses?.size || serviceCase.state.kind === 'ignored') return serviceCase
  // Without a grace period: the routes of the Service and the rules of kube-proxy may cut the nodes off from the API server.
  const addresses = textsOfAddresses(heldAddresses(service)).filter((text) =>
    apiAddresses.has(text),
  )
  const loss = { because: 'addressOfApiServer', detail: addresses.join(', '), addresses } as const
  return addresses.length > 0 ? afterYielding(serviceCase, loss, context) : serviceCase
}

/** The case of a Service whose status lacks the `yielded` addresses, and has the others in the present network of their pool. */
export function afterYielding(
  { service, request }: Pick<ServiceCase, 'service' | 'request'>,
  yielded: AddressLoss | undefined,
  context: AllocationContext,
): ServiceCase {
  const { index, reserved } = context
  const pool = service.metadata.annotations[ALLOCATED_FROM_POOL]
  if (!yielded && !request.statusWriter && !index.byName.get(pool ?? '')?.networks)
    return { service, request, state: addressStateOf(service, request, context), reserved }
  const former: string[] = []
  const ingress = service.status.loadBalancer.ingress.flatMap((entry): Ingress[] => {
    const at = parseAddress(entry.ip ?? '')
    if (yielded?.addresses.includes(at?.text ?? entry.ip ?? '')) return []
    // Another program's address is only a request until the controller has written the annotation.
    if (request.statusWriter)
      return pool && wantedBy(request).some(({ text }) => text === at?.text) ? [entry] : []
    const now = at && renumbered(index, pool, at)
    if (!now || now === at) return [entry]
    former.push(at.text)
    return [{ ip: now.text }]
  })
  const state = addressStateOf(
    { ...service, status: { loadBalancer: { ingress } } },
    request,
    context,
  )
  const moved = { because: 'networkChanged', detail: '', addresses: former } as const
  const loss = yielded ?? (former.length > 0 && state.kind === 'holder' ? moved : undefined)
  // The answer to another program's request says why it does not get an address.
  const isTold = loss && !(request.statusWriter && yielded)
  return { service, request, state, reserved, ...(isTold && { yielded: loss }) }
}

/** The outcome when no other Service contests the addresses that this one holds. */
export const undisputed = (serviceCase: ServiceCase): ServiceOutcome =>
  (serviceCase.undisputedOutcome ??= settleService(
    serviceCase,
    addressOutcomeOf(serviceCase.state),
  ))

function addressOutcomeOf(state: AddressState): AddressOutcome {
  if (state.kind === 'release') return { addresses: [], cause: state.cause }
  if (state.kind !== 'holder') return { addresses: [] }
  const { addresses, pool, cause } = state
  return { addresses: textsOfAddresses(addresses), pool, cause }
}

export function settleService(serviceCase: ServiceCase, found: AddressOutcome): ServiceOutcome {
  const { service, request, reserved, yielded: loss = found.loss } = serviceCase
  // The annotation lets speakers announce all addresses that another program has written, so it cannot stand for a part.
  const isPart = request.statusWriter && found.addresses.length < wantedBy(request).length
  const outcome = isPart ? { addresses: [], cause: found.cause } : found
  // A Service in its grace period moves by itself.
  const lasting = outcome.cause?.because === 'gracePeriod' ? [] : outcome.addresses
  const mismatch = reservationMismatches(reserved, request, lasting)[0]?.message
  const decision = decisionOf(service, request, statusAddresses(service), {
    ...outcome,
    loss,
    mismatch,
  })
  return { decision, write: statusWriteFor(serviceCase, decision) }
}

export const textsOfAddresses = (addresses: readonly Address[]): string[] =>
  addresses.map((at) => at.text)

/** Nothing when the status already says it, so an idle cluster causes no writes. */
function statusWriteFor(
  { service, request }: ServiceCase,
  { key, identity, addresses, pool }: ServiceDecision,
): StatusWrite | undefined {
  const before = service.status.loadBalancer.ingress
  const ingress = request.statusWriter ? before : addresses.map((ip) => ingressOf(before, ip))
  const present = service.metadata.annotations[ALLOCATED_FROM_POOL] ?? null
  const annotation = addresses.length === 0 ? null : (pool ?? present)
  const same =
    ingress.length === before.length && ingress.every((address, i) => address === before[i])
  return same && annotation === present ? undefined : { key, identity, ingress, annotation }
}

/** Keeps an existing entry whole: its `ipMode` is the API server's default or another writer's choice. */
const ingressOf = (before: readonly Ingress[], ip: string): Ingress =>
  before.find((entry) => entry.ip !== undefined && parseAddress(entry.ip)?.text === ip) ?? { ip }
