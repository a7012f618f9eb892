// Reads the cluster for `ferrule apply`, and carries out its plan. Right after `helm install` or `helm upgrade`, the CRDs may not
// be served yet, and the webhook may be missing or still have the old settings. So each failure leads to a new plan, for a while.
import { setTimeout as sleep } from 'node:timers/promises'
import { refOf } from '../config/parse.ts'
import { printProblem, printRef } from '../config/problem.ts'
import { listSpeakerReports } from '../controller/speaker-reports.ts'
import { listOnce } from '../inspect/list-once.ts'
import { isStatus } from '../kube/client/api-error.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import { pagesOf } from '../kube/cluster/layer2-holders.ts'
import { type Fence, removeObject, sendWrite } from '../kube/write/write.ts'
import { describe } from '../net/describe.ts'
import { backoffMs } from '../tasks/backoff.ts'
import { type ApplyInput, type ClusterReading, objectionsTo, planApply } from './plan.ts'
import { APPLIED_KINDS, type AppliedObject, type ApplyStep } from './steps.ts'

export interface ApplyPlace extends Pick<ApplyInput, 'namespace' | 'frrk8sNamespace'> {
  readonly client: Client
  readonly signal: AbortSignal
}

export interface ApplyOptions extends ApplyPlace, Pick<ApplyInput, 'given' | 'lbClass' | 'prunes'> {
  readonly fence: Fence
  readonly allowsLosses: boolean
  readonly patienceMs: number
  readonly say: (line: string) => void
}

export interface ApplyRejection {
  readonly objections: readonly string[]
  /** The objects are valid, and would take a Service down. */
  readonly isLoss: boolean
  /** An earlier plan was interrupted, so the cluster may have some of its writes. */
  readonly hasBegun: boolean
}

const BACKOFF = { firstMs: 250, maxMs: 5_000 }

/** Resolves with undefined when the cluster has the objects. */
export async function applyObjects(options: ApplyOptions): Promise<ApplyRejection | undefined> {
  const { namespace, patienceMs, say, signal } = options
  const until = performance.now() + patienceMs
  let said = ''
  let hasBegun = false
  for (let failures = 1; ; failures++) {
    try {
      const cluster = await readForApply(options)
      const plan = planApply({ ...options, ...cluster, now: Date.now() })
      const objections = objectionsTo(plan, options)
      const warn = () => {
        for (const warning of plan.warnings) say(`warning: ${printProblem(warning)}`)
      }
      if (objections.length > 0) {
        warn()
        return { objections, isLoss: plan.problems.length === 0, hasBegun }
      }
      // The CRDs, the webhook and the cluster's policies judge every object before the first one changes.
      for (const step of plan.steps.filter(({ verb }) => verb !== 'delete')) {
        await send(step, options, { dryRun: 'All' })
      }
      hasBegun = true
      for (const step of plan.steps) {
        await send(step, options)
        say(`${printRef(refOf(step.object, namespace))} ${step.verb}d`)
      }
      warn()
      return undefined
    } catch (error) {
      // The schema of the CRD rejects the object, and will do so again.
      if (signal.aborted || isStatus(error, 400, 422) || performance.now() > until) throw error
      if (describe(error) !== said) say(`trying again: ${describe(error)}`)
      said = describe(error)
      await sleep(backoffMs(BACKOFF, failures), undefined, { signal })
    }
  }
}

const UNCHANGED = 'Nothing was changed.'
const BEGUN = 'The cluster changed during the writes, and may have only some of the objects.'

export interface RejectionWording {
  /** A pool may have thousands of Services. */
  readonly shownMax: number
  /** For the objects of the chart: the value of `allowServiceLoss` that confirms this change. Otherwise empty. */
  readonly confirmation: string
}

export function printRejection(
  rejection: ApplyRejection,
  { shownMax, confirmation }: RejectionWording,
): string[] {
  const { objections, isLoss, hasBegun } = rejection
  const more = objections.length - shownMax
  const state = hasBegun ? BEGUN : UNCHANGED
  const way = confirmation ? `the value allowServiceLoss=${confirmation}` : '--allow-service-loss'
  return [
    ...objections.slice(0, shownMax),
    ...(more > 0 ? [`and ${more} more`] : []),
    isLoss ? `${state} Correct the objects, or confirm this one change with ${way}` : state,
  ]
}

const NEEDED = ['Service', 'Node', 'Namespace', 'AddressPool', 'FRRConfiguration'] as const
/** They only refine the check, so an account that may not read them gets a warning. */
const HELPFUL: readonly ServedKind[] = ['Secret', 'EndpointSlice']

export async function readForApply(place: ApplyPlace): Promise<ClusterReading> {
  const { client, namespace, signal } = place
  const stored = await listStored(place)
  const { changes, unread } = await listOnce({ ...place, kinds: [...NEEDED, ...HELPFUL] })
  // Without the Services, every pool would seem unused.
  const missing = unread.find(({ kind }) => !HELPFUL.includes(kind))
  if (missing) throw new Error(missing.message)
  const reports = await listSpeakerReports({ client, namespace, signal })
  return { stored, others: changes, unread, reports }
}

export async function listStored({
  client,
  namespace,
  signal,
}: ApplyPlace): Promise<AppliedObject[]> {
  const stored: AppliedObject[] = []
  for (const kind of APPLIED_KINDS) {
    for await (const items of pagesOf(client, pathOf(RESOURCES[kind], { namespace }), { signal })) {
      stored.push(...(items as readonly unknown[] as AppliedObject[]))
    }
  }
  return stored
}

async function send({ verb, object }: ApplyStep, options: ApplyOptions, query = {}): Promise<void> {
  const { namespace } = options
  const { name, uid } = object.metadata
  const place = verb === 'create' ? { namespace } : { namespace, name }
  const path = pathOf(RESOURCES[object.kind], place)
  if (verb === 'delete') await removeObject(options, path, uid)
  else
    await sendWrite(options, {
      method: verb === 'create' ? 'POST' : 'PUT',
      path,
      query,
      body: object,
    })
}
