// Pure. Decides which Services keep the addresses they hold. When two Services hold one address and may not
// share it, the one with the later claim loses it.
import { hash } from 'node:crypto'
import { compareText } from '../config/problem.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import type { AddressLoss, AddressState } from './address-state.ts'
import { addressInUse } from './allocate.ts'
import { decisionAt, identityOf, type ServiceDecision } from './decision.ts'
import type { RecentGifts } from './gifts.ts'
import { type AddressLedger, claim, findConflict, userOfOtherNamespace } from './ledger.ts'
import { statusAddresses } from './request.ts'
import { fairShareOf } from './retained-entries.ts'
import {
  type ServiceCase,
  type ServiceOutcome,
  textsOfAddresses,
  undisputed,
} from './service-case.ts'
import type { ServiceTable } from './service-table.ts'
import { printSharingTerms } from './sharing.ts'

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
  /** Whether the status of the pool has this entry of `acceptedSharers`. */
  readonly isStored: (pool: string, sharer: string) => boolean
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
  { previous, gifts, isStored, now }: ClaimHistory,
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
      const { pool = '' } = serviceCase.state as HolderState
      if (!before && isStored(pool, sharerOf(serviceCase))) return Number.MIN_SAFE_INTEGER
      // The other program may have written the address a moment ago, however old its Service is.
      if (request.statusWriter) return now + 3
      // An earlier leader may have served it unseen, unless the last plan knew its status. Timestamps are rounded down.
      const createdAt = Date.parse(service.metadata.creationTimestamp ?? '') + 1000
      return before?.fresh.length === 0 || !(createdAt < now) ? now + 1 : createdAt
    }
    if (before.terms !== printSharingTerms(request.terms)) return now + 1
    // The status did not show a fresh address yet.
    const withoutTime = hasHeld(before.fresh) ? now + 2 : Number.MIN_SAFE_INTEGER
    return gifts?.givenAt(request.key, held, now) ?? withoutTime
  }
  const ranked = disputes.map((dispute) => ({ dispute, at: claimedAt(dispute) }))
  ranked.sort((a, b) => a.at - b.at || bySeniority(a.dispute, b.dispute))
  return ranked.map(({ dispute }) => dispute)
}

/** For each namespace in the status of one pool. */
const STORED_SHARERS_MAX = 1_000

/**
 * By pool: a digest of each Service that shares an address with another namespace, with the terms that the controller has
 * accepted. Without it, a new leader could not tell which Service has changed, and an older one could take the address away.
 * Only the status of the pool can keep it, because a tenant may write every annotation of a Service.
 */
export function acceptedSharers(
  ledger: AddressLedger,
  outcomes: ServiceOutcomes,
): Map<string | undefined, string[]> {
  const sharers = [...outcomes].flatMap(([serviceCase, { decision }]) => {
    const { state, request } = serviceCase
    if (state.kind !== 'holder' || decision.lost || decision.because === 'gracePeriod') return []
    if (!state.addresses.some((at) => userOfOtherNamespace(ledger, at, request))) return []
    return { pool: state.pool, namespace: request.namespace, digest: sharerOf(serviceCase) }
  })
  sharers.sort((a, b) => compareText(a.digest, b.digest))
  const byPool = [...Map.groupBy(sharers, ({ pool }) => pool)]
  return new Map(
    byPool.map(([pool, all]) => [
      pool,
      fairShareOf(all, STORED_SHARERS_MAX).map(({ digest }) => digest),
    ]),
  )
}

const SHARERS = new WeakMap<ServiceCase, string>()

const sharerOf = (serviceCase: ServiceCase): string =>
  SHARERS.getOrInsertComputed(serviceCase, ({ service, request }) => {
    const facts = [identityOf(service), printSharingTerms(request.terms), statusAddresses(service)]
    return hash('sha256', JSON.stringify(facts), 'base64url').slice(0, 22)
  })

function bySeniority(a: ServiceCase, b: ServiceCase): number {
  const [x, y] = [a.service.metadata.creationTimestamp, b.service.metadata.creationTimestamp]
  return compareText(x ?? '~', y ?? '~') || compareText(a.request.key, b.request.key)
}
