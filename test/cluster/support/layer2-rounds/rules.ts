// Pure. Judges one look at the LAN: which machines may have each address under a fault, and what contradicts that.
import { NAMES, type NodeName } from '../objects.ts'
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
}

export interface Violation {
  readonly of: 'cache' | 'answer' | 'status'
  readonly text: string
}

function machinesFor(service: RoundService, situation: Situation): readonly string[] {
  const { down, cutOff = [], changed, keepers } = situation
  const keeper = keepers?.get(service)
  if (keeper) return [keeper]
  const able = (service.policy === 'Local' ? [service.pod] : NAMES).filter((node) => node !== down)
  const informed = able.filter((node) => !cutOff.includes(node))
  return informed.length > 0 || service === changed ? informed : able
}

export function violationsOf(
  service: RoundService,
  sighting: Sighting,
  situation: Situation,
): Violation[] {
  const { down, cutOff = [], unaware, intruder } = situation
  const right = machinesFor(service, situation)
  const writers = NAMES.filter((node) => ![down, unaware, ...cutOff].includes(node))
  const withStatus = writers.filter((name) =>
    sighting.statuses.some(
      ({ serviceName, node }) => serviceName === service.name && node === name,
    ),
  )
  const violations: Violation[] = []
  for (const address of service.addresses) {
    const add = (of: Violation['of'], text: string) =>
      violations.push({ of, text: `${service.name} ${address}: ${text}` })
    const answering = sighting.answering.get(address)!.filter((machine) => machine !== intruder)
    if (withStatus.join() !== writers.filter((node) => answering.includes(node)).join())
      add('status', `[${withStatus}] have a status, and [${answering}] answer`)
    if (right.length === 0) continue
    const cached = sighting.cached.get(address) ?? 'no entry'
    if (!right.includes(cached)) add('cache', `the client has ${cached}, not one of [${right}]`)
    if (answering.length !== 1 || !right.includes(answering[0]!))
      add('answer', `[${answering}] answer, not one of [${right}]`)
  }
  return violations
}
