// Follows the statuses of one kind that other processes write into a folder. A folder has no watch for them, so the caller asks
// again and again, and only new files cost time.
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import { ReadTree, type Stamp } from './read-tree.ts'

export class ReportFiles<Kept> {
  readonly #tree: ReadTree
  readonly #dir: string
  readonly #keep: (object: unknown) => Kept | undefined
  /** By path. Undefined before the first reading. */
  #files:
    | ReadonlyMap<string, { readonly stamp: Stamp; readonly kept: Kept | undefined }>
    | undefined

  /** `keep` returns the part of an object that the caller needs, or undefined if the object does not count. */
  constructor(objects: string, kind: string, keep: (object: unknown) => Kept | undefined) {
    this.#tree = new ReadTree(objects)
    this.#dir = join(objects, '.status', kind)
    this.#keep = keep
  }

  /** Undefined if no file has changed since the last call. */
  readIfChanged(): Kept[] | undefined {
    const before = this.#files
    const stamps = [...this.#tree.list(this.#dir)]
    const isKnown = ([path, stamp]: [string, Stamp]) => before?.get(path)?.stamp === stamp
    if (before?.size === stamps.length && stamps.every(isKnown)) return undefined
    this.#files = new Map(
      stamps.map(([path, stamp]) => [
        path,
        isKnown([path, stamp]) ? before!.get(path)! : { stamp, kept: this.#read(path) },
      ]),
    )
    return [...this.#files.values()].flatMap(({ kept }) => (kept === undefined ? [] : [kept]))
  }

  #read(path: string): Kept | undefined {
    const object = parseDocument(this.#tree.text(path) ?? '').toJS()
    return object?.metadata ? this.#keep(object) : undefined
  }
}
