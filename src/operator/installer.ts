// Makes the cluster match a plan of `plan.ts`: takes objects over, applies and removes them, and reports
// each step. A failure with one object does not stop the others.

import type { RawCopies } from '../kube/watch/raw-copies.ts'
import { Corrections } from '../kube/write/corrections.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import { applyObject, deleteObject, type Writing, writeManagedFields } from '../kube/write/write.ts'
import type { Log } from '../program/log.ts'
import { forEachAtOnce } from '../tasks/at-once.ts'
import { type InstalledObject, installKey, resourceOfKind, slimInstalled } from './kube-object.ts'
import { type AppliedDigests, objectDigest, planInstall } from './plan.ts'
import { removeCaller } from './succession.ts'
import { FIELD_MANAGER, formerManagers, takeOverFields } from './takeover.ts'

export interface InstallerOptions {
  readonly copies: Pick<RawCopies, 'wrote'>
  readonly writing: Writing
  readonly log: Log
  readonly record: (event: ObjectEvent) => void
  /** Asks for another pass after this time. */
  readonly later: (ms: number) => void
}

const REQUESTS_AT_ONCE = 8

export class Installer {
  readonly #options: InstallerOptions
  /** By `installKey`. */
  readonly #applied = new Map<string, AppliedDigests>()
  readonly #corrections = new Corrections(({ subresource }) => subresource === undefined)

  constructor(options: InstallerOptions) {
    this.#options = options
  }

  /** `metallb` owns the objects and gets the events. Without it `wanted` is empty. */
  async install(
    wanted: readonly InstalledObject[],
    installed: readonly InstalledObject[],
    metallb: InstalledObject | undefined,
  ): Promise<void> {
    const known = new Map(installed.map((object) => [installKey(object), object]))
    const state = { installed: known, applied: this.#applied }
    const plan = planInstall(wanted, state, metallb?.metadata.uid)
    await forEachAtOnce(plan.adopt, REQUESTS_AT_ONCE, (object) => this.#adopt(object))
    this.#recordAll(metallb, 'Adopted', plan.adopt, 'taken over')
    const due = plan.apply.filter((object) =>
      this.#isDue(object, known.get(installKey(object)), metallb),
    )
    await forEachAtOnce(due, REQUESTS_AT_ONCE, (object) =>
      this.#apply(object, known.get(installKey(object))),
    )
    await this.remove(plan.remove, metallb)
  }

  async remove(
    objects: readonly InstalledObject[],
    metallb: InstalledObject | undefined,
  ): Promise<void> {
    await forEachAtOnce(objects, REQUESTS_AT_ONCE, (object) => this.#remove(object))
    this.#recordAll(metallb, 'Removed', objects, 'no longer needed, so removed')
  }

  /** False while another program keeps changing the object and the operator waits before it restores it. */
  #isDue(
    object: InstalledObject,
    installed: InstalledObject | undefined,
    metallb: InstalledObject | undefined,
  ): boolean {
    const key = installKey(object)
    const now = performance.now()
    const waitMs = this.#corrections.waitMs(key, objectDigest(object), now)
    if (waitMs === 0) return true
    this.#options.later(waitMs)
    if (installed) this.#corrections.see(key, installed.metadata)
    const rival = this.#corrections.newRival(key, now)
    if (rival && metallb) {
      const message = `${rival} keeps changing ${key}; stop it, or set these fields in the MetalLB object instead`
      this.#options.log.warn({ op: 'apply', object: key }, message)
      this.record(metallb, { type: 'Warning', reason: 'Contested', message })
    }
    return false
  }

  record(
    { apiVersion, kind, metadata }: InstalledObject,
    event: Omit<ObjectEvent, 'involved'>,
  ): void {
    const { name, namespace = '', uid } = metadata
    const involved = { apiVersion, kind, name, namespace, ...(uid === undefined ? {} : { uid }) }
    this.#options.record({ involved, ...event })
  }

  async #adopt(object: InstalledObject): Promise<void> {
    const from = formerManagers(object)
    const managedFields = takeOverFields(object)
    if (managedFields) {
      const request = { resource: resourceOfKind(object), object, managedFields }
      await namingObject('take over', object, () =>
        writeManagedFields(this.#options.writing, request),
      )
    }
    this.#options.log.info({ op: 'adopt', object: installKey(object), from }, 'taken over')
  }

  async #apply(object: InstalledObject, before: InstalledObject | undefined): Promise<void> {
    const { writing, copies, log } = this.#options
    const request = { resource: resourceOfKind(object), object, manager: FIELD_MANAGER }
    const answer = await namingObject('apply', object, () => applyObject(writing, request))
    copies.wrote(answer)
    const stored = objectDigest(slimInstalled(answer) as InstalledObject)
    const sent = objectDigest(object)
    this.#applied.set(installKey(object), { sent, stored })
    this.#corrections.wrote(installKey(object), sent, performance.now())
    const line = { op: 'apply', object: installKey(object) }
    if (!before) log.info(line, 'created')
    else if (objectDigest(before) !== stored) log.info(line, 'changed')
    else log.debug(line, 'already up to date')
  }

  async #remove(object: InstalledObject): Promise<void> {
    const { writing, log } = this.#options
    const resource = resourceOfKind(object)
    await namingObject('remove the webhook of', object, () => this.#removeCaller(object))
    await namingObject('remove', object, () => deleteObject(writing, { resource, object }))
    this.#applied.delete(installKey(object))
    log.info({ op: 'remove', object: installKey(object) }, 'no longer needed, so removed')
  }

  async #removeCaller(service: InstalledObject): Promise<void> {
    const { writing, log } = this.#options
    const webhook = await removeCaller(writing, service)
    const line = { op: 'remove', object: installKey(service), webhook }
    if (webhook) log.info(line, 'removed the webhook that calls this Service')
  }

  #recordAll(
    metallb: InstalledObject | undefined,
    reason: string,
    objects: readonly InstalledObject[],
    what: string,
  ): void {
    if (!metallb || objects.length === 0) return
    const names = objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ')
    this.record(metallb, { type: 'Normal', reason, message: `${names}: ${what}` })
  }
}

async function namingObject<T>(
  verb: string,
  object: InstalledObject,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work()
  } catch (cause) {
    throw new Error(`cannot ${verb} ${object.kind} ${object.metadata.name}`, { cause })
  }
}
