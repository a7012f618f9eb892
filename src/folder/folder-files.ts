// Reads the user's files of a folder after events about them. A file that another program may still be writing
// counts only when it has stopped changing; until then its last content stays in force.
import { basename, relative } from 'node:path'
import { parseObject } from '../config/parse.ts'
import { describe } from '../net/describe.ts'
import { FileSet } from './file-set.ts'
import { isHidden, isObjectFile, type ReadTree, type Stamp } from './read-tree.ts'
import { ValidTexts } from './valid-texts.ts'
import {
  mayBeUnfinished,
  readYamlFile,
  unreadableFile,
  type YamlFile,
  type YamlObject,
} from './yaml-file.ts'

/** How long a text that may be unfinished has to stay the same before it counts. */
const STILL_MS = 25
/** How long another directory in the place of the folder has to stay the same before a missing file counts as deleted. */
const COPIED_MS = 2000

interface Waiting {
  readonly text: string | undefined
  readonly since: number
  readonly timer: NodeJS.Timeout
}

export interface FolderFilesOptions {
  readonly tree: ReadTree
  readonly namespace: string
  /** Called when it is time to look again at a file that had to wait. */
  readonly onStill: (path: string) => void
  readonly onError: (error: Error) => void
  readonly isReadOnly: boolean
}

export class FolderFiles implements AsyncDisposable {
  readonly files = new FileSet()
  readonly #tree: ReadTree
  readonly #namespace: string
  readonly #onStill: (path: string) => void
  readonly #stamps = new Map<string, Stamp>()
  readonly #waiting = new Map<string, Waiting>()
  readonly #valid: ValidTexts
  readonly #earlier: YamlObject[] = []
  /** Identifies the directory that the files are from. Another one may be mounted or moved in its place. */
  #root: string | undefined
  #isGone = false
  /** The content of another directory in the place of the folder, and since when it is the same. */
  #copy = { listing: '', since: 0 }

  constructor({ tree, namespace, onStill, onError, isReadOnly }: FolderFilesOptions) {
    this.#tree = tree
    this.#namespace = namespace
    this.#onStill = onStill
    this.#valid = new ValidTexts(tree, { onError, isReadOnly })
    this.#root = tree.identityOf(tree.root)
    for (const [path, stamp] of tree.list(tree.root)) {
      // At the start there is no earlier content to protect, so no file waits.
      const text = this.#textOrError(path)
      if (text instanceof Error) this.#accept(path, unreadableFile('', describe(text)), stamp)
      else if (text !== undefined) this.#acceptFirst(path, text, stamp)
    }
    for (const name of this.#valid.names) if (!this.files.file(name)) this.#valid.drop(name)
  }

  #textOrError(path: string): string | undefined | Error {
    try {
      return this.#tree.text(path)
    } catch (error) {
      return error as Error
    }
  }

  /** The objects that files with a mistake had before this process started. Empty after the first call. */
  takeEarlier(): readonly YamlObject[] {
    return this.#earlier.splice(0)
  }

  /** The folder itself is moved or unmounted. Its objects stay in force. */
  get isGone(): boolean {
    return this.#isGone
  }

  /** Whether every object in the folder could be read. */
  get isComplete(): boolean {
    const files = this.files
    return (
      !this.#isGone &&
      this.#waiting.size === 0 &&
      !files.paths.some((path) => files.file(path)?.isBroken)
    )
  }

  /** Whether a file that is no YAML mentions the name. */
  mayHold(name: string): boolean {
    const broken = this.files.paths
      .map((path) => this.files.file(path))
      .filter((file) => file?.isBroken)
    return broken.some((file) => file?.text.includes(name))
  }

  /** Checks whether the folder exists. Returns whether that has changed. */
  lookForFolder(): boolean {
    const wasGone = this.#isGone
    const root = this.#tree.identityOf(this.#tree.root)
    this.#isGone = root === undefined || (root !== this.#root && !this.#isWhole())
    if (!this.#isGone) this.#root = root
    return wasGone !== this.#isGone
  }

  /**
   * Whether another directory in the place of the folder counts. It may be the empty mount point of an unmounted
   * disk, or a copy that is not complete yet.
   */
  #isWhole(): boolean {
    const found = this.#tree.list(this.#tree.root)
    if ([...this.#stamps.keys()].every((path) => found.has(path))) return true
    const listing = [...found].join()
    const now = performance.now()
    if (listing !== this.#copy.listing) this.#copy = { listing, since: now }
    return found.size > 0 && now - this.#copy.since >= COPIED_MS
  }

  /** Reads the files that an event is about. Returns whether an object may have changed. */
  look(path: string): boolean {
    let changed = false
    for (const file of this.#filesAt(path)) changed = this.#lookAt(file) || changed
    return changed
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { timer } of this.#waiting.values()) clearTimeout(timer)
    await this.#valid[Symbol.asyncDispose]()
  }

  /** An event is about one file, or about a directory with its present and former files. */
  #filesAt(path: string): Iterable<string> {
    const name = basename(path)
    if (isObjectFile(name) && !this.#tree.identityOf(path)) return [path]
    if (path !== this.#tree.root && isHidden(name)) return []
    const known = [...this.#stamps.keys(), ...this.#waiting.keys()]
    const stood = known.filter((file) => file.startsWith(`${path}/`))
    return new Set([...this.#tree.list(path).keys(), ...stood])
  }

  #lookAt(path: string): boolean {
    const stamp = this.#tree.stamp(path)
    if (stamp !== undefined && stamp === this.#stamps.get(path)) {
      this.#stopWaiting(path)
      return false
    }
    const text = stamp === undefined ? undefined : this.#tree.text(path)
    if (text === undefined || stamp === undefined) return this.#lookAtGone(path)
    const before = this.files.file(this.#nameOf(path))
    if (text === before?.text) {
      this.#stamps.set(path, stamp)
      this.#stopWaiting(path)
      return false
    }
    const read = readYamlFile(text, this.#namespace, before)
    if (mayBeUnfinished(read, before) && this.#mustWait(path, text)) return false
    this.#accept(path, read, stamp)
    return true
  }

  /** Waits before it takes a file for deleted: some editors delete it just before they write the new one. */
  #lookAtGone(path: string): boolean {
    if (!this.#stamps.has(path)) {
      this.#stopWaiting(path)
      return false
    }
    if (this.#mustWait(path, undefined)) return false
    this.#stopWaiting(path)
    this.#stamps.delete(path)
    this.#valid.drop(this.#nameOf(path))
    this.files.remove(this.#nameOf(path))
    return true
  }

  #mustWait(path: string, text: string | undefined): boolean {
    const seen = this.#waiting.get(path)
    const isSame = seen !== undefined && seen.text === text
    if (isSame && performance.now() - seen.since >= STILL_MS) return false
    clearTimeout(seen?.timer)
    const since = isSame ? seen.since : performance.now()
    const left = since + STILL_MS - performance.now()
    // One millisecond more, because a timer may fire slightly too early.
    const timer = setTimeout(() => this.#onStill(path), Math.ceil(left) + 1)
    this.#waiting.set(path, { text, since, timer })
    return true
  }

  #stopWaiting(path: string): void {
    clearTimeout(this.#waiting.get(path)?.timer)
    this.#waiting.delete(path)
  }

  #acceptFirst(path: string, text: string, stamp: Stamp): void {
    const name = this.#nameOf(path)
    const valid = this.#valid.get(name)
    if (valid !== undefined && this.#hasMistake(readYamlFile(text, this.#namespace))) {
      const before = readYamlFile(valid, this.#namespace)
      this.files.set(name, before)
      this.#earlier.push(...before.entries.values())
    }
    this.#accept(path, readYamlFile(text, this.#namespace, this.files.file(name)), stamp)
  }

  #accept(path: string, read: YamlFile, stamp: Stamp): void {
    this.#stopWaiting(path)
    this.#stamps.set(path, stamp)
    const name = this.#nameOf(path)
    const before = this.files.file(name)
    if (this.#valid.get(name) !== undefined) {
      if (!this.#hasMistake(read)) this.#valid.drop(name)
    } else if (before && this.#hasMistake(read, before)) this.#valid.keep(name, before.text)
    this.files.set(name, read)
  }

  /** Looks only at objects that differ from `before`, because a file may have thousands. */
  #hasMistake({ isBroken, entries }: YamlFile, before?: YamlFile): boolean {
    return (
      isBroken ||
      entries.values().some((entry) => {
        if (before?.entries.get(entry.key) === entry) return false
        return !('object' in parseObject(entry.raw, this.#namespace))
      })
    )
  }

  #nameOf(path: string): string {
    return relative(this.#tree.root, path)
  }
}
