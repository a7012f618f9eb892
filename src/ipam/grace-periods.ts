// Pure. Lets a Service keep addresses that no longer fit, for a short time. One `kubectl apply` writes its objects one
// after the other, and the state between two of these writes must move no address.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { World } from '../config/world.ts'
import { parseAddress, withoutAddresses } from '../net/address.ts'
import { decisionAt, identityOf, type ServiceDecision } from './decision.ts'
import type { WaitingService } from './holders.ts'
import { claim, findConflict } from './ledger.ts'
import { poolHolding } from './pool-index.ts'
import type { AddressInventory } from './pool-search.ts'
import { ASKED_FOR, controllerSentence } from './reasons.ts'
import { heldAddresses } from './request.ts'
import { type ServiceOutcome, settleService, textsOfAddresses } from './service-case.ts'

/** Times in milliseconds since the epoch. */
type Times = Map<string, number>

/** The periods of one term of a leader. The next leader begins them again. */
export class GracePeriods {
  readonly periodMs: number
  #passes = 0
  #now = 0
  #previous: readonly ServiceDecision[] = []
  /** When each period began, by the identity of the Service. A period that a pass does not continue is over. */
  #since: Times = new Map()
  #sinceBefore: Times = new Map()
  /** When each pool was deleted, by its name. */
  #deletedAt: Times = new Map()
  #deletedAtBefore: Times = new Map()

  constructor(periodMs: number) {
    this.periodMs = periodMs
  }

  /** When the first period ends. The plan changes then, although no object does. */
  get dueAt(): number | undefined {
    if (this.#since.size === 0) return undefined
    return this.#since.values().reduce((a, b) => Math.min(a, b)) + this.periodMs
  }

  /** Call this once in each pass, before `keep`. `previous` are the decisions of the last plan. */
  begin(
    { now, deletedPools }: Pick<World, 'now' | 'deletedPools'>,
    previous: readonly ServiceDecision[],
  ): void {
    this.#passes++
    this.#now = now
    this.#previous = previous
    this.#sinceBefore = this.#since
    this.#since = new Map()
    const before = this.#deletedAt
    this.#deletedAtBefore = before
    this.#deletedAt = new Map(
      [...(deletedPools ?? [])].map((name) => [name, before.get(name) ?? now]),
    )
  }

  /** Claims the addresses that the Service would lose. Undefined when it has to lose them now. */
  keep(
    { index, ledger }: AddressInventory,
    { serviceCase, kept, loss }: WaitingService,
  ): ServiceOutcome | undefined {
    if (!loss || ASKED_FOR.has(loss.because) || loss.because === 'invalidStatus') return undefined
    const { service, request } = serviceCase
    const identity = identityOf(service)
    const pool = service.metadata.annotations[ALLOCATED_FROM_POOL]
    // The Service of a deleted pool has waited since the deletion.
    const begun = this.#sinceBefore.get(identity) ?? this.#deletedAtBefore.get(pool ?? '')
    const since = Math.min(begun ?? this.#now, this.#now)
    if (this.#now >= since + this.periodMs) return undefined
    const lost = loss.addresses.flatMap((text) => parseAddress(text) ?? [])
    const addresses = withoutAddresses(lost, kept)
    const last = decisionAt(this.#previous, request.key)
    const before = last?.identity === identity ? last : undefined
    // An earlier plan took them, and its write is under way.
    if (before && !lost.every(({ text }) => before.addresses.includes(text))) return undefined
    // Two Services that never shared an address must not have it together. A new leader can only guess by the key.
    const hasShared = (other: string, text: string) =>
      before
        ? decisionAt(this.#previous, other)?.addresses.includes(text)
        : this.#passes === 1 && request.terms.sharing !== '' && !request.statusWriter
    const conflicts = addresses.flatMap(
      (at) => findConflict(ledger, at, request, { isHeld: true }) ?? [],
    )
    if (!conflicts.every((conflict) => hasShared(conflict.with, conflict.address.text)))
      return undefined
    this.#since.set(identity, since)
    for (const at of addresses) claim(ledger, poolHolding(index, at)?.name, [at], request)
    const until = new Date(since + this.periodMs).toISOString()
    const detail = `until ${until}, although ${controllerSentence(loss.because, loss.detail)}`
    const cause = { because: 'gracePeriod', detail, subject: until } as const
    const all = textsOfAddresses([...kept, ...lost])
    // The status keeps its order, because its first address decides the election on layer 2.
    const shown = textsOfAddresses(heldAddresses(service)).filter((text) => all.includes(text))
    return settleService(serviceCase, { addresses: [...new Set([...shown, ...all])], pool, cause })
  }
}
