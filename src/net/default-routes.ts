// Pure. The default routes of a machine, and the choice of a gateway among them. `l2/kernel/default-routes.ts` reads them.
import { type Address, compareAddresses, type Family } from './address.ts'

export interface Gateway {
  readonly address: Address
  readonly interface: string
}

/** One for each next hop. */
export interface DefaultRoute extends Gateway {
  /** Undefined in the main table. */
  readonly vrf: string | undefined
  readonly metric: number
  readonly isFromBgp: boolean
}

export interface GatewayQuery {
  readonly family: Family
  readonly vrf?: string | undefined
  readonly interface?: string | undefined
}

/** Different queries have different texts. */
export const printGatewayQuery = ({ family, vrf, interface: link }: GatewayQuery): string =>
  `IPv${family} default gateway${link ? ` on ${link}` : ''}${vrf ? ` in VRF ${vrf}` : ''}`

/** The next hops with the lowest metric, sorted. A route from BGP does not count: it may depend on the session with its gateway. */
export function chooseGateways(routes: readonly DefaultRoute[], query: GatewayQuery): Gateway[] {
  const fitting = routes.filter(
    (route) =>
      !route.isFromBgp &&
      route.address.family === query.family &&
      route.vrf === (query.vrf || undefined) &&
      route.interface === (query.interface || route.interface),
  )
  const lowest = Math.min(...fitting.map(({ metric }) => metric))
  const best = fitting
    .filter(({ metric }) => metric === lowest)
    .map(({ address, interface: link }) => ({ address, interface: link }))
  const distinct = new Map(best.map((hop) => [`${hop.address.text} ${hop.interface}`, hop]))
  return [...distinct.values()].sort(
    (a, b) => compareAddresses(a.address, b.address) || (a.interface < b.interface ? -1 : 1),
  )
}
