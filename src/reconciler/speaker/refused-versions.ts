// Pure. The versions of all objects of one kind: the ones that FRR took last, and the ones that it refused.
import type { ObjectRef, Problem } from '../../config/problem.ts'
import { sameValue } from '../../config/same.ts'
import { problemOfField, type RefusedField } from './refusal-problems.ts'

interface RefusedVersion<T> {
  readonly version: T
  readonly fields: readonly RefusedField[]
  /** Undefined when the object is left out. */
  readonly instead: T | undefined
}

export class RefusedVersions<T extends { readonly name: string }> {
  #accepted: ReadonlyMap<string, T> = new Map()
  readonly #refused = new Map<string, RefusedVersion<T>>()

  get isEmpty(): boolean {
    return this.#refused.size === 0
  }

  get hasAccepted(): boolean {
    return this.#accepted.size > 0
  }

  has(name: string): boolean {
    return this.#refused.has(name)
  }

  /** The version to serve; undefined when the object is left out. */
  servedFor(version: T): T | undefined {
    const refused = this.#refused.get(version.name)
    return refused ? refused.instead : version
  }

  accept(served: readonly T[]): void {
    this.#accepted = byName(served)
  }

  /** Whether `refuse` falls back to another version that FRR took. */
  hasEarlier(version: T): boolean {
    const { name } = version
    return !this.#refused.has(name) && this.#accepted.has(name) && !this.isAccepted(version)
  }

  isAccepted(version: T): boolean {
    return sameValue(this.#accepted.get(version.name), version)
  }

  /**
   * Falls back to the version that FRR took last. When FRR refuses that one too, or never took one, `reduce` may return the
   * refused version without the refused field. `revert` takes only a part of the earlier version. Returns false when all of
   * the objects are left out already.
   */
  refuse(
    versions: readonly T[],
    field: RefusedField,
    reduce: (sent: T) => T | undefined = () => undefined,
    revert: (sent: T, earlier: T) => T = (_sent, earlier) => earlier,
  ): boolean {
    const served = versions.filter((version) => this.servedFor(version) !== undefined)
    for (const version of served) {
      const { name } = version
      const known = this.#refused.get(name)
      const instead = this.hasEarlier(version)
        ? revert(version, this.#accepted.get(name)!)
        : reduce(known?.instead ?? version)
      this.#refused.set(name, { version, fields: [...(known?.fields ?? []), field], instead })
    }
    return served.length > 0
  }

  /** An edited object deserves another try. */
  forgetEdited(current: readonly T[]): void {
    if (this.isEmpty) return
    const versions = byName(current)
    for (const [name, { version }] of this.#refused) {
      if (!sameValue(versions.get(name), version)) this.#refused.delete(name)
    }
  }

  clear(): void {
    this.#refused.clear()
  }

  problems(refOf: (version: T) => ObjectRef): Problem[] {
    return [...this.#refused.values()].flatMap(({ version, fields, instead }) =>
      fields.map((field) => ({
        ...problemOfField(refOf(version), field),
        ...(instead && { [this.isAccepted(instead) ? 'isInForce' : 'isPartlyInForce']: true }),
      })),
    )
  }
}

export const byName = <T extends { readonly name: string }>(list: readonly T[]): Map<string, T> =>
  new Map(list.map((one) => [one.name, one]))
