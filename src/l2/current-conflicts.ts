// Pure. The conflicts that the worker has reported and not yet ended, and their words in the log.
import { address } from '../net/address.ts'
import { contains, prefix } from '../net/prefix.ts'
import type { ProcessRole } from '../program/log.ts'
import type { L2Conflict, L2Link } from './layer2.ts'

/**
 * If the other machine is in the subnet of the address, so are the clients. Then answers in other subnets help nobody,
 * and `answersOn` leaves those interfaces out.
 */
export function withinSubnet(conflict: L2Conflict, links: readonly L2Link[]): L2Conflict {
  const hasSubnet = (name: string) =>
    links
      .find((link) => link.name === name)
      ?.lan?.subnets.some((subnet) => contains(prefix(subnet), address(conflict.address)))
  if (!hasSubnet(conflict.interface)) return conflict
  const { answersOn = [], ...rest } = conflict
  const left = answersOn.filter(hasSubnet)
  return left.length > 0 ? { ...rest, answersOn: left } : rest
}

export const conflictFieldsOf = ({ address, interface: link, mac, ip, answersOn }: L2Conflict) => ({
  op: 'layer2',
  ip: address,
  interface: link,
  mac,
  ...(ip !== undefined && { machine: ip }),
  ...(answersOn && { answersOn }),
})

const causeMessages = (role: ProcessRole) => ({
  otherCluster: `a ${role} of another cluster answers for an address that this node owns`,
  waitingCluster: `a ${role} of another cluster waits for an address that this node announces`,
  deafSpeaker: `another ${role} announces an address of this node, and answers no probe: it sends, but does not receive`,
  noApiServer: `this node has lost the API server, so it leaves an address to another ${role}`,
})

export function conflictMessageOf(conflict: L2Conflict, role: ProcessRole): string {
  const { cause, isSpeaker, isSilent, answersOn } = conflict
  if (cause) return causeMessages(role)[cause]
  if (isSpeaker) {
    return `another ${role} answers for an address that this node owns, too: the gossip between them is blocked`
  }
  if (answersOn) {
    return 'another machine has an address that this node owns, so this node answers for it only on other interfaces'
  }
  return isSilent
    ? 'another machine has an address that this node owns, so this node does not answer for it'
    : 'another machine answers for an address that this node announces'
}

/**
 * On a LAN where an attacker invents hardware addresses there is no end of conflicts. The latest ones are
 * kept.
 */
const CONFLICTS_MAX = 256

export class CurrentConflicts {
  /** The conflict with the latest report is the last one. */
  readonly #byKey = new Map<string, L2Conflict>()

  list(): L2Conflict[] {
    return [...this.#byKey.values()]
  }

  put(conflict: L2Conflict): void {
    this.end(conflict)
    this.#byKey.set(conflictKeyOf(conflict), conflict)
    if (this.#byKey.size > CONFLICTS_MAX) this.#byKey.delete(this.#byKey.keys().next().value!)
  }

  /** Returns false if the conflict is not known. */
  end(conflict: L2Conflict): boolean {
    return this.#byKey.delete(conflictKeyOf(conflict))
  }

  /** This node no longer announces the address, so its conflicts end. */
  endAddress(address: string): void {
    for (const [key, conflict] of this.#byKey) {
      if (conflict.address === address) this.#byKey.delete(key)
    }
  }
}

const conflictKeyOf = (conflict: L2Conflict) =>
  `${conflict.address} ${conflict.interface} ${conflict.mac}`
