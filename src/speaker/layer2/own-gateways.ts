// The default gateways of this node, for which it must never answer. A probe is not enough: a gateway that restarts does not
// answer it, and would lose its address for the whole LAN.
import { keepIdentity } from '../../config/incremental/same.ts'
import type { L2Link } from '../../l2/layer2.ts'
import { addsDefault } from '../../l2/wire/gateway-dumps.ts'
import { GatewayWatch, type RouteKernel } from '../../process/gateway-watch.ts'

/** A reading lists all routes, so the links of Pods that come and go must not cause one. */
export async function loadRouteKernel(): Promise<RouteKernel> {
  const { readDefaultRoutes, watchDefaultRoutes } = await import(
    '../../l2/kernel/default-routes.ts'
  )
  return {
    readDefaultRoutes,
    watchDefaultRoutes: (onChange) => watchDefaultRoutes(onChange, addsDefault),
  }
}

export class OwnGateways implements Disposable {
  readonly #watch: GatewayWatch
  #addresses: ReadonlySet<string> | undefined

  /** Calls `wake` when `of` may have another answer. */
  constructor(wake: () => void, load: () => Promise<RouteKernel>) {
    this.#watch = new GatewayWatch(wake, load)
  }

  load(): Promise<void> {
    return this.#watch.load()
  }

  /** One for each interface and IP family, also while its link is down. The same set until it changes. */
  of(links: readonly L2Link[]): ReadonlySet<string> {
    const queries = links
      .filter(({ lan }) => lan)
      .flatMap(({ name }) => ([4, 6] as const).map((family) => ({ family, interface: name })))
    const found = [...this.#watch.of(queries, performance.now()).values()].flat()
    this.#addresses = keepIdentity(
      this.#addresses,
      new Set(found.map(({ address }) => address.text)),
    )
    return this.#addresses
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]()
  }
}
