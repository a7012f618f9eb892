// Pure. Decides which Services the passes see. Most Services are no load balancers. Passes need one of them only while the
// controller has to take its address back, or must keep its ClusterIP from other Services.
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import { clusterIPsOf, type Service } from '../../api/core.ts'
import type { AddressBlock } from '../../api/fields/address-block.ts'
import { parseAddress } from '../../net/address.ts'
import { contains } from '../../net/prefix.ts'
import type { ObjectChange } from '../source.ts'
import type { ChangeFilter, KindCopy } from './kind-copy.ts'

export class ServiceFilter implements ChangeFilter {
  /** By their text. A range stays after an edit, because an earlier version of its pool may be in force. */
  readonly #ranges = new Map<string, AddressBlock>()

  isNeeded({ object }: ObjectChange): boolean {
    if (object === undefined) return true
    const service = object as Service
    const { spec, status, metadata } = service
    const hasTrace =
      status.loadBalancer.ingress.length > 0 ||
      ALLOCATED_FROM_POOL in metadata.annotations ||
      Boolean(status.conditions?.length)
    if (spec.type === 'LoadBalancer' || hasTrace || spec.externalIPs?.length) return true
    return hasClusterIPIn(service, [...this.#ranges.values()])
  }

  /** Reports the Services whose ClusterIPs are in a range of this pool that is new. */
  notePool({ object }: ObjectChange, services: KindCopy): void {
    const { spec } = (object ?? {}) as { spec?: { addresses?: readonly AddressBlock[] } }
    const added = spec?.addresses?.filter(({ text }) => !this.#ranges.has(text)) ?? []
    for (const range of added) this.#ranges.set(range.text, range)
    if (added.length > 0) services.reportAll((service) => hasClusterIPIn(service as Service, added))
  }
}

function hasClusterIPIn(service: Service, ranges: readonly AddressBlock[]): boolean {
  if (ranges.length === 0) return false
  return clusterIPsOf(service)
    .flatMap((text) => parseAddress(text) ?? [])
    .some((at) => ranges.some(({ prefixes }) => prefixes.some((prefix) => contains(prefix, at))))
}
