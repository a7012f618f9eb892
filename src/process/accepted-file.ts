// The file in which a speaker keeps the last accepted version of every object. After a restart it serves as before an object
// that has a mistake by now. Only the speaker's user can read the file, because it contains passwords.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import type { RawObject } from '../api/kinds.ts'
import type { Accepted } from '../config/resolve.ts'
import { storedObjectsOf } from '../config/stored-objects.ts'
import { WriteQueue } from '../kube/write/write-queue.ts'
import type { Log } from '../program/log.ts'
import { replaceFile } from '../tasks/replace-file.ts'
import { logWriteError } from './object-source.ts'

/** All later versions read this format. Another format gets another number. */
const Stored = z.object({
  format: z.literal(1),
  objects: z.array(
    z.looseObject({
      apiVersion: z.string(),
      kind: z.string(),
      metadata: z.looseObject({ name: z.string() }),
    }),
  ),
})

/** Many objects may change one after the other. */
const EVERY_MS = 1_000

export interface AcceptedFileOptions {
  /** `--state-dir`; empty: `frrConfigDir`. */
  readonly stateDir: string
  readonly frrConfigDir: string
  /** Part of the file's name, because two installations may share a node. */
  readonly namespace: string
  readonly log: Log
  /** Whether another speaker may have served before this one. Default: no. */
  readonly hadSpeaker?: (() => Promise<boolean>) | undefined
}

export class AcceptedFile implements AsyncDisposable {
  /** The objects that the last process had accepted. Undefined when they are unknown. */
  readonly objects: readonly RawObject[] | undefined
  readonly #options: AcceptedFileOptions
  readonly #queue: WriteQueue<Accepted>
  #text: string | undefined

  static async open(options: AcceptedFileOptions): Promise<AcceptedFile> {
    const path = pathOf(options)
    try {
      return new AcceptedFile(options, await readFile(path, 'utf8'))
    } catch (error) {
      const isFirst = (error as NodeJS.ErrnoException).code === 'ENOENT'
      if (!isFirst) options.log.warn({ op: 'config', path, error }, UNKNOWN)
      return new AcceptedFile(options)
    }
  }

  private constructor(options: AcceptedFileOptions, text?: string) {
    this.objects = text === undefined ? undefined : parse(text)
    if (text !== undefined && !this.objects) {
      options.log.warn({ op: 'config', path: pathOf(options) }, UNKNOWN)
    }
    this.#options = options
    this.#text = text
    this.#queue = new WriteQueue<Accepted>({
      write: async (_path, accepted) => accepted !== undefined && this.#write(accepted),
      everyMs: EVERY_MS,
      onError: logWriteError(options.log),
    })
  }

  /** Whether an object may have been in force that this process does not know. */
  async mayLackObjects(): Promise<boolean> {
    return this.objects === undefined && ((await this.#options.hadSpeaker?.()) ?? false)
  }

  /** Returns at once, and writes in the background. */
  keep(accepted: Accepted): void {
    this.#queue.set(pathOf(this.#options), accepted)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { log } = this.#options
    await this.#queue.flush().catch((error: unknown) => log.warn({ op: 'config', error }, LOST))
    await this.#queue.stop()
  }

  async #write(accepted: Accepted): Promise<boolean> {
    const objects = storedObjectsOf(accepted, this.#options.namespace)
    const text = `${JSON.stringify({ format: 1, objects })}\n`
    if (text === this.#text) return false
    try {
      await replaceFile(pathOf(this.#options), text, { mode: 0o600, isSynced: true })
    } catch (cause) {
      // A machine without FRR has no folder for it.
      if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') throw new Error(LOST, { cause })
    }
    this.#text = text
    return true
  }
}

/** Never quotes the text, as an error of `JSON.parse` would. */
function parse(text: string): readonly RawObject[] | undefined {
  try {
    return Stored.safeParse(JSON.parse(text)).data?.objects
  } catch {
    return undefined
  }
}

const UNKNOWN =
  'cannot read which versions of the objects were accepted before; an object with a mistake is left out'
const LOST = 'cannot keep the accepted versions of the objects for the next start'

const pathOf = ({ stateDir, frrConfigDir, namespace }: AcceptedFileOptions): string =>
  join(stateDir || frrConfigDir, `accepted-objects.${namespace}.json`)
