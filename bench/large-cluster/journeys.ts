// Measures how long a new Service needs to reach frr.conf, and then the router.
import { open, watch } from 'node:fs/promises'
import { join } from 'node:path'
import type { FrrPair } from '../../test/net/support/frr-node.ts'
import { until } from '../../tools/lab/until.ts'
import type { NewService } from './changes.ts'

const FILE = 'frr.conf'

export class Journeys implements AsyncDisposable {
  /** Milliseconds from the request that created a Service until the router had its route. */
  readonly toRouter: number[] = []
  /** Services in frr.conf, with the time of that file. */
  readonly #written = new Map<NewService, number>()
  readonly #node: FrrPair
  readonly #underWay = new Map<string, NewService>()
  /** Services in frr.conf. The router often gets their routes later, and keeps them until a later look. */
  readonly #unheard = new Set<NewService>()
  readonly #stop = new AbortController()
  readonly #watching: Promise<void>

  constructor(node: FrrPair) {
    this.#node = node
    this.#watching = this.#watch()
  }

  readonly begin = (created: NewService): void => {
    this.#underWay.set(created.name, created)
  }

  /** Milliseconds from the request that created a Service until its route was in frr.conf. */
  get toFile(): number[] {
    return [...this.#written].map(([{ at }, writtenAt]) => writtenAt - at)
  }

  /** The first part of that time. A late answer may come after the route. */
  get toAnswer(): number[] {
    return [...this.#written].map(
      ([{ at, answeredAt = Infinity }, writtenAt]) => Math.min(answeredAt, writtenAt) - at,
    )
  }

  /** The rest of that time. */
  get afterAnswer(): number[] {
    const { toFile, toAnswer } = this
    return toFile.map((ms, at) => ms - toAnswer[at]!)
  }

  /** Waits for the Services that are under way, so that the slowest one counts too. */
  async finish(): Promise<void> {
    const awaited = this.unfinished
    const areWritten = () => awaited.every((created) => this.#written.has(created))
    await until('the last new Services are in frr.conf', areWritten, { timeoutMs: 30_000 })
  }

  /** Services without a route so far. */
  get unfinished(): readonly NewService[] {
    return [...this.#underWay.values()]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#watching
  }

  async #watch(): Promise<void> {
    const { configDir } = this.#node.frr
    try {
      for await (const { filename } of watch(configDir, { signal: this.#stop.signal })) {
        if (filename === FILE && this.#underWay.size > 0) await this.#look(join(configDir, FILE))
      }
    } catch (error) {
      if (!this.#stop.signal.aborted) throw error
    }
  }

  async #look(path: string): Promise<void> {
    // One handle, so that the time belongs to the text also when Ferrule replaces the file meanwhile.
    await using file = await open(path)
    const { mtimeMs } = await file.stat()
    const text = await file.readFile('utf8')
    for (const one of this.#underWay.values()) {
      if (!text.includes(` ${one.address}/32`)) continue
      this.#underWay.delete(one.name)
      this.#written.set(one, mtimeMs)
      this.#unheard.add(one)
    }
    for (const one of this.#unheard) {
      const heard = this.#node.hearing.table.get(`${one.address}/32`)
      if (!heard) continue
      this.#unheard.delete(one)
      this.toRouter.push(heard.at - one.at)
    }
  }
}
