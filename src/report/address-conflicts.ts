// Pure. Says to users which other machine has an address of this node, and what to do about it. The event of the
// Service, the status of the speaker and `ferrule explain` have the same sentence.

import { type Problem, problemAt } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { L2Conflict } from '../l2/layer2.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import type { Layer2Announcement } from '../reconciler/speaker/announcements.ts'
import type { Explanation, Layer2OnNode, TakenAddress } from './explain.ts'

export interface ServiceConflict {
  /** `namespace/name` of the Service. */
  readonly service: string
  readonly sentence: string
}

export interface ConflictWorld extends Pick<World, 'nodes'> {
  readonly node: string
  readonly services: readonly Layer2Announcement[]
}

const GOSSIP_BLOCKED =
  'the gossip between the two nodes is blocked, so open port 7946 for TCP and UDP between all nodes, and give all speakers the same key'
const KERNEL_ANSWERS =
  'if kube-proxy runs there in IPVS mode, set ipvs.strictARP to true in its configuration'

/** One entry for each Service that this node announces on a contested address. */
export function serviceConflicts(
  conflicts: readonly L2Conflict[],
  world: ConflictWorld,
): ServiceConflict[] {
  return conflicts.flatMap((conflict) => {
    const sentence = sentenceOf(conflict, world)
    return world.services
      .filter(
        ({ l2 }) => l2?.announce && l2.addresses.some(({ text }) => text === conflict.address),
      )
      .map(({ key }) => ({ service: key, sentence }))
  })
}

export const conflictProblem = ({ service, sentence }: ServiceConflict): Problem => {
  const [namespace = '', name = ''] = service.split('/')
  return problemAt({ kind: 'Service', namespace, name }, '', 'address-conflict', sentence)
}

const TAKEN =
  /(another \w+|node "[^"]+") \([^)]+\) answers for "([^"]+)" on interface "([^"]+)" of node "([^"]+)" with protocol "layer2", so this node does not/

/** Parses the sentence of this file, because a ConfigurationState has only the text. */
export const takenAddressesIn = (texts: readonly string[]): TakenAddress[] =>
  texts.flatMap((text) => {
    const [, by, address, link, node] = TAKEN.exec(text) ?? []
    return by && address && link && node ? [{ address, interface: link, node, by }] : []
  })

/**
 * The machine that has the address wherever the node could answer for it. A node that answers on all interfaces counts as
 * silent, because its clients are in the LAN of that machine.
 */
export function takerOf(
  address: string,
  interfaces: readonly string[],
  taken: readonly TakenAddress[],
): string | undefined {
  const same = taken.filter((takenAddress) => takenAddress.address === address)
  const isSilent = interfaces.every((link) => same.some((address) => address.interface === link))
  return isSilent ? same[0]?.by : undefined
}

interface Layer2Plan {
  readonly addresses: readonly string[]
  readonly l2?:
    | { readonly announce: true; readonly interfaces: readonly string[] }
    | { readonly announce: false }
    | undefined
}

const LEFT = { announce: false, because: 'addressTaken' } as const

/** A plan says what a node should do. Replaces the decisions for Services that the node leaves to other machines. */
export function withoutTaken<Service extends Layer2Plan>(
  services: readonly Service[],
  problems: readonly string[],
): readonly (Service | (Omit<Service, 'l2'> & { readonly l2: typeof LEFT }))[] {
  const taken = takenAddressesIn(problems)
  if (taken.length === 0) return services
  return services.map((service) => {
    const { l2, addresses } = service
    const isTaken =
      l2?.announce && addresses.every((address) => takerOf(address, l2.interfaces, taken))
    return isTaken ? { ...service, l2: LEFT } : service
  })
}

/** A node does not answer for a Service while other machines have all of its addresses. */
export function withConflicts(explanation: Explanation, conflicts: readonly string[]): Explanation {
  const { layer2, allocation } = explanation
  const taken = takenAddressesIn(conflicts)
  const addresses = allocation?.addresses ?? []
  if (!layer2 || taken.length === 0) return explanation
  const because = 'addressTaken'
  const nodes = layer2.nodes.map((node): Layer2OnNode => {
    const isTaken = addresses.every((address) => takerOf(address, node.interfaces, taken))
    if (!node.answers || !isTaken) return node
    return { ...node, answers: false, interfaces: [], because, sentence: ANNOUNCE_REASONS[because] }
  })
  const isSilent = !nodes.some(({ answers }) => answers)
  return { ...explanation, layer2: { ...layer2, nodes, ...(isSilent ? { taken } : {}) } }
}

function sentenceOf(conflict: L2Conflict, { node, nodes }: ConflictWorld): string {
  const { address, interface: link, mac, ip, isSpeaker, isSilent } = conflict
  const other = [...nodes.values()].find(({ status }) =>
    status.addresses.some((address) => address.address === ip),
  )
  const machine = isSpeaker ? 'another speaker' : 'another machine'
  const who = other ? `node "${other.metadata.name}"` : machine
  const known = ip === undefined ? mac : `${mac}, ${ip}`
  const fact = `${who} (${known}) answers for "${address}" on interface "${link}" of node "${node}" with protocol "layer2"`
  const result = isSilent ? `${fact}, so this node does not` : fact
  if (isSpeaker) return `${result}: ${GOSSIP_BLOCKED}`
  return other ? `${result}: ${KERNEL_ANSWERS}` : result
}
