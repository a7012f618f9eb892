// Replaces a file as a whole, and never writes through a link. Root writes into directories of other users, such as
// FRR's; a link there could lead to any file of the machine.
import { randomUUID } from 'node:crypto'
import type { BigIntStats } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'

export interface FileOwner {
  readonly uid: number
  readonly gid: number
}

export interface ReplaceOptions {
  readonly mode?: number
  readonly owner?: FileOwner
  /** Waits until the disk has the text, so that a crash of the machine leaves no empty file. */
  readonly isSynced?: boolean
}

/**
 * The draft has a hidden name, so that no reader of the directory takes it for a file of its own.
 * Returns the draft's stats: under its final name, another program may have edited the file already.
 */
export async function replaceFile(
  path: string,
  text: string | Uint8Array,
  options: ReplaceOptions = {},
): Promise<BigIntStats> {
  const draft = join(dirname(path), `.${basename(path)}.${randomUUID()}`)
  try {
    const stats = await writeNew(draft, text, options)
    await rename(draft, path)
    return stats
  } catch (error) {
    // On a full disk a part of the file remains.
    await rm(draft, { force: true }).catch(() => {})
    throw error
  }
}

async function writeNew(
  path: string,
  text: string | Uint8Array,
  { mode, owner, isSynced }: ReplaceOptions,
): Promise<BigIntStats> {
  await using file = await open(path, 'wx', mode)
  await file.writeFile(text)
  // `open` applies this process's umask to the mode.
  if (mode !== undefined) await file.chmod(mode)
  if (isSynced) await file.sync()
  if (owner) await file.chown(owner.uid, owner.gid)
  return await file.stat({ bigint: true })
}
