// Writes the gathered files into a folder or a compressed archive. The archive can go to standard output,
// because containers have no disk to write to. Only the user may read the files: they describe a network.
import { constants } from 'node:fs'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { packTar } from 'modern-tar'
import type { GatheredFile } from './collection.ts'

const FOLDER_MODE = 0o700
const FILE_MODE = 0o600
/** Replaces an earlier archive. Fails for a link, which another user may have left in a directory such as /tmp. */
const REPLACE = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_NOFOLLOW

/** Throws for a folder with files in it, so that two collections never mix. */
export async function prepareFolder(dir: string): Promise<void> {
  await mkdir(dir, { recursive: true, mode: FOLDER_MODE })
  if ((await readdir(dir)).length > 0) throw new Error(`${dir} is not empty`)
}

export async function writeFolder(dir: string, files: readonly GatheredFile[]): Promise<void> {
  for (const { path, text } of files) {
    const to = join(dir, path)
    await mkdir(dirname(to), { recursive: true, mode: FOLDER_MODE })
    await writeFile(to, text, { mode: FILE_MODE, flag: 'wx' })
  }
}

export interface ArchiveTarget {
  /** A path, or `-` for standard output. */
  readonly to: string
  /** Top folder within the archive. */
  readonly folder: string
  /** Milliseconds since 1970. */
  readonly at: number
}

export async function writeArchive(
  { to, folder, at }: ArchiveTarget,
  files: readonly GatheredFile[],
): Promise<void> {
  const entries = files.map(({ path, text }) => {
    const body = Buffer.from(text)
    const name = `${folder}/${path}`
    return { header: { name, size: body.length, mode: FILE_MODE, mtime: new Date(at) }, body }
  })
  const packed = await promisify(gzip)(await packTar(entries))
  if (to !== '-' && to !== '/dev/stdout') {
    return await writeFile(to, packed, { mode: FILE_MODE, flag: REPLACE })
  }
  await new Promise<void>((resolve, reject) => {
    process.stdout.write(packed, (error) => (error ? reject(error) : resolve()))
  })
}
