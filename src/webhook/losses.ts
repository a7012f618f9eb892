// Pure. What one write would take from Services. An address that DNS names does not come back, so its loss rejects an edit
// of a pool. The next write may bring a route or an answer back, so their loss is only a warning.
import { ALLOCATED_FROM_POOL, ALLOW_SHARED_IP, CHANGE, userAnnotation } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import type { Config, Pool } from '../config/config.ts'
import { sameValue } from '../config/incremental/same.ts'
import { resolveConfig } from '../config/resolve.ts'
import { extraClassOf } from '../config/world.ts'
import { decisionAt } from '../ipam/decision.ts'
import { indexPools, poolHolding } from '../ipam/pool-index.ts'
import { heldAddresses } from '../ipam/request.ts'
import { countedNoun, someNames } from '../program/words.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { EFFECT_WORDS, printLossReason } from '../reconciler/prediction/effect-words.ts'
import {
  type ClusterFacts,
  effectsInSteps,
  type ServiceEffect,
  type WorldChange,
} from '../reconciler/prediction/effects.ts'
import type { Steps } from '../tasks/steps.ts'
import type { AdmissionContext, ValidWrite } from './review.ts'

/**
 * Has only the Services of the pools that differ, and those that these pools may attract by a reservation, a class,
 * `externalIPs`, `localSharing` or a second IP family: other Services cannot take their addresses or routes. Undefined
 * without such a Service.
 */
export function changeOfWorld(
  { world, accepted }: AdmissionContext,
  write: Pick<ValidWrite, 'before' | 'after'>,
): WorldChange | undefined {
  if (!world || world.services.size === 0) return undefined
  // The world still has the objects that are in their grace period.
  const before = resolveConfig(write.before, accepted)
  const after = resolveConfig(write.after, accepted)
  const pools = [
    ...differingPools(before.config, after.config),
    ...differingPools(after.config, before.config),
  ]
  const names = new Set<string | undefined>(pools.map(({ name }) => name))
  const reservations = pools.flatMap((pool) => pool.reservations ?? [])
  const namespaces = new Set<string | undefined>(reservations.map(({ namespace }) => namespace))
  const classes = new Set<string | undefined>(pools.flatMap((pool) => pool.extraClasses ?? []))
  // Not by address, because a pool with `nodeNetwork` may get its ranges only after the write.
  const acceptsExternalIPs = pools.some((pool) => pool.acceptExternalIPs)
  const hasLocalSharing = pools.some((pool) => pool.localSharing)
  const waitsToShare = ({ metadata: { annotations } }: Service) =>
    !(ALLOCATED_FROM_POOL in annotations) && userAnnotation(annotations, ALLOW_SHARED_IP)
  // The annotation may be missing, or still name a pool that was renamed a moment ago.
  const holding = indexPools(before.config.pools.filter(({ name }) => names.has(name)))
  const lacksFamily = ({ spec, status }: Service) =>
    spec.ipFamilyPolicy === 'RequireDualStack' && status.loadBalancer.ingress.length === 1
  const isConcerned = (service: Service) =>
    names.has(service.metadata.annotations[ALLOCATED_FROM_POOL]) ||
    namespaces.has(service.metadata.namespace) ||
    classes.has(extraClassOf(world.lbClass, service)) ||
    (hasLocalSharing && waitsToShare(service)) ||
    (acceptsExternalIPs && Boolean(service.spec.externalIPs?.length)) ||
    (pools.length > 0 && lacksFamily(service)) ||
    heldAddresses(service).some((address) => poolHolding(holding, address))
  const services = new Map(world.services.entries().filter(([, service]) => isConcerned(service)))
  if (services.size === 0) return undefined
  return { before: { ...world, ...before, services }, after: { ...world, ...after, services } }
}

/** A pool contains its advertisements. */
function differingPools(config: Config, other: Config): Pool[] {
  const others = new Map(other.pools.map((pool) => [pool.name, pool]))
  const hasOtherPeers = !sameValue(config.peers, other.peers)
  return config.pools.filter(
    (pool) => (hasOtherPeers && pool.bgp.length > 0) || !sameValue(pool, others.get(pool.name)),
  )
}

type Sender = Pick<ValidWrite, 'knowsStoredObject'>

const TO_CONFIRM = `To confirm this one change, give the annotation ${CHANGE} a new value in the same write`

/** Undefined if every Service keeps its addresses. Asks only the controller's plan, so it needs no request and no deadline. */
export function objectionTo({ before, after }: WorldChange, sender: Sender): string | undefined {
  const planned = planController(after).decisions
  const keeps = (key: string, address: string) =>
    decisionAt(planned, key)?.addresses.includes(address)
  const keepsAll = ([key, service]: [string, Service]) =>
    heldAddresses(service).every(({ text }) => keeps(key, text))
  if (after.services.entries().every(keepsAll)) return undefined
  // A Service may be losing an address already, or may not have received it yet. This write is not the cause then.
  const losers = planController(before).decisions.filter(({ key, addresses, fresh }) =>
    addresses.some((address) => !fresh.includes(address) && !keeps(key, address)),
  )
  if (losers.length === 0) return undefined
  const services = losers.map(({ key }) => key)
  return `${printServices(services, `would ${EFFECT_WORDS.losesAddress}`, sender)}. ${TO_CONFIRM}`
}

export function* warningsOnLosses(
  change: WorldChange,
  facts: ClusterFacts,
  sender: Sender,
): Steps<string[]> {
  const effects = yield* effectsInSteps(change, facts)
  const losses = effects.filter(({ effect }) => !effect.startsWith('gains'))
  const warnings = [...Map.groupBy(losses, printLoss)].map(([text, alike]) =>
    printServices([...new Set(alike.map(({ service }) => service))], text, sender),
  )
  const misfits = againstReservations(change)
  if (misfits.length > 0) warnings.push(printServices(misfits, AGAINST_RESERVATION, sender))
  return warnings
}

const printLoss = ({ effect, because }: ServiceEffect): string =>
  because
    ? `would ${EFFECT_WORDS[effect]}, because ${printLossReason(because)}`
    : `would ${EFFECT_WORDS.losesAddress} after the grace period`

const AGAINST_RESERVATION =
  'would keep an address against a reservation, unless the address is younger than the grace period'

function againstReservations({ before, after }: WorldChange): string[] {
  const reservationsIn = ({ pools }: Config) => pools.flatMap((pool) => pool.reservations ?? [])
  if (sameValue(reservationsIn(before.config), reservationsIn(after.config))) return []
  return planController(after).decisions.flatMap(({ key, mismatch }) => (mismatch ? key : []))
}

/** The names come last, because the API server cuts a long warning. */
function printServices(services: readonly string[], text: string, sender: Sender): string {
  const sentence = `${countedNoun(services.length, 'Service')} ${text}`
  return sender.knowsStoredObject ? `${sentence}: ${someNames(services)}` : sentence
}
