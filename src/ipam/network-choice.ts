// Pure. Chooses the network for each IP family of a pool with `nodeNetwork`, from the networks that the speakers report. A pool
// keeps its network in any doubt: it moves only when most nodes have lost that network, and agree on one that can succeed it.
import { isLost } from '../api/core.ts'
import { matchesAny } from '../api/fields/selector.ts'
import { type NodeNetworkStatus, nodeNetworksOf } from '../api/specs/node-network.ts'
import type { ReportedNetwork } from '../api/status-kinds.ts'
import type { Pool } from '../config/config.ts'
import {
  blocksOfFamily,
  fitsInto,
  networkStatusOf,
  placeHosts,
  spanOf,
} from '../config/node-network.ts'
import { labelsOfNode, type World } from '../config/world.ts'
import type { Family } from '../net/address.ts'
import { contains, lastBits, overlaps, type Prefix, parseCidr, prefix } from '../net/prefix.ts'
import { countedNoun, someNames } from '../program/words.ts'
import { heldAddresses } from './request.ts'

/** By node. */
export type NetworkReports = ReadonlyMap<string, readonly ReportedNetwork[]>

type ChoiceWorld = Pick<World, 'config' | 'nodes' | 'services' | 'storedPools' | 'namespace'>

interface NetworkOnLink extends Prefix {
  readonly link: string
}

/** By the name of the pool. Until the `reports` are read, every status stays as it is. */
export function chooseNetworks(
  world: ChoiceWorld,
  reports: NetworkReports | undefined,
): Map<string, NodeNetworkStatus[]> {
  const chosen = new Map<string, NodeNetworkStatus[]>()
  // Grows with each choice, because two pools must not move to the same addresses.
  const ranges = new Map(world.config.pools.map(({ name, blocks }) => [name, [...blocks]]))
  for (const pool of world.config.pools.filter(({ nodeNetwork }) => nodeNetwork)) {
    const written = nodeNetworksOf(world.storedPools.get(`${world.namespace}/${pool.name}`))
    const statuses = ([4, 6] as const).flatMap((family) => {
      const hosts = blocksOfFamily(pool.nodeNetwork!.hosts, family)
      if (hosts.length === 0) return []
      const inUse = networkStatusOf(pool, family)
      const before = { family, ...networkStatusOf({ networks: written }, family), ...inUse }
      const placedIn = (network: Prefix) => hosts.map((block) => placeHosts(block, network))
      const ownerOf = (network: Prefix) =>
        ranges.keys().find((name) =>
          ranges.get(name)!.some((block) => {
            const isReplaced = name === pool.name && block.path !== undefined
            return !isReplaced && placedIn(network).some((own) => intersect(own, block))
          }),
        )
      const status = reports ? decide({ world, pool, family, reports, before, ownerOf }) : before
      const network = parseCidr(status.network ?? '')
      if (!network) return status
      ranges.get(pool.name)!.push(...placedIn(network).map((block) => ({ ...block, path: '' })))
      return { ...status, addresses: placedIn(network).map(({ text }) => text) }
    })
    chosen.set(pool.name, statuses)
  }
  return chosen
}

function intersect(...blocks: Pool['blocks']): boolean {
  const [a, b] = blocks.map(spanOf)
  return a!.family === b!.family && a!.first <= b!.last && b!.first <= a!.last
}

interface Question {
  readonly world: ChoiceWorld
  readonly pool: Pool
  readonly family: Family
  readonly reports: NetworkReports
  readonly before: NodeNetworkStatus
  /** The pool that has addresses which this one would get in that network. */
  readonly ownerOf: (network: Prefix) => string | undefined
}

const CHOOSE = 'choose one with nodeNetwork.within or nodeNetwork.interface'

function decide(question: Question): NodeNetworkStatus {
  const { before, family } = question
  const { message: _old, ...kept } = before
  const byNode = networksByNode(question)
  const isCurrent = ({ text }: Prefix) => text === before.network
  const maySucceed = successorTest(question)
  const voters = byNode.filter((networks) => !networks.some(isCurrent))
  const successors = commonTo(
    voters.map((networks) => networks.filter(maySucceed)),
    byNode.length,
  )
  const isInUse = (network: Prefix) =>
    question.world.services
      .values()
      .some((service) => heldAddresses(service).some((at) => contains(network, at)))
  // The status of a restored pool is empty, and the addresses of its Services show the choice.
  const candidates =
    !before.network && successors.length > 1 ? successors.filter(isInUse) : successors
  const linksOf = ({ text }: Prefix) =>
    [...new Set(byNode.flat().flatMap((some) => (some.text === text ? some.link : [])))].sort()
  const [next] = candidates
  if (next && candidates.length === 1) {
    const owner = question.ownerOf(next)
    if (owner !== undefined) {
      const message = `the hosts in the nodes' network ${next.text} would overlap with pool "${owner}"; change one of the ranges`
      return { ...kept, message }
    }
    const previous = before.network && { previous: before.network }
    return { family, network: next.text, interfaces: linksOf(next), ...previous }
  }
  const common = commonTo(byNode, byNode.length)
  const current = common.find(isCurrent)
  const confirmed = current ? { ...kept, interfaces: linksOf(current) } : kept
  if (current && !common.some((other) => !isCurrent(other) && maySucceed(other))) return confirmed
  const seen = commonTo(byNode, 0).map((network) => {
    const count = byNode.filter((all) => all.some(({ text }) => text === network.text)).length
    return `${network.text} (${linksOf(network).join(', ')} of ${countedNoun(count, 'node')})`
  })
  const remedy =
    common.length > 0
      ? CHOOSE
      : 'more than half must agree, so check their speakers and the router, or select fewer with nodeNetwork.nodeSelectors'
  const state = before.network ? `stays in ${before.network}` : `has no IPv${family} network`
  const found = someNames(seen) || `no IPv${family} network that fits`
  const message = `the pool ${state}. Its ${countedNoun(byNode.length, 'node')} report ${found}; ${remedy}`
  return { ...confirmed, message }
}

/** The networks that the spec allows, for each node that counts. A node without a present report has none. */
function networksByNode({ world: { nodes }, pool, family, reports }: Question): NetworkOnLink[][] {
  const { hosts, interface: named, nodeSelectors = [] } = pool.nodeNetwork!
  // A folder may have no Node objects.
  const names = [...(nodes.size > 0 ? nodes : reports).keys()]
  return names
    .filter((node) => matchesAny(nodeSelectors, labelsOfNode(nodes, node)))
    .map((node) =>
      (isLost(nodes.get(node)) ? [] : (reports.get(node) ?? [])).flatMap((reported) => {
        const network = parseCidr(reported.network)
        if (network?.family !== family || (named && named !== reported.interface)) return []
        const fits = blocksOfFamily(hosts, family).every((block) => fitsInto(block, network))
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
function successorTest({ pool, family, before }: Question): (next: NetworkOnLink) => boolean {
  const current = parseCidr(before.network ?? '')
  if (!current || !isWithin(pool, current)) return () => true
  const links = pool.nodeNetwork!.interface ? undefined : before.interfaces
  const isAnyKind = limitsOf(pool, family).length > 0
  return (next) =>
    (links?.includes(next.link) ?? true) && (isAnyKind || isPrivate(next) === isPrivate(current))
}

/** The networks that more than half of `nodeCount` nodes have, sorted. */
function commonTo(byNode: readonly NetworkOnLink[][], nodeCount: number): NetworkOnLink[] {
  const once = byNode.flatMap((all) => [...new Map(all.map((some) => [some.text, some])).values()])
  return [...Map.groupBy(once, ({ text }) => text).values()]
    .flatMap((same) => (same.length * 2 > nodeCount ? same[0]! : []))
    .sort((a, b) => (a.text < b.text ? -1 : 1))
}
