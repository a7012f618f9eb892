// Pure. Which Services leave an avoided node, and which stay because no other node serves them. The condition
// TrafficDrained and `ferrule drain --dry-run` both say so.

import { includesNode } from '../../config/config.ts'
import { mayHaveSession } from '../../config/node-values.ts'
import { labelsOfNode, nodesByAddress } from '../../config/world.ts'
import { indexPools, poolHolding } from '../../ipam/pool-index.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { decideBgp, type SpeakerWorld, whyNodeExcluded } from './announce.ts'
import { bySlot, type ServiceAnnouncement } from './announcements.ts'
import { avoidedNodes, unhealthyNodes } from './avoidance.ts'
import type { Holders } from './election/l2-world.ts'
import { planSpeaker, type SpeakerPlan } from './plan.ts'

export interface OutlookWorld
  extends Pick<
    SpeakerWorld,
    'config' | 'services' | 'slices' | 'nodes' | 'lbClass' | 'ignoreExcludeLb'
  > {
  /** The nodes that are alive and not avoided. */
  readonly heirs: readonly string[]
}

/** The health gate ignores `Ready: False` for some seconds, but a drain must not count on such a node. */
export const heirsAmong = (
  living: Iterable<string>,
  { nodes, node }: Pick<SpeakerWorld, 'nodes' | 'node'>,
  avoided: ReadonlySet<string>,
): string[] =>
  [...living].filter((name) => {
    const conditions = nodes.get(name)?.status.conditions ?? []
    const isNotReady = conditions.some(({ type, status }) => type === 'Ready' && status === 'False')
    return name !== node && !avoided.has(name) && !isNotReady
  })

/** The keys of the Services that still get their traffic through the node. `plan` is that of the avoided node. */
export function stayingServices(
  world: OutlookWorld,
  plan: Pick<SpeakerPlan, 'services' | 'bgpStatuses'>,
): string[] {
  const { config, nodes, lbClass } = world
  const pools = indexPools(config.pools)
  const peered = world.heirs.filter((node) =>
    config.peers.some((peer) => mayHaveSession(peer, labelsOfNode(nodes, node))),
  )
  const contexts = peered.map((node) => {
    return { pools, lbClass, node, whyExcluded: whyNodeExcluded(world, nodes.get(node)) }
  })
  const byPool = new Map(
    config.pools.map(({ name, bgp }) => [
      name,
      contexts.filter(({ node }) => bgp.some((ad) => includesNode(ad, node))),
    ]),
  )
  const sent = new Set(plan.bgpStatuses.map(({ service }) => service))
  const staying = plan.services.filter(({ key, bgp, l2 }) => {
    if (l2?.announce) return true
    const service = world.services.get(key)
    if (!bgp.announce || !sent.has(key) || !service) return false
    const input = { key, service, slices: world.slices.get(key) ?? [] }
    return !byPool.get(bgp.pool)?.some((context) => decideBgp(context, input).announce)
  })
  return staying.map(({ key }) => key)
}

/** The traffic that the node gives up. */
export interface Departure {
  /** The keys of the Services that other nodes should announce now. */
  readonly services: readonly string[]
  /** The addresses that should get no new connection here. */
  readonly addresses: readonly Address[]
  /** Those of them whose UDP flows the hand-over keeps. */
  readonly withUdp: ReadonlySet<string>
}

export function departureOf(
  { config, nodes }: Pick<OutlookWorld, 'config' | 'nodes'>,
  plan: Pick<SpeakerPlan, 'node' | 'services' | 'bgpStatuses'>,
  staying: readonly string[],
): Departure {
  const stays = new Set(staying)
  const sent = new Set(plan.bgpStatuses.map(({ service }) => service))
  const addressesOf = (rows: SpeakerPlan['services']) =>
    rows.flatMap(({ addresses }) => addresses.flatMap((text) => parseAddress(text) ?? []))
  // Services may share an address, and the node's own address never moves.
  const kept = new Set(
    addressesOf(plan.services.filter(({ key }) => stays.has(key))).map(({ text }) => text),
  )
  const nodeAt = nodesByAddress(nodes)
  const moves = ({ text }: Address) => !kept.has(text) && nodeAt.get(text) !== plan.node
  const rows = plan.services.filter((row) => addressesOf([row]).some(moves))
  const isElsewhere = ({ l2 }: ServiceAnnouncement) =>
    l2?.announce === false && l2.owner !== undefined
  const services = rows.filter((row) => sent.has(row.key) || bySlot(row).some(isElsewhere))
  const addresses = addressesOf(rows).filter(moves)
  const pools = indexPools(config.pools)
  const withUdp = addresses.filter((at) => poolHolding(pools, at)?.udpHandover)
  return {
    services: services.map(({ key }) => key),
    addresses,
    withUdp: new Set(withUdp.map(({ text }) => text)),
  }
}

/** The Services that the node announces now. `holders` are the nodes that report that they answer on layer 2. */
export function previewDrain(
  world: SpeakerWorld,
  holders: Holders | undefined,
): { readonly service: string; readonly isStaying: boolean }[] {
  const { node, nodes } = world
  const own = world.knownCauses?.get(node) ?? []
  const knownCauses = new Map(world.knownCauses).set(node, [...own, { because: 'drainLabel' }])
  const drained = { ...world, knownCauses }
  const unhealthy = unhealthyNodes(drained)
  const avoided = unhealthy.has(node) ? unhealthy : avoidedNodes(drained)
  const heirs = heirsAmong(nodes.keys(), { nodes, node }, avoided)
  const staying = new Set(stayingServices({ ...world, heirs }, planSpeaker(drained)))
  const { services, bgpStatuses } = planSpeaker(world)
  const sent = new Set(bgpStatuses.map(({ service }) => service))
  return services
    .filter(
      ({ key, l2 }) =>
        sent.has(key) || staying.has(key) || (holders ? holders.get(key)?.has(node) : l2?.announce),
    )
    .map(({ key }) => ({ service: key, isStaying: staying.has(key) }))
}
