// Lists and reads the files of a folder, synchronously: reading a small file takes 20 µs, less than a promise, and
// no other code of this process runs during a scan.
import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
} from 'node:fs'
import { join } from 'node:path'
import { decodeText } from '../program/user-text.ts'

/** Identifies the content of a file without reading it. Equal stamps mean equal content. */
export type Stamp = string

/** In bytes. No text in Node can be much longer. */
const FILE_MAX = 500e6
const tooLarge = (size: number): string =>
  `the file has ${Math.ceil(size / 1e6)} MB, and at most ${FILE_MAX / 1e6} are read; divide it`

/** The open directories of this process, where Linux shows them. */
const OPEN_FILES = '/proc/self/fd'

export const isObjectFile = (name: string): boolean =>
  /\.(?:ya?ml|json)$/i.test(name) && !name.startsWith('.')

/** The hidden directory `..data` of a mounted ConfigMap has files that links show elsewhere. */
export const isHidden = (name: string): boolean => name.startsWith('.')

export class ReadTree {
  readonly root: string
  /** Leads to the directory that `hold` has opened. */
  #held: string | undefined

  constructor(root: string) {
    this.root = root
  }

  /**
   * Until the result is disposed, all reads see the directory that has the name now. Otherwise files would seem to
   * be deleted when somebody moves the directory, or mounts another one over it, between two reads.
   */
  hold(): Disposable {
    const file = openDirectory(this.root)
    if (file !== undefined && existsSync(OPEN_FILES)) this.#held = `${OPEN_FILES}/${file}`
    return {
      [Symbol.dispose]: () => {
        this.#held = undefined
        if (file !== undefined) closeSync(file)
      },
    }
  }

  /** Identifies the directory at a path. Undefined when there is none. */
  identityOf(path: string): string | undefined {
    return directoryIdentity(this.#real(path))
  }

  /** The object files below a directory, sorted by path, each with its stamp. */
  list(dir: string): Map<string, Stamp> {
    const found = new Map<string, Stamp>()
    const visit = (at: string, depth: number): void => {
      for (const entry of entriesOf(this.#real(at))) {
        const path = join(at, entry.name)
        if (isHidden(entry.name) || depth > 32) continue
        if (entry.isFile() && !isObjectFile(entry.name)) continue
        const stats = statSync(this.#real(path), { throwIfNoEntry: false })
        if (stats?.isDirectory()) visit(path, depth + 1)
        else if (stats?.isFile() && isObjectFile(entry.name)) found.set(path, stampOf(stats))
      }
    }
    visit(dir, 0)
    return new Map([...found].sort(([a], [b]) => (a < b ? -1 : 1)))
  }

  /** Undefined when the file does not exist. */
  stamp(path: string): Stamp | undefined {
    const stats = statSync(this.#real(path), { throwIfNoEntry: false })
    return stats?.isFile() ? stampOf(stats) : undefined
  }

  /** Undefined when the file does not exist. */
  text(path: string): string | undefined {
    const size = statSync(this.#real(path), { throwIfNoEntry: false })?.size ?? 0
    if (size > FILE_MAX) throw new Error(tooLarge(size))
    try {
      return decodeText(readFileSync(this.#real(path)))
    } catch (error) {
      if (isGone(error)) return undefined
      throw new Error(`cannot read ${path}`, { cause: error })
    }
  }

  #real(path: string): string {
    return this.#held === undefined ? path : this.#held + path.slice(this.root.length)
  }
}

/** Undefined when there is no directory at the path. */
export function directoryIdentity(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats?.isDirectory() ? `${stats.dev} ${stats.ino}` : undefined
}

export function isGone(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException).code
  return code === 'ENOENT' || code === 'ENOTDIR' || code === 'EISDIR'
}

const stampOf = ({ ino, size, mtimeMs, ctimeMs }: ReturnType<typeof statSync> & object): Stamp =>
  `${ino} ${size} ${mtimeMs} ${ctimeMs}`

function openDirectory(path: string): number | undefined {
  try {
    return openSync(path, constants.O_RDONLY | constants.O_DIRECTORY)
  } catch (error) {
    if (isGone(error)) return undefined
    throw error
  }
}

function entriesOf(dir: string) {
  try {
    return readdirSync(dir, { withFileTypes: true })
  } catch (error) {
    if (isGone(error)) return []
    throw error
  }
}
