// Pure. Chooses the nodes for a shared address. A node attracts the traffic of all ports of an address, so if its Services have
// different Pods, only the nodes that serve most of them may announce it. Every speaker computes the same.
import { type EndpointSlice, isLost } from '../../api/core.ts'
import { includesPeer, needsOwnPod } from '../../config/config.ts'
import { hasSameFields, memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity, sameValue } from '../../config/incremental/same.ts'
import { mayHaveSession } from '../../config/node-values.ts'
import { compareText } from '../../config/problem.ts'
import { labelsOfNode, type World } from '../../config/world.ts'
import {
  adsOfNode,
  readyNodes,
  type SpeakerWorld,
  selectingAds,
  servingNodes,
  whyNodeExcluded,
  whyNoEndpoint,
} from './announce.ts'
import type { SharedNodes, SharedPlace, SharedPlaces } from './decision-table.ts'
import {
  type SharedAddresses,
  type Sharer,
  type SharingContext,
  type SharingGroup,
  SharingGroups,
  type SharingObjects,
} from './sharing-groups.ts'

export interface PlaceContext extends SharingContext, Pick<World, 'nodes'> {}

export interface PlaceObjects extends SharingObjects {
  readonly slices: { get(service: string): readonly EndpointSlice[] | undefined }
}

export interface SharerInput extends Sharer {
  readonly slices: readonly EndpointSlice[]
  /** Has no `chosen` yet. */
  readonly place: SharedPlace
}

/** The nodes that could announce a Service if the others of its address needed no Pods. */
type NodesOfSharer<Context> = (context: Context, sharer: SharerInput) => Iterable<string>

type PlacesOfGroup = readonly (readonly [key: string, SharedPlace])[]

/** The places of one protocol. It chooses again only for an address whose Services or slices have changed. */
export class SharedPlacer<Context extends PlaceContext> {
  readonly #nodesOf: NodesOfSharer<Context>
  readonly #groups: SharingGroups
  #context: Context | undefined
  /** By the first Service of a group. */
  readonly #placers = new WeakMap<Sharer, ReturnType<typeof groupPlacer<Context>>>()
  readonly #join = memoize(joinPlaces)

  constructor(nodesOf: NodesOfSharer<Context>, groups = new SharingGroups()) {
    this.#nodesOf = nodesOf
    this.#groups = groups
  }

  /** The same object until a place may have changed. */
  of(context: Context, objects: PlaceObjects): SharedPlaces {
    if (!hasSameFields(this.#context, context)) this.#context = context
    const { groups, barred } = this.#groups.of(context, objects)
    const places = groups.map((group) => {
      const place = this.#placers.getOrInsertComputed(group[0]!, () => groupPlacer(this.#nodesOf))
      const own = group.map(({ key }) => objects.slices.get(key) ?? NO_SLICES)
      return place(this.#context!, group, own)
    })
    return this.#join(places, barred)
  }
}

const NO_SLICES: readonly EndpointSlice[] = []

const joinPlaces = (
  groups: readonly PlacesOfGroup[],
  barred: SharedAddresses['barred'],
): SharedPlaces =>
  new Map<string, SharedPlace>([
    ...groups.flat(),
    ...barred.entries().map(([key, bar]) => [key, { bar }] as const),
  ])

function groupPlacer<Context extends PlaceContext>(nodesOf: NodesOfSharer<Context>) {
  let chosen: SharedNodes | undefined
  return memoize(
    (context: Context, group: SharingGroup, slices: readonly SharerInput['slices'][]) => {
      const host = group[0]!
      const ofHost: SharedPlace = context.ignoresNamespaces ? {} : { electedBy: host.addresses[0]! }
      const ofGuests: SharedPlace = { ...ofHost, hostLabels: host.service.metadata.labels }
      const inputs = group.map((sharer, at) => {
        const place = sharer.namespace === host.namespace ? ofHost : ofGuests
        return { ...sharer, slices: slices[at]!, place }
      })
      const votes = haveSamePods(inputs, context)
        ? []
        : inputs.map((input) => ({ ...input, nodes: new Set(nodesOf(context, input)) }))
      // The tables compare the place of each Service, which is quick only for the same object.
      chosen = keepIdentity(chosen, chooseNodes(votes, context.nodes))
      return inputs.map(({ key, place }) => [key, { ...place, chosen }] as const)
    },
  )
}

function haveSamePods([first, ...others]: readonly SharerInput[], context: PlaceContext): boolean {
  if (others.some(({ pods }) => pods !== first!.pods)) return false
  if (first!.pods === undefined || context.ignoresNamespaces) return true
  // Equal selectors still give other endpoints with a named targetPort, or beside a slice that a user wrote.
  const nodes = readyNodes(first!.slices)
  return others.every(({ slices }) => sameValue(readyNodes(slices), nodes))
}

interface Vote extends Pick<Sharer, 'key' | 'namespace'> {
  readonly nodes: ReadonlySet<string>
}

/** The host chooses first. Each guest then chooses among the nodes that are left, however many Services it has. */
function chooseNodes(votes: readonly Vote[], known: World['nodes']): SharedNodes | undefined {
  const [ofHost = [], ...ofGuests] = Map.groupBy(votes, ({ namespace }) => namespace).values()
  const all = [...new Set(votes.flatMap(({ nodes }) => [...nodes]))]
  if (all.length === 0) return undefined
  let nodes = servingMost(all, ofHost)
  // A guest writes its own EndpointSlices, and could keep the address on a dead node.
  const living = nodes.filter((node) => !isLost(known.get(node)))
  if (ofGuests.length > 0 && living.length > 0) nodes = living
  for (const ofGuest of ofGuests) nodes = servingMost(nodes, ofGuest)
  const served = votes.filter((vote) => vote.nodes.has(nodes[0]!)).map(({ key }) => key)
  return { nodes: new Set(nodes), served: new Set(served) }
}

function servingMost(nodes: readonly string[], votes: readonly Vote[]): string[] {
  // `101`: the node serves the first and the third Service. Among equally many, the higher text has the older ones.
  const byServed = Map.groupBy(nodes, (node) =>
    votes.map((vote) => Number(vote.nodes.has(node))).join(''),
  )
  const countOf = (text: string) => text.replaceAll('0', '').length
  const [best] = [...byServed.keys()].sort((a, b) => countOf(b) - countOf(a) || compareText(b, a))
  return byServed.get(best!)!
}

export interface RouteContext extends PlaceContext, Pick<SpeakerWorld, 'ignoreExcludeLb'> {
  readonly peers: World['config']['peers']
}

/** Over BGP each node decides alone, so only the objects count, and no session. */
export function routingNodes(context: RouteContext, sharer: SharerInput): Iterable<string> {
  const { nodes, peers } = context
  const { service, slices, pool, place } = sharer
  const selecting = selectingAds(pool, service, place)
  // A folder may have no Node objects.
  const candidates = nodes.size > 0 && !needsOwnPod(service.spec) ? nodes : servingNodes(slices)
  return candidates.keys().filter((node) => {
    if ((nodes.size > 0 && !nodes.has(node)) || whyNoEndpoint(sharer, node)) return false
    const whyExcluded = whyNodeExcluded(context, nodes.get(node))
    const ads = adsOfNode({ node, whyExcluded }, pool, selecting)
    if (typeof ads === 'string') return false
    const labels = labelsOfNode(nodes, node)
    return peers.some(
      (peer) => ads.some((ad) => includesPeer(ad, peer)) && mayHaveSession(peer, labels),
    )
  })
}
