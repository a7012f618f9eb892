// Pure. Says how the addresses that a Service keeps contradict the reservations. Events, the webhook and `check` report it.
import { parseAddress } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import { type AddressRequest, ofFamily } from './request.ts'
import type { SetAside } from './set-aside.ts'

export interface ReservationMismatch {
  /** The Service has an address that is reserved for others. Otherwise it lacks its own. */
  readonly blocksOthers: boolean
  readonly message: string
}

/** `reserved` has nothing but reservations. */
export function reservationMismatches(
  reserved: SetAside,
  request: AddressRequest,
  texts: readonly string[],
): ReservationMismatch[] {
  if (reserved.reservations.length === 0) return []
  const addresses = texts.map((text) => parseAddress(text)!)
  const keeps = `keeps ${someNames(texts)}`
  const mismatches: ReservationMismatch[] = []
  const [ofOther] = addresses.flatMap((at) => reserved.whyNot(at, request) ?? [])
  if (ofOther) {
    const message = `${keeps}, against the reservation of ${ofOther.detail}`
    mismatches.push({ blocksOthers: true, message })
  }
  const own = reserved.ownOf(request)?.addresses ?? []
  const hasOther = own.some(({ family }) => ofFamily(addresses, family).length > 0)
  if (hasOther && !addresses.some((at) => reserved.reserves(at, request))) {
    const message = `${keeps}, and not its reserved ${someNames(own.map(({ text }) => text))}; to move it, name that address in metallb.io/loadBalancerIPs`
    mismatches.push({ blocksOthers: false, message })
  }
  return mismatches
}
