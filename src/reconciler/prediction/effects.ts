// Pure. Predicts what a change of the objects does to each Service once the grace period is over. The controller's plan gives
// the addresses before and after, and `Offers` the nodes that could announce them.
import type { EndpointSlice } from '../../api/core.ts'
import type { Peer } from '../../config/config.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { hasServedClass, type World } from '../../config/world.ts'
import { runAtOnce, type Steps } from '../../tasks/steps.ts'
import { planController, withAddressesGiven } from '../controller/plan.ts'
import type { AnnounceReason } from '../speaker/announce-reasons.ts'
import { ingressOf } from '../speaker/announcements.ts'
import {
  type AddressOffer,
  NO_NODE_FACTS,
  type NodeFacts,
  type NodeOffers,
  Offers,
  type OfferWorld,
  offeringNodes,
  type ProtocolOffer,
  takesTraffic,
} from './offers.ts'

export interface WorldChange {
  readonly before: World & Pick<OfferWorld, 'peersOf'>
  /** Has the same Services and Nodes. */
  readonly after: WorldChange['before']
}

export interface ClusterFacts extends NodeFacts {
  readonly ignoreExcludeLb: boolean
  /** Undefined if the endpoints of the Service are unknown. */
  slicesOf(service: string): readonly EndpointSlice[] | undefined
}

export const NO_CLUSTER_FACTS: ClusterFacts = {
  ...NO_NODE_FACTS,
  ignoreExcludeLb: false,
  slicesOf: () => undefined,
}

export interface ServiceEffect {
  /** `namespace/name` */
  readonly service: string
  readonly effect: `${'loses' | 'gains'}${'Address' | 'Route' | 'Answer'}` | 'changesAddress'
  readonly addresses: readonly string[]
  /** Only of `changesAddress`. */
  readonly newAddresses?: readonly string[]
  /** Why a route or an answer is lost: the reason of the node that gets furthest. */
  readonly because?: AnnounceReason
  /** No node announces the address now either, for example because the Service has no Pod. The loss would show later. */
  readonly isLatent?: true
  /** False for a gain, and when a pool gives up one protocol while the other one announces the address. */
  readonly isHarmful: boolean
}

const PROTOCOLS = [
  { name: 'bgp', other: 'layer2', noun: 'Route' },
  { name: 'layer2', other: 'bgp', noun: 'Answer' },
] as const
type Protocol = (typeof PROTOCOLS)[number]

/** In the order of the Services. */
export const predictEffects = (change: WorldChange, facts: ClusterFacts): ServiceEffect[] =>
  runAtOnce(effectsInSteps(change, facts))

const SERVICES_IN_STEP = 200

/** For a caller with a deadline. No step takes longer than one plan of the controller. */
export function* effectsInSteps(change: WorldChange, facts: ClusterFacts): Steps<ServiceEffect[]> {
  const before = new Outcome(change.before, facts)
  yield
  const after = new Outcome(change.after, withNewSessions(change, facts))
  const effects: ServiceEffect[] = []
  for (const [at, [service, present]] of [...change.before.services].entries()) {
    if (at % SERVICES_IN_STEP === 0) yield
    if (![change.before, change.after].some((side) => hasServedClass(side, present))) continue
    const [had, has] = [before.addressesOf(service), after.addressesOf(service)]
    // A Service cannot lose an address that the controller has yet to write.
    const held = had.filter((address) => ingressOf(present).includes(address))
    const lost = held.filter((address) => !has.includes(address))
    const gained = has.filter((address) => !had.includes(address))
    const ofProtocols = PROTOCOLS.flatMap((protocol) =>
      has.flatMap((address) => {
        const sides = { before: had.includes(address) ? before : undefined, after }
        const effect = effectOn({ service, address }, protocol, sides)
        return effect ? { service, addresses: [address], ...effect } : []
      }),
    )
    effects.push(...addressEffects(service, { lost, gained }), ...ofProtocols)
  }
  return effects
}

function addressEffects(
  service: string,
  { lost, gained }: Record<'lost' | 'gained', readonly string[]>,
): ServiceEffect[] {
  if (lost.length + gained.length === 0) return []
  if (lost.length === 0) {
    return [{ service, addresses: gained, effect: 'gainsAddress', isHarmful: false }]
  }
  const loss = { service, addresses: lost, isHarmful: true }
  if (gained.length === 0) return [{ ...loss, effect: 'losesAddress' }]
  return [{ ...loss, effect: 'changesAddress', newAddresses: gained }]
}

interface ServiceAddress {
  readonly service: string
  readonly address: string
}

function effectOn(
  address: ServiceAddress,
  { name, other, noun }: Protocol,
  { before, after }: { readonly before: Outcome | undefined; readonly after: Outcome },
): Omit<ServiceEffect, 'service' | 'addresses'> | undefined {
  const wasAnnounced = before?.announces('now', address, name) ?? false
  if (after.announces('now', address, name)) {
    return wasAnnounced ? undefined : { effect: `gains${noun}`, isHarmful: false }
  }
  const view = VIEWS.find((some) => before?.announces(some, address, name))
  if (!view || after.announces(view, address, name)) return undefined
  const because = after.whyNot(view, address, name)
  // A mistake leaves an advertisement that selects nothing. To give up a protocol, a user deletes its objects.
  const isGivenUp = because === 'notOwner' || (name === 'bgp' && !after.hasPeers)
  const isHarmful = !(isGivenUp && after.announces(view, address, other))
  return { effect: `loses${noun}`, because, isHarmful, ...(!wasAnnounced && { isLatent: true }) }
}

/** Only the router knows whether it accepts a new or edited session, so such a session counts as up. */
function withNewSessions({ before, after }: WorldChange, facts: ClusterFacts): ClusterFacts {
  const sessionOf = ({ name: _name, uid: _uid, nodeSelectors: _nodes, ...session }: Peer) => session
  const placeOf = ({ peerAddress }: Peer) => peerAddress?.text
  const peersAt = Map.groupBy(before.config.peers, placeOf)
  const formerPeers = new Map(
    after.config.peers.map((peer) => [
      peer.name,
      peersAt.get(placeOf(peer))?.filter((former) => sameValue(sessionOf(former), sessionOf(peer))),
    ]),
  )
  return {
    ...facts,
    lacksSession: (node, { name }, family) =>
      formerPeers.get(name)?.some((former) => facts.lacksSession(node, former, family)) ?? false,
  }
}

/**
 * The first view in which an address is announced before the change counts. `withPods`: as if every node had a Pod of each
 * Service. `byObjects`: as if it also had a speaker, and all its sessions and interfaces.
 */
const VIEWS = ['now', 'withPods', 'byObjects'] as const
type View = (typeof VIEWS)[number]

/** The first of these that a node has explains most. */
const FURTHEST_FIRST: readonly AnnounceReason[] = [
  'sessionsDown',
  'noInterface',
  'noSpeaker',
  'noPeers',
  'nodeLabeledExcludeBalancers',
  'nodeNetworkUnavailable',
  'conflictingAdvertisements',
]

type KeyedOffer = Omit<AddressOffer, 'address'> & { readonly key: string }

/** The state in which one side of the change ends. */
class Outcome {
  readonly hasPeers: boolean
  readonly #services: World['services']
  readonly #facts: ClusterFacts
  /** By address. Services that share one also share its route and its answer. */
  readonly #offers: Readonly<Record<View, (address: string) => readonly KeyedOffer[]>>
  readonly #reasons = new Map<NodeOffers, AnnounceReason>()

  constructor(given: WorldChange['before'], facts: ClusterFacts) {
    const { ignoreExcludeLb } = facts
    const world = { ...withAddressesGiven(given, planController(given)), ignoreExcludeLb }
    // A cluster may get its objects before its first Node.
    const nodes = world.nodes.size > 0 ? [...world.nodes.keys()] : ['']
    const held = [...world.services].flatMap(([key, service]) =>
      ingressOf(service).map((address) => ({ key, service, address })),
    )
    const holders = Map.groupBy(held, ({ address }) => address)
    const offersWith = (known: ClusterFacts) => {
      const offers = new Offers({ ...world, slices: { get: known.slicesOf } }, nodes, known)
      return memoize((text: string) =>
        holders.get(text)!.flatMap(({ key, service }): KeyedOffer[] => {
          const found = offers.of(service, known.slicesOf(key))
          return typeof found === 'string'
            ? [{ key, bgp: found, layer2: found }]
            : found.flatMap((offer) => (offer.address.text === text ? { ...offer, key } : []))
        }),
      )
    }
    this.#services = world.services
    this.#facts = facts
    this.#offers = {
      now: offersWith(facts),
      withPods: offersWith({ ...facts, slicesOf: () => undefined }),
      byObjects: offersWith(NO_CLUSTER_FACTS),
    }
    this.hasPeers =
      world.config.peers.length > 0 || world.problems.some(({ kind }) => kind === 'BGPPeer')
  }

  addressesOf(service: string): readonly string[] {
    return ingressOf(this.#services.get(service)!)
  }

  announces(view: View, { service, address }: ServiceAddress, protocol: Protocol['name']): boolean {
    const offers = this.#offers[view](address)
    const slices = view === 'now' ? this.#facts.slicesOf(service) : undefined
    const own = { service: this.#services.get(service)!, slices }
    return offers.some((offer) =>
      offeringNodes(offer[protocol]).some(
        (node) => offer.key === service || takesTraffic(own, node),
      ),
    )
  }

  whyNot(
    view: View,
    { service, address }: ServiceAddress,
    protocol: Protocol['name'],
  ): AnnounceReason {
    const own = this.#offers[view](address).find(({ key }) => key === service)
    const offer: ProtocolOffer = own?.[protocol] ?? 'ipNotAllowed'
    if (typeof offer === 'string') return offer
    const { nodes } = offer
    if (nodes.able.length > 0) return 'noLocalEndpoints'
    if (!this.#reasons.has(nodes)) {
      const all = new Set(nodes.byNode.values())
      const furthest = FURTHEST_FIRST.find((reason) => all.has(reason))
      this.#reasons.set(nodes, furthest ?? 'nodeNotInAdvertisement')
    }
    return this.#reasons.get(nodes)!
  }
}
