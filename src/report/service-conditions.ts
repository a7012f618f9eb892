// Pure. The two conditions of a Service, and the writes that they need. Each write wakes every kube-proxy of the cluster, so
// messages name no node and count nothing, and bad news waits in case it passes.
import { ALLOCATED_FROM_POOL, ANNOUNCED_CONDITION, ASSIGNED_CONDITION } from '../api/annotations.ts'
import type { Service, ServiceCondition } from '../api/core.ts'
import { hasServedClass, type World } from '../config/world.ts'
import { lacksAddresses, type ServiceDecision } from '../ipam/decision.ts'
import { CONTROLLER_REASONS } from '../ipam/reasons.ts'
import type { ServiceWrite } from '../kube/source.ts'
import { printCause, printTime } from '../program/words.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import type { ServiceVerdict } from './verdict/findings.ts'
import { printOnly, unreachedOf } from './verdict/unreached.ts'

/** The speakers' word on the Services of one world. */
export interface ServiceVerdicts {
  readonly services: World['services']
  readonly byService: ReadonlyMap<string, ServiceVerdict>
}

export interface ConditionWrites {
  /** Those of the plan with their conditions, and one for each other Service whose conditions must change. */
  readonly writes: readonly ServiceWrite[]
  /** The time at which a change that waits is due. */
  readonly dueAt?: number | undefined
}

type Untimed = Omit<ServiceCondition, 'lastTransitionTime'>

/** A failover on layer 2 and a short flap of a session are over by then. */
export const BAD_NEWS_WAITS_MS = 10_000
/** A status of a speaker names no address. One about the last address has changed by then, if the router lacks the new one. */
export const OLD_STATUS_MS = 3_000

const announced = (status: Untimed['status'], reason: string, message: string): Untimed => ({
  type: ANNOUNCED_CONDITION,
  status,
  reason,
  message,
})
const ANNOUNCED = announced(
  'True',
  'Announced',
  'a router has the route of each address, or a node answers for it on layer 2',
)
const NO_ADDRESS = announced('False', 'NoAddress', 'the Service has no address')
const UNCONFIRMED = announced(
  'Unknown',
  'NotConfirmed',
  'no speaker has confirmed it yet; above --service-bgp-status-max, none confirms a route',
)

/** `kubectl wait` must not return before the router has the route, so a session that is up is not enough. */
const isConfirmed = (verdict: ServiceVerdict | undefined): boolean =>
  verdict !== undefined && !verdict.cause && verdict.addresses.every((some) => some.isConfirmed)

function badNewsIn(verdict: ServiceVerdict | undefined): Untimed {
  const unreached = verdict && unreachedOf(verdict)
  if (!unreached) return UNCONFIRMED
  const { isUncertain, reason, text, only, remedy } = unreached
  const message = printCause({ text: text + printOnly(only), remedy })
  return announced(isUncertain ? 'Unknown' : 'False', reason, message)
}

/** One for each term of a leader. */
export class ServiceConditions {
  /** By Service: since when `Announced` should have become worse, or have another reason. */
  #differsSince = new Map<string, number>()
  /** By Service: until when a confirmation may be about an earlier address. */
  readonly #doubtedUntil = new Map<string, number>()
  #dueAt = Number.POSITIVE_INFINITY

  /** `verdicts` is undefined until the reports of the speakers are read. */
  plan(world: World, plan: ControllerPlan, verdicts: ServiceVerdicts | undefined): ConditionWrites {
    const planned = new Map(plan.writes.map((write) => [write.key, write]))
    const differsSince = this.#differsSince
    this.#differsSince = new Map()
    this.#dueAt = Number.POSITIVE_INFINITY
    for (const [key, until] of this.#doubtedUntil) {
      if (until <= world.now) this.#doubtedUntil.delete(key)
    }
    const wanted = new Map<string, ServiceCondition[]>()
    for (const decision of plan.decisions) {
      const service = world.services.get(decision.key)
      if (service?.spec.type !== 'LoadBalancer' || !hasServedClass(world, service)) continue
      const since = differsSince.get(decision.key) ?? world.now
      const news = this.#announced(decision, service, { verdicts, since, now: world.now })
      wanted.set(
        decision.key,
        [assignedOf(decision), news].map((condition) => timed(condition, service, world.now)),
      )
    }
    const dueAt = Math.min(this.#dueAt, ...firstOf(this.#doubtedUntil))
    return {
      writes: writesFor(world, planned, wanted),
      dueAt: Number.isFinite(dueAt) ? dueAt : undefined,
    }
  }

  #announced(
    { key, addresses, fresh }: ServiceDecision,
    service: Service,
    { verdicts, since, now }: { verdicts: ServiceVerdicts | undefined; since: number; now: number },
  ): Untimed {
    const present = conditionOf(service, ANNOUNCED_CONDITION)
    const verdict = verdicts?.byService.get(key)
    if (addresses.length === 0) return NO_ADDRESS
    if (fresh.length > 0) {
      if (present?.status === 'True' || isConfirmed(verdict)) {
        this.#doubtedUntil.delete(key)
        this.#doubtedUntil.set(key, now + OLD_STATUS_MS)
      }
      return UNCONFIRMED
    }
    const judged = verdicts?.services.get(key)
    if (!verdicts || !judged || !isSameHolder(judged, service) || this.#doubtedUntil.has(key)) {
      if (since < now) this.#differsSince.set(key, since)
      return present ?? UNCONFIRMED
    }
    if (isConfirmed(verdict)) return ANNOUNCED
    const news = badNewsIn(verdict)
    if (!present || isSame(present, news) || now >= since + BAD_NEWS_WAITS_MS) {
      // The write may fail, and must not wait again then.
      if (present && !isSame(present, news)) this.#differsSince.set(key, since)
      return news
    }
    this.#differsSince.set(key, since)
    this.#dueAt = Math.min(this.#dueAt, since + BAD_NEWS_WAITS_MS)
    return present
  }
}

/** Without `--service-conditions`: the writes of the plan, and those that remove conditions of an earlier process. */
export const withoutConditions = (world: World, { writes }: ControllerPlan): ConditionWrites => ({
  writes: writesFor(world, new Map(writes.map((write) => [write.key, write])), new Map()),
})

/** A Service that `wanted` lacks loses its conditions, unless it belongs to another class. */
function writesFor(
  world: World,
  planned: Map<string, ServiceWrite>,
  wanted: ReadonlyMap<string, readonly ServiceCondition[]>,
): ServiceWrite[] {
  for (const [key, service] of world.services) {
    const present = service.status.conditions ?? NONE
    const conditions = wanted.get(key) ?? NONE
    const isRight =
      present.length === conditions.length && conditions.every((some) => present.includes(some))
    if (isRight || (service.spec.type === 'LoadBalancer' && !hasServedClass(world, service)))
      continue
    const { ingress } = service.status.loadBalancer
    const annotation = service.metadata.annotations[ALLOCATED_FROM_POOL] ?? null
    planned.set(key, { ...(planned.get(key) ?? { key, ingress, annotation }), conditions })
  }
  return [...planned.values()]
}

const NONE: readonly ServiceCondition[] = []

/** The earliest time, because the times were set in their order. */
const firstOf = (times: ReadonlyMap<string, number>): number[] => times.values().take(1).toArray()

function assignedOf(decision: ServiceDecision): Untimed {
  const { because } = decision
  const type = ASSIGNED_CONDITION
  if (!because || !lacksAddresses(decision)) {
    return { type, status: 'True', reason: 'Assigned', message: 'the Service has its addresses' }
  }
  const reason = because[0]!.toUpperCase() + because.slice(1)
  return { type, status: 'False', reason, message: CONTROLLER_REASONS[because] }
}

const conditionOf = ({ status }: Service, type: string): ServiceCondition | undefined =>
  status.conditions?.find((condition) => condition.type === type)

const isSame = (a: Untimed, b: Untimed): boolean =>
  a.status === b.status && a.reason === b.reason && a.message === b.message

/** The same Service with the same addresses. */
function isSameHolder(a: Service, b: Service): boolean {
  const addressesOf = ({ status }: Service) =>
    status.loadBalancer.ingress.map(({ ip }) => ip).join()
  return a === b || (a.metadata.uid === b.metadata.uid && addressesOf(a) === addressesOf(b))
}

/** Returns the Service's own condition if it says the same. */
function timed(condition: Untimed, service: Service, now: number): ServiceCondition {
  const present = conditionOf(service, condition.type)
  if (present && isSame(present, condition)) return present
  const lastTransitionTime =
    present?.status === condition.status ? present.lastTransitionTime : printTime(now)
  return { ...condition, lastTransitionTime }
}
