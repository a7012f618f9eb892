// Pure. The addresses that layer 2 shall answer for, each with its slot in the counters. A new worker gets
// all of them, a running worker only the difference.
import assert from 'node:assert/strict'
import { ADDRESSES_MAX, SLOTS_MAX } from './counters.ts'
import type { L2Address } from './layer2.ts'

/** An address with the slot of its counters. */
export interface SlottedAddress extends L2Address {
  readonly slot: number
}

export interface AddressChange {
  /** New and changed addresses. */
  readonly put: readonly SlottedAddress[]
  readonly removed: readonly string[]
}

export class WantedAddresses {
  readonly #slots = new CounterSlots()
  readonly #onNewSlot: (slot: number) => void
  #byText: ReadonlyMap<string, SlottedAddress> = new Map()

  /** Calls `onNewSlot` when an address gets a slot, which may still hold the counts of an earlier address. */
  constructor(onNewSlot: (slot: number) => void) {
    this.#onNewSlot = onNewSlot
  }

  get all(): SlottedAddress[] {
    return [...this.#byText.values()]
  }

  /** Replaces the list. `generation` counts the changes. Returns undefined if nothing changes. */
  change(addresses: readonly L2Address[], generation: number): AddressChange | undefined {
    const wanted = new Map(addresses.map((address) => [address.address.text, address]))
    assert(wanted.size === addresses.length, 'each address must be in the list once')
    const gone = this.all.filter(({ address }) => !wanted.has(address.text))
    const changed = addresses.filter(
      (address) => !isSame(this.#byText.get(address.address.text), address),
    )
    if (gone.length === 0 && changed.length === 0) return undefined
    if (wanted.size > ADDRESSES_MAX) {
      throw new Error(
        `layer 2 answers for at most ${ADDRESSES_MAX} addresses, not for ${wanted.size}`,
      )
    }
    for (const { slot } of gone) this.#slots.retire(slot, generation)
    const put = changed.map((address) => ({ ...address, slot: this.#slotOf(address.address.text) }))
    const fresh = new Map(put.map((entry) => [entry.address.text, entry]))
    this.#byText = new Map(
      addresses.map(({ address: { text } }) => [text, fresh.get(text) ?? this.#byText.get(text)!]),
    )
    return { put, removed: gone.map(({ address }) => address.text) }
  }

  /** The worker uses the table of this generation now. */
  confirm(generation: number): void {
    this.#slots.confirm(generation)
  }

  #slotOf(text: string): number {
    const known = this.#byText.get(text)
    if (known) return known.slot
    const slot = this.#slots.take()
    if (slot === undefined) throw new Error('too many addresses change at once on layer 2')
    this.#onNewSlot(slot)
    return slot
  }
}

/** `lastOwner` counts only when the address is new. */
const isSame = (
  known: SlottedAddress | undefined,
  { interfaces, rank, kernelMacs, isAlone }: L2Address,
): boolean =>
  known !== undefined &&
  known.interfaces.join() === interfaces.join() &&
  known.rank?.join() === rank?.join() &&
  known.isAlone === isAlone &&
  known.kernelMacs?.join() === kernelMacs?.join()

/**
 * Hands out slots. A slot is free again only when the worker has confirmed that it no longer writes there.
 */
class CounterSlots {
  readonly #free: number[] = []
  /** `generation` is the first one of the table that does not use the slot. */
  readonly #retired: { readonly slot: number; readonly generation: number }[] = []
  #next = 0

  /** Returns undefined if no slot is free. */
  take(): number | undefined {
    const slot = this.#free.pop()
    if (slot !== undefined) return slot
    return this.#next < SLOTS_MAX ? this.#next++ : undefined
  }

  retire(slot: number, generation: number): void {
    this.#retired.push({ slot, generation })
  }

  confirm(generation: number): void {
    while (this.#retired[0] && this.#retired[0].generation <= generation) {
      this.#free.push(this.#retired.shift()!.slot)
    }
  }
}
