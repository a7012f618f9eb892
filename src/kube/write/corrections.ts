// Pure. Paces the corrections of objects that another program keeps changing: a second load balancer, or a tool that
// applies an old manifest again and again. The first ones go out at once, later ones wait longer and longer, and users
// learn the program's name.
import { type FieldsOfWriter, rivalIn } from '../../api/field-managers.ts'
import { backoffMs } from '../../tasks/backoff.ts'

interface LastWrite {
  readonly content: unknown
  /** The only field that the write had to change, if the caller names one. */
  readonly field: string | undefined
  readonly at: number
  /** How often Ferrule has corrected this content, without a pause of `CALM_MS`. */
  readonly corrections: number
  readonly writer?: string | undefined
  /** `newRival` has named the other program. */
  readonly isNamed: boolean
}

const AT_ONCE = 5
const BACKOFF = { firstMs: 1_000, maxMs: 120_000, factor: 4 }
/** Longer than the longest pause, and shorter than the time between two runs of a tool that applies manifests. */
const CALM_MS = 150_000

export class Corrections {
  /** By key, the latest write last. */
  readonly #writes = new Map<string, LastWrite>()
  /** The keys that may have a rival. Every pass asks for those, and there may be thousands of writes. */
  readonly #contested = new Set<string>()
  readonly #isRival: (fields: FieldsOfWriter) => boolean

  /** `isRival` tells whether a program has written the fields that Ferrule writes. */
  constructor(isRival: (fields: FieldsOfWriter) => boolean = () => true) {
    this.#isRival = isRival
  }

  /**
   * How long this write has to wait; 0: not at all. `content` is compared by identity. Another content waits until `everyMs`
   * after the last write.
   */
  waitMs(key: string, content: unknown, now: number, everyMs = 0): number {
    const last = this.#writes.get(key)
    if (!last) return 0
    if (last.content !== content) return Math.max(0, last.at + everyMs - now)
    if (last.corrections < AT_ONCE) return 0
    return Math.max(0, last.at + backoffMs(BACKOFF, last.corrections - AT_ONCE + 1) - now)
  }

  /**
   * Call this after each write. The same content again corrects what another program has written. Returns whether the
   * object is among the `rivals`.
   */
  wrote(key: string, content: unknown, now: number, field?: string): boolean {
    const last = this.#writes.get(key)
    const isCorrection = last !== undefined && last.content === content && isRecent(last, now)
    const corrections = isCorrection ? last.corrections + 1 : 0
    this.#writes.delete(key)
    const isNamed = isCorrection && last.isNamed
    this.#writes.set(key, { content, field, at: now, corrections, writer: last?.writer, isNamed })
    if (corrections >= AT_ONCE) this.#contested.add(key)
    for (const [old, write] of this.#writes) {
      if (isRecent(write, now)) break
      this.forget(old)
    }
    return corrections >= AT_ONCE
  }

  /** Takes an object as the API server sent it, and looks for the name of the other program. */
  see(key: string, metadata: object): void {
    const last = this.#writes.get(key)
    const writer = last && rivalIn(metadata, this.#isRival)
    if (writer) this.#writes.set(key, { ...last, writer })
  }

  forget(key: string): void {
    this.#writes.delete(key)
    this.#contested.delete(key)
  }

  /** The other program for each object that it keeps changing, as the beginning of a sentence. */
  rivals(now: number): ReadonlyMap<string, string> {
    const rivals = new Map<string, string>()
    for (const key of this.#contested) {
      const write = this.#writes.get(key)!
      if (isContested(write, now)) rivals.set(key, rivalOf(write))
    }
    return rivals
  }

  fieldOf(key: string): string | undefined {
    return this.#writes.get(key)?.field
  }

  /** The other program of one object, once: it is named again only after a calm time. */
  newRival(key: string, now: number): string | undefined {
    const last = this.#writes.get(key)
    if (!last || last.isNamed || !isContested(last, now)) return undefined
    this.#writes.set(key, { ...last, isNamed: true })
    return rivalOf(last)
  }
}

const isRecent = ({ at }: LastWrite, now: number): boolean => now - at <= CALM_MS

const isContested = (write: LastWrite, now: number): boolean =>
  write.corrections >= AT_ONCE && isRecent(write, now)

const rivalOf = ({ writer }: LastWrite): string => (writer ? `"${writer}"` : 'another program')
