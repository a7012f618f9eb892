// Pure. The state of a Service's addresses before the pass gives any: not Ferrule's, to be released, held, or
// sought. Depends on that Service and the pools only, so `ControllerMemo` can keep the answer.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import { hasServedClass } from '../config/world.ts'
import { type Address, sameAddresses, withoutAddresses } from '../net/address.ts'
import {
  type PoolIndex,
  partInPool,
  poolHolding,
  poolHoldingAll,
  whyNotHeld,
  whyPoolRejects,
} from './pool-index.ts'
import type { AddressCause, ControllerReason } from './reasons.ts'
import {
  type AddressRequest,
  areDistinct,
  hasSeveral,
  heldAddresses,
  ofFamily,
  statusAddresses,
  wantedBy,
} from './request.ts'
import type { SetAside } from './set-aside.ts'

/** Addresses in the Service's status that it loses, and why. */
export interface AddressLoss extends AddressCause {
  readonly addresses: readonly string[]
}

export type AddressState =
  | { readonly kind: 'ignored' }
  /** Gets no address; the controller clears its status. */
  | { readonly kind: 'release'; readonly cause: AddressCause }
  /** Keeps its addresses, unless another Service claimed one of them earlier. */
  | {
      readonly kind: 'holder'
      readonly addresses: readonly Address[]
      /** Undefined when no single pool holds the addresses. */
      readonly pool: string | undefined
      /** A problem that does not cost the Service its addresses. */
      readonly cause?: AddressCause
      /** With `more` it keeps its addresses until it gets all that it asks for. */
      readonly wants: 'nothing' | 'more'
      /** Its other addresses. */
      readonly loss?: AddressLoss
    }
  | { readonly kind: 'seeker'; readonly loss?: AddressLoss }

/** Everything besides the Service that its state depends on. */
export interface AllocationContext {
  readonly lbClass: string
  readonly index: PoolIndex
  /** The reservations of the index. */
  readonly reserved: SetAside
  /** Names of pools that are missing in the index because they have a problem. */
  readonly rejectedPools: ReadonlySet<string>
  /** As in `World`. */
  readonly apiAddresses?: ReadonlySet<string>
}

const because = (reason: ControllerReason, detail = ''): AddressCause => ({
  because: reason,
  detail,
})
const release = (reason: ControllerReason): AddressState => ({
  kind: 'release',
  cause: because(reason),
})

export function addressStateOf(
  service: Service,
  request: AddressRequest,
  context: AllocationContext,
): AddressState {
  const { annotations } = service.metadata
  const isServed = hasServedClass({ lbClass: context.lbClass, config: context.index }, service)
  if (service.spec.type !== 'LoadBalancer') {
    // The API server clears the load balancer class with the type. The annotation still shows that Ferrule
    // served the Service.
    const hasStatus = isServed && service.status.loadBalancer.ingress.length > 0
    const wasServed = hasStatus || ALLOCATED_FROM_POOL in annotations
    return wasServed ? release('notLoadBalancer') : { kind: 'ignored' }
  }
  if (!isServed) return { kind: 'ignored' }
  const texts = statusAddresses(service)
  const held = heldAddresses(service)
  // Several addresses of a family come from Ferrule if it has served the Service, or the Service asks for them.
  const mayHaveSeveral = ALLOCATED_FROM_POOL in annotations || request.count > 1
  const isValid = held.length > 0 && (!hasSeveral(held) || (mayHaveSeveral && areDistinct(held)))
  if (keepsUnchecked(service, held, context)) {
    const pool = annotations[ALLOCATED_FROM_POOL]
    const cause = because('poolRefused', `"${pool}"`)
    return { kind: 'holder', addresses: held, pool, cause, wants: 'nothing' }
  }
  if (context.index.byName.size === 0) {
    const cause = whyNoPools(context)
    // As a seeker it may keep its addresses for the grace period.
    return isValid
      ? seeker(
          held.map((at) => at.text),
          cause,
        )
      : { kind: 'release', cause }
  }
  if (request.clusterIPs === 0) return release('noClusterIP')
  if (request.policy === 'RequireDualStack' && request.clusterIPs < 2) {
    return release('notEnoughClusterIPs')
  }
  if (texts.length === 0) return { kind: 'seeker' }
  if (held.length < texts.length || !isValid) {
    return seeker(texts, because('invalidStatus', texts.join(', ')))
  }
  return holding(request, held, context.index, annotations[ALLOCATED_FROM_POOL])
}

export const whyNoPools = ({
  rejectedPools,
}: Pick<AllocationContext, 'rejectedPools'>): AddressCause => {
  const [name] = rejectedPools
  return name === undefined ? because('noPools') : because('poolInvalid', `"${name}"`)
}

/** The user may soon repair a rejected pool: until then its Services keep their addresses unchecked. */
function keepsUnchecked(
  service: Service,
  held: readonly Address[],
  context: AllocationContext,
): boolean {
  const pool = service.metadata.annotations[ALLOCATED_FROM_POOL]
  if (pool === undefined || !context.rejectedPools.has(pool) || held.length === 0) return false
  return !held.some((at) => poolHolding(context.index, at))
}

const seeker = (addresses: readonly string[], cause: AddressCause): AddressState => ({
  kind: 'seeker',
  loss: { ...cause, addresses },
})

function holding(
  request: AddressRequest,
  held: readonly Address[],
  index: PoolIndex,
  allocatedFrom: string | undefined,
): AddressState {
  const texts = held.map((at) => at.text)
  const lose = (reason: ControllerReason, detail = texts.join(', ')) =>
    seeker(texts, because(reason, detail))
  if (!request.families) {
    const pool = poolHoldingAll(index, held)?.name
    const cause = because('unknownFamily')
    return { kind: 'holder', addresses: held, pool, cause, wants: 'nothing' }
  }
  const { families, count, wanted } = request
  const isCounted = !('because' in wanted) && wanted.length === 0
  // A lower count drops the last addresses of each family.
  const addresses = held.filter(
    (at) =>
      families.some((family) => family === at.family) &&
      (!isCounted || ofFamily(held, at.family).indexOf(at) < count),
  )
  if (addresses.length === 0) return lose('otherFamily')
  // The wishes of the Service come first, because they need no grace period.
  const named = wantedBy(request)
  const movesAtOnce = named.length > 0 && count === 1 && !hasSeveral(addresses)
  const unwanted = movesAtOnce ? withoutAddresses(addresses, named) : []
  const wished = withoutAddresses(addresses, unwanted)
  const part = partInPool(index, wished, allocatedFrom)
  const cause =
    unwanted.length > 0
      ? because('otherAddressWanted', named.map((at) => at.text).join(', '))
      : undefined
  if (cause && !part) return seeker(texts, cause)
  const namesOtherPool = request.pool !== '' && request.pool !== part?.pool.name
  if (namesOtherPool && request.pool !== allocatedFrom && index.byName.has(request.pool)) {
    return lose('otherPoolWanted', `"${request.pool}"`)
  }
  if (!part) return seeker(texts, whyNotHeld(index, addresses))
  const { pool, addresses: kept } = part
  const misfit = whyPoolRejects(pool, request)
  if (misfit) return lose(misfit, `pool "${pool.name}", ${texts.join(', ')}`)
  if (namesOtherPool) return lose('otherPool', `"${request.pool}" instead of "${pool.name}"`)
  const holder = { kind: 'holder', addresses: kept, pool: pool.name, wants: 'nothing' } as const
  if (kept.length < addresses.length) {
    const lost = withoutAddresses(addresses, kept).map((at) => at.text)
    const loss = { ...(cause ?? whyNotHeld(index, addresses)), addresses: lost }
    return { ...holder, wants: 'more', loss }
  }
  if ('because' in wanted) return { ...holder, cause: wanted }
  const isMet = isCounted ? kept.length === families.length * count : sameAddresses(wanted, kept)
  return isMet ? holder : { ...holder, wants: 'more' }
}
