// Pure. Combines all files of a folder: finds the objects that a changed file changes, and decides which
// definition counts when two files define one object. `folder-files.ts` reads the files.
import type { Problem } from '../config/problem.ts'
import { keepHidden, type YamlFile, type YamlObject } from './yaml-file.ts'

export class FileSet {
  readonly #files = new Map<string, YamlFile>()
  /** Key of an object → paths of the files that define it, in order. The first one counts. */
  readonly #definers = new Map<string, readonly string[]>()
  readonly #dirty = new Set<string>()

  get paths(): readonly string[] {
    return [...this.#files.keys()]
  }

  file(path: string): YamlFile | undefined {
    return this.#files.get(path)
  }

  entry(key: string): YamlObject | undefined {
    const path = this.#writtenIn(key)[0] ?? this.#definers.get(key)?.[0]
    return path === undefined ? undefined : this.#files.get(path)?.entries.get(key)
  }

  keys(): MapIterator<string> {
    return this.#definers.keys()
  }

  set(path: string, read: YamlFile): void {
    const before = this.#files.get(path)
    const file = keepHidden(read, before)
    this.#files.set(path, file)
    for (const [key, entry] of file.entries) {
      if (before?.entries.get(key) === entry) continue
      this.#dirty.add(key)
      if (!before?.entries.has(key)) this.#define(key, path)
    }
    for (const key of before?.entries.keys() ?? []) {
      if (!file.entries.has(key)) this.#undefine(key, path)
    }
  }

  remove(path: string): void {
    for (const key of this.#files.get(path)?.entries.keys() ?? []) this.#undefine(key, path)
    this.#files.delete(path)
  }

  /** Returns the keys of the objects that have changed since the last call. */
  takeDirty(): string[] {
    const keys = [...this.#dirty]
    this.#dirty.clear()
    return keys
  }

  problems(): Problem[] {
    const inFiles = [...this.#files].flatMap(([path, file]) =>
      file.problems.map(({ line, column, ...mistake }): Problem => {
        const where = `line ${line}${column === undefined ? '' : `, column ${column}`}`
        return { kind: 'File', namespace: '', name: path, path: where, ...mistake }
      }),
    )
    const twice = [...this.#definers]
      .filter(([, paths]) => paths.length > 1)
      .map(([key]) => [key, this.#writtenIn(key)] as const)
      .filter(([, paths]) => paths.length > 1)
      .map(([key, paths]) => {
        const message = `defined in ${paths.join(' and in ')}; the one in ${paths[0]} is used`
        return { ...this.entry(key)!.ref, path: '', code: 'defined-twice', message }
      })
    return [...inFiles, ...twice].sort((a, b) =>
      a.kind + a.name + a.namespace < b.kind + b.name + b.namespace ? -1 : 1,
    )
  }

  /** Files of other programs, such as Deployments and Helm's values. */
  passedOver(): string[] {
    return [...this.#files]
      .filter(([, { entries, problems }]) => entries.size + problems.length === 0)
      .map(([path]) => path)
  }

  /** The files that have the object itself, and no placeholder for it. */
  #writtenIn(key: string): readonly string[] {
    const paths = this.#definers.get(key) ?? []
    return paths.filter((path) => !this.#files.get(path)?.entries.get(key)?.isPlaceholder)
  }

  #define(key: string, path: string): void {
    this.#definers.set(key, [...(this.#definers.get(key) ?? []), path].sort())
  }

  #undefine(key: string, path: string): void {
    this.#dirty.add(key)
    const left = (this.#definers.get(key) ?? []).filter((definer) => definer !== path)
    if (left.length > 0) this.#definers.set(key, left)
    else this.#definers.delete(key)
  }
}

export function remarksOnFiles(files: FileSet): Pick<Problem, 'code' | 'message' | 'severity'>[] {
  if (files.keys().next().done) {
    const message =
      'no file here has an object that Ferrule reads; it reads *.yaml, *.yml and *.json'
    return [{ code: 'no-objects', message, severity: 'warning' }]
  }
  const [first, ...more] = files.passedOver()
  if (first === undefined) return []
  const others = more.length > 0 ? ` and ${more.length} more` : ''
  const message = `passed over ${first}${others}: no object there that Ferrule reads`
  return [{ code: 'other-file', message, severity: 'note' }]
}
