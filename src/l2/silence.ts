// Pure. Addresses that this node shall answer for, and does not at the moment: another machine has them, or may
// have them (dispute-table.ts). The answerer reads this for every frame, so the usual case costs one comparison.
import type { AddressEntry, AnsweringLink } from './table.ts'

export class Silence {
  /** The main thread hangs, so other nodes may take over. No other speaker gets an answer. */
  isHung = (): boolean => false
  /** Another node took over while the main thread hung. This one answers for nothing at all and announces nothing. */
  isTotal = false
  /** Texts of addresses, by the index of the interface that does not answer for them. */
  readonly #byLink = new Map<number, Set<string>>()

  covers({ address }: AddressEntry, { index }: AnsweringLink): boolean {
    if (this.isTotal) return true
    return this.#byLink.size > 0 && this.#byLink.get(index)?.has(address.text) === true
  }

  add(text: string, index: number): void {
    const texts = this.#byLink.get(index) ?? new Set()
    this.#byLink.set(index, texts.add(text))
  }

  delete(text: string, index: number): void {
    const texts = this.#byLink.get(index)
    texts?.delete(text)
    if (texts?.size === 0) this.#byLink.delete(index)
  }
}
