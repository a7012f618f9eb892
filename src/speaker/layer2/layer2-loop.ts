// The speaker's loop for layer 2: elects the owner of each address, makes the responder answer for those of this node, and
// publishes the result. Only this loop knows the gossip. The responder starts with the first Service on layer 2, because a
// cluster without one needs neither its thread nor its sockets.
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises'
import { isOutOfService } from '../../api/core.ts'
import { hasSameFields, memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { World } from '../../config/world.ts'
import type { L2ApplyOptions, L2Conflict, L2Link, LastOwner, Layer2 } from '../../l2/layer2.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { RouteKernel } from '../../process/gateway-watch.ts'
import { allocatedAddresses, type SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { type NodeRank, nodeRankOf, whyAvoided } from '../../reconciler/speaker/avoidance.ts'
import { isBesideMetallb, type L2World } from '../../reconciler/speaker/election/l2-world.ts'
import { printLanLinks } from '../../reconciler/speaker/election/node-lans.ts'
import {
  type Layer2Decisions,
  Layer2Planner,
  withoutSilent,
} from '../../reconciler/speaker/election/plan-layer2.ts'
import { isMute, unableLinksOf } from '../../reconciler/speaker/election/unable-links.ts'
import type { SpeakerContact } from '../../report/speaker-contacts.ts'
import { repeatEvery } from '../../tasks/repeat.ts'
import { runInTurns, type Steps } from '../../tasks/steps.ts'
import { type ApiEdge, ApiStanding, lacksApiServer } from './api-standing.ts'
import { l2ClusterOf } from './cluster-mark.ts'
import type { Gossip } from './gossip.ts'
import { LastOwners } from './last-owners.ts'
import type { OwnershipEdge } from './layer2-ownership.ts'
import { OwnGateways } from './own-gateways.ts'
import type { SpeakerKnowledge } from './ring-metadata.ts'

export interface Layer2State
  extends Pick<L2World, 'members' | 'avoided' | 'unhealthy' | 'gateways' | 'links'> {
  readonly isBesideMetallb: boolean
  /** The Services that the plan decides about. */
  readonly services: World['services']
  /** Its statuses leave out the Services for which the responder is silent. */
  readonly plan: Layer2Decisions
  /** True when the responder answers as planned. */
  readonly isTaken: boolean
  readonly conflicts: readonly L2Conflict[]
  /** The members that have lost the API server while others reach it, sorted. They rank last. Absent without any. */
  readonly withoutApiServer?: readonly string[] | undefined
}

/** The part of `Gossip` that the speaker uses. */
export type GossipEdge = Pick<
  Gossip,
  | 'alive'
  | 'facts'
  | 'hurry'
  | 'isCutOff'
  | 'isDead'
  | 'isEligible'
  | 'joinElection'
  | 'knowledge'
  | 'on'
  | 'setOwner'
  | 'speakers'
>

export interface Layer2LoopOptions {
  readonly l2: Layer2
  /** Undefined without gossip: then layer 2 takes every node for alive. */
  readonly gossip?: GossipEdge | undefined
  /** Undefined with `--l2-ownership=hash`. */
  readonly ownership?: OwnershipEdge | undefined
  /** Undefined when the objects come from a folder. */
  readonly api?: ApiEdge | undefined
  /** Undefined in tests without a kernel. */
  readonly loadRoutes?: (() => Promise<RouteKernel>) | undefined
  readonly metrics: Metrics
}

interface OwnCandidacy extends Pick<L2World, 'config' | 'node'> {
  readonly rank: NodeRank
  readonly isInUse: boolean
}

const NO_MEMBERS: ReadonlySet<string> = new Set()
/** The other speakers start their responders within this time. A node that no advertisement selects never tells its LANs. */
const LANS_MS = 500
const KNOWLEDGE_EVERY_MS = 1_000

export class Layer2Loop {
  readonly #options: Layer2LoopOptions
  readonly #planner = new Layer2Planner()
  readonly #gatewayWatch: OwnGateways | undefined
  #gateways: ReadonlySet<string> | undefined
  /** Undefined until the responder has started. */
  #links: readonly L2Link[] | undefined
  /** The input of the last pass. Undefined after a failure, and after news from the responder or the gossip. */
  #done: object | undefined
  /** Undefined while this node is no candidate. */
  #joined: OwnCandidacy | undefined
  readonly #lastOwners = new LastOwners()
  readonly #api: ApiStanding | undefined
  #knowledge: SpeakerKnowledge = {}
  readonly #knowledgeTimer: Disposable | undefined
  readonly #clusterOf = memoize(l2ClusterOf)
  readonly #withoutSilent = memoize(withoutSilent)
  #cluster: L2ApplyOptions['cluster']
  #silent: ReadonlySet<string> | undefined
  #state: Layer2State | undefined

  /** Calls `wake` when a pass is needed although no object changed. */
  constructor(options: Layer2LoopOptions, wake: () => void) {
    this.#options = options
    const { l2, gossip, ownership } = options
    const applyAgain = () => {
      this.#done = undefined
      wake()
    }
    this.#gatewayWatch = options.loadRoutes && new OwnGateways(wake, options.loadRoutes)
    this.#api = options.api && new ApiStanding(options.api)
    this.#knowledgeTimer =
      gossip &&
      repeatEvery(KNOWLEDGE_EVERY_MS, async () => {
        if (!this.#joined) return
        const { node } = this.#joined
        await this.#api?.update(node, gossip.knowledge())
        if (this.#joined?.isInUse && this.#updateKnowledge(node)) applyAgain()
      })
    l2.on('change', () => {
      // The other speakers take over at once, while this one may have thousands of Services to decide about.
      if (this.#joined) this.#joinElection(this.#joined)
      applyAgain()
    })
    l2.on('conflict', applyAgain)
    gossip?.on('change', applyAgain)
    ownership?.on('change', applyAgain)
    // The network is back, so the gossip can reach the other speakers again.
    l2.on('back', () => gossip?.hurry())
    // Another speaker believes that it owns an address of this node: the gossip has lost it.
    l2.on('split', () => gossip?.hurry())
    // Other speakers took this node for dead, and may have claimed its addresses.
    gossip?.on('revived', () => l2.announceAgain())
  }

  /** Undefined before the first pass. */
  get state(): Layer2State | undefined {
    return this.#state
  }

  /** Undefined without gossip. The same list until it changes. */
  get speakers(): readonly SpeakerContact[] | undefined {
    const { gossip } = this.#options
    return gossip?.isEligible ? gossip.speakers() : undefined
  }

  /**
   * Thousands of new elections take seconds, and a pause of one second looks like a crash. So the responder gets a draft at
   * once, and the state follows when every owner has a name. A failover does not wait for that: the next pass continues.
   */
  async pass(given: SpeakerWorld, isOvertaken: () => boolean): Promise<void> {
    const planner = this.#planner
    try {
      await this.#follow(given, (world) => planner.planQuickly(world))
    } catch (error) {
      // Users need a state also after a failure, so the second attempt reports it.
      if (!planner.isDraft) throw error
    }
    if (!planner.isDraft) return
    for (const _ of planner.finishElections()) {
      await nextTurn()
      if (isOvertaken()) return
    }
    await this.#follow(given, (world) => planner.planInSteps(world))
    // The report of thousands of new decisions is a long step of its own.
    await nextTurn()
  }

  finish(): void {
    this.#knowledgeTimer?.[Symbol.dispose]()
    this.#gatewayWatch?.[Symbol.dispose]()
  }

  /** A node that cannot answer leaves the elections, and the pass fails so that it tries again. */
  async #follow(
    given: SpeakerWorld,
    planOf: (world: L2World) => Steps<Layer2Decisions>,
  ): Promise<void> {
    const { gossip, metrics } = this.#options
    const isInUse = await runInTurns(this.#planner.isInUse(given), nextTurn)
    const { config, node } = given
    const own = { config, node, rank: nodeRankOf(whyAvoided(given, node)), isInUse }
    const startFailure = isInUse ? await this.#start(own) : undefined
    this.#updateKnowledge(node)
    const { api } = this.#knowledge
    const interfaces = { links: this.#links, gateways: this.#gateways }
    // Other speakers learn of this node's health only from the gossip, and all must elect the same owner.
    const apiStanding = { lacksApiServer: lacksApiServer(api), isBehind: api === 'behind' }
    const world = {
      ...given,
      knownCauses: undefined,
      isRunning: true,
      ...apiStanding,
      ...interfaces,
      ...gossip?.facts(),
      ...this.#electorate(),
    }
    const plan = await runInTurns(planOf(world), nextTurn)
    const options = plan.l2 ? this.#applyOptionsIn(world) : {}
    const waiting = plan.l2 ? waitingAddresses(world) : []
    const { gateways } = world
    const input = {
      plan,
      startFailure,
      waiting,
      pools: config.pools,
      rank: own.rank,
      isInUse,
      gateways,
      knowledge: this.#knowledge,
      ...options,
    }
    if (hasSameFields(this.#done, input)) return
    this.#done = input
    try {
      if (startFailure && gossip?.isEligible) throw startFailure
      await metrics.timePass(() => this.#answer(world, plan, options))
    } catch (error) {
      this.#done = undefined
      this.#joined = undefined
      gossip?.joinElection(undefined)
      this.#publish(world, plan, false)
      throw error
    }
    this.#joinElection(own)
    this.#publish(world, plan, true)
  }

  /** Returns true if this node has news for the others. */
  #updateKnowledge(node: string): boolean {
    const { l2, gossip } = this.#options
    const others = new Map(gossip?.knowledge())
    others.delete(node)
    const taken = this.#lastOwners.update(others, l2.conflicts(), performance.now())
    const api = this.#api?.word
    const before = this.#knowledge
    this.#knowledge = keepIdentity(before, { ...(api && { api }), ...(taken && { taken }) })
    return this.#knowledge !== before
  }

  /** The plan depends on the interfaces. Returns the reason if layer 2 cannot work. */
  async #start(own: OwnCandidacy): Promise<Error | undefined> {
    const { l2 } = this.#options
    try {
      await l2.start()
      await this.#gatewayWatch?.load()
    } catch (error) {
      return error as Error
    }
    const isLate = !this.#links && this.#joined !== undefined
    // Another list would make the planner decide about all Services again.
    this.#links = keepIdentity(this.#links, l2.links())
    this.#gateways = this.#gatewayWatch?.of(this.#links)
    if (isLate) await this.#exchangeLans(own)
    return undefined
  }

  /** All speakers start for the same Service. Without their LANs, the first election could choose a node in another one. */
  async #exchangeLans(own: OwnCandidacy): Promise<void> {
    const { gossip } = this.#options
    this.#joinElection(own)
    if (!gossip || isBesideMetallb(gossip.facts())) return
    const endsAt = performance.now() + LANS_MS
    const isMissing = (name: string) => !gossip.facts().lans.has(name)
    while (gossip.alive().values().some(isMissing) && performance.now() < endsAt) await delay(5)
  }

  /** The nodes that may answer, and the rule by which one of them is chosen. */
  #electorate(): Pick<L2World, 'members' | 'areOwnersUnknown' | 'isCutOff' | 'ownership'> {
    const { gossip, ownership } = this.#options
    const ruling = ownership?.ruling() ?? 'hash'
    // The owners of addresses are not known yet. This node must not take an address from another one.
    if (ruling === 'unknown') return { members: NO_MEMBERS, areOwnersUnknown: true }
    const ring = { members: gossip?.alive(), isCutOff: gossip?.isCutOff() }
    return { ...ring, ...(ruling === 'hash' ? {} : { ownership: ruling }) }
  }

  /** Without Node objects it is unknown whether every node is alive. Without gossip no node takes over. */
  #applyOptionsIn({
    nodes,
    members,
    namespaces,
    namespace,
    lacksApiServer,
  }: L2World): L2ApplyOptions {
    const uid = namespaces.get(namespace)?.metadata.uid
    this.#cluster = keepIdentity(this.#cluster, this.#clusterOf(uid, nodes))
    return {
      allNodesAlive:
        !members || (nodes.size > 0 && nodes.keys().every((name) => members.has(name))),
      hasOtherCandidates: (members?.size ?? 0) > 1,
      cluster: this.#cluster,
      lacksApiServer,
    }
  }

  async #answer(world: L2World, plan: Layer2Decisions, options: L2ApplyOptions): Promise<void> {
    const { l2, gossip } = this.#options
    const { node, members } = world
    const now = performance.now()
    const lifeOf = (name: string): LastOwner => {
      // The taint may be wrong, and that node then keeps its addresses.
      if (!members && isOutOfService(world.nodes.get(name))) return 'none'
      // A node with old objects must ask the LAN before it announces anything.
      return world.isBehind || gossip?.isDead(name) ? 'dead' : 'living'
    }
    const elected = this.#lastOwners.of(plan, lifeOf, now)
    const waiting = new Set(waitingAddresses(world))
    const addresses = elected.filter(({ address }) => !waiting.has(address.text))
    const applied = l2.apply(addresses, options)
    const isWhole = addresses.length === elected.length
    if (isWhole && (!members || members.has(node))) this.#lastOwners.noteElection(plan, now)
    await applied
    gossip?.setOwner(addresses.length > 0)
  }

  /** Tells the other speakers that this node can answer, in which LANs, and on which interfaces it cannot. */
  #joinElection(own: OwnCandidacy): void {
    const { config, node, isInUse } = own
    const rank = this.#knowledge.api === 'behind' ? 'unhealthy' : own.rank
    const { l2, gossip } = this.#options
    const links = l2.links()
    // Before the responder has started, no interface is known, and none must count as unable.
    const pools = this.#links ? config.pools : []
    this.#joined = own
    gossip?.joinElection({
      unable: unableLinksOf(pools, node, links),
      lans: printLanLinks(pools, node, links),
      isMute: isMute(pools, node, links),
      ...(rank !== 'usual' && { rank }),
      ...(isInUse ? this.#knowledge : { isLayer2Unused: true }),
    })
  }

  #publish(world: L2World, plan: Layer2Decisions, isTaken: boolean): void {
    if (this.#planner.isDraft) return
    // A state may last for months, and must not keep the objects of its time in memory without need.
    const services = plan.l2 ? world.services : new Map()
    const { members, avoided = NO_MEMBERS, unhealthy = NO_MEMBERS, gateways, links } = world
    const { l2, gossip } = this.#options
    const behind = [...(gossip?.knowledge() ?? [])].filter(([, { api }]) => api === 'behind')
    this.#silent = keepIdentity(this.#silent, l2.silent())
    this.#state = {
      services,
      plan: this.#withoutSilent(plan, this.#silent),
      isTaken,
      conflicts: l2.conflicts(),
      members,
      isBesideMetallb: isBesideMetallb(world),
      avoided,
      unhealthy,
      gateways,
      links,
      ...(behind.length > 0 && { withoutApiServer: behind.map(([name]) => name) }),
    }
  }
}

/** The health gate holds them back for a moment. Meanwhile clients go on using the last owner. */
const waitingAddresses = ({ unconfirmed, services }: L2World): string[] =>
  [...(unconfirmed ?? [])].flatMap(([key, wait]) => {
    const service = wait === 'both' ? services.get(key) : undefined
    return (service && allocatedAddresses(service)?.map(({ text }) => text)) ?? []
  })
