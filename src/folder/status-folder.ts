// Reads and writes the statuses in `.status/<Kind>/<namespace>/<name>.yaml`. Ferrule never writes into a user's own
// files. Each status file holds the whole object, but only its status and Ferrule's annotations are read back.
import { hash } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { parseDocument, stringify } from 'yaml'
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { RawObject } from '../api/kinds.ts'
import type { Problem } from '../config/problem.ts'
import type { ServiceReport } from '../kube/cluster/service-reports.ts'
import { isHidden, ReadTree } from './read-tree.ts'
import { writeWhole } from './write-file.ts'

/** Annotations that only Ferrule sets. Their values in the user's file do not count. */
const OWNED = [ALLOCATED_FROM_POOL]

/** Passes read the addresses of Services, and the retained addresses of pools. */
export const KINDS_READ_BACK: readonly string[] = ['Service', 'IPAddressPool']

/** The part of a file to keep in memory. The text of all files would be most of the memory. */
interface Saved {
  readonly digest: string
  readonly labels: Readonly<Record<string, string>>
  readonly annotations: Readonly<Record<string, string>>
  readonly status: unknown
}

/** An object with all fields that the user wrote. */
export interface WholeObject extends RawObject {
  readonly metadata: RawObject['metadata'] & {
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly status?: unknown
}

export class StatusFolder {
  readonly root: string
  readonly #tree: ReadTree
  readonly #saved = new Map<string, Saved>()
  /** Services whose file has been deleted. Their last status stays in force as long as the Service exists. */
  readonly #missing = new Set<string>()
  readonly #unreadable = new Map<string, string>()

  constructor(root: string, tree: ReadTree) {
    this.root = root
    this.#tree = tree
    for (const kind of KINDS_READ_BACK) this.readKind(kind)
  }

  /** Returns `Service/namespace/name` for a status file, and undefined for any other path. */
  keyOf(path: string): string | undefined {
    const [kind, namespace, file, ...deeper] = relative(this.root, path).split('/')
    if (!file?.endsWith('.yaml') || file.startsWith('.') || deeper.length > 0) return undefined
    return `${kind}/${namespace}/${basename(file, '.yaml')}`
  }

  pathOf(key: string): string {
    return join(this.root, `${key}.yaml`)
  }

  /** Reads a file and returns whether it has changed. Ferrule's own writes are no change. */
  read(path: string): boolean {
    const key = this.keyOf(path)
    if (key === undefined) return false
    const text = this.#tree.text(path)
    if (text === undefined) return this.#readGone(key)
    this.#missing.delete(key)
    if (this.#saved.get(key)?.digest === digestOf(text)) return false
    const document = parseDocument(text, { prettyErrors: false })
    const object: unknown = document.errors.length === 0 ? document.toJS() : undefined
    if (!isWhole(object)) {
      // Another program has written this file. The last valid status stays in force.
      this.#unreadable.set(key, document.errors[0]?.message ?? 'this is no object')
      return false
    }
    this.#unreadable.delete(key)
    this.#saved.set(key, savedFrom(object, text))
    return true
  }

  #readGone(key: string): boolean {
    this.#unreadable.delete(key)
    if (!key.startsWith('Service/')) return this.#saved.delete(key)
    if (!this.#saved.has(key) || this.#missing.has(key)) return false
    this.#missing.add(key)
    return true
  }

  /** The Services whose last status is in force but not in a file. */
  get missing(): readonly string[] {
    return [...this.#missing]
  }

  forget(key: string): void {
    this.#missing.delete(key)
    this.#saved.delete(key)
  }

  /** Reads the file or directory that an event is about. Returns the keys of the changed objects. */
  look(path: string): string[] {
    return this.#filesAt(path)
      .filter((file) => this.read(file))
      .map((file) => this.keyOf(file)!)
  }

  problems(): Problem[] {
    return [...this.#unreadable].map(([key, message]) => {
      const name = join(basename(this.root), `${key}.yaml`)
      return { kind: 'File', namespace: '', name, path: '', code: 'syntax', message }
    })
  }

  /** The keys of all statuses of a kind. */
  keys(kind: string): string[] {
    return [...this.#saved.keys()].filter((key) => key.startsWith(`${kind}/`))
  }

  labels(key: string): Readonly<Record<string, string>> {
    return this.#saved.get(key)?.labels ?? {}
  }

  /** Replaces the status and Ferrule's annotations in the user's object by the saved ones. */
  complete(key: string, object: RawObject): WholeObject {
    const saved = this.#saved.get(key)
    if (!saved) return object
    const whole: WholeObject = object
    const written = Object.entries(whole.metadata.annotations ?? {})
    const annotations = {
      ...Object.fromEntries(written.filter(([name]) => !OWNED.includes(name))),
      ...saved.annotations,
    }
    return { ...whole, metadata: { ...whole.metadata, annotations }, status: saved.status }
  }

  /** Writes the file if its content differs. Returns whether it did. */
  async write(key: string, object: WholeObject): Promise<boolean> {
    // Without line breaks inside values, the text is half as long and printed twice as fast.
    const text = stringify(object, { lineWidth: 0, aliasDuplicateObjects: false })
    const saved = savedFrom(object, text)
    const isNew = this.#saved.get(key)?.digest !== saved.digest || this.#missing.has(key)
    if (isNew) await writeWhole(this.pathOf(key), text, dirname(this.root))
    if (isNew) this.#unreadable.delete(key)
    this.#missing.delete(key)
    this.#saved.set(key, saved)
    return isNew
  }

  async remove(key: string): Promise<void> {
    if (this.#saved.has(key)) await rm(this.pathOf(key), { force: true })
    this.forget(key)
  }

  /** Reads the statuses of a kind that is not watched. Other components may have written them. */
  readKind(kind: string): void {
    const found = new Set(this.#tree.list(join(this.root, kind)).keys())
    for (const key of this.keys(kind)) found.add(this.pathOf(key))
    for (const path of found) this.read(path)
  }

  #filesAt(path: string): string[] {
    if (path !== this.root && isHidden(basename(path))) return []
    if (path.endsWith('.yaml')) return [path]
    const services = join(this.root, 'Service')
    const dir = services.startsWith(path) ? services : path
    const stood = this.keys('Service').map((key) => this.pathOf(key))
    const gone = stood.filter((file) => file.startsWith(`${dir}/`))
    return [...new Set([...gone, ...this.#tree.list(dir).keys()])]
  }

  contains(path: string): boolean {
    return path === this.root || path.startsWith(`${this.root}/`)
  }
}

/** Reads what the speakers of a folder report. Leaves out files without the word, which is quicker than to parse them. */
export function readReports<Report = ServiceReport>(
  dir: string,
  kind: 'ServiceL2Status' | 'ServiceBGPStatus' | 'BGPSessionState' | 'ConfigurationState',
  word: string,
): Report[] {
  const tree = new ReadTree(dir)
  return [...tree.list(join(dir, '.status', kind)).keys()].flatMap((path) => {
    const text = tree.text(path) ?? ''
    const object: unknown = text.includes(word) ? parseDocument(text).toJS() : undefined
    return isWhole(object) ? [object as Report] : []
  })
}

const digestOf = (text: string): string => hash('sha1', text, 'base64')

function savedFrom({ metadata, status }: WholeObject, text: string): Saved {
  const annotations = Object.entries(metadata.annotations ?? {})
  return {
    digest: digestOf(text),
    labels: metadata.labels ?? {},
    annotations: Object.fromEntries(annotations.filter(([name]) => OWNED.includes(name))),
    status: status ?? {},
  }
}

function isWhole(value: unknown): value is WholeObject {
  const { kind, metadata } = (value ?? {}) as Partial<WholeObject>
  return typeof kind === 'string' && typeof metadata === 'object' && metadata !== null
}
