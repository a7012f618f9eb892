// Reports the paths in a folder at which something has happened. chokidar watches each directory, and its raw events
// name the changed file at once. Its events `add` and `change` need a watch for each file, lose a quick second write,
// and miss a replaced directory.
import { readdirSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { FSWatcher } from 'chokidar'
import { directoryIdentity, isGone } from './read-tree.ts'

export interface TreeWatchOptions {
  /** An absolute path. */
  readonly root: string
  /** True for the names of directories that are not watched. */
  readonly skips: (name: string) => boolean
  /** A file or directory was created, changed or deleted. Also called once for each new directory. */
  readonly onPath: (path: string) => void
  readonly onError: (error: Error) => void
}

/** Stops at circles of symbolic links. No folder of objects is this deep. */
const DEPTH_MAX = 32

/**
 * Watches one directory and nothing else. chokidar has no options for that. The methods are in its types, but not in
 * its documentation. After an update, the compiler checks that they exist, and a test that chokidar reads no files.
 */
class DirectoryWatcher extends FSWatcher {
  readonly #dir: string

  constructor(dir: string) {
    // On macOS, the default backend would watch all directories below, too.
    super({ backend: 'native' })
    this.#dir = dir
  }

  /** chokidar would call lstat after each event, and watch the parent of a missing directory. */
  override isIgnored(path: string): boolean {
    return resolve(path) !== resolve(this.#dir)
  }

  /** Denies every listing. chokidar would call lstat for all files of the directory. */
  override createScanStream(): undefined {}

  /** Reports a missing directory, too. */
  override handleError(error: unknown): void {
    if (!this.closed) this.emit('error', error)
  }
}

interface WatchedDirectory {
  readonly identity: string
  readonly close: () => void
}

export class TreeWatch implements Disposable {
  /** Resolves when the directories that existed at the start are watched. */
  readonly ready: Promise<void>
  readonly #options: TreeWatchOptions
  readonly #watched = new Map<string, WatchedDirectory>()
  #isMissing = false

  constructor(options: TreeWatchOptions) {
    this.#options = options
    this.ready = this.#enter(options.root)
  }

  /** The folder did not exist when it was to be watched, so no event will report it. */
  get isMissing(): boolean {
    return this.#isMissing
  }

  /** Finds directories without events: the event was lost, or a link has a new target. */
  resync(): void {
    for (const dir of this.#watched.keys()) if (!isDirectory(dir)) this.#leave(dir)
    void this.#enter(this.#options.root)
  }

  [Symbol.dispose](): void {
    this.#leave(this.#options.root)
  }

  /** Watches a directory and all directories below it. */
  async #enter(dir: string, isRetry = false): Promise<void> {
    const { root, skips, onPath, onError } = this.#options
    try {
      const identity = directoryIdentity(dir)
      if (dir === root) this.#isMissing = identity === undefined
      const known = this.#watched.get(dir)
      // The directory is gone, or another one has taken its name. The old watch does not see the new files.
      if (known && known.identity !== identity) this.#leave(dir)
      if (identity === undefined || depthOf(dir) - depthOf(root) > DEPTH_MAX) return
      if (!this.#watched.has(dir)) {
        // Watch before listing. A file that appears in between is then seen twice instead of never.
        await this.#watch(dir, identity)
        if (!this.#watched.has(dir)) return
        onPath(dir)
        // The watch begins asynchronously, so check the identity again.
        return await this.#enter(dir)
      }
      const entries = readdirSync(dir, { withFileTypes: true }).filter(
        (entry) => !entry.isFile() && !skips(entry.name),
      )
      await Promise.all(entries.map(({ name }) => this.#enter(join(dir, name))))
    } catch (cause) {
      if (isGone(cause) && !isRetry) {
        // The directory was deleted meanwhile. Another one may exist there already.
        onPath(dir)
        return await this.#enter(dir, true)
      }
      const isFull = (cause as NodeJS.ErrnoException).code === 'ENOSPC'
      const hint = isFull ? ' (raise fs.inotify.max_user_watches)' : ''
      onError(new Error(`cannot watch ${dir}${hint}`, { cause }))
    }
  }

  /** Resolves when the watch has begun, or was closed before that. */
  #watch(dir: string, identity: string): Promise<void> {
    const begun = Promise.withResolvers<void>()
    const watcher = new DirectoryWatcher(dir)
    watcher.on('ready', begun.resolve)
    watcher.on('raw', (_, name) => this.#handle(dir, name))
    watcher.on('error', (error) => {
      begun.reject(error)
      // The next `resync` tries again.
      this.#leave(dir)
    })
    const close = (): void => {
      void watcher.close()
      begun.resolve()
    }
    this.#watched.set(dir, { identity, close })
    watcher.add(dir)
    return begun.promise
  }

  #handle(dir: string, name: string | null): void {
    // Without a name, the event is about any file in the directory.
    const path = resolve(dir, name ?? '')
    if (name !== null && !this.#options.skips(name)) void this.#enter(path)
    this.#options.onPath(path)
    // A deleted directory is reported under its own name. Another one may exist there already.
    if (name === basename(dir)) {
      this.#leave(dir)
      void this.#enter(dir)
    }
  }

  #leave(dir: string): void {
    for (const [path, { close }] of this.#watched) {
      if (path !== dir && !path.startsWith(`${dir}/`)) continue
      close()
      this.#watched.delete(path)
    }
  }
}

const depthOf = (path: string): number => path.split('/').length

const isDirectory = (path: string): boolean => directoryIdentity(path) !== undefined
