// Pure. Warnings about BGPAdvertisements and BGPPeers that are valid, and wrong for the Services that use them.
import { isLocalOnly } from '../../api/core.ts'
import { matchesAny } from '../../api/fields/selector.ts'
import { type BgpAd, includesPeer, type Pool } from '../../config/config.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { ServiceDecision } from '../../ipam/decision.ts'
import { type Address, parseAddress, widthOf } from '../../net/address.ts'
import { prefixAround } from '../../net/prefix.ts'
import { someNames } from '../../program/words.ts'
import { CLASS_MAX, TOO_MANY_CLASSES } from '../../render/classes.ts'
import { sessionFamilies } from '../../render/neighbor.ts'

type RoutesWorld = Pick<World, 'config' | 'services' | 'namespace'>

/** An address of a Service, with the advertisements that select the Service. */
interface RoutedAddress {
  readonly key: string
  readonly address: Address
  readonly pool: Pool
  readonly ads: readonly BgpAd[]
  readonly isLocal: boolean
}

export function remarksOnRoutes(
  world: RoutesWorld,
  decisions: readonly ServiceDecision[],
): Problem[] {
  const pools = new Map(world.config.pools.map((pool) => [pool.name, pool]))
  const routed = decisions.flatMap(({ key, pool: name = '', addresses }): RoutedAddress[] => {
    const [pool, service] = [pools.get(name), world.services.get(key)]
    if (!pool || !service) return []
    const ads = pool.bgp.filter((ad) => matchesAny(ad.serviceSelectors, service.metadata.labels))
    const isLocal = isLocalOnly(service.spec)
    return ads.length === 0
      ? []
      : addresses.map((text) => ({ key, address: parseAddress(text)!, pool, ads, isLocal }))
  })
  const remarks = [...aggregatedLocal(routed), ...withoutFamily(routed, world), ...tooMany(routed)]
  return remarks.map(({ pool, code, message, services }) => {
    const ref = { kind: pool.kind, namespace: world.namespace, name: pool.name }
    return {
      ...problemAt(ref, '', code, message),
      severity: 'warning',
      ...(services && { services }),
    }
  })
}

interface RouteRemark extends Pick<Problem, 'code' | 'message'> {
  readonly pool: Pool
  /** Absent where the verdict on each Service says the same. */
  readonly services?: readonly string[]
}

const keysOf = (some: readonly RoutedAddress[]): string[] => [
  ...new Set(some.map(({ key }) => key)),
]

/** The longest prefix wins in the router. A Service that is alone in its aggregate does no harm. */
function aggregatedLocal(routed: readonly RoutedAddress[]): RouteRemark[] {
  const lengthOf = ({ address, ads }: RoutedAddress): number =>
    Math.max(
      ...ads.map((ad) => (address.family === 4 ? ad.aggregationLength : ad.aggregationLengthV6)),
    )
  const aggregated = routed.filter((some) => lengthOf(some) < widthOf(some.address.family))
  const byPrefix = Map.groupBy(
    aggregated,
    (some) => prefixAround(some.address, lengthOf(some)).text,
  )
  const harmed = [...byPrefix.values()]
    .filter(
      (alike) =>
        new Set(alike.map(({ address }) => address.text)).size > 1 && keysOf(alike).length > 1,
    )
    .flatMap((alike) => alike.filter(({ isLocal }) => isLocal))
  return [...Map.groupBy(harmed, ({ pool }) => pool)].map(([pool, alike]) => {
    const services = keysOf(alike)
    const message = `BGPAdvertisement ${alike[0]!.ads[0]!.name} aggregates its addresses, although externalTrafficPolicy is Local for ${someNames(services, 3)}. Routers then send that traffic to every node that announces the aggregate, and nodes without a Pod drop it; remove aggregationLength, or use the policy Cluster`
    return { pool, code: 'aggregated-local', message, services }
  })
}

/** The verdict on each of these Services says that it is not announced, so the warning names none. */
function withoutFamily(routed: readonly RoutedAddress[], { config }: RoutesWorld): RouteRemark[] {
  const onlyBgp = routed.filter(({ pool }) => pool.l2.length === 0)
  const groups = Map.groupBy(onlyBgp, ({ pool, address }) => `${pool.name} ${address.family}`)
  return [...groups.values()].flatMap(([first]) => {
    const { pool, address } = first!
    const peers = config.peers.filter((peer) => pool.bgp.some((ad) => includesPeer(ad, peer)))
    if (peers.length === 0 || peers.some((peer) => sessionFamilies(peer).includes(address.family)))
      return []
    const message = `Services have IPv${address.family} addresses of this pool, but no BGPPeer of its advertisements carries IPv${address.family}; add a peer with such an address, or set dualStackAddressFamily`
    return { pool, code: 'no-peer-of-family', message }
  })
}

/** Equal advertisements give equal attributes, so this is the most that a node can have. */
function tooMany(routed: readonly RoutedAddress[]): RouteRemark[] {
  if (routed.length <= CLASS_MAX) return []
  const { size } = new Set(routed.map(({ ads }) => ads.map(({ name }) => name).join()))
  if (size <= CLASS_MAX) return []
  const message = `the Services have ${size} different combinations of BGPAdvertisements, and ${TOO_MANY_CLASSES}`
  return [{ pool: routed.at(-1)!.pool, code: 'too-many-route-classes', message }]
}
