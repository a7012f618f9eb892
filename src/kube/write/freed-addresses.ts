// Pure. Holds writes of a plan back, so that no two Services have one address in their statuses: a Service gets an
// address that another one gives up only after that one's write has succeeded. A policy may reject it for hours.
import type { Ingress } from '../../api/core.ts'
import type { ServiceWrite } from '../source.ts'

/** Returns what the status of a Service says now. */
export type IngressOf = (key: string) => readonly Ingress[]

/**
 * Returns the writes that may be sent now; one that differs from those of the plan is the first half of one. `sent` are
 * earlier writes whose result the plan does not know. Their addresses may still reach their Services, so no other Service
 * gets them.
 */
export function safeWrites(
  writes: readonly ServiceWrite[],
  sent: readonly Pick<ServiceWrite, 'key' | 'ingress'>[],
  ingressOf: IngressOf,
): ServiceWrite[] {
  const gainedBy = ({ key, ingress }: ServiceWrite) => without(ingress, ingressOf(key))
  const freedBy = ({ key, ingress }: ServiceWrite) => without(ingressOf(key), ingress)
  const [gained, freed] = [
    addressesOf(writes.flatMap(gainedBy)),
    addressesOf(writes.flatMap(freedBy)),
  ]
  const planned = new Map(writes.map(({ key, ingress }) => [key, ingress]))
  const underWay = addressesOf(
    sent.flatMap(({ key, ingress }) => without(ingress, planned.get(key))),
  )
  return writes.flatMap((write) => {
    const news = gainedBy(write)
    if (!news.some(({ ip }) => freed.has(ip) || underWay.has(ip))) return write
    if (!freedBy(write).some(({ ip }) => gained.has(ip))) return []
    // Another write waits for this one, as in a swap. So the Service gives up its address first.
    const ingress = without(write.ingress, news)
    return { key: write.key, ingress, annotation: ingress.length > 0 ? write.annotation : null }
  })
}

const addressesOf = (ingress: readonly Ingress[]): ReadonlySet<string | undefined> =>
  new Set(ingress.map(({ ip }) => ip))

/** The addresses that only the first list has. */
export const without = (ingress: readonly Ingress[], others: readonly Ingress[] = []): Ingress[] =>
  ingress.filter(({ ip }) => ip !== undefined && !others.some((other) => other.ip === ip))
