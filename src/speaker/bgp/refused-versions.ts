// Pure. The versions of all objects of one kind: the ones that FRR took last, and the ones that it rejected.
import type { ObjectRef, Problem } from '../../config/problem.ts'
import { sameValue } from '../../config/same.ts'
import { problemOfField, type RejectedField } from './rejection-problems.ts'

interface RejectedVersion<T> {
  readonly version: T
  readonly fields: readonly RejectedField[]
  /** Undefined when the object is left out. */
  readonly instead: T | undefined
}

export class RejectedVersions<T extends { readonly name: string }> {
  #accepted: ReadonlyMap<string, T> = new Map()
  readonly #rejected = new Map<string, RejectedVersion<T>>()

  get isEmpty(): boolean {
    return this.#rejected.size === 0
  }

  get hasAccepted(): boolean {
    return this.#accepted.size > 0
  }

  has(name: string): boolean {
    return this.#rejected.has(name)
  }

  /** The version to serve; undefined when the object is left out. */
  servedFor(version: T): T | undefined {
    const rejected = this.#rejected.get(version.name)
    return rejected ? rejected.instead : version
  }

  accept(served: readonly T[]): void {
    this.#accepted = byName(served)
  }

  /** Whether `reject` falls back to another version that FRR took. */
  hasEarlier(version: T): boolean {
    const { name } = version
    return !this.#rejected.has(name) && this.#accepted.has(name) && !this.isAccepted(version)
  }

  isAccepted(version: T): boolean {
    return sameValue(this.#accepted.get(version.name), version)
  }

  /**
   * Falls back to the version that FRR took last. When FRR rejects that one too, or never took one, `reduce` may return the
   * rejected version without the rejected field. `revert` takes only a part of the earlier version. Returns false when all of
   * the objects are left out already.
   */
  reject(
    versions: readonly T[],
    field: RejectedField,
    reduce: (sent: T) => T | undefined = () => undefined,
    revert: (sent: T, earlier: T) => T = (_sent, earlier) => earlier,
  ): boolean {
    const served = versions.filter((version) => this.servedFor(version) !== undefined)
    for (const version of served) {
      const { name } = version
      const known = this.#rejected.get(name)
      const instead = this.hasEarlier(version)
        ? revert(version, this.#accepted.get(name)!)
        : reduce(known?.instead ?? version)
      this.#rejected.set(name, { version, fields: [...(known?.fields ?? []), field], instead })
    }
    return served.length > 0
  }

  /** An edited object deserves another try. */
  forgetEdited(current: readonly T[]): void {
    if (this.isEmpty) return
    const versions = byName(current)
    for (const [name, { version }] of this.#rejected) {
      if (!sameValue(versions.get(name), version)) this.#rejected.delete(name)
    }
  }

  clear(): void {
    this.#rejected.clear()
  }

  problems(refOf: (version: T) => ObjectRef): Problem[] {
    return [...this.#rejected.values()].flatMap(({ version, fields, instead }) =>
      fields.map((field) => ({
        ...problemOfField(refOf(version), field),
        ...(instead && { [this.isAccepted(instead) ? 'isInForce' : 'isPartlyInForce']: true }),
      })),
    )
  }
}

export const byName = <T extends { readonly name: string }>(list: readonly T[]): Map<string, T> =>
  new Map(list.map((item) => [item.name, item]))
