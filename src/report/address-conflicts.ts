// Pure. Says to users which other machine has an address of this node, and what to do about it. The event of the
// Service, the status of the speaker and `ferrule explain` have the same sentence.

import { type Problem, problemAt } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { L2Conflict } from '../l2/layer2.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import { answeredAddresses, type Layer2Announcement } from '../reconciler/speaker/announcements.ts'
import type { Explanation, Layer2Explanation, Layer2OnNode, TakenAddress } from './explain.ts'

export interface ServiceSentence {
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
): ServiceSentence[] {
  return conflicts.flatMap((conflict) => {
    const sentence = sentenceOf(conflict, world)
    return world.services
      .filter(
        ({ l2 }) => l2?.announce && l2.addresses.some(({ text }) => text === conflict.address),
      )
      .map(({ key }) => ({ service: key, sentence }))
  })
}

export const conflictProblem = (conflict: ServiceSentence): Problem =>
  serviceProblem(conflict, 'address-conflict')

export function serviceProblem({ service, sentence }: ServiceSentence, code: string): Problem {
  const [namespace = '', name = ''] = service.split('/')
  return problemAt({ kind: 'Service', namespace, name }, '', code, sentence)
}

const TAKEN =
  /(another \w+|node "[^"]+") \([^)]+\) answers for "([^"]+)" on interface "([^"]+)" of node "([^"]+)" with protocol "layer2", so this node does not(?:; it still answers on "([^"]+)")?/

/** Parses the sentence of this file, because a ConfigurationState has only the text. */
export const takenAddressesIn = (texts: readonly string[]): TakenAddress[] =>
  texts.flatMap((text) => {
    const [, by, address, link, node, others] = TAKEN.exec(text) ?? []
    if (!by || !address || !link || !node) return []
    return [
      { address, interface: link, node, by, ...(others && { answersOn: others.split(', ') }) },
    ]
  })

export interface Taker {
  readonly by: string
  readonly takenOn: readonly string[]
  /** Empty: the node answers nowhere. */
  readonly answersOn: readonly string[]
}

/** The machine that has the address, if there is one. `interfaces` are those of the plan, where empty means all. */
export function takerOf(
  address: string,
  interfaces: readonly string[],
  taken: readonly TakenAddress[],
): Taker | undefined {
  const same = taken.filter((takenAddress) => takenAddress.address === address)
  if (!same[0]) return undefined
  const takenOn = same.map((takenAddress) => takenAddress.interface)
  const reported = same.every(({ answersOn }) => answersOn) ? same[0].answersOn! : []
  const planned = interfaces.length > 0 ? interfaces : reported
  return { by: same[0].by, takenOn, answersOn: planned.filter((link) => !takenOn.includes(link)) }
}

/** The interfaces that are left to a Service. Undefined if other machines have all of its addresses everywhere. */
function interfacesLeft(
  addresses: readonly string[],
  interfaces: readonly string[],
  taken: readonly TakenAddress[],
): readonly string[] | undefined {
  const lists = addresses.map((address) => takerOf(address, interfaces, taken)?.answersOn)
  if (lists.every((list) => list?.length === 0)) return undefined
  return lists.find((list) => list?.length) ?? interfaces
}

interface Layer2Plan {
  readonly addresses: readonly string[]
  readonly l2?:
    | { readonly announce: true; readonly interfaces: readonly string[] }
    | { readonly announce: false }
    | undefined
}

const LEFT = { announce: false, because: 'addressTaken' } as const

/** A plan says what a node should do. Corrects the decisions for Services that the node leaves to other machines. */
export function withoutTaken<Service extends Layer2Plan>(
  services: readonly Service[],
  problems: readonly string[],
): readonly (Service | (Omit<Service, 'l2'> & { readonly l2: typeof LEFT }))[] {
  const taken = takenAddressesIn(problems)
  if (taken.length === 0) return services
  return services.map((service) => {
    const { l2 } = service
    if (!l2?.announce) return service
    const interfaces = interfacesLeft(answeredAddresses(service), l2.interfaces, taken)
    if (interfaces === l2.interfaces) return service
    return { ...service, l2: interfaces ? { ...l2, interfaces } : LEFT }
  })
}

/** A node does not answer for a Service while other machines have all of its addresses. */
export function withConflicts(explanation: Explanation, conflicts: readonly string[]): Explanation {
  const { layer2, allocation } = explanation
  const taken = takenAddressesIn(conflicts)
  if (!layer2) return explanation
  const slots = layer2.slots?.map((slot) => {
    const own = taken.filter(({ address }) => slot.addresses.includes(address))
    return withTaken(slot, slot.addresses, own)
  })
  const whole = withTaken(layer2, allocation?.addresses ?? [], taken)
  return { ...explanation, layer2: { ...whole, ...(slots && { slots }) } }
}

function withTaken<Explained extends Layer2Explanation>(
  layer2: Explained,
  addresses: readonly string[],
  taken: readonly TakenAddress[],
): Explained {
  if (taken.length === 0) return layer2
  const because = 'addressTaken'
  const nodes = layer2.nodes.map((node): Layer2OnNode => {
    if (!node.answers) return node
    const interfaces = interfacesLeft(addresses, node.interfaces, taken)
    if (interfaces) return { ...node, interfaces }
    return { ...node, answers: false, interfaces: [], because, sentence: ANNOUNCE_REASONS[because] }
  })
  const isSilent = !nodes.some(({ answers }) => answers)
  return { ...layer2, nodes, ...(isSilent ? { taken } : { partlyTaken: taken }) }
}

function sentenceOf(conflict: L2Conflict, { node, nodes }: ConflictWorld): string {
  const { address, interface: link, mac, ip, isSpeaker, isSilent, answersOn } = conflict
  const other = [...nodes.values()].find(({ status }) =>
    status.addresses.some((address) => address.address === ip),
  )
  const machine = isSpeaker ? 'another speaker' : 'another machine'
  const who = other ? `node "${other.metadata.name}"` : machine
  const known = ip === undefined ? mac : `${mac}, ${ip}`
  const fact = `${who} (${known}) answers for "${address}" on interface "${link}" of node "${node}" with protocol "layer2"`
  const rest = answersOn ? `; it still answers on "${answersOn.join(', ')}"` : ''
  const result = isSilent ? `${fact}, so this node does not${rest}` : fact
  if (isSpeaker) return `${result}: ${GOSSIP_BLOCKED}`
  return other ? `${result}: ${KERNEL_ANSWERS}` : result
}

/** The addresses for which no node answers, because a machine outside the cluster has them. */
export function lostAddressesIn(texts: readonly string[]): ReadonlySet<string> {
  const lost = takenAddressesIn(texts).filter(
    ({ by, answersOn }) => by === 'another machine' && !answersOn,
  )
  return new Set(lost.map(({ address }) => address))
}
