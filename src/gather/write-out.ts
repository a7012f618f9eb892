// Writes the gathered files into a folder or a compressed archive. The archive can go to standard output,
// because containers have no disk to write to. Only the user may read the files: they describe a network.
import { constants } from 'node:fs'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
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
  const packed = await promisify(gzip)(tarOf(files, folder, at / 1000))
  if (to !== '-' && to !== '/dev/stdout') {
    return await writeFile(to, packed, { mode: FILE_MODE, flag: REPLACE })
  }
  await new Promise<void>((resolve, reject) => {
    process.stdout.write(packed, (error) => (error ? reject(error) : resolve()))
  })
}

// The tar format of POSIX.1-1988, "ustar", which every tar reads.
const BLOCK = 512
const NAME_MAX = 100
const PREFIX_MAX = 155
const TAR_MODE = '0000600'

/** Paths are below `folder`. All files get the same time, in `seconds` since 1970. */
export function tarOf(files: readonly GatheredFile[], folder: string, seconds: number): Buffer {
  const blocks = files.flatMap(({ path, text }) => {
    const content = Buffer.from(text)
    return [header(`${folder}/${path}`, content.length, seconds), content, padding(content.length)]
  })
  // Two blocks of zeros end an archive.
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)])
}

const padding = (length: number): Buffer => Buffer.alloc((BLOCK - (length % BLOCK)) % BLOCK)

function header(path: string, size: number, seconds: number): Buffer {
  const { prefix, name } = splitPath(path)
  const block = Buffer.alloc(BLOCK)
  const put = (at: number, text: string) => block.write(text, at, 'utf8')
  put(0, name)
  put(100, TAR_MODE)
  put(108, '0000000')
  put(116, '0000000')
  put(124, size.toString(8).padStart(11, '0'))
  put(136, Math.floor(seconds).toString(8).padStart(11, '0'))
  // The checksum counts its own field as blanks.
  put(148, ' '.repeat(8))
  put(156, '0')
  put(257, 'ustar\u000000')
  put(345, prefix)
  const sum = block.reduce((all, byte) => all + byte, 0)
  put(148, `${sum.toString(8).padStart(6, '0')}\u0000 `)
  return block
}

/** A long path is split at a slash into two fields. One that still does not fit loses its beginning. */
function splitPath(path: string): { prefix: string; name: string } {
  if (Buffer.byteLength(path) <= NAME_MAX) return { prefix: '', name: path }
  for (let at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
    const prefix = path.slice(0, at)
    const name = path.slice(at + 1)
    const fits = Buffer.byteLength(prefix) <= PREFIX_MAX && Buffer.byteLength(name) <= NAME_MAX
    if (fits) return { prefix, name }
  }
  return { prefix: '', name: path.slice(-NAME_MAX) }
}
