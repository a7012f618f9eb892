// Pure. The warnings of `ferrule check` about addresses in use: a reservation that they contradict, a count that is not met,
// and `externalIPs` inside a pool. None of these moves an address.
import { ADDRESS_COUNT } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import { refOfKind } from '../config/objects.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { serviceKey, type World } from '../config/world.ts'
import { decisionAt, type ServiceDecision } from '../ipam/decision.ts'
import { indexPools, type PoolIndex, poolHolding } from '../ipam/pool-index.ts'
import { addressRequestOf } from '../ipam/request.ts'
import { SetAside } from '../ipam/set-aside.ts'
import { parseAddress } from '../net/address.ts'
import { someNames } from '../program/words.ts'

type Remark = readonly [path: string, code: string, message: string]

export function remarksOnAddresses(
  { config, services }: Pick<World, 'config' | 'services'>,
  decisions: readonly ServiceDecision[],
): Problem[] {
  const index = indexPools(config.pools)
  const aside = new SetAside(index)
  return [...services.values()].flatMap((service) => {
    const decision = decisionAt(decisions, serviceKey(service))
    const remarks = [
      ...externalAddresses(service, index, decision?.addresses ?? []),
      ...(decision?.addresses.length ? unmet(service, decision, { index, aside }) : []),
    ]
    const ref = refOfKind(service, 'Service')
    return remarks.map((remark): Problem => ({ ...problemAt(ref, ...remark), severity: 'warning' }))
  })
}

/** Some Gateways write their address there. */
const externalAddresses = ({ spec }: Service, index: PoolIndex, own: readonly string[]): Remark[] =>
  (spec.externalIPs ?? []).flatMap((text, at): Remark[] => {
    const address = parseAddress(text)
    const pool = address && !own.includes(address.text) && poolHolding(index, address)
    if (!pool) return []
    const message = `${text} is in pool "${pool.name}". Ferrule does not announce externalIPs, and may give this address to another Service; use the annotation metallb.io/loadBalancerIPs instead`
    return [[`spec.externalIPs[${at}]`, 'external-ip-in-pool', message]]
  })

function unmet(
  service: Service,
  { addresses, because, sentence }: ServiceDecision,
  { index, aside }: { readonly index: PoolIndex; readonly aside: SetAside },
): Remark[] {
  const request = addressRequestOf(service, index)
  const remarks: Remark[] = []
  const keeps = `keeps ${someNames(addresses)}`
  if (because && (request.count > 1 || ADDRESS_COUNT in service.metadata.annotations))
    remarks.push(['metadata.annotations', 'too-few-addresses', `${keeps}: ${sentence}`])
  const [ofOther] = addresses.flatMap((text) => aside.whyNot(parseAddress(text)!, request) ?? [])
  if (ofOther)
    remarks.push([
      '',
      'reservation-mismatch',
      `${keeps}, against the reservation of ${ofOther.detail}`,
    ])
  const own = aside.ownOf(request)?.addresses.map(({ text }) => text)
  if (own && !own.some((text) => addresses.includes(text))) {
    const message = `${keeps}, and not its reserved ${someNames(own)}; to move it, name that address in metallb.io/loadBalancerIPs`
    remarks.push(['', 'reservation-mismatch', message])
  }
  return remarks
}
