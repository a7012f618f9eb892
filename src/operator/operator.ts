// One pass of the operator: reads the MetalLB object, makes the installation match it, and writes the
// result into the status of the object.

import type { V1DaemonSet } from '@kubernetes/client-node'
import type { Condition } from '../api/fields/condition.ts'
import type { MetalLb, RawObject } from '../api/kinds.ts'
import { METALLB_NAME } from '../api/specs/metallb.ts'
import { printProblem } from '../config/problem.ts'
import { parseStoredObject } from '../config/unknown-fields.ts'
import { ApiError, isStatus } from '../kube/client/api-error.ts'
import { CONTROLLER_LEASE, LEASES, pathOf, RESOURCES } from '../kube/client/resources.ts'
import { LASTING_MS } from '../kube/watch/outages.ts'
import type { RawCopies } from '../kube/watch/raw-copies.ts'
import { Corrections } from '../kube/write/corrections.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import { removeObject, type Writing, writeConditions } from '../kube/write/write.ts'
import { describe } from '../net/describe.ts'
import type { Log } from '../program/log.ts'
import { printTime } from '../program/words.ts'
import { forEachAtOnce } from '../tasks/at-once.ts'
import { conditionsOf, type InstallResult, resultOf, transitionOf } from './conditions.ts'
import { buildConstraints, SpeakerConstraints } from './constraints.ts'
import { Conversion } from './conversion.ts'
import { WEBHOOK_SERVICE } from './crd-webhook.ts'
import {
  fieldsWithoutEffect,
  type OperatorEnvironment,
  portConflict,
  settingsOf,
  unservedBackend,
} from './installation.ts'
import { Installer } from './installer.ts'
import {
  type InstalledObject,
  installKey,
  isOperated,
  type KubeObject,
  type ObjectOwner,
  OPERATED_KINDS,
} from './kube-object.ts'
import { buildObjects } from './objects.ts'
import { type InstallOwners, withOwner } from './plan.ts'
import { formerSpeakersOf, isOperatorWebhook, needsControllerPolicy } from './predecessor.ts'
import { type Rollout, rolloutOf, type Workload } from './rollout.ts'
import { copyMemberlistKey, FORMER_KEY } from './succession.ts'

export interface OperatorOptions {
  readonly copies: Pick<RawCopies, 'all' | 'wrote'>
  readonly writing: Writing
  readonly given: OperatorEnvironment
  /** The objects of manifests/. */
  readonly base: readonly KubeObject[]
  readonly log: Log
  readonly record: (event: ObjectEvent) => void
  /** Asks for another pass after this time. */
  readonly later: (ms: number) => void
}

const WORKLOADS: readonly Workload[] = [
  { kind: 'Deployment', name: 'controller' },
  { kind: 'DaemonSet', name: 'speaker' },
]
/** A server that is away for a moment is no news. The status reports a failure after so many passes. */
const FAILED_PASSES_MAX = 3
/** Another client has changed an object at the same moment. The next pass reads it again. */
const CONFLICT_RETRY_MS = 100

type MetalLbObject = InstalledObject & { readonly status?: { readonly conditions?: Condition[] } }

export class Operator {
  readonly #options: OperatorOptions
  readonly #installer: Installer
  readonly #constraints: SpeakerConstraints
  readonly #conversion: Conversion | undefined
  #namespace: ObjectOwner | undefined
  #failedPasses = 0
  /** When the present row of failed passes began. */
  #failingSince = 0
  #isInstalled = false
  readonly #corrections = new Corrections(({ subresource }) => subresource === 'status')

  constructor(options: OperatorOptions) {
    this.#options = options
    this.#installer = new Installer(options)
    this.#constraints = new SpeakerConstraints(options.writing)
    const { writing, given } = options
    this.#conversion = given.olm ? new Conversion(writing, given.namespace) : undefined
  }

  async pass(): Promise<void> {
    const { copies, writing } = this.#options
    if (writing.fence.leftMs() <= 0) return
    const found = copies.all('MetalLB') as MetalLbObject[]
    const errors: unknown[] = []
    for (const other of found.filter(({ metadata }) => metadata.name !== METALLB_NAME)) {
      await this.#report(other, wrongName(other)).catch((error: unknown) => errors.push(error))
    }
    // The MetalLB object has no finalizer, which would block its deletion once the operator is gone.
    // Kubernetes deletes what a deleted MetalLB object owned; the operator must not create it again.
    const metallb = found.find(
      ({ metadata }) => metadata.name === METALLB_NAME && !metadata.deletionTimestamp,
    )
    const steps = [
      // This webhook rejects the very write that would create the MetalLB object, or correct it.
      () => this.#installer.remove(this.#installedObjects().filter(isOperatorWebhook), metallb),
      () => this.#operate(metallb),
      () => this.#conversion?.turn(this.#installedObjects().some(isWebhookService)),
    ]
    for (const step of steps) await step()?.catch((error: unknown) => errors.push(error))
    if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors)
  }

  async #operate(metallb: MetalLbObject | undefined): Promise<void> {
    if (!metallb) {
      await this.#installer.install([], this.#installedObjects(), undefined)
      await this.#removeControllerLease()
      await this.#constraints.remove()
      return
    }
    this.#isInstalled = true
    const { namespace } = this.#options.given
    const parsed = parseStoredObject(metallb as RawObject, namespace)
    if ('problems' in parsed) {
      const message = parsed.problems.map(printProblem).join('; ')
      await this.#report(metallb, { kind: 'failed', reason: 'InvalidSpec', message })
      return
    }
    const { spec } = parsed.object as MetalLb
    const former = formerSpeakersOf(this.#installedObjects().find(isSpeakers))
    const message = unservedBackend(spec, this.#options.given, former)
    if (message !== undefined) {
      await this.#report(metallb, { kind: 'failed', reason: 'BGPBackendNotServed', message })
      return
    }
    const conflict = portConflict(this.#options.given, former)
    if (conflict !== undefined) {
      await this.#report(metallb, { kind: 'failed', reason: 'PortConflict', message: conflict })
      return
    }
    const unknown = (parsed.warnings ?? []).map(({ path }) => `${path} (of a later version)`)
    await this.#install(metallb, spec, [...fieldsWithoutEffect(spec), ...unknown])
  }

  async #install(
    metallb: MetalLbObject,
    spec: MetalLb['spec'],
    notes: readonly string[],
  ): Promise<void> {
    const { given, base, writing } = this.#options
    const owners = await this.#owners(metallb)
    const installed = this.#installedObjects()
    const speakers = installed.find(isSpeakers)
    const networkpolicies = { enabled: needsControllerPolicy(installed, owners.metallb.uid) }
    const wanted = buildObjects(base, { ...settingsOf(spec, given, speakers), networkpolicies })
      .filter(isOperated)
      .map((object) => (given.olm && isSpeakers(object) ? withoutAutomount(object) : object))
      .map((object) => withOwner(object, owners))
    const constraints = withOwner(buildConstraints(wanted.find(isSpeakers)!), owners)
    const steps = [
      () => this.#constraints.apply(constraints, speakers),
      () => this.#installer.install(wanted, installed, metallb),
    ]
    try {
      if (formerSpeakersOf(speakers)?.keySecret === FORMER_KEY) {
        await copyMemberlistKey(writing, given.namespace, owners.metallb)
      }
      await forEachAtOnce(steps, 1, (step) => step())
      this.#failedPasses = 0
    } catch (error) {
      const now = performance.now()
      if (this.#failedPasses++ === 0) this.#failingSince = now
      const response = apiErrorOf(error)
      if (response && mayPass(response) && now - this.#failingSince < LASTING_MS) {
        if (response.status !== 409) throw error
        this.#options.later(CONFLICT_RETRY_MS)
        return
      }
      if (isRejected(response) || this.#failedPasses >= FAILED_PASSES_MAX) {
        const message = describe(error)
        await this.#report(metallb, { kind: 'failed', reason: 'NotApplied', message })
      }
      throw error
    }
    await this.#report(metallb, resultOf(this.#rollouts(), notes))
  }

  /**
   * The Lease of the controllers has no owner, so the operator removes it. It waits until no controller
   * runs: one that is shutting down may still renew the Lease.
   */
  async #removeControllerLease(): Promise<void> {
    if (!this.#isInstalled || this.#podsOf('controller').length > 0) return
    const { given, writing } = this.#options
    const place = { namespace: given.namespace, name: CONTROLLER_LEASE }
    await removeObject(writing, pathOf(LEASES, place), undefined)
    this.#isInstalled = false
  }

  #podsOf(component: string): InstalledObject[] {
    const pods = this.#options.copies.all('Pod') as InstalledObject[]
    return pods.filter(({ metadata }) => metadata.labels?.component === component)
  }

  #installedObjects(): InstalledObject[] {
    const { copies } = this.#options
    return OPERATED_KINDS.flatMap((kind) => copies.all(kind) as InstalledObject[])
  }

  #rollouts(): Rollout[] {
    const installed = this.#installedObjects()
    return WORKLOADS.map((workload) => {
      const { kind, name } = workload
      const object = installed.find(
        (object) => object.kind === kind && object.metadata.name === name,
      )
      return rolloutOf(workload, object, this.#podsOf(name))
    })
  }

  async #owners({ metadata: { name, uid = '' } }: MetalLbObject): Promise<InstallOwners> {
    const { apiVersion, kind } = RESOURCES.MetalLB
    this.#namespace ??= await this.#ownNamespace()
    return {
      metallb: { apiVersion, kind, name, uid, controller: true },
      namespace: this.#namespace,
    }
  }

  /** Read once: the operator runs in this namespace, so the namespace cannot be replaced meanwhile. */
  async #ownNamespace(): Promise<ObjectOwner> {
    const { given, writing } = this.#options
    const path = pathOf({ apiVersion: 'v1', plural: 'namespaces' }, { name: given.namespace })
    const { metadata } = await writing.client.request<{ metadata: { uid: string } }>({ path })
    return { apiVersion: 'v1', kind: 'Namespace', name: given.namespace, uid: metadata.uid }
  }

  /** Writes the conditions if they changed. Logs and records an event only for a new state. */
  async #report(metallb: MetalLbObject, result: InstallResult): Promise<void> {
    const { copies, writing } = this.#options
    const before = metallb.status?.conditions ?? []
    const after = conditionsOf(result, before, {
      now: printTime(Date.now()),
      generation: metallb.metadata.generation ?? 0,
    })
    if (JSON.stringify(after) === JSON.stringify(before.map(inWrittenOrder))) return
    const { name } = metallb.metadata
    const content = JSON.stringify(result)
    if (!this.#mayCorrect(metallb, content)) return
    const written = { resource: RESOURCES.MetalLB, object: metallb, conditions: after }
    try {
      copies.wrote(await writeConditions(writing, written))
      this.#corrections.wrote(name, content, performance.now())
    } catch (error) {
      // Another client deleted or changed the object. The watch starts another pass.
      if (isStatus(error, 404, 409)) return
      throw error
    }
    this.#recordTransition(metallb, transitionOf(before, after))
  }

  /** False while another program, such as MetalLB's operator, keeps changing the conditions. */
  #mayCorrect({ metadata }: MetalLbObject, content: string): boolean {
    const { later, log } = this.#options
    const now = performance.now()
    const waitMs = this.#corrections.waitMs(metadata.name, content, now)
    if (waitMs === 0) return true
    later(waitMs)
    this.#corrections.see(metadata.name, metadata)
    const rival = this.#corrections.newRival(metadata.name, now)
    if (rival) {
      const message = `${rival} keeps changing the status of MetalLB "${metadata.name}"; only one operator may run`
      log.warn({ op: 'status', object: metadata.name }, message)
    }
    return false
  }

  #recordTransition(metallb: MetalLbObject, condition: Condition | undefined): void {
    if (!condition) return
    const { type, reason, message } = condition
    const line = { op: 'status', object: metallb.metadata.name, condition: type, reason }
    const { log } = this.#options
    if (type === 'Degraded') log.error(line, message)
    else log.info(line, message)
    this.#installer.record(metallb, {
      type: type === 'Degraded' ? 'Warning' : 'Normal',
      reason: type,
      message,
    })
  }
}

const isSpeakers = (object: KubeObject): boolean => installKey(object) === 'DaemonSet/speaker'

const isWebhookService = (object: KubeObject): boolean =>
  installKey(object) === `Service/${WEBHOOK_SERVICE}`

/** An account that OLM creates would mount its token into the container of FRR, too. */
function withoutAutomount(speakers: KubeObject): KubeObject {
  const copy = structuredClone(speakers)
  ;(copy as V1DaemonSet).spec!.template.spec!.automountServiceAccountToken = false
  return copy
}

/** Puts keys into the order of `conditionsOf`, so that equal conditions have equal texts. */
const inWrittenOrder = (condition: Condition): Condition => {
  const { type, status, reason, message, lastTransitionTime, observedGeneration, ...rest } =
    condition
  const known = { type, status, reason, message, lastTransitionTime, observedGeneration }
  return { ...known, ...rest }
}

const wrongName = ({ metadata: { name, namespace } }: MetalLbObject): InstallResult => ({
  kind: 'failed',
  reason: 'IncorrectMetalLBResourceName',
  message: `MetalLB "${name}" has no effect: the operator reads only the object "${METALLB_NAME}" in namespace ${namespace}. Delete this one`,
})

function apiErrorOf(error: unknown): ApiError | undefined {
  for (let at = error; at instanceof Error; at = at.cause) if (at instanceof ApiError) return at
  return undefined
}

/**
 * Whether the API server may accept the same request soon: after a conflict, for an object that was just deleted, and
 * while a server that has just started does not know all permissions and kinds yet.
 */
const mayPass = ({ status }: ApiError): boolean => [401, 403, 404, 409].includes(status)

/** Whether the API server would reject the same request again. */
const isRejected = ({ status = 0 }: Partial<ApiError> = {}): boolean =>
  status >= 400 && status < 500 && status !== 429
