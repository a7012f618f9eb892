// Pure. Decides for each address of a Service whether it is announced, by which nodes, and why not. Commands, pages, conditions
// and metrics print this result. The reports of the speakers count first. The objects only explain what is missing.
import { isLost, isOutOfService, type Service } from '../../api/core.ts'
import { nodesByAddress, type World } from '../../config/world.ts'
import { decisionAt, type ServiceDecision, wholeSentence } from '../../ipam/decision.ts'
import type { Family } from '../../net/address.ts'
import { someNames } from '../../program/words.ts'
import {
  type AddressOffer,
  type NodeOffer,
  type NodeOffers,
  Offers,
  type OfferWorld,
  type OpenOffer,
  offeringNodes,
  type ProtocolOffer,
} from '../../reconciler/prediction/offers.ts'
import { allocatedAddresses } from '../../reconciler/speaker/announce.ts'
import type { AnnounceReason } from '../../reconciler/speaker/announce-reasons.ts'
import { type NodeConflict, printConflictFact } from './address-faults.ts'
import { type Evidence, evidenceOn, unreportedFamilies } from './evidence.ts'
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

export interface VerdictWorld extends OfferWorld {
  readonly problems?: World['problems']
  /** Those of the controller. Called only if a Service has no address. */
  readonly decisions: () => readonly ServiceDecision[]
}

/** The world stays whole, because the Services of one address choose their nodes together. Default: all. */
export interface VerdictScope {
  readonly services?: ReadonlySet<string>
  /** The `Evidence` must be limited to them, too. */
  readonly nodes?: ReadonlySet<string>
}

export const only = <Value>(
  all: ReadonlyMap<string, Value>,
  keys: ReadonlySet<string> | undefined,
): ReadonlyMap<string, Value> => (keys ? new Map([...all].filter(([key]) => keys.has(key))) : all)

/** Sorted by Service. Leaves out those that Ferrule does not serve. */
export function decideVerdicts(
  world: VerdictWorld,
  evidence: Evidence,
  scope: VerdictScope = {},
): ReadonlyMap<string, ServiceVerdict> {
  const judge = new Judge(world, evidence, scope)
  const verdicts = new Map<string, ServiceVerdict>()
  for (const [key, service] of only(world.services, scope.services)) {
    const verdict = judge.decideService(key, service)
    if (verdict) verdicts.set(key, verdict)
  }
  return verdicts
}

/** The best finding of some nodes, and those that have it. */
interface Lead {
  readonly finding: Finding
  readonly nodes: readonly string[]
  readonly detail?: string | undefined
  /** More exact than that of the finding. */
  readonly cause?: VerdictCause
}

/** For all Services with the same advertisements, before any report about one of them. */
interface SharedFindings {
  readonly byNode: ReadonlyMap<string, Finding>
  readonly lead: Lead
}

const NO_LEAD: Lead = { finding: FINDINGS.notSelected, nodes: [] }
const NO_FINDINGS: SharedFindings = { byNode: new Map(), lead: NO_LEAD }

/** Keeps what is the same for many Services. */
class Judge {
  readonly #world: VerdictWorld
  readonly #evidence: Evidence
  readonly #offers: Offers
  readonly #withoutAds: VerdictCause
  /** Speakers may send these families by the last valid version of a BGPAdvertisement, and no report says for which Services. */
  readonly #unreported: ReadonlySet<Family>
  readonly #nodeAt: ReadonlyMap<string, string>
  readonly #shared = new Map<NodeOffers, SharedFindings>()

  constructor(world: VerdictWorld, evidence: Evidence, scope: VerdictScope) {
    const nodes = only(world.nodes, scope.nodes)
    this.#world = world
    this.#evidence = evidence
    // A folder for a plain host has no Node objects.
    this.#offers = new Offers(world, (nodes.size > 0 ? nodes : evidence.nodes).keys())
    this.#nodeAt = nodesByAddress(nodes)
    const lacks = (wanted: string) =>
      world.problems?.some(({ kind, isInForce }) => !isInForce && kind === wanted)
    const lacksAd = lacks('BGPAdvertisement') || lacks('L2Advertisement')
    this.#withoutAds = OBJECT_CAUSES[lacksAd ? 'invalidAdvertisement' : 'noAdvertisement']
    this.#unreported = new Set(lacks('BGPAdvertisement') ? unreportedFamilies(evidence) : [])
  }

  decideService(key: string, service: Service): ServiceVerdict | undefined {
    const offers = this.#offers.of(service, this.#world.slices.get(key) ?? [])
    if (offers === 'notLoadBalancer' || offers === 'otherClass') return undefined
    if (typeof offers !== 'string') {
      const decide = (offer: AddressOffer) =>
        offer.bgp === 'ipNotAllowed'
          ? unannounced(offer, OBJECT_CAUSES.leftPool)
          : this.#decideAddress(key, offer, this.#causeIn(key, offer))
      return { service: key, addresses: offers.map(decide) }
    }
    const cause = offers === 'sharersElsewhere' ? OBJECT_CAUSES.twoHosts : this.#whyNoAddress(key)
    const addresses = (allocatedAddresses(service) ?? []).map((address) =>
      this.#decideAddress(key, { address, bgp: offers, layer2: offers }, cause),
    )
    return addresses.length > 0 ? { service: key, addresses } : { service: key, addresses, cause }
  }

  /** `cause` says why the objects let no node announce the address. */
  #decideAddress(
    key: string,
    offer: AddressOffer,
    cause: VerdictCause | undefined,
  ): AddressVerdict {
    const { address } = offer
    const [bgp, layer2] = [this.#routeLead(key, offer), this.#answerLead(key, offer)]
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
    if (cause === OBJECT_CAUSES.sharersElsewhere) {
      const { served, nodes } = this.#offers.sharedNodesOf(key)!
      return {
        ...verdict,
        cause,
        detail: `served: ${someNames([...served])} on ${printNodes([...nodes].sort())}`,
      }
    }
    if (cause === OBJECT_CAUSES.invalidAdvertisement && this.#unreported.has(offer.address.family))
      return { ...verdict, state: 'unknown', cause }
    if (cause) return { ...verdict, cause }
    const isLocal = localNodesOf(offer.bgp) ?? localNodesOf(offer.layer2)
    if (isLocal && finding.rank <= FINDINGS.noPeer.rank) {
      const all = betterFinding(
        this.#sharedFindings(offer, 'bgp').lead.finding,
        this.#sharedFindings(offer, 'layer2').lead.finding,
      )
      const isElsewhere = all.rank > FINDINGS.noPeer.rank
      return { ...verdict, cause: isElsewhere ? OBJECT_CAUSES.podsElsewhere : all.cause! }
    }
    const detail = lead.detail ?? (NAMES_NODES.has(finding) ? printNodes(lead.nodes) : undefined)
    return { ...verdict, cause: lead.cause ?? finding.cause, ...(detail && { detail }) }
  }

  /** A claim counts whatever the objects say: speakers use the last valid version of an object, and wait after a deletion. */
  #routeLead(key: string, offer: AddressOffer): Lead {
    if (offer.bgp === 'linkLocal') return { finding: FINDINGS.linkLocal, nodes: [] }
    const { family } = offer.address
    const claimed = (this.#evidence.routes.get(key) ?? []).map((claim) => {
      const { node, receivedBy, peers = receivedBy } = claim
      return [node, findRoute(this.#evidence, { node, family, peers, claim })] as const
    })
    // The claim of a node that no longer sends the route explains nothing.
    const open = claimed.filter(([, { state }]) => state !== 'notAnnounced')
    return joinLeads(this.#offeredLead(offer, 'bgp'), leadOf(open))
  }

  #answerLead(service: string, offer: AddressOffer): Lead {
    const address = offer.address.text
    const isOffered = typeof offer.layer2 !== 'string'
    const evidence = this.#evidence
    const owner = isOffered ? this.#nodeAt.get(address) : undefined
    // The kernel of a node answers for its own address.
    if (owner !== undefined && evidence.nodes.size > 0) {
      if (localNodesOf(offer.layer2)?.includes(owner) === false) {
        const cause = OBJECT_CAUSES.noPodOnOwner
        return { finding: FINDINGS.addressTaken, nodes: [owner], detail: `node ${owner}`, cause }
      }
      const isDown = isLost(this.#world.nodes.get(owner))
      return { finding: isDown ? FINDINGS.speakerNotReady : FINDINGS.confirmed, nodes: [owner] }
    }
    const reports = [
      ...(evidence.answers.get(service) ?? []),
      ...(isOffered ? (evidence.conflicts.get(address) ?? []) : []),
      ...(isOffered ? (evidence.unanswered.get(address) ?? []) : []),
    ]
    const reported = [...new Set(reports.map(({ node }) => node))]
      .map((node) => this.#reportedLead({ node, service, address }, localNodesOf(offer.layer2)))
      .reduce(joinLeads, NO_LEAD)
    const mayBeDead =
      reported.finding === FINDINGS.speakerNotReady ||
      reported.finding.rank <= FINDINGS.noAnswer.rank
    const dead = evidence.lacksGossip && mayBeDead ? this.#deadCandidates(offer) : []
    if (dead.length > 0) {
      const finding = betterFinding(reported.finding, FINDINGS.noAnswer)
      return { finding, nodes: dead, detail: printNodes(dead), cause: OBJECT_CAUSES.noGossip }
    }
    // One node is elected, so its word leaves nothing open.
    if (reported.finding.rank > FINDINGS.noAnswer.rank) return reported
    // No other node has taken over, perhaps because none is in the LAN of the address.
    if (reported.finding === FINDINGS.noApiServer) return reported
    return this.#offeredLead(offer, 'layer2')
  }

  #deadCandidates({ layer2 }: AddressOffer): string[] {
    return offeringNodes(layer2).filter(
      (node) =>
        findWithoutClaim(evidenceOn(this.#evidence, node)) === FINDINGS.noSpeaker &&
        !isOutOfService(this.#world.nodes.get(node)),
    )
  }

  #reportedLead(question: AnswerQuestion, localNodes: OpenOffer['localNodes']): Lead {
    const { node } = question
    const { finding, taken, detail } = findAnswer(this.#evidence, question)
    const [conflict] = finding === FINDINGS.addressTaken ? taken : []
    if (finding === FINDINGS.noInterface) return { finding, nodes: [node], detail: `node ${node}` }
    if (!conflict) return { finding, nodes: [node], detail: detail && `node ${node}: ${detail}` }
    return leadOfConflict(conflict, localNodes)
  }

  #causeIn(key: string, { bgp, layer2 }: AddressOffer): VerdictCause | undefined {
    if (typeof bgp !== 'string' || typeof layer2 !== 'string' || bgp === 'linkLocal')
      return undefined
    if (bgp === 'noEndpoints' || layer2 === 'noEndpoints') {
      const hasPods = this.#world.slices.get(key)?.some(({ endpoints }) => endpoints.length > 0)
      if (hasPods) return OBJECT_CAUSES.podsNotReady
      const { selector } = this.#world.services.get(key)!.spec
      return Object.keys(selector).length > 0 ? OBJECT_CAUSES.noPods : OBJECT_CAUSES.noSelector
    }
    if ([bgp, layer2].includes('sharersElsewhere')) return OBJECT_CAUSES.sharersElsewhere
    if (bgp === 'noMatchingAdvertisement' && this.#offers.isGuest(key))
      return OBJECT_CAUSES.hostNotAdvertised
    const isShared = layer2 === 'sharedIPWithServiceSelector'
    return isShared ? OBJECT_CAUSES.sharedWithSelector : this.#withoutAds
  }

  #whyNoAddress(key: string): VerdictCause {
    const decision = decisionAt(this.#world.decisions(), key)
    const remedy = 'change the pools, or what the Service asks for'
    return decision?.addresses.length === 0
      ? verdictCause('NoAddress', wholeSentence(decision), remedy)
      : OBJECT_CAUSES.noAddressYet
  }

  #offeredLead(offer: AddressOffer, protocol: Protocol): Lead {
    const { byNode, lead } = this.#sharedFindings(offer, protocol)
    const only = localNodesOf(offer[protocol])
    if (!only) return lead
    return leadOf(only.map((node) => [node, byNode.get(node) ?? FINDINGS.notSelected]))
  }

  #sharedFindings(offers: AddressOffer, protocol: Protocol): SharedFindings {
    const offer = offers[protocol]
    if (typeof offer === 'string') return NO_FINDINGS
    const known = this.#shared.get(offer.nodes)
    if (known) return known
    const find = (node: string, peers: NodeOffer): Finding => {
      if (typeof peers === 'string') return OF_OBJECTS[peers] ?? FINDINGS.notSelected
      if (protocol === 'layer2') return findWithoutClaim(evidenceOn(this.#evidence, node))
      return findRoute(this.#evidence, { node, family: offers.address.family, peers })
    }
    const all = [...offer.nodes.byNode].map(([node, peers]) => [node, find(node, peers)] as const)
    const findings = { byNode: new Map(all), lead: leadOf(all) }
    this.#shared.set(offer.nodes, findings)
    return findings
  }
}

/** The claims of the Service are about its other addresses. */
const unannounced = ({ address }: AddressOffer, cause: VerdictCause): AddressVerdict => ({
  address: address.text,
  state: 'notAnnounced',
  isConfirmed: false,
  bgp: [],
  layer2: [],
  cause,
})

type Protocol = 'bgp' | 'layer2'

const OF_OBJECTS: Readonly<Partial<Record<AnnounceReason, Finding>>> = {
  conflictingAdvertisements: FINDINGS.conflictingAdvertisements,
  nodeLabeledExcludeBalancers: FINDINGS.excluded,
  nodeNetworkUnavailable: FINDINGS.excluded,
  noPeers: FINDINGS.noPeer,
}

const localNodesOf = (offer: ProtocolOffer): OpenOffer['localNodes'] =>
  typeof offer === 'string' ? undefined : offer.localNodes

/** For an elected node that leaves the address to another machine. */
function leadOfConflict(conflict: NodeConflict, localNodes: OpenOffer['localNodes']): Lead {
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
