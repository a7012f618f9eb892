// Pure. Holds the gathered files in memory until all of them are complete, with limits on their number and
// size. Nothing is written earlier, because the redactor learns secrets from late files that early ones
// contain, too.
import { isStatus } from '../kube/client/api-error.ts'
import { describe } from '../net/describe.ts'
import { isFrrConfiguration } from './frr-part.ts'
import type { Redactor } from './redactor.ts'

export interface GatheredFile {
  readonly path: string
  readonly text: string
}

interface CollectedFile extends GatheredFile {
  readonly about: string
  /** Number of characters that did not fit. */
  readonly cut: number
}

export interface MissingFile {
  readonly path: string
  readonly why: string
}

/** The part to keep of a file that is too long: `tail` of a log, `head` of anything else. */
export type KeptPart = 'head' | 'tail'

export interface CollectionLimits {
  readonly fileBytes: number
  readonly totalBytes: number
  readonly files: number
}

const MEGABYTE = 1024 * 1024
export const LIMITS: CollectionLimits = {
  fileBytes: 10 * MEGABYTE,
  totalBytes: 256 * MEGABYTE,
  files: 5000,
}
/** `--node` runs in the speaker's container and must fit into the memory that the speaker leaves. */
export const NODE_LIMITS: CollectionLimits = {
  ...LIMITS,
  totalBytes: 48 * MEGABYTE,
  files: 200,
}
/** Room for the note in a file that was cut. */
const NOTE_BYTES = 200
const REASON_MAX = 500

export class Collection {
  readonly redactor: Redactor
  readonly #limits: CollectionLimits
  readonly #files = new Map<string, CollectedFile>()
  readonly #missing: MissingFile[] = []
  #bytes = 0

  constructor(redactor: Redactor, limits: CollectionLimits = LIMITS) {
    this.redactor = redactor
    this.#limits = limits
  }

  /** For text that passed the redactor already. Otherwise use `addText`. */
  add(path: string, text: string, about: string, keep: KeptPart = 'head'): void {
    const { fileBytes, totalBytes, files } = this.#limits
    const safe = safePath(path)
    const kept = cutTo(text, fileBytes - NOTE_BYTES, keep)
    const bytes = Buffer.byteLength(kept)
    if (this.#files.size >= files) this.miss(path, `the limit of ${files} files is reached`)
    else if (this.#bytes + bytes > totalBytes) {
      this.miss(path, `the limit of ${megabytes(totalBytes)} for all files is reached`)
    } else {
      this.#bytes += bytes
      this.#files.set(safe, { path: safe, text: kept, about, cut: text.length - kept.length })
    }
  }

  addText(path: string, text: string, about: string, keep?: KeptPart): void {
    const { redactor } = this
    this.add(
      path,
      isFrrConfiguration(path) ? redactor.frrText(text) : redactor.text(text),
      about,
      keep,
    )
  }

  miss(path: string, why: string): void {
    this.#missing.push({ path: safePath(path), why: why.slice(0, REASON_MAX) })
  }

  /** Runs `gather`. A failure becomes a line of the index. */
  async try(
    path: string,
    gather: () => Promise<void>,
    explain: (error: unknown) => string = explainApiError,
  ): Promise<void> {
    try {
      await gather()
    } catch (error) {
      this.miss(path, explain(error))
    }
  }

  get count(): number {
    return this.#files.size
  }

  get missing(): readonly MissingFile[] {
    return this.#missing
  }

  /** Sorted by path, after the index. Removes secrets that the redactor learned after a file was added. */
  files(heading: readonly string[]): GatheredFile[] {
    const sorted = [...this.#files.values()].sort((a, b) => (a.path < b.path ? -1 : 1))
    const index = { path: 'index.txt', text: this.#index(heading, sorted) }
    return [
      index,
      ...sorted.map(({ path, text, cut }) => ({ path, text: withNote(text, cut) })),
    ].map(({ path, text }) => ({ path, text: this.redactor.withoutKnown(text) }))
  }

  #index(heading: readonly string[], files: readonly CollectedFile[]): string {
    const width = Math.max(0, ...files.map(({ path }) => path.length))
    const lines = files.map(({ path, about, cut }) => {
      const note = cut > 0 ? ` (${cut} characters left out)` : ''
      return `${path.padEnd(width)}  ${about}${note}`
    })
    const missing = this.#missing.map(({ path, why }) => `${path}: ${this.redactor.text(why)}`)
    return [
      ...heading,
      '',
      `${files.length} files. Secrets are replaced by ***.`,
      ...this.#unknownSecrets(),
      '',
      ...lines,
      ...(missing.length > 0 ? ['', 'Missing, with the reason:', '', ...missing] : []),
      '',
    ].join('\n')
  }

  #unknownSecrets(): string[] {
    const { unknown } = this.redactor
    if (unknown === 0) return []
    return [
      `There were too many secrets: ${unknown} are replaced only in their own fields, and may appear in other texts, such as logs.`,
    ]
  }
}

const withNote = (text: string, cut: number): string =>
  cut > 0 ? `[the file is too long: ${cut} characters left out]\n${text}` : text

/** Cuts between two lines if possible. */
function cutTo(text: string, bytesMax: number, keep: KeptPart): string {
  const bytes = Buffer.from(text)
  if (bytes.length <= bytesMax) return text
  if (keep === 'head') {
    const end = bytes.lastIndexOf(10, bytesMax)
    return bytes.subarray(0, end > 0 ? end + 1 : bytesMax).toString()
  }
  const start = bytes.indexOf(10, bytes.length - bytesMax)
  return bytes.subarray(start >= 0 ? start + 1 : bytes.length - bytesMax).toString()
}

/** Paths contain names of objects, which users choose. None may lead out of the folder. */
export function safePath(path: string): string {
  const steps = path.split('/').map((step) => step.replace(/[^\w.:-]/g, '_').slice(0, 200))
  return steps.filter((step) => !/^\.*$/.test(step)).join('/') || '_'
}

/** Says in plain words that a permission or a kind is missing. */
function explainApiError(error: unknown): string {
  if (isStatus(error, 403)) return `no permission to read it: ${error.detail}`
  if (isStatus(error, 404)) return 'this API server does not have it'
  return describe(error)
}

const megabytes = (bytes: number): string => `${Math.round(bytes / MEGABYTE)} MB`
