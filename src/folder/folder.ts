// A folder of YAML files as an `ObjectSource`, with the statuses under `.status/`. Handles the events.
// `folder-files.ts` reads the user's files, `status-folder.ts` the statuses, and `folder-writes.ts` writes them.
import { statSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { parseObject } from '../config/parse.ts'
import type { ObjectRef, Problem } from '../config/problem.ts'
import type { ObjectChange, ObjectSource } from '../kube/source.ts'
import type { FileObject } from './file-objects.ts'
import { remarksOnFiles } from './file-set.ts'
import { FolderFiles } from './folder-files.ts'
import { FolderWrites } from './folder-writes.ts'
import { isHidden, ReadTree } from './read-tree.ts'
import { KINDS_READ_BACK, StatusFolder } from './status-folder.ts'
import { TreeWatch } from './watch-tree.ts'

export interface FolderOptions {
  readonly dir: string
  /** The namespace of configuration objects that name none. */
  readonly namespace: string
  /** A file or directory cannot be watched or read. Objects that were read before stay in force. */
  readonly onError: (error: Error) => void
  /** A status object cannot be written. Called once until all can. */
  readonly onWriteError?: (error: Error) => void
  /** False: read the folder once. */
  readonly watch?: boolean
  /** True: never write into the folder. */
  readonly isReadOnly?: boolean
  /** How often to look at every file, also without events. */
  readonly rescanMs?: number
}

/** Finds changes without events, as on a network file system or after an overflow of the kernel's queue. */
const RESCAN_MS = 30_000
/** How often to look for a missing folder. */
const RETURN_MS = 500

export function openFolder(options: FolderOptions): Folder {
  const dir = resolve(options.dir)
  const stats = statSync(dir, { throwIfNoEntry: false })
  if (!stats) throw new Error(`the folder of objects ${dir} does not exist`)
  if (!stats.isDirectory()) throw new Error(`${dir} is not a folder`)
  return new Folder({ ...options, dir })
}

export class Folder implements ObjectSource {
  readonly ready = Promise.resolve()
  readonly #options: FolderOptions
  readonly #tree: ReadTree
  readonly #user: FolderFiles
  readonly #status: StatusFolder
  readonly #statusDir: string
  readonly #dirtyStatus = new Set<string>()
  readonly writes: FolderWrites
  readonly #touched = new Set<string>()
  readonly #watches: TreeWatch[] = []
  readonly #rescan: NodeJS.Timeout | undefined
  #reading: NodeJS.Immediate | undefined
  #return: NodeJS.Timeout | undefined
  #dirty: () => void = () => {}

  constructor(options: FolderOptions) {
    const { dir, namespace, onError, isReadOnly = false } = options
    this.#options = options
    this.#statusDir = join(dir, '.status')
    // Watch before reading. A change in between is then seen twice instead of never.
    if (options.watch !== false) {
      this.#startWatching()
      this.#rescan = setInterval(
        () => this.#lookEverywhere(),
        options.rescanMs ?? RESCAN_MS,
      ).unref()
    }
    const onStill = (path: string) => this.#touch(path)
    this.#tree = new ReadTree(dir)
    using _held = this.#tree.hold()
    this.#user = new FolderFiles({ tree: this.#tree, namespace, onStill, onError, isReadOnly })
    this.#status = new StatusFolder(this.#statusDir, this.#tree)
    this.writes = new FolderWrites({
      ...options,
      user: this.#user,
      status: this.#status,
      dirtyStatus: this.#dirtyStatus,
      onChange: () => this.#dirty(),
    })
  }

  onChange(dirty: () => void): void {
    this.#dirty = dirty
  }

  takeChanges(): ObjectChange[] {
    for (const key of this.#status.missing) {
      if (!this.#user.files.entry(key)) this.#status.forget(key)
    }
    const keys = new Set([...this.#user.files.takeDirty(), ...this.#dirtyStatus])
    this.#dirtyStatus.clear()
    // An object with a mistake stays at the version before it.
    const earlier = this.#user.takeEarlier().map((entry) => this.#changeTo(entry))
    const changes = [...earlier, ...[...keys].map((key) => this.#changeOf(key))]
    for (const change of changes) this.writes.noteTaken(change)
    return changes
  }

  problems(): readonly Problem[] {
    const file = { kind: 'File', namespace: '', name: this.#options.dir, path: '' }
    const { files } = this.#user
    const found = [
      ...files.problems(),
      ...this.#status.problems(),
      ...this.writes.controller.problems(),
    ]
    const remarks = found.length > 0 ? [] : remarksOnFiles(files)
    const inFolder = [...found, ...remarks.map((remark) => ({ ...file, ...remark }))]
    if (!this.#user.isGone) return inFolder
    const message = 'the folder is gone; its last content stays in force'
    return [{ ...file, code: 'folder-gone', message }, ...inFolder]
  }

  isUnread({ name }: ObjectRef): boolean {
    return this.#user.mayHold(name)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const watch of this.#watches) watch[Symbol.dispose]()
    clearInterval(this.#rescan)
    clearTimeout(this.#return)
    clearImmediate(this.#reading)
    this.#dirty = () => {}
    await this.writes.stop()
    await this.#user[Symbol.asyncDispose]()
  }

  #changeOf(key: string): ObjectChange {
    const entry = this.#user.files.entry(key)
    return entry ? this.#changeTo(entry) : { ref: refOfKey(key) }
  }

  #changeTo({ key, ref, raw }: FileObject): ObjectChange {
    const whole = KINDS_READ_BACK.includes(ref.kind) ? this.#status.complete(key, raw) : raw
    return { ref, ...parseObject(whole, this.#options.namespace) }
  }

  #startWatching(): void {
    const { dir, onError } = this.#options
    const onPath = (path: string) => this.#touch(path)
    // Only the statuses of Services are watched: the controller that writes them may be another process.
    const isOther = (name: string) => isHidden(name) || /^(?!Service$)[A-Z]/.test(name)
    this.#watches.push(
      new TreeWatch({ root: dir, skips: isHidden, onPath, onError }),
      new TreeWatch({ root: this.#statusDir, skips: isOther, onPath, onError }),
    )
  }

  #lookEverywhere(): void {
    for (const watch of this.#watches) watch.resync()
    this.#touch(this.#options.dir)
    this.#touch(this.#statusDir)
  }

  /** Collects the events that have arrived already, and reads once for all of them. */
  #touch(path: string): void {
    this.#touched.add(path)
    this.#reading ??= setImmediate(() => {
      this.#reading = undefined
      try {
        this.#lookAtTouched()
      } catch (error) {
        this.#options.onError(error as Error)
      }
    })
  }

  #lookAtTouched(): void {
    using _held = this.#tree.hold()
    const returned = this.#user.lookForFolder()
    if (returned && !this.#user.isGone) this.#lookEverywhere()
    // While the folder is missing, its files only seem to be deleted.
    const touched = this.#user.isGone ? [] : [...this.#touched]
    this.#touched.clear()
    let changed = returned
    for (const path of touched) changed = this.#lookAt(path) || changed
    if (changed) this.#dirty()
    if (this.#user.isGone || this.#watches[0]?.isMissing) this.#awaitReturn()
  }

  /** No event reports that a folder is back, because its parent is not watched. */
  #awaitReturn(): void {
    clearTimeout(this.#return)
    this.#return = setTimeout(() => this.#lookEverywhere(), RETURN_MS).unref()
  }

  #lookAt(path: string): boolean {
    if (this.#status.contains(path)) return this.#lookAtStatus(path)
    // The kubelet updates all files of a mounted ConfigMap at once, by replacing the link `..data`.
    if (path === this.#options.dir) this.#watches[1]?.resync()
    if (!basename(path).startsWith('..')) return this.#user.look(path)
    this.#watches[0]?.resync()
    return this.#user.look(this.#options.dir)
  }

  #lookAtStatus(path: string): boolean {
    // The first status creates the directory, after the watch was set up.
    if (path === this.#statusDir) this.#watches[1]?.resync()
    const keys = this.#status.look(path)
    for (const key of keys) this.#dirtyStatus.add(key)
    return keys.length > 0
  }
}

function refOfKey(key: string): ObjectRef {
  const [kind = '', namespace = '', name = ''] = key.split('/')
  return { kind, namespace, name }
}
