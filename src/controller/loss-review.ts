// Adds warnings about lost addresses, routes and answers to a write that the webhook allows. It reads the facts that the
// controller does not watch. A prediction that is late or fails never changes the verdict.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ALLOW_SHARED_IP, SERVICE_NAME_LABEL, userAnnotation } from '../api/annotations.ts'
import { type EndpointSlice, endpointSliceSchema } from '../api/core.ts'
import { needsOwnPod } from '../config/config.ts'
import { serviceKeyOfSlice } from '../config/world.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { pagesOf } from '../kube/cluster/layer2-holders.ts'
import type { Log } from '../program/log.ts'
import {
  type ClusterFacts,
  NO_CLUSTER_FACTS,
  type WorldChange,
} from '../reconciler/prediction/effects.ts'
import { nodeFactsIn } from '../report/verdict/node-facts.ts'
import { changeOfWorld, warningsOnLosses } from '../webhook/losses.ts'
import { type AdmissionContext, objectsAfter } from '../webhook/review.ts'
import { listSpeakerReports } from './speaker-reports.ts'

export interface LossReviewOptions {
  readonly client: Client
  readonly log: Log
}

/** Both count from the arrival of the request. After five seconds, the API server would fail the write. */
const READ_WITHIN_MS = 2_000
const ANSWER_WITHIN_MS = 2_500
const QUEUE_MAX = 64
/** More names make the URL longer than some proxies allow. */
const NAMES_MAX = 50

const unchecked = (why: string): string[] => [
  `Ferrule has not checked whether this write takes a Service down, because ${why}`,
]

export class LossReview {
  readonly #options: LossReviewOptions
  /** Predictions run one at a time, so that a burst does not make all of them late. */
  #queue: Promise<unknown> = Promise.resolve()
  #queued = 0

  constructor(options: LossReviewOptions) {
    this.#options = options
  }

  /** `body` is an AdmissionReview whose write is allowed. `ageMs` returns the time since it arrived. */
  async warningsOn(
    body: unknown,
    context: AdmissionContext,
    ageMs: () => number,
  ): Promise<string[]> {
    try {
      const objects = objectsAfter(body, context.objects)
      const change = objects && changeOfWorld(context, objects)
      if (!change) return []
      return (
        (await this.#inTurn(change, ageMs)) ?? unchecked('the webhook or the API server is busy')
      )
    } catch (error) {
      this.#options.log.error({ op: 'webhook', error }, 'cannot predict the effects of a write')
      return unchecked('of an error that the log of the controller names')
    }
  }

  async #inTurn(change: WorldChange, ageMs: () => number): Promise<string[] | undefined> {
    if (this.#queued >= QUEUE_MAX) return undefined
    this.#queued++
    const warnings = this.#queue.then(() => this.#predict(change, ageMs))
    this.#queue = Promise.allSettled([warnings]).then(() => this.#queued--)
    return await warnings
  }

  /** Undefined if the time runs out. */
  async #predict(change: WorldChange, ageMs: () => number): Promise<string[] | undefined> {
    const readMs = Math.floor(READ_WITHIN_MS - ageMs())
    if (readMs <= 0) return undefined
    const signal = AbortSignal.timeout(readMs)
    const facts = await this.#readFacts(change, signal)
    const lacksFacts = signal.aborted
    const steps = warningsOnLosses(change, facts)
    while (ageMs() < ANSWER_WITHIN_MS) {
      const { done, value } = steps.next()
      if (done) return lacksFacts && value.length === 0 ? undefined : value
      // Other requests and the renewal of the Lease get their turn.
      await nextTurn()
    }
    return undefined
  }

  async #readFacts(change: WorldChange, signal: AbortSignal): Promise<ClusterFacts> {
    const world = change.before
    const { client, log } = this.#options
    const goOnWithout = (error: unknown): undefined => {
      log.warn({ op: 'webhook', error }, 'a warning about lost Services may be missing')
    }
    const [reports, slices] = await Promise.all([
      listSpeakerReports({ client, namespace: world.namespace, signal }).catch(goOnWithout),
      listLocalSlices(client, change, signal).catch(goOnWithout),
    ])
    const ofNodes = reports ? nodeFactsIn(reports, world) : NO_CLUSTER_FACTS
    return { ...ofNodes, slicesOf: (service) => slices?.get(service) }
  }
}

/** By Service. Pods matter only with `needsOwnPod`, and where `localSharing` counts the Services that a node serves. */
async function listLocalSlices(
  client: Client,
  { before, after }: WorldChange,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly EndpointSlice[]>> {
  const counts = [before, after].some(({ config }) => config.pools.some((it) => it.localSharing))
  const local = [...before.services].filter(
    ([, { metadata, spec }]) =>
      needsOwnPod(spec) || (counts && userAnnotation(metadata.annotations, ALLOW_SHARED_IP)),
  )
  const found = new Map(local.map(([key]): [string, EndpointSlice[]] => [key, []]))
  if (local.length === 0) return found
  const names = new Set(local.map(([, { metadata }]) => metadata.name))
  const labelSelector = SERVICE_NAME_LABEL + (names.size > NAMES_MAX ? '' : ` in (${[...names]})`)
  const { apiVersion, kind } = RESOURCES.EndpointSlice
  const path = pathOf(RESOURCES.EndpointSlice)
  for await (const items of pagesOf(client, path, { labelSelector, signal })) {
    for (const item of items) {
      if (!names.has(item.metadata.labels?.[SERVICE_NAME_LABEL] ?? '')) continue
      const slice = endpointSliceSchema.safeParse({ ...item, apiVersion, kind, ownNode: '' }).data
      if (slice) found.get(serviceKeyOfSlice(slice))?.push(slice)
    }
  }
  return found
}
