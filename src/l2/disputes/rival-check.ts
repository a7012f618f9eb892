// Pure. Finds out whether a rival has the address. A switch with ARP or ND suppression answers from its table, byte for byte
// as the machine would, and long after the machine gave the address up. So a machine without a rank gets a cross-check:
//
//   probe a hardware address that no machine has ─▶ probe the machine three times
//
// Only a switch can answer the first probe. The machine has the address if a probe to it gets more answers than that one.
import type { Mac } from '../wire/bytes.ts'
import type { Rival } from './decide.ts'

/** RFC 7042 §2.1.2 reserves this hardware address for documentation. */
const NO_MACHINE: Mac = 0x00005e0053ff
/** The answers to a probe arrive within this time. */
export const ANSWER_MS = 200
/** A rival that has been there for so long is no part of a move, and gets more time to answer. */
const LASTING = { afterMs: 2_000, answerMs: 600 }
/** Another cluster gets the time for a failover, in which none of its nodes answers. */
const PROBES = { usual: 3, ofOtherCluster: 12 }

/**
 * A probe of the named machine alone proves nothing, because a Linux bridge answers it, too. Nor can a speaker ignore
 * answers that name a node: it lacks the hardware addresses of dead nodes and of MetalLB's speakers. A switch that
 * answers every probe and passes none on hides the machine, and this node then takes the address.
 */
export class RivalCheck<Other extends Rival> {
  readonly rival: Other
  /** When to call `step`. */
  dueAt: number
  readonly waitsForCluster: boolean
  readonly #answerMs: number
  /** Those to the rival. The probe to no machine has the number 0. */
  #probes: number
  #answersOfSwitch = 0
  #answers = 0

  constructor(rival: Other, waitsForCluster: boolean, now: number) {
    const isLasting = rival.presence === 'present' && now >= rival.since + LASTING.afterMs
    this.rival = rival
    this.dueAt = now
    this.waitsForCluster = waitsForCluster
    this.#answerMs = isLasting || waitsForCluster ? LASTING.answerMs : ANSWER_MS
    this.#probes = rival.rank ? 0 : -1
  }

  /** Counts an answer without a rank, and returns true if the machine itself must have sent one. */
  provesAnswer(): boolean {
    if (this.#probes === 0) this.#answersOfSwitch += 1
    else this.#answers += 1
    return this.#answers > this.#answersOfSwitch * this.#probes
  }

  /** Returns the receiver of the next probe, or undefined if the rival is absent. */
  step(now: number): Mac | undefined {
    if (this.#probes === PROBES[this.waitsForCluster ? 'ofOtherCluster' : 'usual']) return undefined
    this.#probes += 1
    this.dueAt = now + (this.#probes === 0 ? ANSWER_MS : this.#answerMs)
    return this.#probes === 0 ? NO_MACHINE : this.rival.mac
  }
}

/** The time to the next check. A rival gets more checks at first, because it may just be giving up the address. */
export function checkGapMs({ rank, since, presence }: Rival, now: number): number {
  const ageMs = now - since
  if (!rank || presence === 'absent') return ageMs < 5_000 ? 1_000 : 5_000
  if (ageMs >= LASTING.afterMs) return 1_000
  return ageMs < 1_000 ? 250 : 500
}
