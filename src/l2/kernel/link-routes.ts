// Reads from the kernel which networks it reaches directly through some interfaces, and follows the changes. One dump
// serves any number of addresses. A look-up of each address would also find only kube-ipvs0, where all of them are local.
import {
  decodeLinkRoutes,
  encodeGatewayDump,
  type LinkRoute,
  mayChangeLinkRoutes,
} from '../wire/gateway-dumps.ts'
import { readLinks, watchDefaultRoutes } from './default-routes.ts'
import { readDump } from './socket.ts'

/** A network manager changes several routes in a row, and a dump of a large table is slow. */
const SETTLE_MS = 200

export class LinkRouteWatch implements Disposable {
  readonly #onChange: () => void
  #indexes: readonly number[] = []
  /** Undefined: the routes have to be read. */
  #routes: readonly LinkRoute[] | undefined
  #watch: Disposable | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(onChange: () => void) {
    this.#onChange = onChange
  }

  /** Watches these interfaces until the next call. Without an interface, no socket is open. */
  readonly routesOf = (indexes: readonly number[]): readonly LinkRoute[] => {
    if (indexes.join() !== this.#indexes.join()) this[Symbol.dispose]()
    this.#indexes = indexes
    if (indexes.length === 0) return []
    this.#watch ??= watchDefaultRoutes(
      () => this.#readSoon(),
      (datagram) => mayChangeLinkRoutes(datagram, indexes),
    )
    this.#routes ??= readLinkRoutes(indexes)
    return this.#routes
  };

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    this.#watch = undefined
    this.#forget()
  }

  #readSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#forget()
      this.#onChange()
    }, SETTLE_MS)
  }

  #forget(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#routes = undefined
  }
}

function readLinkRoutes(indexes: readonly number[]): LinkRoute[] {
  const links = readLinks()
  return readDump(encodeGatewayDump('routes'))
    .flatMap((datagram) => decodeLinkRoutes(datagram, links))
    .filter(({ index }) => indexes.includes(index))
    .toArray()
}
