// Pure. Decides for each Service whether this node answers ARP and NDP for it, on which interfaces, and if
// not, why not and which node does.

import assert from 'node:assert/strict'
import type { L2Ad, Pool } from '../../../config/config.ts'
import { hasSeveral } from '../../../ipam/request.ts'
import { RANK_BYTES } from '../../../l2/layer2.ts'
import type { Address } from '../../../net/address.ts'
import type { AnnounceReason } from '../announce-reasons.ts'
import type { ServiceInput } from '../decision-table.ts'
import {
  type Candidates,
  type ServiceContext,
  type ServiceOnL2,
  type SlotHomes,
  serviceOnL2,
  whyLeftOut,
} from './candidates.ts'
import type { ElectionDraft } from './draft.ts'
import { digestHeadOf } from './elect.ts'
import type { L2World } from './l2-world.ts'
import type { LanQuestion } from './node-lans.ts'
import { isAmong } from './node-lists.ts'
import { faultsOf, type OwnLinks, whyNoAnswer } from './own-faults.ts'
import type { OwnerPriority, SlotPriorities } from './ownership.ts'
import { electSlots } from './slots.ts'
import { interfacesOf } from './unable-links.ts'

/** The input of the responder for one Service. */
export interface L2Answer {
  readonly addresses: readonly Address[]
  /** Sorted. Empty: all interfaces. */
  readonly interfaces: readonly string[]
  /** See `L2Address`. */
  readonly rank: Uint8Array
}

/** This node is elected for the address, and does not answer for it. */
export interface UnansweredAddress {
  readonly address: string
  readonly why: string
  /** Absent: no interface can answer. */
  readonly because?: 'addressOfGateway'
}

export type L2Decision = (
  | (L2Answer & { readonly announce: true; readonly pool: string })
  | {
      readonly announce: false
      readonly because: AnnounceReason
      readonly pool?: string
      /** The elected node. It is this node if only its interfaces fail. */
      readonly owner?: string
      /** The sentence that explains `because` in this case. */
      readonly detail?: string
      /** The responder has the addresses all the same, and answers as soon as an interface lets it. */
      readonly standby?: L2Answer
    }
) & {
  /** The node that would be elected if its interfaces could answer. */
  readonly insteadOf?: string
  /** Only on the elected node. A dual-stack Service counts as announced if the node answers for one of its addresses. */
  readonly unanswered?: readonly UnansweredAddress[]
  /** Only of a Service with several slots. The other fields then sum up those that this node answers for; see `bySlot`. */
  readonly slots?: readonly L2Slot[]
  /** One node answers for several slots, because a speaker of MetalLB takes part in the election. */
  readonly isUnspread?: true
}

export interface L2Slot {
  readonly addresses: readonly string[]
  readonly l2: L2Decision
}

/** The inputs that are the same for every Service. */
export interface L2Context
  extends ServiceContext,
    Pick<L2World, 'node' | 'lacksApiServer' | 'isBehind'> {
  readonly candidates: Candidates
  readonly draft: ElectionDraft
  /** Undefined while no Service has several slots. */
  readonly homes: SlotHomes | undefined
  /** Undefined until layer 2 has read them. */
  readonly links: OwnLinks | undefined
  /** By address in a pool: the Node that has it. */
  readonly nodeAt: ReadonlyMap<string, string>
  readonly gateways: ReadonlySet<string>
  /** Why this node takes part in no election. */
  readonly whyNoCandidate: AnnounceReason | undefined
  /** Lower for a larger ring. It counts in powers of two, so that the ranks stay the same while single nodes come and go. */
  readonly ringOrder: number
  /** False with `--l2-ownership=hash`. */
  readonly hasOwnership: boolean
}

const no = (because: AnnounceReason, pool?: Pool, owner?: string) => ({
  announce: false as const,
  because,
  ...(pool ? { pool: pool.name } : {}),
  ...(owner === undefined ? {} : { owner }),
})

export function decideL2(context: L2Context, input: ServiceInput<SlotPriorities>): L2Decision {
  const { candidates, draft, node } = context
  const { extra: priorities = [] } = input
  const found = serviceOnL2(context, input)
  if ('because' in found) return no(found.because, found.pool)
  if (found.slots.length > 1) return decideSlots(context, found, priorities)
  // One address decides for all, so that the two addresses of a dual-stack Service have one owner.
  const address = found.electedBy
  const [priority] = priorities
  const elect = (nodes: readonly string[]) => draft.winner(nodes, address, node)
  const owner = elect(candidates.finalists(found, address, priority?.nodes))
  const passedOver = priority?.isHeld ? undefined : candidates.passedOver(found, address, elect)
  const decision = decideSlot(context, found, { owner, priority, passedOver })
  return hasSeveral(found.addresses) ? { ...decision, isUnspread: true } : decision
}

function decideSlots(
  context: L2Context,
  found: ServiceOnL2,
  priorities: SlotPriorities,
): L2Decision {
  const { candidates, homes } = context
  assert(homes, 'the planner has found the Service with several slots')
  const { known, allowed } = homes
  const choices = found.slots.map(([first], at) => {
    const address = first!
    const holders = priorities[at]?.nodes
    const stages = [
      known.ableToWin({ ads: found.ads, localNodes: undefined }, address),
      allowed.ableToWin(found, address),
      candidates.ableToWin(found, address),
    ]
    const finalists = holders && candidates.finalists(found, address, holders)
    return { address, stages, holder: finalists && candidates.elections.winner(finalists, address) }
  })
  const owners = electSlots(choices, candidates.elections)
  const slots = found.slots.map((addresses, at) => ({
    addresses: addresses.map(({ text }) => text),
    l2: decideSlot(
      context,
      { ...found, addresses, electedBy: addresses[0]! },
      { owner: owners[at], priority: priorities[at] },
    ),
  }))
  const all = slots.map(({ l2 }) => l2)
  const answers = all.filter((l2) => l2.announce)
  const unanswered = all.flatMap((l2) => l2.unanswered ?? [])
  const sum = answers[0]
    ? { ...answers[0], addresses: answers.flatMap(({ addresses }) => addresses) }
    : (all.find((_, at) => owners[at] === context.node) ?? all[0]!)
  return { ...sum, ...(unanswered.length > 0 && { unanswered }), slots }
}

interface SlotElection {
  readonly owner: string | undefined
  readonly priority: OwnerPriority | undefined
  readonly passedOver?: string | undefined
}

/** `found` has the addresses of one slot. */
function decideSlot(
  context: L2Context,
  found: ServiceOnL2,
  { owner: elected, priority, passedOver }: SlotElection,
): L2Decision {
  const { candidates, links } = context
  const { pool, addresses, ads, electedBy: address } = found
  const owner = standsBy(context, found) ? context.node : elected
  const insteadOf =
    passedOver === undefined || passedOver === owner ? {} : { insteadOf: passedOver }
  if (owner !== context.node) {
    const isHeld = priority?.isHeld === true && owner !== undefined && priority.nodes.has(owner)
    const because = whyNotThisNode(context, found, { owner, isHeld })
    const isOwnFault = links && (because === 'interfaceDown' || because === 'noWorkingInterface')
    const detail = isOwnFault && { detail: faultsOf(links, questionOf(context, ads, address)) }
    return { ...no(because, pool, owner), ...insteadOf, ...detail }
  }
  // The election stays as it is, because speakers of MetalLB may take part in it.
  const { nodeAt, gateways } = context
  const own = addresses.filter(
    ({ text }) => (nodeAt.get(text) ?? owner) === owner && !gateways.has(text),
  )
  const ofGateways = addresses
    .filter(({ text }) => gateways.has(text) && !nodeAt.has(text))
    .map(({ text }) => ({ address: text, ...OF_GATEWAY }))
  if (own.length === 0) {
    if (ofGateways.length === 0) return no('addressOfNode', pool, nodeAt.get(addresses[0]!.text))
    return { ...no('addressOfGateway', pool, owner), unanswered: ofGateways }
  }
  const interfaces = interfacesOf(ads, owner)
  if (areAllMissing(interfaces, links?.byName)) return no('noInterface', pool, owner)
  const score = candidates.listFor(ads, address).scores.get(owner) ?? 0
  const answer = {
    addresses: own.length < addresses.length ? own : addresses,
    interfaces,
    rank: rankOf(context, address, { score, priority }),
  }
  const faulty = own.flatMap((each) => {
    const why = links && whyNoAnswer(links, questionOf(context, ads, each))
    return why === undefined ? [] : { address: each.text, why }
  })
  const unanswered = [...faulty, ...ofGateways]
  const faults = unanswered.length > 0 && { unanswered }
  if (faulty.length < own.length) {
    return { announce: true, pool: pool.name, ...answer, ...insteadOf, ...faults }
  }
  const detail = unanswered[0]!.why
  return { ...no('noWorkingInterface', pool, owner), detail, standby: answer, ...faults }
}

/**
 * A node with old objects cannot know whether the Pods of other nodes still exist. So it elects itself where it has a Pod, and
 * its rank keeps it silent while another node answers.
 */
function standsBy(
  { node, isBehind, candidates }: L2Context,
  { ads, electedBy, localNodes }: ServiceOnL2,
): boolean {
  if (!isBehind || !localNodes?.has(node)) return false
  return isAmong(candidates.listFor(ads, electedBy).nodes, node)
}

const OF_GATEWAY = {
  why: 'the address is its default gateway',
  because: 'addressOfGateway',
} as const

const questionOf = (
  { node, candidates }: L2Context,
  ads: readonly L2Ad[],
  address: Address,
): LanQuestion => ({
  address,
  interfaces: interfacesOf(ads, node),
  lan: candidates.listFor(ads, address).lan,
})

/** The reason why this node was no candidate, or that another node won. */
function whyNotThisNode(
  { node, whyNoCandidate, candidates }: L2Context,
  { ads, localNodes, ownNodes, electedBy }: ServiceOnL2,
  { owner, isHeld }: { readonly owner: string | undefined; readonly isHeld: boolean },
): AnnounceReason {
  const whyExcluded = whyLeftOut(ads, node) ?? whyNoCandidate
  if (whyExcluded) return whyExcluded
  if (localNodes && !localNodes.has(node))
    return ownNodes === 'all' || ownNodes?.has(node) ? 'noPodOfSharer' : 'noLocalEndpoints'
  if (owner === undefined) return 'otherOwner'
  if (candidates.ranksBehind({ node, owner })) return 'nodeAvoided'
  const { able, returned } = candidates.listFor(ads, electedBy)
  if (!isAmong(returned, owner)) return 'noWorkingInterface'
  const isOwnerBetter = (nodes: readonly string[]) => !isAmong(nodes, node) && isAmong(nodes, owner)
  if (isOwnerBetter(able) || isOwnerBetter(returned)) return 'interfaceDown'
  return isHeld ? 'otherHolder' : 'otherOwner'
}

const UINT16_MAX = 0xffff
/** A node that does not hold the address yet. */
const NOT_HELD = 0xffff_fffe

/**
 * The order of the election as bytes, behind the size of the ring that this node sees. A node that lost the others also
 * lost their Pods, so it must not keep an address from them. A node without the API server is the last of its ring.
 * The speakers' clocks have no part in the rank, because both halves of a split ring would have to agree on them.
 */
function rankOf(
  { node, hasOwnership, ringOrder, lacksApiServer }: L2Context,
  address: Address,
  { score, priority }: { readonly score: number; readonly priority: OwnerPriority | undefined },
): Uint8Array {
  const rank = new Uint8Array(RANK_BYTES)
  const numbers = new DataView(rank.buffer)
  numbers.setUint8(0, ringOrder)
  numbers.setUint16(1, UINT16_MAX - Math.min(score, UINT16_MAX))
  const isHolder = priority?.isHeld === true && priority.nodes.has(node)
  const since = isHolder ? Math.min(priority.heldSince, NOT_HELD - 1) : NOT_HELD
  numbers.setUint32(3, hasOwnership ? since : 0)
  if (lacksApiServer) rank.fill(0xff, 1, 7)
  rank.set(digestHeadOf(node, address).subarray(0, RANK_BYTES - 7), 7)
  return rank
}

/** MetalLB reports this case with an event of its own. */
export function areAllMissing(
  interfaces: readonly string[],
  existing: Pick<ReadonlySet<string>, 'has'> | undefined,
): boolean {
  if (interfaces.length === 0 || !existing) return false
  return !interfaces.some((name) => existing.has(name))
}
