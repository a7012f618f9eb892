// Pure. Warnings and notes about pools that do not fit the network of the nodes: a pool with an address that the network needs,
// and one on the wrong side of a subnet's border. The speakers report their subnets. Without them, each is taken for a /24 or /64.
import { includesNode, type Pool } from '../../config/config.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { internalAddresses, type World } from '../../config/world.ts'
import type { ServiceDecision } from '../../ipam/decision.ts'
import { indexPools, poolHolding } from '../../ipam/pool-index.ts'
import { type Address, addressOf, parseAddress, widthOf } from '../../net/address.ts'
import {
  contains,
  lastBits,
  overlaps,
  type Prefix,
  parseCidr,
  prefixAround,
} from '../../net/prefix.ts'
import { someNames } from '../../program/words.ts'
import {
  type NodeNetwork,
  nodesOutsideSubnet,
  type PoolRemark,
  routedInterfaces,
  touchesPool,
} from './lans.ts'

type NetworkWorld = Pick<World, 'config' | 'nodes' | 'namespace' | 'apiAddresses'>

/** `decisions` only name the Services that a remark concerns. */
export function remarksOnNetwork(
  world: NetworkWorld,
  states: readonly NodeNetwork[],
  decisions: readonly ServiceDecision[],
): Problem[] {
  const subnets = subnetsOf(world, states)
  const usersOf = Map.groupBy(decisions, ({ pool }) => pool)
  const index = indexPools(world.config.pools)
  const neededIn = Map.groupBy(neededAddresses(world, states, subnets), ({ address }) =>
    poolHolding(index, address),
  )
  return world.config.pools.flatMap((pool) => {
    const found = [
      ...takesNeeded(pool, neededIn.get(pool) ?? []),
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

interface NeededAddress {
  readonly address: Address
  readonly code: 'pool-has-node' | 'pool-has-router' | 'pool-has-broadcast' | 'pool-has-api-server'
  /** Such as `node n1`. */
  readonly owner: string
  readonly isGuessed?: boolean
}

function neededAddresses(
  { nodes, config, apiAddresses = [] }: NetworkWorld,
  states: readonly NodeNetwork[],
  { byNode, isGuessed }: NodeSubnets,
): NeededAddress[] {
  const ofNodes = [...nodes].flatMap(([name, node]) =>
    internalAddresses(node).map(
      (address): NeededAddress => ({ address, code: 'pool-has-node', owner: `node ${name}` }),
    ),
  )
  const router = (address: Address | undefined, owner: string): NeededAddress[] =>
    address ? [{ address, code: 'pool-has-router', owner }] : []
  const gateways = states.flatMap(({ gateways = [] }) => gateways)
  // RFC 3021: a /31 has no broadcast address.
  const broadcasts = distinct([...byNode.values()].flat())
    .filter(({ family, length }) => family === 4 && length <= 30)
    .map((subnet): NeededAddress => {
      const owner = `${isGuessed ? 'probably ' : ''}the broadcast address of ${subnet.text}`
      return {
        address: addressOf(4, lastBits(subnet)),
        code: 'pool-has-broadcast',
        owner,
        isGuessed,
      }
    })
  const all = [
    ...broadcasts,
    ...config.peers.flatMap(({ name, peerAddress }) => router(peerAddress, `BGPPeer ${name}`)),
    ...gateways.flatMap((text) => router(parseAddress(text), 'the default gateway')),
    ...ofNodes,
    ...apiAddresses.map(
      (text): NeededAddress => ({
        address: parseAddress(text)!,
        code: 'pool-has-api-server',
        owner: 'the API server',
      }),
    ),
  ]
  return [...new Map(all.map((needed) => [needed.address.text, needed])).values()]
}

const EFFECTS = {
  'pool-has-node':
    'A Service with such an address is served by that node alone, and takes these ports from it',
  'pool-has-router':
    'A Service with such an address gets no traffic, and its ports of the router become unreachable for the nodes',
  'pool-has-broadcast': 'Clients in the subnet cannot reach a Service with such an address',
  'pool-has-api-server':
    'The controller keeps it from Services only while it finds a Pod of "ferrule vip"',
} as const

function takesNeeded(pool: Pool, needed: readonly NeededAddress[]): PoolRemark[] {
  const isNamed = ({ address }: NeededAddress): boolean =>
    pool.blocks.some(
      ({ prefixes: [first, second] }) =>
        !second && first!.length === widthOf(address.family) && contains(first!, address),
    ) ||
    (pool.reservations ?? []).some(({ addresses }) =>
      addresses.some(({ text }) => text === address.text),
    )
  return [...Map.groupBy(needed, ({ code }) => code)].map(([code, alike]) => {
    const list = someNames(
      alike.map(({ address, owner }) => `${address.text} (${owner})`),
      3,
    )
    // Small installations put a Service on the address of a node on purpose.
    const mayBeMeant = alike.every(
      (some) => some.isGuessed || (code === 'pool-has-node' && isNamed(some)),
    )
    const texts = new Set(alike.map(({ address }) => address.text))
    return {
      code,
      severity: mayBeMeant ? 'note' : 'warning',
      message: `contains ${list}. ${EFFECTS[code]}; use a range without it`,
      concerns: ({ text }) => texts.has(text),
    }
  })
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
