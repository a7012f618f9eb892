// Pure. Applies `maxAddressesPerNamespace` of a pool to new addresses. A lower limit takes no address away.
import type { Pool } from '../config/config.ts'
import type { Address } from '../net/address.ts'
import { type AddressLedger, addressesOfNamespace } from './ledger.ts'
import { type AddressRequest, ofFamily } from './request.ts'
import type { SetAside } from './set-aside.ts'

/**
 * A shared address counts once. An address that `retainFor` keeps counts, too, or a namespace could empty the pool by deleting
 * its Services. The administrator has chosen a reserved address, so the limit never withholds one.
 */
export function exceedsLimit(
  { ledger, aside }: { readonly ledger: AddressLedger; readonly aside: SetAside },
  pool: Pool,
  request: AddressRequest,
  addresses: readonly Address[],
): boolean {
  const { maxAddressesPerNamespace: limit } = pool
  if (limit === undefined) return false
  const { namespace } = request
  const retained = aside.in(pool).strict.get(namespace) ?? []
  const all = [
    ...addressesOfNamespace(ledger, pool.name, namespace),
    ...retained.map(({ address }) => address),
  ]
  const has = new Map(all.map((at) => [at.text, at]))
  const added = addresses.filter((at) => !has.has(at.text) && !aside.reserves(at, request))
  return added.some(({ family }) => ofFamily([...has.values(), ...added], family).length > limit)
}
