// Writes frr.conf, which FRR reads at its next start. Separate from apply.ts, because a full disk must not
// keep a change from the running daemons.
import type { BigIntStats } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { hasSameItems } from '../../config/incremental/sorted-lists.ts'
import { replaceFile } from '../../tasks/replace-file.ts'

export interface ConfPerms {
  /** Default 0640, because the file may hold passwords. */
  readonly mode?: number
  /** Default: the owner of the directory, so that FRR's user can read the file. */
  readonly uid?: number
  readonly gid?: number
}

/** A text in parts. Two versions of a long one share most parts, and to join them would leave 600 kB of garbage. */
type Parts = readonly string[]

export class ConfFile {
  readonly #dir: string
  readonly #perms: ConfPerms
  /** The file as it was written or found, so that it need not be read. The stamp changes with every write. */
  #last: { readonly parts: Parts; readonly stamp: string | undefined } | undefined
  #buffer = Buffer.alloc(0)

  constructor(dir: string, perms: ConfPerms = {}) {
    this.#dir = dir
    this.#perms = perms
  }

  /** Replaces the file as a whole, or leaves it as it was. Returns false when it has this text already. One call at a time. */
  async write(parts: Parts): Promise<boolean> {
    const path = join(this.#dir, 'frr.conf')
    const stamp = await stat(path, { bigint: true }).then(stampOf, () => undefined)
    const last = stamp !== undefined && this.#last?.stamp === stamp ? this.#last : undefined
    const isSame = last
      ? isSameText(last.parts, parts)
      : (await readIfThere(path)) === parts.join('')
    this.#last = { parts, stamp: isSame ? stamp : stampOf(await this.#replace(path, parts)) }
    return !isSame
  }

  async #replace(path: string, parts: Parts): Promise<BigIntStats> {
    const { mode = 0o640, uid, gid } = this.#perms
    try {
      const owner = await stat(this.#dir)
      return await replaceFile(path, this.#encode(parts), {
        mode,
        owner: { uid: uid ?? owner.uid, gid: gid ?? owner.gid },
        isSynced: true,
      })
    } catch (cause) {
      throw new Error(`cannot write ${path}: ${(cause as Error).message}`, { cause })
    }
  }

  /** Valid until the next call. */
  #encode(parts: Parts): Uint8Array {
    // UTF-8 has up to three bytes for a code unit. Pages that are never written take no memory.
    const bytesMax = 3 * parts.reduce((sum, part) => sum + part.length, 0)
    if (this.#buffer.length < bytesMax) this.#buffer = Buffer.allocUnsafeSlow(2 * bytesMax)
    let end = 0
    for (const part of parts) end += this.#buffer.write(part, end)
    return this.#buffer.subarray(0, end)
  }
}

/** May be false for a text that is cut at other places. That costs only a write. */
const isSameText = (a: Parts, b: Parts): boolean =>
  a.length > 1 && b.length > 1 ? hasSameItems(a, b) : a.join('') === b.join('')

/** Undefined when FRR has no frr.conf yet. */
export const readConf = (dir: string): Promise<string | undefined> =>
  readIfThere(join(dir, 'frr.conf'))

/** Leaves out ctime, because the rename of a draft changes it. */
const stampOf = ({ ino, size, mtimeNs }: BigIntStats): string => `${ino} ${size} ${mtimeNs}`

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
