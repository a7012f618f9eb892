// Pure. Judges one look at the LAN: which machines may have each address under a fault, and what contradicts that.
import { NAMES, type NodeName } from '../objects.ts'
import type { PoolField } from './features.ts'
import type { RoundService, Sighting } from './site.ts'

export interface Situation {
  /** This node cannot answer or write. */
  readonly down?: NodeName
  /** These nodes have lost the API server. They keep only the addresses that no other node can serve. */
  readonly cutOff?: readonly NodeName[]
  /** This Service changed after they lost it. */
  readonly changed?: RoundService | undefined
  /** This node cannot write, and has not noticed that yet. */
  readonly unaware?: NodeName
  /** By Service: the machine that must keep its addresses. */
  readonly keepers?: ReadonlyMap<RoundService, string>
  /** Nothing can keep this machine from answering requests. */
  readonly intruder?: string
  /** The other speakers take this node for dead, although it works. */
  readonly unheard?: NodeName
  /** The pools lack these fields. */
  readonly without?: readonly PoolField[]
  /** No machine may answer for these addresses. */
  readonly withdrawn?: readonly string[]
}

export interface Violation {
  readonly of: 'cache' | 'answer' | 'status'
  readonly text: string
}

/** The addresses that a node must answer for on behalf of this Service. */
export function servedAddresses(
  { addresses, needs }: RoundService,
  { without = [] }: Situation,
): readonly string[] {
  // A Service that no longer requests an address keeps the one that it has.
  if (!needs || !without.includes(needs) || needs === 'acceptExternalIPs') return addresses
  return needs === 'nodeNetwork' ? addresses.slice(0, 1) : []
}

const serves = (node: string, { policy, pod }: RoundService) => policy === 'Cluster' || pod === node

/** `sharers` are all Services of one address, the oldest first. Most addresses have one. */
function machinesFor(sharers: readonly RoundService[], situation: Situation): readonly string[] {
  const { down, cutOff = [], changed, keepers, unheard } = situation
  const keeper = keepers?.get(sharers[0]!)
  if (keeper) return [keeper]
  const servedBy = (node: NodeName) => sharers.filter((service) => serves(node, service))
  let able = NAMES.filter((node) => node !== down && servedBy(node).length > 0)
  // The larger ring does not count the Pods on a node that seems dead, and wins the dispute with that node.
  if (sharers.length > 1) able = able.filter((node) => node !== unheard)
  const most = Math.max(...able.map((node) => servedBy(node).length))
  able = able.filter((node) => servedBy(node).length === most)
  for (const service of sharers) {
    if (able.some((node) => serves(node, service)))
      able = able.filter((node) => serves(node, service))
  }
  const informed = able.filter((node) => !cutOff.includes(node))
  if (informed.length > 0) return informed
  // A node cannot know of a Pod that came after it lost the API server.
  const isNews = (node: NodeName) =>
    changed !== undefined &&
    sharers.includes(changed) &&
    servedBy(node).every((service) => service === changed || service.policy === 'Cluster')
  return able.filter((node) => !isNews(node))
}

export function violationsIn(
  services: readonly RoundService[],
  sighting: Sighting,
  situation: Situation,
): Violation[] {
  const violations: Violation[] = []
  for (const address of situation.withdrawn ?? []) {
    const answering = sighting.answering.get(address)!
    if (answering.length > 0)
      violations.push({ of: 'answer', text: `${address} is withdrawn, and [${answering}] answer` })
  }
  for (const service of services) {
    // Ferrule leaves the status of another class alone.
    const wanted =
      service.needs === 'extraClasses' ? service.addresses : servedAddresses(service, situation)
    const shown = sighting.ingress.get(service.name) ?? []
    if (shown.join() !== wanted.join())
      violations.push({ of: 'status', text: `${service.name} has [${shown}], not [${wanted}]` })
    violations.push(...violationsOf(service, services, sighting, situation))
  }
  return violations
}

function violationsOf(
  service: RoundService,
  all: readonly RoundService[],
  sighting: Sighting,
  situation: Situation,
): Violation[] {
  const { down, cutOff = [], unaware, intruder } = situation
  const writers = NAMES.filter((node) => ![down, unaware, ...cutOff].includes(node))
  const withStatus = writers.filter((name) =>
    sighting.statuses.some(
      ({ serviceName, node }) => serviceName === service.name && node === name,
    ),
  )
  const addresses = servedAddresses(service, situation)
  if (addresses.length === 0 && withStatus.length > 0)
    return [
      { of: 'status', text: `${service.name} is not served, and [${withStatus}] have a status` },
    ]
  const violations: Violation[] = []
  for (const address of addresses) {
    const add = (of: Violation['of'], text: string) =>
      violations.push({ of, text: `${service.name} ${address}: ${text}` })
    const sharers = all.filter((some) => servedAddresses(some, situation).includes(address))
    const right = machinesFor(sharers, situation)
    const answering = sighting.answering.get(address)!.filter((machine) => machine !== intruder)
    const due = writers.filter(
      (node) => answering.includes(node) && (sharers.length === 1 || serves(node, service)),
    )
    if (withStatus.join() !== due.join())
      add('status', `[${withStatus}] have a status, and [${answering}] answer`)
    if (right.length === 0) continue
    const cached = sighting.cached.get(address) ?? 'no entry'
    if (!right.includes(cached)) add('cache', `the client has ${cached}, not one of [${right}]`)
    if (answering.length !== 1 || !right.includes(answering[0]!))
      add('answer', `[${answering}] answer, not one of [${right}]`)
  }
  return violations
}

/** The addresses that must answer ping: only working speakers answer requests for them. */
export function pingedAddresses({ answering }: Sighting, { down }: Situation): string[] {
  const nodes: readonly string[] = NAMES.filter((node) => node !== down)
  return [...answering].flatMap(([address, machines]) =>
    machines.length > 0 && machines.every((machine) => nodes.includes(machine)) ? address : [],
  )
}
