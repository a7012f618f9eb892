// Keeps frr.conf up to date with what FRR accepted. To write thousands of routes takes milliseconds, so
// changes of routes that follow each other closely share one write.

import { confForVersion, hasOwnLines } from '../syntax/old-versions.ts'
import { ConfFile, type ConfPerms } from './conf-file.ts'

export interface ConfWriterOptions {
  readonly configDir: string
  readonly confPerms?: ConfPerms
  /** A write that had to wait has failed. */
  readonly onLateFailure: () => void
}

export interface AcceptedConf {
  /** The text, in parts. */
  readonly parts: readonly string[]
  /** FRR's version; undefined when no daemon has said it. */
  readonly version: string | undefined
  /** Only routes differ from the configuration before. */
  readonly mayWait: boolean
}

/** FRR reads the file only when it starts, and the speaker sends it what is missing then. */
const SHARED_MS = 250

export class ConfWriter implements AsyncDisposable {
  readonly #options: ConfWriterOptions
  readonly #file: ConfFile
  #writtenAt = Number.NEGATIVE_INFINITY
  #writing: Promise<unknown> = Promise.resolve()
  #waiting: { readonly conf: AcceptedConf; readonly timer: NodeJS.Timeout } | undefined

  constructor(options: ConfWriterOptions) {
    this.#options = options
    this.#file = new ConfFile(options.configDir, options.confPerms)
  }

  /** A disk that is full does not fail the change: the daemons have it. */
  async write(conf: AcceptedConf): Promise<{ fileError?: string }> {
    this.#forgetWaiting()
    const waitMs = conf.mayWait ? this.#writtenAt + SHARED_MS - performance.now() : 0
    if (waitMs > 0) {
      const timer = setTimeout(() => void this.#writeWaiting(), waitMs).unref()
      this.#waiting = { conf, timer }
      return {}
    }
    try {
      await this.#writeNow(conf)
      return {}
    } catch (error) {
      // The next attempt must not wait: it would hide the failure for a moment.
      this.#writtenAt = Number.NEGATIVE_INFINITY
      return { fileError: (error as Error).message }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writeWaiting()
  }

  #forgetWaiting(): AcceptedConf | undefined {
    const { conf, timer } = this.#waiting ?? {}
    clearTimeout(timer)
    this.#waiting = undefined
    return conf
  }

  async #writeWaiting(): Promise<void> {
    const conf = this.#forgetWaiting()
    if (conf) await this.#writeNow(conf).catch(this.#options.onLateFailure)
    else await this.#writing
  }

  /** One after the other, so that the last text stays. */
  #writeNow({ parts, version }: AcceptedConf): Promise<void> {
    const [before, now] = [this.#writtenAt, performance.now()]
    this.#writtenAt = now
    const written = this.#writing.then(async () => {
      const isWritten = await this.#file.write(
        hasOwnLines(version) ? [confForVersion(parts.join(''), version)] : parts,
      )
      // A new Service causes passes before it has an address. They must not delay the write of its route.
      if (!isWritten && this.#writtenAt === now) this.#writtenAt = before
    })
    // The caller gets the error.
    this.#writing = written.catch(() => {})
    return written
  }
}
