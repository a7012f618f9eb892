// Pure. Holds writes of a plan back, so that no two Services have one address in their statuses: a Service gets an
// address that another one gives up only after that one's write has succeeded. A policy may reject it for hours.
import type { Ingress } from '../../api/core.ts'
import type { ServiceWrite } from '../source.ts'

/** Returns what the status of a Service says now. */
export type IngressOf = (key: string) => readonly Ingress[]

/**
 * Returns the writes of a plan that may be sent now. `sent` are earlier writes whose result the plan does not know. Their
 * addresses may still reach their Services, so no other Service gets them.
 */
export function safeWrites(
  writes: readonly ServiceWrite[],
  sent: readonly ServiceWrite[],
  ingressOf: IngressOf,
): ServiceWrite[] {
  const gainedBy = ({ key, ingress }: ServiceWrite) => without(ingress, ingressOf(key))
  const freedBy = ({ key, ingress }: ServiceWrite) => without(ingressOf(key), ingress)
  const [gained, freed] = [new Set(writes.flatMap(gainedBy)), new Set(writes.flatMap(freedBy))]
  const planned = new Map(writes.map(({ key, ingress }) => [key, ingress]))
  const underWay = new Set(sent.flatMap(({ key, ingress }) => without(ingress, planned.get(key))))
  return writes.filter((write) => {
    const addresses = gainedBy(write)
    if (addresses.some((text) => underWay.has(text))) return false
    // A write that another one waits for does not wait itself: two Services may swap their addresses.
    const isAwaited = freedBy(write).some((text) => gained.has(text))
    return isAwaited || !addresses.some((text) => freed.has(text))
  })
}

/** The addresses that only the first list has. */
const without = (ingress: readonly Ingress[], others: readonly Ingress[] = []): string[] =>
  ingress.flatMap(({ ip }) => (ip === undefined || others.some((at) => at.ip === ip) ? [] : ip))
