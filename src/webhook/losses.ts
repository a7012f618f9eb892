// Pure. The warnings about Services that one write would take down. The next write may bring them back, so these reject nothing.
import { ALLOCATED_FROM_POOL, ALLOW_SHARED_IP, userAnnotation } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import type { Config, Pool } from '../config/config.ts'
import { sameValue } from '../config/incremental/same.ts'
import type { ConfigObjects } from '../config/objects.ts'
import { resolveConfig } from '../config/resolve.ts'
import { extraClassOf } from '../config/world.ts'
import { indexPools, poolHolding } from '../ipam/pool-index.ts'
import { parseAddress } from '../net/address.ts'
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
import type { AdmissionContext } from './review.ts'

/**
 * Has only the Services of the pools that differ, and those that these pools may attract by a reservation, a class,
 * `externalIPs` or `localSharing`: other Services cannot take their addresses or routes. Undefined without such a Service.
 */
export function changeOfWorld(
  { world, objects, accepted }: AdmissionContext,
  written: ConfigObjects,
): WorldChange | undefined {
  if (!world || world.services.size === 0) return undefined
  // The world still has the objects that are in their grace period.
  const before = resolveConfig(objects, accepted)
  const after = resolveConfig(written, accepted)
  const pools = [
    ...differingPools(before.config, after.config),
    ...differingPools(after.config, before.config),
  ]
  const names = new Set<string | undefined>(pools.map(({ name }) => name))
  const reservations = pools.flatMap((pool) => pool.reservations ?? [])
  const namespaces = new Set<string | undefined>(reservations.map(({ namespace }) => namespace))
  const classes = new Set<string | undefined>(pools.flatMap((pool) => pool.extraClasses ?? []))
  const accepting = indexPools(
    after.config.pools.filter((pool) => pool.acceptExternalIPs && names.has(pool.name)),
  )
  const isAccepted = (text: string) => {
    const address = parseAddress(text)
    return address && poolHolding(accepting, address)
  }
  const hasLocalSharing = pools.some((pool) => pool.localSharing)
  const waitsToShare = ({ metadata: { annotations } }: Service) =>
    !(ALLOCATED_FROM_POOL in annotations) && userAnnotation(annotations, ALLOW_SHARED_IP)
  const isConcerned = (service: Service) =>
    names.has(service.metadata.annotations[ALLOCATED_FROM_POOL]) ||
    namespaces.has(service.metadata.namespace) ||
    classes.has(extraClassOf(world.lbClass, service)) ||
    (hasLocalSharing && waitsToShare(service)) ||
    service.spec.externalIPs?.some(isAccepted)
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

export function* warningsOnLosses(change: WorldChange, facts: ClusterFacts): Steps<string[]> {
  const effects = yield* effectsInSteps(change, facts)
  const losses = effects.filter(({ effect }) => !effect.startsWith('gains'))
  const ofLosses = [...Map.groupBy(losses, printLoss)].flatMap(([text, alike]) =>
    warningOn([...new Set(alike.map(({ service }) => service))], text),
  )
  return [...ofLosses, ...warningOn(againstReservations(change), AGAINST_RESERVATION)]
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
const warningOn = (services: readonly string[], text: string): string[] =>
  services.length === 0
    ? []
    : [`${countedNoun(services.length, 'Service')} ${text}: ${someNames(services)}`]
