// Pure. Warnings about BGPAdvertisements and BGPPeers that are valid, and wrong for the Services that use them.
import { matchesAny } from '../../api/fields/selector.ts'
import { type BgpAd, includesPeer, type Pool } from '../../config/config.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { ServiceDecision } from '../../ipam/decision.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { CLASS_MAX, TOO_MANY_CLASSES } from '../../render/classes.ts'
import { sessionFamilies } from '../../render/neighbor.ts'

type RoutesWorld = Pick<World, 'config' | 'services' | 'namespace'>

/** An address of a Service, with the advertisements that select the Service. */
interface RoutedAddress {
  readonly address: Address
  readonly pool: Pool
  readonly ads: readonly BgpAd[]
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
    return ads.length === 0
      ? []
      : addresses.map((text) => ({ address: parseAddress(text)!, pool, ads }))
  })
  const remarks = [...withoutFamily(routed, world), ...tooMany(routed)]
  return remarks.map(({ pool, code, message }) => {
    const ref = { kind: pool.kind, namespace: world.namespace, name: pool.name }
    return { ...problemAt(ref, '', code, message), severity: 'warning' }
  })
}

interface RouteRemark extends Pick<Problem, 'code' | 'message'> {
  readonly pool: Pool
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
