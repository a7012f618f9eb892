// Pure. Finds out whether the machine that an answer names has the address. A switch with ARP or ND suppression answers
// from its table, byte for byte as the machine would, and long after the machine gave the address up.
//
//   answer ── wait for further answers ─▶ probe a hardware address that no machine has ─▶ probe the machine three times
//
// Only a switch can answer the first probe. The machine has the address if a probe to it gets more answers than that one.

import type { AddressOnLink } from '../announce/link-queue.ts'
import type { Mac } from '../wire/bytes.ts'
import { PROBES } from './probed-machines.ts'

/** RFC 7042 §2.1.2 reserves this hardware address for documentation. */
const NO_MACHINE: Mac = 0x00005e0053ff
/** The time from one probe to the next. */
const STEP_MS = 200
/** The result outlasts the other probes of a dispute, and late answers, so that these start no further check. */
const RESULT_MS = 2_000

/**
 * A probe of the named machine alone proves nothing, because a Linux bridge answers it, too. Nor can a speaker ignore
 * answers that name a node: it lacks the hardware addresses of dead nodes and of MetalLB's speakers. A switch that
 * answers every probe and passes none on hides the machine, and this node then takes the address.
 */
export class CrossCheck {
  readonly subject: AddressOnLink
  readonly #mac: Mac
  /** Undefined while the check runs. */
  hasAddress: boolean | undefined
  /** When to call `step`. With a result: when the result expires. */
  dueAt: number
  /** Counts the probe to no machine, too. */
  #probes = 0
  #answersOfSwitch = 0
  #answers = 0

  constructor({ entry, link }: AddressOnLink, mac: Mac, now: number) {
    this.subject = { entry, link }
    this.#mac = mac
    this.dueAt = now + STEP_MS
  }

  noteAnswer(now: number): void {
    if (this.hasAddress !== undefined || this.#probes === 0) return
    if (this.#probes === 1) this.#answersOfSwitch += 1
    else if (++this.#answers > this.#answersOfSwitch * (this.#probes - 1)) this.#end(true, now)
  }

  /** Returns the receiver of the next probe, or undefined if the check has ended. */
  step(now: number): Mac | undefined {
    if (this.#probes > PROBES) {
      this.#end(false, now)
      return undefined
    }
    this.dueAt = now + STEP_MS
    this.#probes += 1
    return this.#probes === 1 ? NO_MACHINE : this.#mac
  }

  #end(hasAddress: boolean, now: number): void {
    this.hasAddress = hasAddress
    this.dueAt = now + RESULT_MS
  }
}
