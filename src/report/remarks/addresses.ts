// Pure. The warnings about addresses in use: a reservation that they contradict, a count that is not met,
// `externalIPs` that belong to a pool or to the API server, and a request under another class. None of these moves an address.
import { ADDRESS_POOL, LOAD_BALANCER_IPS, userAnnotation } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import { labelValue } from '../../api/fields/selector.ts'
import { didYouMean, nearest } from '../../config/nearest.ts'
import { hasFamily } from '../../config/node-network.ts'
import { refOfKind } from '../../config/objects.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { hasServedClass, serviceKey, type World } from '../../config/world.ts'
import { poolsBefore } from '../../ipam/allocate.ts'
import { decisionAt, printConsidered, type ServiceDecision } from '../../ipam/decision.ts'
import { indexPools, type PoolIndex, poolHolding } from '../../ipam/pool-index.ts'
import {
  type AddressRequest,
  addressRequestOf,
  heldAddresses,
  wantedBy,
} from '../../ipam/request.ts'
import { reservationMismatches } from '../../ipam/reservation-mismatch.ts'
import { isReservedFor, SetAside } from '../../ipam/set-aside.ts'
import { parseAddress } from '../../net/address.ts'
import { someNames } from '../../program/words.ts'

/** `others` are more Services that it concerns. */
type Remark = readonly [path: string, code: string, message: string, others?: readonly string[]]

type AddressWorld = Pick<World, 'config' | 'services' | 'namespace' | 'apiAddresses' | 'lbClass'>

export function remarksOnAddresses(
  { config, services, namespace, apiAddresses = [], lbClass }: AddressWorld,
  decisions: readonly ServiceDecision[],
): Problem[] {
  const index = indexPools(config.pools)
  const aside = new SetAside(index)
  const waiting = decisions.flatMap(({ key, addresses }) => {
    const service = addresses.length === 0 && services.get(key)
    return service ? addressRequestOf(service, index, lbClass) : []
  })
  const ofServices = [...services.values()].flatMap((service) => {
    const decision = decisionAt(decisions, serviceKey(service))
    const remarks = [
      ...externalAddresses(service, index, { own: decision?.addresses ?? [], apiAddresses }),
      ...(decision?.addresses.length
        ? unmet(service, decision, { index, aside, waiting, lbClass })
        : []),
    ]
    const ref = refOfKind(service, 'Service')
    return remarks.map(([path, code, message, others = []]): Problem => {
      const concerned = [serviceKey(service), ...others]
      return { ...problemAt(ref, path, code, message), severity: 'warning', services: concerned }
    })
  })
  return [
    ...ofServices,
    ...passedOverPools({ services, lbClass }, index, decisions),
    ...[...services.values()].flatMap((service) => ignoredRequest(service, index, lbClass)),
    ...misspeltNames(aside, decisions, namespace),
    ...config.pools.flatMap(({ kind, name }): Problem[] => {
      if (kind !== 'AddressPool') return []
      const message = 'this kind is deprecated; write an IPAddressPool and an advertisement instead'
      const problem = problemAt({ kind, namespace, name }, '', 'deprecated-kind', message)
      return [{ ...problem, severity: 'note' }]
    }),
  ]
}

/** An event tells why when the Service gets its address. This note lasts, because the other pool may be a public one. */
function passedOverPools(
  { services, lbClass }: Pick<AddressWorld, 'services' | 'lbClass'>,
  index: PoolIndex,
  decisions: readonly ServiceDecision[],
): Problem[] {
  if (!index.automatic[0]?.pinned) return []
  return decisions.flatMap(({ key, pool: name = '', passedOver }): Problem[] => {
    const [service, pool] = [services.get(key), index.byName.get(name)]
    if (!service || !pool) return []
    const request = addressRequestOf(service, index, lbClass)
    if (request.pool !== '' || wantedBy(request).length > 0 || pool.pinned) return []
    const own = poolsBefore(index, pool, request).filter(
      (other) => !other.disabled && request.families?.every((family) => hasFamily(other, family)),
    )
    if (own.length === 0) return []
    const why = passedOver
      ? printConsidered(passedOver)
      : `pool ${someNames(own.map(({ name }) => `"${name}"`))} was full or missing at the time`
    const message = `has an address of pool "${name}" instead of its own (${why}); to choose, name the pool in metallb.io/address-pool`
    const problem = problemAt(refOfKind(service, 'Service'), '', 'pool-passed-over', message)
    return [{ ...problem, severity: 'note', services: [key] }]
  })
}

const printClass = (name: string): string =>
  name === '' ? 'no loadBalancerClass' : `the loadBalancerClass "${name}"`

export const printOtherClass = (own: string, { lbClass }: Pick<World, 'lbClass'>): string =>
  `it has ${printClass(own)}, and Ferrule serves Services with ${printClass(lbClass)}`

const isOfGateway = ({ metadata }: Service): boolean =>
  labelValue(metadata.labels, 'gateway.networking.k8s.io/gateway-name') !== undefined

/** A second installation reads the same annotations, and its pools may have the same names. So only the address decides. */
function ignoredRequest(service: Service, index: PoolIndex, lbClass: string): Problem[] {
  const { type, loadBalancerClass = '' } = service.spec
  if (type !== 'LoadBalancer' || hasServedClass({ lbClass, config: index }, service)) return []
  const has = (name: string) => userAnnotation(service.metadata.annotations, name)
  if (!has(LOAD_BALANCER_IPS) && !has(ADDRESS_POOL) && !isOfGateway(service)) return []
  const { wanted } = addressRequestOf(service, index, loadBalancerClass)
  const held = heldAddresses(service)
  const addresses = held.length > 0 || 'because' in wanted ? held : wanted
  const address = addresses.find((some) => poolHolding(index, some))
  if (!address) return []
  const message = `Ferrule does not announce ${address.text} of pool "${poolHolding(index, address)!.name}" for this Service: ${printOtherClass(loadBalancerClass, { lbClass })}. Add "${loadBalancerClass}" to extraClasses of the pool, or create the Service again with ${printClass(lbClass)}`
  const ref = refOfKind(service, 'Service')
  const problem = problemAt(ref, 'spec.loadBalancerClass', 'other-class', message)
  // Only an address in the status misleads. Files without one are often checked without --lb-class.
  const severity = held.length > 0 ? 'warning' : 'note'
  return [{ ...problem, severity, services: [serviceKey(service)] }]
}

/** The search for the nearest name costs time. */
const NAMES_MAX = 20

/** A reservation often comes before its Service, so only a similar name gets a note. */
function misspeltNames(
  { reservations }: SetAside,
  decisions: readonly ServiceDecision[],
  home: string,
): Problem[] {
  const named = reservations.flatMap(({ namespace, serviceName, pool }) =>
    serviceName ? { namespace, serviceName, pool, key: `${namespace}/${serviceName}` } : [],
  )
  const reserved = new Set(named.map(({ key }) => key))
  const unknown = named.filter(({ key }) => !decisionAt(decisions, key)).slice(0, NAMES_MAX)
  return unknown.flatMap(({ namespace, serviceName, pool, key }): Problem[] => {
    const names = decisions
      .filter((other) => other.key.startsWith(`${namespace}/`) && !reserved.has(other.key))
      .map((other) => other.key.slice(namespace.length + 1))
    const guess = nearest(serviceName, names)
    if (guess === undefined) return []
    const message = `there is no Service ${key}${didYouMean(serviceName, [guess])}`
    const ref = { kind: pool.kind, namespace: home, name: pool.name }
    const problem = problemAt(ref, 'spec.reservations', 'unknown-name', message)
    return [{ ...problem, severity: 'note', services: [`${namespace}/${guess}`] }]
  })
}

/** Some Gateways write their address there. */
const externalAddresses = (
  { spec }: Service,
  index: PoolIndex,
  { own, apiAddresses }: Record<'own' | 'apiAddresses', readonly string[]>,
): Remark[] =>
  (spec.externalIPs ?? []).flatMap((text, at): Remark[] => {
    const address = parseAddress(text)
    const path = `spec.externalIPs[${at}]`
    if (address && apiAddresses.includes(address.text)) {
      const message = `${text} is the VIP of the API server. kube-proxy takes this Service's ports of that address, and Ferrule cannot prevent that; use another address`
      return [[path, 'external-ip-of-api-server', message]]
    }
    const pool = address && !own.includes(address.text) && poolHolding(index, address)
    if (!pool) return []
    const isRequest = spec.type === 'LoadBalancer' && pool.acceptExternalIPs
    const orField = spec.type === 'LoadBalancer' ? ', or set acceptExternalIPs in the pool' : ''
    const message = isRequest
      ? `${text} is in pool "${pool.name}", but the Service does not get it. kube-proxy still takes this Service's ports of that address; remove it from externalIPs`
      : `${text} is in pool "${pool.name}". Ferrule does not announce externalIPs, and may give this address to another Service; use the annotation metallb.io/loadBalancerIPs instead${orField}`
    return [[path, 'external-ip-in-pool', message]]
  })

interface Inventory {
  readonly index: PoolIndex
  readonly aside: SetAside
  readonly lbClass: string
  /** The Services without an address. */
  readonly waiting: readonly AddressRequest[]
}

function unmet(
  service: Service,
  { addresses, because, sentence }: ServiceDecision,
  { index, aside, waiting, lbClass }: Inventory,
): Remark[] {
  // Most Services end here, which saves reading their requests again.
  if (!because && aside.reservations.length === 0) return []
  const request = addressRequestOf(service, index, lbClass)
  const remarks: Remark[] = []
  if (because && (request.count > 1 || because === 'invalidCount'))
    remarks.push(['metadata.annotations', 'too-few-addresses', `keeps what it has: ${sentence}`])
  for (const { blocksOthers, message } of reservationMismatches(aside, request, addresses)) {
    const entries = aside.reservations.filter(
      (entry) => blocksOthers && entry.addresses.some(({ text }) => addresses.includes(text)),
    )
    const blocked = waiting.filter((other) => entries.some((entry) => isReservedFor(entry, other)))
    remarks.push(['', 'reservation-mismatch', message, blocked.map(({ key }) => key)])
  }
  return remarks
}
