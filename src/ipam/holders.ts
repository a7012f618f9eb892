// Pure. Decides which Services keep the addresses they hold. When two Services hold one address and may not
// share it, the one with the later claim loses it.
import { compareText } from '../config/problem.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import type { AddressLoss, AddressState } from './address-state.ts'
import { addressInUse } from './allocate.ts'
import { decisionAt, identityOf, type ServiceDecision, termsOfDecision } from './decision.ts'
import type { RecentGifts } from './gifts.ts'
import { type AddressLedger, claim, findConflict } from './ledger.ts'
import {
  type ServiceCase,
  type ServiceOutcome,
  textsOfAddresses,
  undisputed,
} from './service-case.ts'
import type { ServiceTable } from './service-table.ts'

export type HolderState = Extract<AddressState, { kind: 'holder' }>

/** A Service that still needs an address, or more of them. */
export interface WaitingService {
  readonly serviceCase: ServiceCase
  /** Addresses that the Service keeps in any case. They are claimed already. */
  readonly kept: readonly Address[]
  readonly loss?: AddressLoss | undefined
}

export type ServiceOutcomes = Map<ServiceCase, ServiceOutcome>

/** The memory of earlier plans. */
export interface ClaimHistory {
  /** The decisions of the last plan. */
  readonly previous: readonly ServiceDecision[]
  readonly gifts: RecentGifts | undefined
  readonly now: number
}

type Table = Pick<ServiceTable, 'open' | 'contested'>

/** Settles who keeps an address that several Services hold. Returns the Services that still need one, the oldest first. */
export function settleHolders(
  ledger: AddressLedger,
  table: Table,
  history: ClaimHistory,
  outcomes: ServiceOutcomes,
): WaitingService[] {
  const disputes: ServiceCase[] = []
  const waiting: WaitingService[] = []
  for (const serviceCase of table.open) {
    const { state } = serviceCase
    if (state.kind === 'seeker') waiting.push({ serviceCase, kept: [], loss: state.loss })
    else if (table.contested(serviceCase).length > 0) disputes.push(serviceCase)
    else if (state.kind === 'holder') waiting.push(keeping(serviceCase, state))
  }
  for (const dispute of inClaimOrder(disputes, table, history)) {
    const lost = settleDispute(ledger, dispute, outcomes)
    if (lost) waiting.push(lost)
  }
  return waiting.sort((a, b) => bySeniority(a.serviceCase, b.serviceCase))
}

const keeping = (serviceCase: ServiceCase, { addresses, loss }: HolderState): WaitingService => ({
  serviceCase,
  kept: addresses,
  loss,
})

/** Must be called in claim order: a Service loses an address that an earlier claim does not share. */
function settleDispute(
  ledger: AddressLedger,
  serviceCase: ServiceCase,
  outcomes: ServiceOutcomes,
): WaitingService | undefined {
  const state = serviceCase.state as HolderState
  const conflicts = state.addresses.flatMap(
    (address) => findConflict(ledger, address, serviceCase.request, { isHeld: true }) ?? [],
  )
  const taken = conflicts.map(({ address }) => address)
  const kept = withoutAddresses(state.addresses, taken)
  claim(ledger, state.pool, kept, serviceCase.request)
  if (conflicts[0]) {
    const addresses = [...textsOfAddresses(taken), ...(state.loss?.addresses ?? [])]
    const loss = { ...addressInUse(conflicts[0]), subject: addresses.join(), addresses }
    return { serviceCase, kept, loss }
  }
  if (state.wants !== 'nothing') return keeping(serviceCase, state)
  outcomes.set(serviceCase, undisputed(serviceCase))
  return undefined
}

/** The Service that has had its address for the longest time comes first; of equals, the oldest. */
function inClaimOrder(
  disputes: readonly ServiceCase[],
  table: Table,
  { previous, gifts, now }: ClaimHistory,
): readonly ServiceCase[] {
  const claimedAt = (serviceCase: ServiceCase): number => {
    const { service, request } = serviceCase
    const named = decisionAt(previous, request.key)
    const before = named?.identity === identityOf(service) ? named : undefined
    const held = table.contested(serviceCase)
    const hasHeld = (addresses: readonly string[] = []) =>
      addresses.some((address) => held.includes(address))
    // The loser of the last plan stays the loser.
    if (before?.because === 'gracePeriod' || hasHeld(before?.lost?.addresses)) return now + 2
    if (!before || !held.every((address) => before.addresses.includes(address))) {
      // The other program may have written the address a moment ago, however old its Service is.
      if (request.statusWriter) return now + 3
      // An earlier leader may have served it unseen, unless the last plan knew its status. Timestamps are rounded down.
      const createdAt = Date.parse(service.metadata.creationTimestamp ?? '') + 1000
      return before?.fresh.length === 0 || !(createdAt < now) ? now + 1 : createdAt
    }
    if (before.terms !== termsOfDecision(request)) return now + 1
    // The status did not show a fresh address yet.
    const withoutTime = hasHeld(before.fresh) ? now + 2 : Number.MIN_SAFE_INTEGER
    return gifts?.givenAt(request.key, held, now) ?? withoutTime
  }
  const ranked = disputes.map((dispute) => ({ dispute, at: claimedAt(dispute) }))
  ranked.sort((a, b) => a.at - b.at || bySeniority(a.dispute, b.dispute))
  return ranked.map(({ dispute }) => dispute)
}

function bySeniority(a: ServiceCase, b: ServiceCase): number {
  const [x, y] = [a.service.metadata.creationTimestamp, b.service.metadata.creationTimestamp]
  return compareText(x ?? '~', y ?? '~') || compareText(a.request.key, b.request.key)
}
