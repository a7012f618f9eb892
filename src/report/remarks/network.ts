// Pure. Warnings and notes about pools that do not fit the network of the nodes: a Service with an address that the network needs,
// and a pool on the wrong side of a subnet's border. The speakers report their subnets. Without them, each is taken for a /24 or /64.
import { includesNode, type Pool } from '../../config/config.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { internalAddresses, type World } from '../../config/world.ts'
import type { ServiceDecision } from '../../ipam/decision.ts'
import { type NetworkAddress, networkAddressesIn } from '../../ipam/foreign-addresses.ts'
import { indexPools, poolHolding } from '../../ipam/pool-index.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { contains, overlaps, type Prefix, parseCidr, prefixAround } from '../../net/prefix.ts'
import { someNames } from '../../program/words.ts'
import {
  type NodeNetwork,
  nodesOutsideSubnet,
  type PoolRemark,
  routedInterfaces,
  touchesPool,
} from './lans.ts'

type NetworkWorld = Pick<World, 'config' | 'nodes' | 'namespace' | 'apiAddresses'>

/** `decisions` need only have the Services that a remark may concern. */
export function remarksOnNetwork(
  world: NetworkWorld,
  states: readonly NodeNetwork[],
  decisions: readonly ServiceDecision[],
): Problem[] {
  const subnets = subnetsOf(world, states)
  const usersOf = Map.groupBy(decisions, ({ pool }) => pool)
  const index = indexPools(world.config.pools)
  const needed = networkAddressesIn(
    index,
    { nodes: world.nodes, peers: world.config.peers },
    states,
  )
  const neededIn = Map.groupBy(needed, ({ pool }) => pool)
  const apiIn = Map.groupBy(world.apiAddresses ?? [], (text) =>
    poolHolding(index, parseAddress(text)!),
  )
  return world.config.pools.flatMap((pool) => {
    const found = [
      ...usesNeeded(neededIn.get(pool) ?? [], usersOf.get(pool.name) ?? []),
      ...hasApiServer(apiIn.get(pool) ?? []),
      ...misfits(pool, subnets),
      ...(subnets.isGuessed ? [] : nodesOutsideSubnet(pool, subnets.byNode)),
      ...routedInterfaces(pool, states),
    ]
    return found.map(({ code, severity, message, concerns }): Problem => {
      const ref = { kind: pool.kind, namespace: world.namespace, name: pool.name }
      const services = (usersOf.get(pool.name) ?? [])
        .filter(({ addresses }) => addresses.some((text) => concerns(parseAddress(text)!)))
        .map(({ key }) => key)
      return { ...problemAt(ref, 'spec.addresses', code, message), severity, services }
    })
  })
}

interface NodeSubnets {
  readonly byNode: ReadonlyMap<string, readonly Prefix[]>
  readonly isGuessed: boolean
}

const USUAL_LENGTH = { 4: 24, 6: 64 }

function subnetsOf({ nodes }: NetworkWorld, states: readonly NodeNetwork[]): NodeSubnets {
  const reported = states.flatMap(({ node, subnets }) =>
    node && subnets ? [[node, subnets.flatMap((text) => parseCidr(text) ?? [])] as const] : [],
  )
  if (reported.length > 0) return { byNode: new Map(reported), isGuessed: false }
  const guessed = [...nodes].map(([name, node]) => {
    const around = internalAddresses(node).map((at) => prefixAround(at, USUAL_LENGTH[at.family]))
    return [name, around] as const
  })
  return { byNode: new Map(guessed), isGuessed: true }
}

const distinct = (subnets: readonly Prefix[]): Prefix[] => [
  ...new Map(subnets.map((subnet) => [subnet.text, subnet])).values(),
]

const CODES = {
  node: 'pool-has-node',
  router: 'pool-has-router',
  subnet: 'pool-has-broadcast',
} as const

const EFFECTS = {
  node: 'That node alone serves the Service, and loses these ports to it',
  router: 'The Service gets no traffic, and the nodes cannot reach these ports of the router',
  subnet: 'Clients in the subnet may not reach the Service',
} as const

/** The controller gives out no such address, unless it is meant. But a Service keeps one that it got before. */
function usesNeeded(
  needed: readonly NetworkAddress[],
  users: readonly ServiceDecision[],
): PoolRemark[] {
  const inUse = new Set(needed.length > 0 ? users.flatMap(({ addresses }) => addresses) : [])
  const used = needed.filter(({ address, isMeant }) => isMeant || inUse.has(address.text))
  return [...Map.groupBy(used, ({ role }) => role)].map(([role, alike]) => {
    const owners = alike.map(({ address, owner }) => `${address.text} (${owner})`)
    const texts = new Set(alike.map(({ address }) => address.text))
    const isMeant = alike.every((some) => some.isMeant)
    const remedy = isMeant ? '' : '; name another address in metallb.io/loadBalancerIPs'
    return {
      code: CODES[role],
      severity: isMeant ? 'note' : 'warning',
      message: `${isMeant ? 'may give' : 'has given'} ${someNames(owners, 3)} to a Service. ${EFFECTS[role]}${remedy}`,
      concerns: ({ text }) => texts.has(text),
    }
  })
}

function hasApiServer(own: readonly string[]): PoolRemark[] {
  if (own.length === 0) return []
  const list = someNames(own.map((text) => `${text} (the API server)`))
  const message = `contains ${list}. The controller keeps it from Services only while it finds a Pod of "ferrule vip"; use a range without it`
  const concerns = ({ text }: Address) => own.includes(text)
  return [{ code: 'pool-has-api-server', severity: 'warning', message, concerns }]
}

/** Each can be meant: a router may have a static route to the LAN, and all clients may be behind a router. */
function misfits({ bgp, l2, blocks }: Pool, { byNode, isGuessed }: NodeSubnets): PoolRemark[] {
  if (bgp.length > 0 === l2.length > 0) return []
  const ads = [...bgp, ...l2]
  const own = [...byNode].filter(([node]) => ads.some((ad) => includesNode(ad, node)))
  const subnets = distinct(own.flatMap(([, some]) => some))
  const isInside = (at: Address) => subnets.some((subnet) => contains(subnet, at))
  const is = isGuessed ? 'is probably' : 'is'
  const names = (some: readonly { text: string }[]) =>
    someNames(
      some.map(({ text }) => text),
      3,
    )
  if (bgp.length > 0) {
    const around = subnets.filter((subnet) => touchesPool(subnet, { blocks }))
    if (around.length === 0) return []
    const message = `${is} inside the subnet ${names(around)} of the nodes, and has only a BGPAdvertisement. Clients in that subnet ask with ARP or NDP, and get no answer; add an L2Advertisement, or use addresses outside the subnet`
    return [{ code: 'pool-inside-subnet', severity: 'note', message, concerns: isInside }]
  }
  const isKnown = ({ family }: Prefix) =>
    isGuessed ? subnets.some((subnet) => subnet.family === family) : own.length > 0
  const isCovered = (part: Prefix) =>
    subnets.some((subnet) => subnet.length <= part.length && overlaps(subnet, part))
  const outside = blocks.filter(
    ({ prefixes }) => isKnown(prefixes[0]!) && !prefixes.every(isCovered),
  )
  if (outside.length === 0) return []
  const message = `${names(outside)} ${is} outside the subnets of the nodes (${names(subnets) || 'none'}). Layer 2 reaches only clients that have the address in their subnet, or whose router has a route to this LAN for it; use addresses of the nodes' subnet`
  const concerns = (at: Address) =>
    !isInside(at) && outside.some(({ prefixes }) => prefixes.some((part) => contains(part, at)))
  return [{ code: 'pool-outside-subnet', severity: 'note', message, concerns }]
}
