// Pure. Chooses the nodes for an address whose Services have different Pods, as `localSharing` allows. A node attracts the traffic
// of all ports of an address, so only the nodes that serve most of its Services may announce it. Every speaker computes the same.
import { ALLOW_SHARED_IP, userAnnotation } from '../../api/annotations.ts'
import type { EndpointSlice, Service } from '../../api/core.ts'
import { selectorOfLabels } from '../../api/fields/selector.ts'
import { includesPeer, needsOwnPod } from '../../config/config.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import { mayHaveSession } from '../../config/node-values.ts'
import { compareText } from '../../config/problem.ts'
import { labelsOfNode, type World } from '../../config/world.ts'
import type { PoolAndAddresses } from '../../ipam/pool-index.ts'
import {
  type AddressContext,
  adsOfNode,
  poolAndAddressesOf,
  type SharedPlace,
  type SharedPlaces,
  type SpeakerWorld,
  selectingAds,
  servingNodes,
  whyNodeExcluded,
  whyNoEndpoint,
} from './announce.ts'
import { DecisionTable, type ServiceInput } from './decision-table.ts'

export interface Sharer extends PoolAndAddresses {
  /** `namespace/name` */
  readonly key: string
  readonly service: Service
  /** The selector of its Pods, if only their nodes may announce it. */
  readonly pods: string | undefined
}

/** The Services of one address, or of one address of each IP family, the oldest first. */
export type SharingGroup = readonly Sharer[]

/** Finds the addresses whose Services have different Pods. Without `localSharing`, only a grace period has such an address. */
export class SharingGroups {
  readonly #sharers = new DecisionTable(sharerOf)
  readonly #groupsOf = memoize(groupsOf)

  of({ pools, lbClass }: AddressContext, services: World['services']): readonly SharingGroup[] {
    return this.#groupsOf(this.#sharers.of({ pools, lbClass }, { services, slices: NO_SLICES }))
  }
}

const NO_SLICES: World['slices'] = new Map()

function sharerOf(context: AddressContext, { key, service }: ServiceInput): Sharer | undefined {
  if (!userAnnotation(service.metadata.annotations, ALLOW_SHARED_IP)) return undefined
  const found = poolAndAddressesOf(context, service)
  if (typeof found === 'string') return undefined
  const pods = needsOwnPod(service.spec) ? selectorOfLabels(service.spec.selector).text : undefined
  return { ...found, key, service, pods }
}

function groupsOf(sharers: readonly Sharer[]): SharingGroup[] {
  // A dual-stack Service ties its IPv6 address to its IPv4 address.
  const firstOf = new Map(
    sharers.flatMap(({ addresses: [first, second] }) =>
      second ? [[second.text, first!.text]] : [],
    ),
  )
  const groups = Map.groupBy(
    sharers,
    ({ addresses: [first] }) => firstOf.get(first!.text) ?? first!.text,
  )
  const createdAt = ({ service }: Sharer) => service.metadata.creationTimestamp ?? '~'
  // Services of the same age stay in the order of their keys.
  return [...groups.values()]
    .filter((group) => group.some(({ pods }) => pods !== group[0]!.pods))
    .map((group) => group.sort((a, b) => compareText(createdAt(a), createdAt(b))))
}

/** `nodesOf` names the nodes that could announce a Service if it had the address alone. */
export function placeSharers(
  groups: readonly SharingGroup[],
  nodesOf: (sharer: Sharer) => Iterable<string>,
): SharedPlaces {
  const places = new Map<string, SharedPlace>()
  for (const group of groups) {
    const own = group.map((sharer) => new Set(nodesOf(sharer)))
    const all = own.reduce((a, b) => a.union(b))
    // `101`: the node serves the first and the third Service. Among equally many, the higher text has the older ones.
    const byServed = Map.groupBy(all, (node) => own.map((some) => Number(some.has(node))).join(''))
    const countOf = (text: string) => text.replaceAll('0', '').length
    const [best] = [...byServed.keys()].sort((a, b) => countOf(b) - countOf(a) || compareText(b, a))
    if (best === undefined) continue
    const nodes = new Set(byServed.get(best))
    const served = group.filter((_, at) => best[at] === '1').map(({ key }) => key)
    for (const { key } of group) places.set(key, { nodes, served })
  }
  return places
}

export interface RouteWorld extends Pick<SpeakerWorld, 'config' | 'nodes' | 'ignoreExcludeLb'> {
  readonly slices: { get(service: string): readonly EndpointSlice[] | undefined }
}

/** Over BGP each node decides alone, so only the objects count, and no session. */
export function placeRoutes(world: RouteWorld, groups: readonly SharingGroup[]): SharedPlaces {
  const { config, nodes } = world
  // Only with this field does a speaker without layer 2 follow the Pods of other nodes.
  const meant = groups.filter(([first]) => first!.pool.localSharing)
  return placeSharers(meant, ({ key, service, pool }) => {
    const slices = world.slices.get(key) ?? []
    const selecting = selectingAds(pool, service)
    // A folder may have no Node objects.
    return (nodes.size > 0 ? nodes : servingNodes(slices)).keys().filter((node) => {
      if (whyNoEndpoint({ service, slices }, node)) return false
      const whyExcluded = whyNodeExcluded(world, nodes.get(node))
      const ads = adsOfNode({ node, whyExcluded }, pool, selecting)
      const peers = config.peers.filter((peer) => mayHaveSession(peer, labelsOfNode(nodes, node)))
      return (
        typeof ads !== 'string' && peers.some((peer) => ads.some((ad) => includesPeer(ad, peer)))
      )
    })
  })
}
