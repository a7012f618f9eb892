// Pure. Chooses the network for each IP family of a pool with `nodeNetwork`, from the networks that the speakers report. A pool
// keeps its network in any doubt: it moves only when most nodes have lost that network, and agree on one that can succeed it.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import { isLost } from '../api/core.ts'
import type { AddressBlock } from '../api/fields/address-block.ts'
import { matchesAny } from '../api/fields/selector.ts'
import { type NodeNetworkStatus, nodeNetworksOf } from '../api/specs/node-network.ts'
import type { ReportedNetwork } from '../api/status-kinds.ts'
import type { Pool } from '../config/config.ts'
import {
  blocksOfFamily,
  fitsInto,
  hostFamilies,
  networkStatusOf,
  placeHosts,
  spanOf,
} from '../config/node-network.ts'
import { labelsOfNode, type World } from '../config/world.ts'
import type { Family } from '../net/address.ts'
import {
  comparePrefixes,
  contains,
  lastBits,
  overlaps,
  type Prefix,
  parseCidr,
  prefix,
} from '../net/prefix.ts'
import { countedNoun, someNames } from '../program/words.ts'
import { heldAddresses } from './request.ts'

/** By node. */
export type NetworkReports = ReadonlyMap<
  string,
  { readonly networks?: readonly ReportedNetwork[] | undefined }
>

type ChoiceWorld = Pick<World, 'config' | 'nodes' | 'services' | 'storedPools' | 'namespace'>

interface NetworkOnLink extends Prefix {
  readonly link: string
}

type NetworksByNode = readonly (readonly NetworkOnLink[])[]

interface PoolRange {
  readonly pool: string
  readonly block: AddressBlock
}

/** By the name of the pool. Until the `reports` are read, every status stays as it is. */
export function chooseNetworks(
  world: ChoiceWorld,
  reports: NetworkReports | undefined,
): Map<string, NodeNetworkStatus[]> {
  const { pools } = world.config
  const chosen = new Map<string, NodeNetworkStatus[]>()
  // Two pools must not move to the same addresses in one pass.
  const planned: PoolRange[] = []
  for (const pool of pools.filter(({ nodeNetwork }) => nodeNetwork)) {
    const networks = nodeNetworksOf(world.storedPools.get(`${world.namespace}/${pool.name}`))
    const statuses = hostFamilies(pool).map((family) => {
      const before = {
        family,
        ...networkStatusOf({ networks }, family),
        ...networkStatusOf(pool, family),
      }
      const status = reports ? decide({ world, pool, reports, before, planned }) : before
      const network = parseCidr(status.network ?? '')
      if (!network) return status
      const blocks = rangesIn(pool, network)
      planned.push(...blocks.map((block) => ({ pool: pool.name, block })))
      return { ...status, addresses: blocks.map(({ text }) => text) }
    })
    chosen.set(pool.name, statuses)
  }
  return chosen
}

const rangesIn = ({ nodeNetwork }: Pool, network: Prefix): AddressBlock[] =>
  blocksOfFamily(nodeNetwork!.hosts, network.family).map((hosts) => placeHosts(hosts, network))

interface Question {
  readonly world: ChoiceWorld
  readonly pool: Pool
  readonly reports: NetworkReports
  readonly before: NodeNetworkStatus
  readonly planned: readonly PoolRange[]
}

function decide(question: Question): NodeNetworkStatus {
  const { message: _old, ...before } = question.before
  const byNode = networksByNode(question)
  const isCurrent = ({ text }: Prefix) => text === before.network
  const maySucceed = successorTest(question)
  const votes = byNode.map((all) => (all.some(isCurrent) ? [] : all.filter(maySucceed)))
  const agreed = ofMostNodes(votes)
  // The status of a restored pool is empty, and the addresses of its Services show the choice.
  const isOpen = !before.network && agreed.length > 1
  const [next, second] = isOpen ? agreed.filter((some) => isInUse(question, some)) : agreed
  if (next && !second) {
    const owner = overlappingPool(question, next)
    const message = `the hosts in the nodes' network ${next.text} would overlap with pool "${owner}"; change one of the ranges`
    if (owner !== undefined) return { ...before, message }
    const previous = before.network && { previous: before.network }
    return {
      family: before.family,
      network: next.text,
      interfaces: linksOf(byNode, next),
      ...previous,
    }
  }
  const common = ofMostNodes(byNode)
  const current = common.find(isCurrent)
  const kept = current ? { ...before, interfaces: linksOf(byNode, current) } : before
  // Nodes that are away are no cause for a warning.
  const seen = current ? common : byNode.flat()
  if (seen.some(isCurrent) && seen.every((some) => isCurrent(some) || !maySucceed(some)))
    return kept
  return { ...kept, message: printDoubt(before, byNode) }
}

function printDoubt({ family, network }: NodeNetworkStatus, byNode: NetworksByNode): string {
  const seen = withNodeCounts(byNode).map(
    ([some, count]) =>
      `${some.text} (${linksOf(byNode, some).join(', ')} of ${countedNoun(count, 'node')})`,
  )
  const state = network ? `stays in ${network}` : `has no IPv${family} network`
  const found = someNames(seen) || `no IPv${family} network that fits`
  const remedy =
    ofMostNodes(byNode).length > 0
      ? 'choose one with nodeNetwork.within or nodeNetwork.interface'
      : `more than half of ${countedNoun(byNode.length, 'node')} must agree, so check the router and the speakers, or select fewer with nodeNetwork.nodeSelectors`
  return `the pool ${state}. The speakers report ${found}; ${remedy}`
}

const isInUse = ({ world, pool }: Question, network: Prefix): boolean =>
  world.services
    .values()
    .filter(({ metadata }) => metadata.annotations[ALLOCATED_FROM_POOL] === pool.name)
    .some((service) => heldAddresses(service).some((at) => contains(network, at)))

/** The pool that has addresses which this one would get in the network. It may be this one, with its `addresses`. */
function overlappingPool({ world, pool, planned }: Question, network: Prefix): string | undefined {
  const present = world.config.pools.flatMap(({ name, blocks }) =>
    blocks.flatMap((block) => (name === pool.name && block.path ? [] : { pool: name, block })),
  )
  const wanted = rangesIn(pool, network).map(spanOf)
  return [...present, ...planned].find(({ block }) => {
    const { family, first, last } = spanOf(block)
    return wanted.some((own) => own.family === family && own.first <= last && first <= own.last)
  })?.pool
}

/** The networks that the spec allows, for each node that counts. A node without a present report has none. */
function networksByNode({ world: { nodes }, pool, before, reports }: Question): NetworksByNode {
  const { hosts, interface: named, nodeSelectors = [] } = pool.nodeNetwork!
  // A folder may have no Node objects.
  const names = [...(nodes.size > 0 ? nodes : reports).keys()]
  return names
    .filter((node) => matchesAny(nodeSelectors, labelsOfNode(nodes, node)))
    .map((node) =>
      (isLost(nodes.get(node)) ? [] : (reports.get(node)?.networks ?? [])).flatMap((reported) => {
        const network = parseCidr(reported.network)
        if (!network || network.family !== before.family) return []
        if (named && named !== reported.interface) return []
        const fits = blocksOfFamily(hosts, network.family).every((block) =>
          fitsInto(block, network),
        )
        return fits && isWithin(pool, network) ? { ...network, link: reported.interface } : []
      }),
    )
}

const limitsOf = ({ nodeNetwork }: Pool, family: Family) =>
  blocksOfFamily(nodeNetwork!.within ?? [], family).map(spanOf)

function isWithin(pool: Pool, network: Prefix): boolean {
  const limits = limitsOf(pool, network.family)
  const isIn = ({ first, last }: (typeof limits)[number]) =>
    first <= network.bits && lastBits(network) <= last
  return limits.length === 0 || limits.some(isIn)
}

const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'].map(prefix)

const isPrivate = (network: Prefix): boolean => PRIVATE.some((some) => overlaps(some, network))

/**
 * While a router is away, a ULA prefix or the bridge of another program may be the only network that is left. So a pool stays
 * on its interfaces, and stays private or public, unless its spec says otherwise.
 */
function successorTest({ pool, before }: Question): (next: NetworkOnLink) => boolean {
  const current = parseCidr(before.network ?? '')
  if (!current || !isWithin(pool, current)) return () => true
  const links = pool.nodeNetwork!.interface ? undefined : before.interfaces
  const isAnyKind = limitsOf(pool, current.family).length > 0
  return (next) =>
    (links?.includes(next.link) ?? true) && (isAnyKind || isPrivate(next) === isPrivate(current))
}

/** Each network once, sorted, with the number of nodes that have it. */
function withNodeCounts(byNode: NetworksByNode): (readonly [NetworkOnLink, number])[] {
  const once = byNode.flatMap((all) => [...new Map(all.map((some) => [some.text, some])).values()])
  const groups = Map.groupBy(once.sort(comparePrefixes), ({ text }) => text)
  return [...groups.values()].map((same) => [same[0]!, same.length])
}

const ofMostNodes = (byNode: NetworksByNode): NetworkOnLink[] =>
  withNodeCounts(byNode).flatMap(([network, count]) => (count * 2 > byNode.length ? network : []))

const linksOf = (byNode: NetworksByNode, { text }: Prefix): string[] =>
  [...new Set(byNode.flat().flatMap((some) => (some.text === text ? some.link : [])))].sort()
