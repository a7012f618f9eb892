// Pure. The keys of the gossip. While the key is being changed there are two, and for some minutes not every member has both.
// This member opens what either of them sealed, and seals for each receiver with a key that the receiver has. The same
// holds for MetalLB's speakers since v0.16, which make another key from the same secret.
import { hash } from 'node:crypto'
import { deriveKey, hashKey, type KeyBytes } from './wire/seal.ts'

/** The names in the Secret. `ferrule rotate-key` writes all three. */
export const KEY_FILES = {
  current: 'secretkey',
  previous: 'secretkey-previous',
  /** The time after which the previous key is ignored. Without it, the previous key counts while it is there. */
  previousUntil: 'secretkey-previous-until',
} as const

/** A member, as far as its keys are concerned. */
export interface KeyHolder {
  readonly address: string
  readonly meta: string
}

const WORD = 'keys='
/** Enough to tell two keys apart, and no help to find one. */
const PREFIX_LETTERS = 8

const nameOfKey = (key: Uint8Array): string => hash('sha256', key, 'hex').slice(0, PREFIX_LETTERS)

export class GossipKeys {
  readonly #keyBytes: KeyBytes
  /** Those that open a packet. */
  all: readonly Uint8Array[] = []
  /** The newest first. Empty: the gossip is not encrypted. */
  #all: readonly Uint8Array[] = []
  /** The keys that MetalLB since v0.16 makes from the same secrets. */
  #hashed: readonly Uint8Array[] = []
  /** By address: the key of the last packet from there, where it matters. */
  readonly #usedBy = new Map<string, Uint8Array>()
  /** The addresses of the members that say that they have the newest key. */
  #updated: ReadonlySet<string> = new Set()
  /** All members had the newest key at one moment, so a member that says nothing has dropped the others. */
  areAllUpdated = false

  constructor(keyBytes: KeyBytes = 32) {
    this.#keyBytes = keyBytes
  }

  get isChanging(): boolean {
    return this.#all.length > 1
  }

  /** Takes the newest secret first. Returns whether the keys changed. */
  replace(secrets: readonly Uint8Array[]): boolean {
    const given = secrets.filter(({ length }) => length > 0)
    const keys = new Map(given.map((secret) => deriveKey(secret, this.#keyBytes)).map(byName))
    if ([...keys.keys()].join() === this.#all.map(nameOfKey).join()) return false
    this.#all = [...keys.values()]
    // The shorter keys belong to MetalLB up to v0.13.
    this.#hashed = this.#keyBytes === 32 ? given.map(hashKey) : []
    this.all = [...this.#all, ...this.#hashed]
    this.#usedBy.clear()
    this.#updated = new Set()
    this.areAllUpdated = false
    return true
  }

  /** The word of the metadata by which others learn which keys this member has. Empty with a single key. */
  get word(): string {
    return this.isChanging ? `${WORD}${this.#all.map(nameOfKey).join()}` : ''
  }

  /** Takes all other living members. Returns whether they now all have the newest key, for the first time. */
  noteMembers(others: readonly KeyHolder[]): boolean {
    const [newest] = this.#all
    if (!newest || !this.isChanging) return false
    const updated = others.filter(({ meta }) => namesIn(meta).includes(nameOfKey(newest)))
    this.#updated = new Set(updated.map(({ address }) => address))
    const areAll = others.length > 0 && updated.length === others.length
    const isNew = areAll && !this.areAllUpdated
    this.areAllUpdated ||= areAll
    return isNew
  }

  noteUse(address: string, key: Uint8Array): void {
    if (this.isChanging || this.#hashed.includes(key)) this.#usedBy.set(address, key)
    else this.#usedBy.delete(address)
  }

  /** Undefined: there is no key. */
  keyFor(address: string): Uint8Array | undefined {
    const [newest, previous] = this.#all
    const used = this.#usedBy.get(address)
    if (used && this.#hashed.includes(used)) return used
    if (!previous || this.#updated.has(address)) return newest
    return used ?? (this.areAllUpdated ? newest : previous)
  }
}

const byName = (key: Uint8Array): [string, Uint8Array] => [nameOfKey(key), key]

const namesIn = (meta: string): string[] =>
  meta
    .split(' ')
    .find((word) => word.startsWith(WORD))
    ?.slice(WORD.length)
    .split(',') ?? []
