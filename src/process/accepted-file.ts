// The file in which a speaker keeps the last accepted version of every object. After a restart it serves as before an object
// that has a mistake by now. Only the speaker's user can read the file, because it contains passwords.
import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import * as z from 'zod'
import type { Labels } from '../api/fields/selector.ts'
import type { RawObject } from '../api/kinds.ts'
import { sameValue } from '../config/incremental/same.ts'
import { isReadKind, refOf } from '../config/parse.ts'
import { printRef } from '../config/problem.ts'
import type { Accepted, ConfigObjects } from '../config/resolve.ts'
import { isOfOtherCluster, objectsOfNode, storedObjectsOf } from '../config/stored-objects.ts'
import { labelsOfNode, type World } from '../config/world.ts'
import { WriteQueue } from '../kube/write/write-queue.ts'
import { version } from '../program/installed-file.ts'
import type { Log } from '../program/log.ts'
import { replaceFile } from '../tasks/replace-file.ts'
import { logWriteError } from './object-source.ts'
import { RolloutSettings, ServedRecord } from './served-record.ts'

/** All later versions read this format. A new field is optional, and earlier versions ignore it. */
const Stored = z.object({
  format: z.literal(1),
  /** Of the Ferrule that wrote the file. Absent in files of releases 0.2.0 and 0.3.0. */
  version: z.string().optional(),
  /** Of Ferrule's Namespace. Absent in files of release 0.2.0, and without Kubernetes. */
  namespaceUid: z.string().optional(),
  /** Absent before release 0.5.0. The objects count even if this version cannot read it. */
  served: ServedRecord.optional().catch(undefined),
  objects: z.array(
    z.looseObject({
      apiVersion: z.string(),
      kind: z.string(),
      metadata: z.looseObject({ name: z.string() }),
    }),
  ),
})
type Stored = z.output<typeof Stored>

interface FileContent {
  readonly accepted: Accepted
  readonly served: ServedRecord | undefined
  readonly nodeLabels: Labels
  readonly namespaceUid: string | undefined
}

/** Many objects may change one after the other. */
const EVERY_MS = 1_000

export interface AcceptedFileOptions extends Partial<RolloutSettings> {
  /** `--state-dir`; empty: `frrConfigDir`. */
  readonly stateDir: string
  readonly frrConfigDir: string
  /** Part of the file's name, because two installations may share a node. */
  readonly namespace: string
  /** `--node-name`; empty: the name of the machine. */
  readonly nodeName?: string
  readonly log: Log
}

export class AcceptedFile implements AsyncDisposable {
  /** The objects that the last process had accepted. Undefined when they are unknown. */
  readonly objects: readonly RawObject[] | undefined
  /** The path of a file that exists and cannot be read. An object that was in force may then be unknown. */
  readonly unreadable: string | undefined
  /** This version of Ferrule has written the file. */
  readonly isOfThisVersion: boolean
  /** Of the last process. */
  readonly served: ServedRecord | undefined
  /** Of this process. */
  readonly settings: RolloutSettings
  /** The same on all nodes with this version and these settings. */
  readonly rolloutId: string
  readonly #namespaceUid: string | undefined
  readonly #options: AcceptedFileOptions
  readonly #queue: WriteQueue<FileContent>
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
    const path = pathOf(options)
    const stored = text === undefined ? undefined : parse(text)
    if (text !== undefined && !stored) options.log.warn({ op: 'config', path }, UNKNOWN)
    this.objects = stored?.objects
    this.unreadable = !stored && existsSync(path) ? path : undefined
    this.isOfThisVersion = stored?.version === version()
    this.served = stored?.served
    this.settings = RolloutSettings.parse(options)
    this.rolloutId = hash('sha256', JSON.stringify([version(), this.settings])).slice(0, 8)
    const unknown =
      this.objects?.filter(({ apiVersion, kind }) => !isReadKind(apiVersion, kind)) ?? []
    // This speaker cannot see whether they still exist, so they cannot stop the rollout.
    if (unknown.length > 0)
      options.log.warn(
        { op: 'config', objects: unknown.map((raw) => printRef(refOf(raw))) },
        UNKNOWN_KINDS,
      )
    this.#namespaceUid = stored?.namespaceUid
    this.#options = options
    this.#text = text
    this.#queue = new WriteQueue<FileContent>({
      write: async (_path, content) => content !== undefined && this.#write(content),
      isSame: (a, b) => a.accepted === b.accepted && sameValue(a, b),
      everyMs: EVERY_MS,
      onError: logWriteError(options.log),
    })
  }

  /** Kubernetes never removes the folder, so the file may outlive its cluster. Logs when it has. */
  isOfOtherCluster(found: ConfigObjects): boolean {
    const isOther = isOfOtherCluster(this.objects ?? [], this.#namespaceUid, found)
    if (isOther)
      this.#options.log.info({ op: 'config', path: pathOf(this.#options) }, OTHER_CLUSTER)
    return isOther
  }

  /** Returns at once, and writes in the background. */
  keep(
    accepted: Accepted,
    { nodes, namespaces }: Pick<World, 'nodes' | 'namespaces'>,
    served?: ServedRecord,
  ): void {
    const { nodeName, namespace } = this.#options
    const nodeLabels = labelsOfNode(nodes, nodeName || hostname())
    const namespaceUid = namespaces.get(namespace)?.metadata.uid
    this.#queue.set(pathOf(this.#options), { accepted, served, nodeLabels, namespaceUid })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { log } = this.#options
    await this.#queue.flush().catch((error: unknown) => log.warn({ op: 'config', error }, LOST))
    await this.#queue.stop()
  }

  async #write({ accepted, served, nodeLabels, namespaceUid }: FileContent): Promise<boolean> {
    const objects = storedObjectsOf(objectsOfNode(accepted, nodeLabels), this.#options.namespace)
    const text = `${JSON.stringify({ format: 1, version: version(), namespaceUid, served, objects })}\n`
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
function parse(text: string): Stored | undefined {
  try {
    return Stored.safeParse(JSON.parse(text)).data
  } catch {
    return undefined
  }
}

const UNKNOWN_KINDS =
  'the last speaker served objects of kinds that this version does not know; they have no effect any more'
const UNKNOWN =
  'cannot read which versions of the objects were accepted before; an invalid object is left out'
const OTHER_CLUSTER = 'ignoring the accepted objects of another cluster or an earlier installation'
const LOST = 'cannot keep the accepted versions of the objects for the next start'

const pathOf = ({ stateDir, frrConfigDir, namespace }: AcceptedFileOptions): string =>
  join(stateDir || frrConfigDir, `accepted-objects.${namespace}.json`)
