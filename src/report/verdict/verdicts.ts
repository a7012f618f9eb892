// Pure. Decides for each address of a Service whether it is announced, by which nodes, and why not. Commands, pages, conditions
// and metrics print this result. The reports of the speakers count first. The objects only explain what is missing, without a
// plan for each node; a test compares them with those plans for every case.
import { isLocalOnly, type Service } from '../../api/core.ts'
import { matchesAny } from '../../api/fields/selector.ts'
import {
  type BgpAd,
  includesNode,
  includesPeer,
  type L2Ad,
  type Peer,
  type Pool,
} from '../../config/config.ts'
import { mayHaveSession } from '../../config/node-values.ts'
import { labelsOfNode, nodesByAddress, type World } from '../../config/world.ts'
import { decisionAt, type ServiceDecision, wholeSentence } from '../../ipam/decision.ts'
import { indexPools } from '../../ipam/pool-index.ts'
import type { Address, Family } from '../../net/address.ts'
import { isLinkLocal } from '../../net/prefix.ts'
import { someNames } from '../../program/words.ts'
import {
  type AddressContext,
  allocatedAddresses,
  hasUsableEndpoint,
  haveConflict,
  poolAndAddressesOf,
  readyNodes,
  whyNodeExcluded,
} from '../../reconciler/speaker/announce.ts'
import { mayElectTwo } from '../../reconciler/speaker/election/candidates.ts'
import { sessionFamilies } from '../../render/neighbor.ts'
import { type NodeConflict, printConflictFact } from './address-faults.ts'
import { type Evidence, evidenceOn, isLost } from './evidence.ts'
import {
  type AddressVerdict,
  betterFinding,
  FINDINGS,
  type Finding,
  OBJECT_CAUSES,
  type ServiceVerdict,
  TAKEN_CAUSES,
  type VerdictCause,
  verdictCause,
} from './findings.ts'
import { type AnswerQuestion, findAnswer, findRoute, findWithoutClaim } from './on-node.ts'

export interface VerdictWorld extends Pick<World, 'config' | 'services' | 'nodes' | 'lbClass'> {
  readonly slices: Pick<World['slices'], 'get'>
  readonly problems?: World['problems']
  readonly ignoreExcludeLb: boolean
  /** Those of the controller. Called only if a Service has no address. */
  readonly decisions: () => readonly ServiceDecision[]
  /** The BGPPeers with the values of a node, where a command has them. Otherwise only its labels tell. */
  readonly peersOf?: (node: string) => readonly Peer[]
}

/** Sorted by Service. Leaves out those that Ferrule does not serve. */
export function decideVerdicts(
  world: VerdictWorld,
  evidence: Evidence,
): ReadonlyMap<string, ServiceVerdict> {
  const judge = new Judge(world, evidence)
  const verdicts = new Map<string, ServiceVerdict>()
  for (const [key, service] of world.services) {
    const verdict = judge.decideService(key, service)
    if (verdict) verdicts.set(key, verdict)
  }
  return verdicts
}

/** Everything that the objects say about a Service. */
interface Offer {
  readonly key: string
  readonly bgp: readonly BgpAd[]
  readonly l2: readonly L2Ad[]
  /** The nodes with a Pod, if only these may announce. */
  readonly localNodes?: readonly string[] | undefined
  /** Why the objects let no node announce it. */
  readonly cause?: VerdictCause
}

/** The best finding of some nodes, and those that have it. */
interface Lead {
  readonly finding: Finding
  readonly nodes: readonly string[]
  readonly detail?: string | undefined
  /** More exact than that of the finding. */
  readonly cause?: VerdictCause
}

/** For one advertisement and IP family, before any report about a Service. */
interface AdFindings {
  readonly byNode: ReadonlyMap<string, Finding>
  readonly lead: Lead
}

const NO_LEAD: Lead = { finding: FINDINGS.notSelected, nodes: [] }

/** Keeps what is the same for many Services. */
class Judge {
  readonly #world: VerdictWorld
  readonly #evidence: Evidence
  readonly #context: AddressContext
  readonly #nodes: readonly string[]
  readonly #withoutAds: VerdictCause
  readonly #nodeAt: ReadonlyMap<string, string>
  readonly #conflicts = new Map<string, boolean>()
  readonly #ofAds = { 4: new Map<object, AdFindings>(), 6: new Map<object, AdFindings>() }

  constructor(world: VerdictWorld, evidence: Evidence) {
    this.#world = world
    this.#evidence = evidence
    this.#context = { lbClass: world.lbClass, pools: indexPools(world.config.pools) }
    // A folder for a plain host has no Node objects.
    this.#nodes = [...(world.nodes.size > 0 ? world.nodes : evidence.nodes).keys()]
    this.#nodeAt = nodesByAddress(world.nodes)
    const lacksAd = world.problems?.some(
      ({ kind, isInForce }) =>
        !isInForce && (kind === 'BGPAdvertisement' || kind === 'L2Advertisement'),
    )
    this.#withoutAds = OBJECT_CAUSES[lacksAd ? 'invalidAdvertisement' : 'noAdvertisement']
  }

  decideService(key: string, service: Service): ServiceVerdict | undefined {
    const found = poolAndAddressesOf(this.#context, service)
    if (found === 'notLoadBalancer' || found === 'otherClass') return undefined
    const hasPool = typeof found !== 'string'
    const offer = hasPool ? this.#offerOf(key, service, found.pool) : this.#withoutAddress(key)
    const addresses = hasPool ? found.addresses : (allocatedAddresses(service) ?? [])
    if (addresses.length === 0) return { service: key, addresses: [], cause: offer.cause! }
    return { service: key, addresses: addresses.map((at) => this.#decideAddress(offer, at)) }
  }

  #decideAddress(offer: Offer, address: Address): AddressVerdict {
    const [bgp, layer2] = [this.#routeLead(offer, address), this.#answerLead(offer, address)]
    const lead = layer2.finding.rank > bgp.finding.rank ? layer2 : bgp
    const { finding } = lead
    const announcing = (some: Lead) => (some.finding.state === 'announced' ? some.nodes : [])
    const verdict = {
      address: address.text,
      state: finding.state,
      isConfirmed: finding === FINDINGS.confirmed,
      bgp: announcing(bgp),
      layer2: announcing(layer2),
    }
    if (!finding.cause) return verdict
    if (offer.cause) return { ...verdict, cause: offer.cause }
    if (offer.localNodes && finding.rank <= FINDINGS.noPeer.rank) {
      const all = this.#leadOfAds([...offer.bgp, ...offer.l2], address.family, undefined).finding
      const isElsewhere = all.rank > FINDINGS.noPeer.rank
      return { ...verdict, cause: isElsewhere ? OBJECT_CAUSES.podsElsewhere : all.cause! }
    }
    const detail = lead.detail ?? (NAMES_NODES.has(finding) ? printNodes(lead.nodes) : undefined)
    return { ...verdict, cause: lead.cause ?? finding.cause, ...(detail && { detail }) }
  }

  /** A claim counts whatever the objects say: speakers use the last valid version of an object, and wait after a deletion. */
  #routeLead({ key, bgp, localNodes }: Offer, address: Address): Lead {
    if (bgp.length > 0 && isLinkLocal(address)) return { finding: FINDINGS.linkLocal, nodes: [] }
    const { family } = address
    const claimed = (this.#evidence.routes.get(key) ?? []).map((claim) => {
      const { node, receivedBy, peers = receivedBy } = claim
      return [node, findRoute(this.#evidence, { node, family, peers, claim })] as const
    })
    // The claim of a node that no longer sends the route explains nothing.
    const open = claimed.filter(([, { state }]) => state !== 'notAnnounced')
    return joinLeads(this.#leadOfAds(bgp, family, localNodes), leadOf(open))
  }

  #answerLead({ key: service, l2, localNodes }: Offer, { text: address, family }: Address): Lead {
    const evidence = this.#evidence
    const owner = l2.length > 0 ? this.#nodeAt.get(address) : undefined
    // The kernel of a node answers for its own address.
    if (owner !== undefined && evidence.nodes.size > 0) {
      const isDown = isLost(this.#world.nodes.get(owner))
      return { finding: isDown ? FINDINGS.speakerNotReady : FINDINGS.confirmed, nodes: [owner] }
    }
    const reports = [
      ...(evidence.answers.get(service) ?? []),
      ...(l2.length > 0 ? (evidence.conflicts.get(address) ?? []) : []),
      ...(l2.length > 0 ? (evidence.unanswered.get(address) ?? []) : []),
    ]
    const reported = [...new Set(reports.map(({ node }) => node))]
      .map((node) => this.#reportedLead({ node, service, address }, localNodes))
      .reduce(joinLeads, NO_LEAD)
    // One node is elected, so its word leaves nothing open.
    if (reported.finding.rank > FINDINGS.noAnswer.rank) return reported
    // No other node has taken over, perhaps because none is in the LAN of the address.
    if (reported.finding === FINDINGS.noApiServer) return reported
    return this.#leadOfAds(l2, family, localNodes)
  }

  #reportedLead(question: AnswerQuestion, localNodes: Offer['localNodes']): Lead {
    const { node } = question
    const { finding, taken, detail } = findAnswer(this.#evidence, question)
    const [conflict] = finding === FINDINGS.addressTaken ? taken : []
    if (finding === FINDINGS.noInterface) return { finding, nodes: [node], detail: `node ${node}` }
    if (!conflict) return { finding, nodes: [node], detail: detail && `node ${node}: ${detail}` }
    return leadOfConflict(conflict, localNodes)
  }

  #offerOf(key: string, service: Service, pool: Pool): Offer {
    const none = (cause: VerdictCause): Offer => ({ key, bgp: [], l2: [], cause })
    const selects = (ad: BgpAd | L2Ad) => matchesAny(ad.serviceSelectors, service.metadata.labels)
    const [allBgp, allL2] = [pool.bgp.filter(selects), pool.l2.filter(selects)]
    if (allBgp.length + allL2.length === 0) return none(this.#withoutAds)
    const bgp = this.#conflictEverywhere(pool, allBgp) ? [] : allBgp
    const l2 = mayElectTwo(service, allL2) ? [] : allL2
    if (bgp.length + l2.length === 0) {
      const { conflictingAdvertisements, sharedWithSelector } = OBJECT_CAUSES
      return none(allBgp.length > 0 ? conflictingAdvertisements : sharedWithSelector)
    }
    const slices = this.#world.slices.get(key) ?? []
    if (!hasUsableEndpoint(slices)) {
      const hasPods = slices.some(({ endpoints }) => endpoints.length > 0)
      return none(hasPods ? OBJECT_CAUSES.podsNotReady : OBJECT_CAUSES.noPods)
    }
    const localNodes = isLocalOnly(service.spec) ? [...readyNodes(slices)] : undefined
    return { key, bgp, l2, localNodes }
  }

  #withoutAddress(key: string): Offer {
    const decision = decisionAt(this.#world.decisions(), key)
    const remedy = 'change the pools, or what the Service asks for'
    const cause =
      decision?.addresses.length === 0
        ? verdictCause('NoAddress', wholeSentence(decision), remedy)
        : OBJECT_CAUSES.noAddressYet
    return { key, bgp: [], l2: [], cause }
  }

  #conflictEverywhere(pool: Pool, ads: readonly BgpAd[]): boolean {
    if (ads.length < 2) return false
    const key = [pool, ...ads].map(({ name }) => name).join(' ')
    if (!this.#conflicts.has(key)) {
      const lists = this.#nodes.map((node) => ads.filter((ad) => includesNode(ad, node)))
      const used = lists.filter(({ length }) => length > 0)
      this.#conflicts.set(key, used.length > 0 && used.every((list) => haveConflict(pool, list)))
    }
    return this.#conflicts.get(key)!
  }

  #leadOfAds(ads: readonly (BgpAd | L2Ad)[], family: Family, only: Offer['localNodes']): Lead {
    const leads = ads.map((ad) => {
      const { byNode, lead } = this.#findingsOf(ad, family)
      if (!only) return lead
      return leadOf(only.map((node) => [node, byNode.get(node) ?? FINDINGS.notSelected]))
    })
    return leads.reduce(joinLeads, NO_LEAD)
  }

  #findingsOf(ad: BgpAd | L2Ad, family: Family): AdFindings {
    const known = this.#ofAds[family].get(ad)
    if (known) return known
    const all = this.#nodes.map((node) => [node, this.#findOnNode(node, ad, family)] as const)
    const findings = { byNode: new Map(all), lead: leadOf(all) }
    this.#ofAds[family].set(ad, findings)
    return findings
  }

  #findOnNode(node: string, ad: BgpAd | L2Ad, family: Family): Finding {
    const { config, nodes, peersOf } = this.#world
    if (!includesNode(ad, node)) return FINDINGS.notSelected
    if (whyNodeExcluded(this.#world, nodes.get(node))) return FINDINGS.excluded
    if (!('peers' in ad)) return findWithoutClaim(evidenceOn(this.#evidence, node))
    const labels = labelsOfNode(nodes, node)
    const hasSession = (peer: Peer) => mayHaveSession(peer, labels) && !(peersOf && peer.fromNode)
    const peers = (peersOf?.(node) ?? config.peers).filter(
      (peer) =>
        includesPeer(ad, peer) && hasSession(peer) && sessionFamilies(peer).includes(family),
    )
    return findRoute(this.#evidence, { node, family, peers: peers.map(({ name }) => name) })
  }
}

/** For an elected node that leaves the address to another machine. */
function leadOfConflict(conflict: NodeConflict, localNodes: Offer['localNodes']): Lead {
  const { node, otherNode, isSpeaker, cause } = conflict
  const taken = {
    finding: FINDINGS.addressTaken,
    nodes: [node],
    detail: printConflictFact(conflict),
  }
  if (cause === 'otherCluster') return { ...taken, cause: TAKEN_CAUSES.cluster }
  if (otherNode) {
    // Clients get the answers of that node, too. Its proxy serves them, unless it needs a Pod of its own.
    const isServed = isSpeaker || (localNodes?.includes(otherNode) ?? true)
    return isServed
      ? { finding: FINDINGS.confirmed, nodes: [otherNode] }
      : { ...taken, cause: TAKEN_CAUSES.node }
  }
  // A speaker with newer objects answers, and this node cannot read its status.
  if (cause === 'noApiServer') return { finding: FINDINGS.unconfirmed, nodes: [] }
  return isSpeaker ? { ...taken, cause: TAKEN_CAUSES.speaker } : taken
}

/** The remedy of these findings is on certain nodes. */
const NAMES_NODES: ReadonlySet<Finding> = new Set([
  FINDINGS.noSpeaker,
  FINDINGS.noApiServer,
  FINDINGS.speakerNotReady,
  FINDINGS.sessionsUnknown,
])

export const printNodes = (nodes: readonly string[]): string =>
  `${nodes.length === 1 ? 'node' : 'nodes'} ${someNames(nodes)}`

function leadOf(found: readonly (readonly [node: string, Finding])[]): Lead {
  const finding = found.map(([, some]) => some).reduce(betterFinding, FINDINGS.notSelected)
  const nodes = found.filter(([, some]) => some === finding).map(([node]) => node)
  return { finding, nodes: nodes.sort() }
}

function joinLeads(a: Lead, b: Lead): Lead {
  const areAnnounced = a.finding.state === 'announced' && b.finding.state === 'announced'
  const better = b.finding.rank > a.finding.rank ? b : a
  if ((a.finding !== b.finding && !areAnnounced) || b.nodes.length === 0) return better
  return { ...better, nodes: [...new Set([...a.nodes, ...b.nodes])].sort() }
}
