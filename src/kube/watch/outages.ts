// Pure. Turns the failures of many watches and writes into one report when an outage or a rejection begins, and
// one when it ends.
import type { Problem } from '../../config/problem.ts'
import type { WatchFailure } from './watch.ts'

/**
 * A rejection (4xx) counts only after it has lasted for so long. An API server that has just started has not
 * loaded permissions and installed kinds yet, and answers 403 or 404 to everything.
 */
export const LASTING_MS = 10_000

export type ApiFailure = Pick<WatchFailure, 'message' | 'status'>

export interface OutageListener {
  readonly onError: (error: Error) => void
  readonly onRecovered?: (sentence: string) => void
}

interface Trouble {
  readonly failure: ApiFailure
  /** When the present row of rejections began. */
  readonly rejectedAt?: number
  /** Rejected for at least `LASTING_MS`. */
  readonly isLasting: boolean
  /** The server does not answer, or answers 5xx or 429. A rejection ends this only when it lasts. */
  readonly hasOutage: boolean
}

/** The name of an outage in reports. Other names are of rejected kinds. */
const AWAY = 'the API server'

export class Outages {
  readonly #listener: OutageListener
  readonly #troubles = new Map<string, Trouble>()
  readonly #reported = new Set<string>()

  constructor(listener: OutageListener) {
    this.#listener = listener
  }

  /**
   * `what` is the plural of a kind, or `services/status` for a write. Returns whether a pass is due, because
   * `problems` has changed.
   */
  failed(what: string, failure: ApiFailure, now: number): boolean {
    const before = this.#troubles.get(what)
    const trouble = troubleOf(failure, before, now)
    this.#troubles.set(what, trouble)
    this.#report()
    return trouble.isLasting !== (before?.isLasting ?? false)
  }

  /** Returns whether a pass is due. The end of an outage needs one too, to repeat writes that failed. */
  recovered(what: string): boolean {
    const before = this.#troubles.get(what)
    if (!before) return false
    const hadOutage = this.#reported.has(AWAY)
    this.#troubles.delete(what)
    this.#report()
    return before.isLasting || (hadOutage && !this.#reported.has(AWAY))
  }

  /**
   * Missing permissions and missing kinds, which a person must fix. Outages are not included: otherwise every
   * node would write a status at every restart of the API server.
   */
  problems(): readonly Problem[] {
    return [...this.#troubles]
      .filter(([, { isLasting }]) => isLasting)
      .map(([what, { failure }]) => problemOf(what, failure))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** The failure during an outage; undefined while the server answers. `names` limits it to some values of `what`. */
  outage(names: readonly string[] = [...this.#troubles.keys()]): string | undefined {
    const troubles = names.map((what) => this.#troubles.get(what))
    return troubles.find((trouble) => trouble?.hasOutage)?.failure.message
  }

  /** During an outage every watch fails, and one of them is reported. */
  #report(): void {
    const current = new Map<string, ApiFailure>()
    for (const [what, trouble] of this.#troubles) {
      const name = nameOf(what, trouble)
      if (name !== undefined) current.set(name, trouble.failure)
    }
    for (const name of this.#reported) {
      if (current.has(name)) continue
      this.#reported.delete(name)
      this.#listener.onRecovered?.(`${name} answers again`)
    }
    for (const [name, { message }] of current) {
      if (this.#reported.has(name)) continue
      this.#reported.add(name)
      this.#listener.onError(new Error(`${message}; what was known stays in force`))
    }
  }
}

function troubleOf(failure: ApiFailure, before: Trouble | undefined, now: number): Trouble {
  // One failure alone is no outage: connections end, and the next attempt succeeds.
  if (!isRejected(failure)) return { failure, isLasting: false, hasOutage: before !== undefined }
  const rejectedAt = before?.rejectedAt ?? now
  const isLasting = now - rejectedAt >= LASTING_MS
  const hasOutage = !isLasting && (before?.hasOutage ?? false)
  return { failure, rejectedAt, isLasting, hasOutage }
}

function nameOf(what: string, { failure, hasOutage, isLasting }: Trouble): string | undefined {
  if (isLasting) return `${what} (${failure.status})`
  return hasOutage ? AWAY : undefined
}

/** The server has understood the request and will reject the next one too. */
const isRejected = ({ status = 0 }: ApiFailure): boolean =>
  status >= 400 && status < 500 && status !== 429

function problemOf(name: string, { status, message }: ApiFailure): Problem {
  const about = { kind: 'API', namespace: '', name, path: '' }
  if (status === 404) {
    return { ...about, code: 'not-served', message: `this kind is not installed (${message})` }
  }
  return { ...about, code: status === 401 || status === 403 ? 'forbidden' : 'refused', message }
}
