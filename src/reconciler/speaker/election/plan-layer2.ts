// Pure. Plans what this node answers for on layer 2: a decision for each Service, and from them the addresses for the
// responder.
import { isOutOfService } from '../../../api/core.ts'
import { memoize, memoizeSteps } from '../../../config/incremental/memoize.ts'
import { keepIdentity } from '../../../config/incremental/same.ts'
import { byKey, SortedResults } from '../../../config/incremental/sorted-lists.ts'
import { nodesByAddress, type World } from '../../../config/world.ts'
import { indexPools, type PoolIndex, poolHolding } from '../../../ipam/pool-index.ts'
import type { L2Address } from '../../../l2/layer2.ts'
import { compareAddresses, parseAddress } from '../../../net/address.ts'
import { runAtOnce, StepMeter, type Steps, WORK_AT_ONCE } from '../../../tasks/steps.ts'
import { allocatedAddresses, whyNodeExcluded } from '../announce.ts'
import { bySlot, ingressOf, type Layer2Announcement } from '../announcements.ts'
import { avoidedNodes, unhealthyNodes } from '../avoidance.ts'
import { DecisionTable, type ServiceInput, type SharedPlaces } from '../decision-table.ts'
import { type PlaceContext, SharedPlacer, type SharerInput } from '../shared-nodes.ts'
import { decideL2, type L2Context } from './announce-l2.ts'
import {
  advertisedRowOf,
  Candidates,
  eligibleNodes,
  type ServiceContext,
  type SlotHomes,
  serviceOnL2,
  slotHomesOf,
} from './candidates.ts'
import { ElectionDraft } from './draft.ts'
import { Elections } from './elect.ts'
import { isBesideMetallb, type L2World } from './l2-world.ts'
import { NO_LANS } from './node-lans.ts'
import { ownLinksOf } from './own-faults.ts'
import { ownerPrioritiesOf, type SlotPriorities } from './ownership.ts'
import { ALL_ABLE } from './unable-links.ts'

export interface Layer2Decisions {
  /** Services of type LoadBalancer, sorted by key. Empty without `l2`. */
  readonly services: readonly Layer2Announcement[]
  /** Undefined in a configuration without an L2Advertisement. */
  readonly l2?: Layer2Plan
}

export const NO_LAYER2_DECISIONS: Layer2Decisions = { services: [] }

/** False in many clusters with BGP, which have no L2Advertisement and need no election. */
const usesLayer2 = ({ config }: Pick<World, 'config'>): boolean =>
  config.pools.some(({ l2 }) => l2.length > 0)

type AvoidanceInputs = [L2World['nodes'], L2World['drainOn'], L2World['knownCauses']]

/** Keeps decisions and elections from pass to pass. A new planner gives the same result. */
export class Layer2Planner {
  readonly #elections = new Elections()
  readonly #indexOf = memoize(indexPools)
  readonly #eligibleOf = memoize(eligibleNodes)
  readonly #inServiceOf = memoize(nodesInService)
  readonly #candidatesOf = memoize(Candidates.of)
  readonly #namesOf = memoize((nodes: L2World['nodes']) => [...nodes.keys()].sort())
  readonly #allowedNodesOf = memoize(eligibleNodes)
  readonly #homesOf = memoize(slotHomesOf)
  readonly #advertised = new DecisionTable(advertisedRowOf)
  readonly #nodesInPools = memoize(nodesInPools)
  readonly #places = new SharedPlacer(answeringNodes)
  readonly #linksOf = memoize(ownLinksOf)
  readonly #servicesOnL2 = new DecisionTable((context: ServiceContext, input) => ({
    key: input.key,
    found: serviceOnL2(context, input),
  }))
  readonly #prioritiesOf = memoizeSteps(ownerPrioritiesOf)
  readonly #decisions = new DecisionTable(announce)
  readonly #ownRows = new SortedResults<Layer2Announcement, Layer2Announcement>(byKey)
  readonly #answersOf = memoize(planLayer2)
  readonly #planOf = memoize((services: readonly Layer2Announcement[]) => ({
    services,
    l2: this.#answersOf(this.#ownRows.of(services, (row) => (isOwn(row) ? row : undefined))),
  }))
  readonly #ranksOf = memoize((...[nodes, drainOn, knownCauses]: AvoidanceInputs) => ({
    avoided: avoidedNodes({ nodes, drainOn, knownCauses }),
    unhealthy: unhealthyNodes({ nodes, drainOn, knownCauses }),
  }))
  #avoided: ReadonlySet<string> | undefined
  #unhealthy: ReadonlySet<string> | undefined
  #nodeAt: L2Context['nodeAt'] | undefined
  #ferruleMembers: L2Context['ferruleMembers']
  #draft = new ElectionDraft(this.#elections)

  /** True while the last plan may name a rival as the owner of an address. Only the responder may get such a plan. */
  get isDraft(): boolean {
    return this.#draft.hasRivals
  }

  /** An advertisement that no Service uses needs no responder, and no decision depends on the interfaces or the gossip. */
  *isInUse(world: L2World): Steps<boolean> {
    return usesLayer2(world) && (yield* this.#advertisedIn(world)).length > 0
  }

  #advertisedIn({ config, lbClass, services }: L2World) {
    const context = { pools: this.#indexOf(config.pools), lbClass }
    return this.#advertised.inSteps(context, { services, slices: NO_SLICES })
  }

  /** The same object while no decision changes. */
  plan(world: L2World): Layer2Decisions {
    return runAtOnce(this.planInSteps(world))
  }

  planInSteps(world: L2World): Steps<Layer2Decisions> {
    // The draft is part of the context, so every Service is decided again.
    if (this.isDraft) this.#draft = new ElectionDraft(this.#elections)
    return this.#planWithin(Number.POSITIVE_INFINITY, world)
  }

  /** Returns a draft if the elections would take long. A draft has the same `l2` as the plan. */
  planQuickly(world: L2World): Steps<Layer2Decisions> {
    return usesLayer2(world) ? this.#planWithin(WORK_AT_ONCE, world) : this.planInSteps(world)
  }

  /** Does the work that drafts have left, in steps. Afterwards a plan needs few digests. */
  finishElections(): Steps {
    return this.#draft.finish()
  }

  *#planWithin(digests: number, world: L2World): Steps<Layer2Decisions> {
    this.#draft.allow(digests)
    if (!usesLayer2(world)) return NO_LAYER2_DECISIONS
    const context = this.contextOf(world)
    const { ownership } = world
    const places = this.#placesOf(world, context.candidates)
    const objects = { services: world.services, slices: world.slices, places }
    const priorities =
      ownership &&
      (yield* this.#prioritiesOf(
        yield* this.#servicesOnL2.inSteps(this.#serviceContextOf(world), objects),
        context.candidates,
        ownership.mode,
        ownership.holders,
      ))
    const meter = new StepMeter(() => this.#elections.digests)
    const services = yield* this.#decisions.inSteps(context, objects, priorities, meter)
    this.#elections.keepOnly(() =>
      world.services
        .values()
        .flatMap((service) => allocatedAddresses(service) ?? [])
        .map(({ text }) => text),
    )
    return this.#planOf(services)
  }

  contextOf(world: L2World): L2Context {
    const { node, nodes, members, isCutOff, unable, lans } = world
    const living = members ?? this.#inServiceOf(nodes, world.isRunning ? node : undefined)
    const eligible = this.#eligibleOf(living, nodes, node, world.ignoreExcludeLb)
    // With gossip each speaker decides for its own node, so that speakers with different flags agree.
    const ranks = members ? world : this.#ranksOf(nodes, world.drainOn, world.knownCauses)
    this.#avoided = keepIdentity(this.#avoided, ranks.avoided)
    this.#unhealthy = keepIdentity(this.#unhealthy, ranks.unhealthy)
    const inPools = this.#nodesInPools(nodes, this.#indexOf(world.config.pools))
    this.#nodeAt = keepIdentity(this.#nodeAt, inPools)
    const hasSlots = runAtOnce(this.#advertisedIn(world)).some((row) => row.hasSlots)
    const candidates = this.#candidatesOf(
      world.config.pools,
      eligible,
      unable ?? ALL_ABLE,
      lans ?? NO_LANS,
      this.#elections,
      this.#avoided,
      this.#unhealthy,
    )
    return {
      ...this.#serviceContextOf(world),
      candidates,
      draft: this.#draft,
      // They change with the Nodes, and would have every Service decided again.
      homes: hasSlots ? this.#homesIn(world, eligible) : undefined,
      node,
      whyNoCandidate: whyNoCandidate(world),
      ringOrder: Math.clz32(isCutOff ? 1 : (members?.size ?? 1)),
      lacksApiServer: world.lacksApiServer,
      isBehind: world.isBehind,
      hasOwnership: world.ownership !== undefined,
      links: this.#linksOf(world.links),
      nodeAt: this.#nodeAt,
      gateways: world.gateways ?? NO_GATEWAYS,
    }
  }

  #placesOf(world: L2World, candidates: Candidates): SharedPlaces {
    // MetalLB elects for each Service alone. With two rules, each node could count on another one.
    const electsAlone = isBesideMetallb(world)
    const context = {
      ...this.#serviceContextOf(world),
      nodes: world.nodes,
      ignoresNamespaces: electsAlone || world.ignoresNamespaces,
      // The same holds for a node with old objects. See `standsBy`.
      candidates: electsAlone || world.isBehind ? undefined : candidates,
    }
    return this.#places.of(context, world)
  }

  #homesIn(
    { config, nodes, node, ignoreExcludeLb }: L2World,
    eligible: readonly string[],
  ): SlotHomes {
    // Without Node objects, each speaker knows only the living nodes.
    const allowed =
      nodes.size > 0 ? this.#allowedNodesOf(undefined, nodes, node, ignoreExcludeLb) : eligible
    return this.#homesOf(config.pools, this.#namesOf(nodes), allowed, this.#elections)
  }

  #serviceContextOf(world: L2World): ServiceContext {
    const { config, lbClass, members, metallbMembers } = world
    const ofFerrule = metallbMembers?.size ? members?.difference(metallbMembers) : undefined
    this.#ferruleMembers = keepIdentity(this.#ferruleMembers, ofFerrule)
    return {
      pools: this.#indexOf(config.pools),
      lbClass,
      hasGossip: members !== undefined,
      isBesideMetallb: isBesideMetallb(world),
      ferruleMembers: this.#ferruleMembers,
    }
  }
}

interface AnswerContext extends ServiceContext, PlaceContext {
  /** Undefined: no node counts, so each Service keeps its own nodes. */
  readonly candidates: Candidates | undefined
}

/** A node counts for a Service while it lives, and its interfaces can answer. */
function answeringNodes(context: AnswerContext, sharer: SharerInput): readonly string[] {
  const found = serviceOnL2(context, sharer)
  if ('because' in found || !context.candidates) return []
  const { returned } = context.candidates.listFor(found.ads, found.electedBy)
  return returned.filter((node) => found.localNodes?.has(node) ?? true)
}

const announce = (context: L2Context, input: ServiceInput<SlotPriorities>): Layer2Announcement => ({
  key: input.key,
  addresses: ingressOf(input.service),
  l2: decideL2(context, input),
})

const isOwn = (row: Layer2Announcement): boolean =>
  bySlot(row).some(({ l2 }) => l2?.announce || l2?.standby)

const NO_SLICES: L2World['slices'] = new Map()
const NO_GATEWAYS: ReadonlySet<string> = new Set()

/** Without the other nodes, whose coming and going would have every Service decided again. */
const nodesInPools = (nodes: L2World['nodes'], pools: PoolIndex): L2Context['nodeAt'] =>
  new Map([...nodesByAddress(nodes)].filter(([text]) => poolHolding(pools, parseAddress(text)!)))

/** Undefined without Node objects. */
function nodesInService(nodes: L2World['nodes'], running: string | undefined): L2World['members'] {
  if (nodes.size === 0) return undefined
  return new Set(
    nodes.keys().filter((name) => name === running || !isOutOfService(nodes.get(name))),
  )
}

function whyNoCandidate(world: L2World): L2Context['whyNoCandidate'] {
  const { node, nodes, members } = world
  if (world.areOwnersUnknown) return 'ownersUnknown'
  if (members && !members.has(node)) return 'speakerNotAlive'
  if (!members && nodes.size > 0 && !nodes.has(node)) return 'noSuchNode'
  if (!members && !world.isRunning && isOutOfService(nodes.get(node))) return 'nodeOutOfService'
  return whyNodeExcluded(world, nodes.get(node))
}

export interface Layer2Plan {
  /** The addresses that the responder answers for, sorted. Services that share an address share its entry. */
  readonly addresses: readonly L2Address[]
  readonly statuses: readonly AnsweredService[]
}

export interface AnsweredService {
  readonly service: string
  /** Empty: all interfaces. */
  readonly interfaces: readonly string[]
  /** Those that this node answers for. Only of a Service with several slots, or with the address of a node or a gateway. */
  readonly addresses?: readonly string[]
}

function statusesOf(services: readonly Layer2Announcement[]): AnsweredService[] {
  const statuses: AnsweredService[] = []
  for (const { key: service, addresses, l2 } of services) {
    if (!l2?.announce) continue
    const isPart = l2.slots || l2.addresses.length < addresses.length
    const own = isPart && { addresses: l2.addresses.map(({ text }) => text) }
    statuses.push({ service, interfaces: l2.interfaces, ...own })
  }
  return statuses
}

export function planLayer2(services: readonly Layer2Announcement[]): Layer2Plan {
  const statuses = statusesOf(services)
  const answered = new Map<string, L2Address>()
  for (const { l2 } of services.flatMap(bySlot)) {
    const answer = l2?.announce ? l2 : l2?.standby
    if (!answer) continue
    const { interfaces, rank } = answer
    for (const address of answer.addresses) {
      const other = answered.get(address.text)
      const all = other ? unionOf(other.interfaces, interfaces) : interfaces
      answered.set(address.text, { address, interfaces: all, rank: lowerOf(other?.rank, rank) })
    }
  }
  const addresses = [...answered.values()]
  return { addresses: addresses.sort((a, b) => compareAddresses(a.address, b.address)), statuses }
}

/** Only a node that answers has a status. */
export function withoutSilent(plan: Layer2Decisions, silent: ReadonlySet<string>): Layer2Decisions {
  if (!plan.l2 || silent.size === 0) return plan
  const answering = plan.services.flatMap((row) => {
    if (!row.l2?.announce) return []
    // A slot has one holder for both families, so it stays whole while one of them gets answers.
    const addresses = bySlot(row).flatMap(({ l2 }) =>
      l2?.announce && l2.addresses.some(({ text }) => !silent.has(text)) ? l2.addresses : [],
    )
    return addresses.length > 0 ? { ...row, l2: { ...row.l2, addresses } } : []
  })
  return { ...plan, l2: { ...plan.l2, statuses: statusesOf(answering) } }
}

/** Beside MetalLB or Ferrule 0.5.0, the Services of an address may be elected by another address each. */
const lowerOf = (a: Uint8Array | undefined, b: Uint8Array): Uint8Array =>
  a && Buffer.compare(a, b) < 0 ? a : b

/** An empty list means all interfaces, and so does its union with any other list. */
function unionOf(a: readonly string[], b: readonly string[]): readonly string[] {
  if (a === b || a.length === 0) return a
  return b.length === 0 ? b : [...new Set([...a, ...b])].sort()
}
