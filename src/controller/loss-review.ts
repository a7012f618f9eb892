// Judges a valid write by what it takes from Services. The verdict needs only objects in memory, unless the write chooses another
// network. The warnings need facts that the controller does not watch, so they wait for their turn, and may be missing.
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
import { networkReportsIn } from '../report/reported-networks.ts'
import { nodeFactsIn } from '../report/verdict/node-facts.ts'
import { poolsThatMayMove, withComingNetworks } from '../webhook/coming-networks.ts'
import { changeOfWorld, objectionTo, warningsOnLosses } from '../webhook/losses.ts'
import {
  type AdmissionContext,
  type AdmissionReview,
  type ValidWrite,
  validWriteIn,
  withRejection,
  withWarnings,
} from '../webhook/review.ts'
import type { ReviewRequest } from '../webhook/server.ts'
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

  /** `allowed` is the answer of the rules to the request. */
  async review(
    allowed: AdmissionReview,
    { body, ageMs }: Pick<ReviewRequest, 'body' | 'ageMs'>,
    context: AdmissionContext,
  ): Promise<AdmissionReview> {
    try {
      const write = validWriteIn(body, context.objects)
      const written = write && changeOfWorld(context, write)
      if (!written) return allowed
      const change = await this.#withNetworks(written)
      const objection = write.mustKeepAddresses && objectionTo(change, write)
      if (objection) return withRejection(allowed, objection)
      const warnings = await this.#inTurn(() => this.#predict(change, write, ageMs))
      return withWarnings(allowed, warnings ?? unchecked('the webhook or the API server is busy'))
    } catch (error) {
      this.#options.log.error({ op: 'webhook', error }, 'cannot predict the effects of a write')
      return withWarnings(allowed, unchecked('of an error that the log of the controller names'))
    }
  }

  /** Without the speakers' reports, each pool stays in its network, as it does in the controller. */
  async #withNetworks(change: WorldChange): Promise<WorldChange> {
    if (poolsThatMayMove(change).length === 0) return change
    const reports = await this.#readReports(change, AbortSignal.timeout(READ_WITHIN_MS))
    return withComingNetworks(change, networkReportsIn(reports?.states))
  }

  async #inTurn(predict: () => Promise<string[] | undefined>): Promise<string[] | undefined> {
    if (this.#queued >= QUEUE_MAX) return undefined
    this.#queued++
    const warnings = this.#queue.then(predict)
    this.#queue = Promise.allSettled([warnings]).then(() => this.#queued--)
    return await warnings
  }

  /** Undefined if the time runs out. */
  async #predict(
    change: WorldChange,
    write: ValidWrite,
    ageMs: () => number,
  ): Promise<string[] | undefined> {
    const readMs = Math.floor(READ_WITHIN_MS - ageMs())
    if (readMs <= 0) return undefined
    const signal = AbortSignal.timeout(readMs)
    const facts = await this.#readFacts(change, signal)
    const lacksFacts = signal.aborted
    const steps = warningsOnLosses(change, facts, write)
    while (ageMs() < ANSWER_WITHIN_MS) {
      const { done, value } = steps.next()
      if (done) return lacksFacts && value.length === 0 ? undefined : value
      // Other requests and the renewal of the Lease get their turn.
      await nextTurn()
    }
    return undefined
  }

  #goOnWithout(error: unknown): undefined {
    this.#options.log.warn({ op: 'webhook', error }, 'a warning about lost Services may be missing')
  }

  #readReports({ before: { namespace } }: WorldChange, signal: AbortSignal) {
    const reading = listSpeakerReports({ client: this.#options.client, namespace, signal })
    return reading.catch((error: unknown) => this.#goOnWithout(error))
  }

  async #readFacts(change: WorldChange, signal: AbortSignal): Promise<ClusterFacts> {
    const [reports, slices] = await Promise.all([
      this.#readReports(change, signal),
      listLocalSlices(this.#options.client, change, signal).catch((error: unknown) =>
        this.#goOnWithout(error),
      ),
    ])
    const ofNodes = reports ? nodeFactsIn(reports, change.before) : NO_CLUSTER_FACTS
    return { ...ofNodes, slicesOf: (service) => slices?.get(service) }
  }
}

/** By Service. Pods matter only with `needsOwnPod`, and on a shared address, whose nodes serve most of its Services. */
async function listLocalSlices(
  client: Client,
  { before }: WorldChange,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly EndpointSlice[]>> {
  const local = [...before.services].filter(
    ([, { metadata, spec }]) =>
      needsOwnPod(spec) || userAnnotation(metadata.annotations, ALLOW_SHARED_IP),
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
