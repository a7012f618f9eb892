// Pure. Orders the writes of a pass, so that no two Services have one address in their statuses: a Service gets an
// address that another one gives up only after that one's write has succeeded. A policy may reject it for hours.
import type { Ingress } from '../../api/core.ts'
import type { ServiceWrite } from '../source.ts'

/** Returns what the status of a Service says now. */
export type IngressOf = (key: string) => readonly Ingress[]

const textsOf = (ingress: readonly Ingress[]): string[] => ingress.flatMap(({ ip }) => ip ?? [])

/** The addresses that these writes shall take from Services, and that these still have. */
export function addressesToFree(
  writes: readonly ServiceWrite[],
  ingressOf: IngressOf,
): ReadonlySet<string> {
  return new Set(
    writes.flatMap(({ key, ingress }) => {
      const kept = new Set(textsOf(ingress))
      return textsOf(ingressOf(key)).filter((text) => !kept.has(text))
    }),
  )
}

/**
 * Whether the write has to wait for one that frees an address. One that frees an address itself does not wait: two
 * Services that change their addresses would wait for each other.
 */
export function waitsForAddress(
  { key, ingress }: ServiceWrite,
  busy: ReadonlySet<string>,
  ingressOf: IngressOf,
): boolean {
  return (
    busy.size > 0 && ingressOf(key).length === 0 && textsOf(ingress).some((text) => busy.has(text))
  )
}

/**
 * The addresses that writes without an answer may still give to a Service, although the plan has changed since. No other
 * Service may get them before the answer. `writes` are those of the present plan.
 */
export function addressesUnderWay(
  sent: Iterable<ServiceWrite>,
  writes: readonly ServiceWrite[],
): ReadonlySet<string> {
  const planned = new Map(writes.map(({ key, ingress }) => [key, new Set(textsOf(ingress))]))
  return new Set(
    Iterator.from(sent).flatMap(({ key, ingress }) =>
      textsOf(ingress).filter((text) => !planned.get(key)?.has(text)),
    ),
  )
}

export const hasAddressIn = ({ ingress }: ServiceWrite, addresses: ReadonlySet<string>): boolean =>
  textsOf(ingress).some((text) => addresses.has(text))
