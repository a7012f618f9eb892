// Writes the statuses of a cluster in the background. The desired statuses count only for the term in which they were
// planned: when a controller leads again, another one may have given their addresses away.

import type { Service } from '../../api/core.ts'
import type { Labels } from '../../api/fields/selector.ts'
import type { AnyObject } from '../../api/kinds.ts'
import type { Problem } from '../../config/problem.ts'
import { together } from '../../tasks/at-once.ts'
import { RESOURCES, type StatusKind } from '../client/resources.ts'
import type { PoolCounters, ServiceWrite, StatusObject, StatusWrites, Takeover } from '../source.ts'
import { ControllerWrites, type PlannedWrite } from '../write/controller-writes.ts'
import { writePool, writeService } from '../write/write.ts'
import type { KindCopy } from './kind-copy.ts'
import { removeRivalsOf } from './layer2-holders.ts'
import { StatusMirrors, type StatusMirrorsOptions } from './status-mirrors.ts'

export interface ClusterWritesOptions extends StatusMirrorsOptions {
  readonly copyOf: (kind: 'Service' | 'IPAddressPool') => KindCopy
  readonly clock?: (() => number) | undefined
}

export class ClusterWrites implements StatusWrites, AsyncDisposable {
  readonly controller: ControllerWrites
  readonly #options: ClusterWritesOptions
  readonly #mirrors: StatusMirrors
  readonly #forgetOutages: () => void

  constructor(options: ClusterWritesOptions) {
    this.#options = options
    const { client, copyOf } = options
    const serviceAt = (key: string) => copyOf('Service').object(key) as Service | undefined
    this.#mirrors = new StatusMirrors(options)
    this.controller = new ControllerWrites({
      ...options,
      takenService: (key) => (copyOf('Service').isTaken(key) ? serviceAt(key) : undefined),
      ingressOf: (key) => serviceAt(key)?.status.loadBalancer.ingress ?? [],
      writeService: async (_key, planned) => planned !== undefined && this.#writeService(planned),
      writePool: async (name, counters) =>
        counters !== undefined && this.#writePool(name, counters),
    })
    this.#forgetOutages = client.onBack(() => this.controller.services.retry())
  }

  setServices(writes: readonly ServiceWrite[]): void {
    if (this.#joinTerm()) this.controller.setServices(writes)
  }

  setPools(pools: ReadonlyMap<string, PoolCounters>): void {
    if (this.#joinTerm()) this.controller.setPools(pools)
  }

  setObjects(kind: string, labels: Labels, desired: readonly StatusObject[]): void {
    if (this.#joinTerm()) this.#mirrors.set(kind as StatusKind, labels, desired)
  }

  async removeRivals(kind: StatusKind, takeover: Takeover): Promise<void> {
    const { namespace } = this.#options
    await removeRivalsOf(this.#options, { resource: RESOURCES[kind], namespace }, takeover)
  }

  problems(): Problem[] {
    return [...this.controller.problems(), ...this.#mirrors.problems()]
  }

  async flush(kind?: string): Promise<void> {
    if (kind) return await this.#mirrors.flush(kind)
    await together([this.controller.flush(), this.#mirrors.flush()])
  }

  /** Waits for the addresses under way, because another controller leads afterwards. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#forgetOutages()
    await Promise.all([this.controller.stop(), this.#mirrors[Symbol.asyncDispose]()])
  }

  /** Returns whether this process may write, and drops all desired statuses as soon as it may not. */
  #joinTerm(): boolean {
    const { fence } = this.#options
    // A signal ignores a listener that it has already.
    fence.signal?.addEventListener('abort', this.#drop)
    return fence.leftMs() > 0
  }

  readonly #drop = (): void => {
    this.controller.setServices([])
    this.controller.setPools(new Map())
    void this.#mirrors.drop()
  }

  async #writeService({ service, write }: PlannedWrite): Promise<boolean> {
    const written = await writeService(this.#options, service, write)
    if (written) this.#options.copyOf('Service').wrote(written)
    return written !== undefined
  }

  async #writePool(name: string, counters: PoolCounters): Promise<boolean> {
    const { namespace, copyOf } = this.#options
    const copy = copyOf('IPAddressPool')
    const pool = copy.object(`${namespace}/${name}`) as WithStatus | undefined
    if (!pool) return false
    const written = await writePool(
      this.#options,
      { namespace, name, status: pool.status },
      counters,
    )
    // The answer may be the first news of a user's edit.
    if (written && copy.wrote(written)) this.#options.onChange()
    return written !== undefined
  }
}

type WithStatus = AnyObject & { readonly status?: unknown }
