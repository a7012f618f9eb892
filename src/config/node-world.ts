// Pure. The world as the speaker of one node has it, for commands: they read all nodes, and fill in `spec.fromNode` for each.
// Only the node knows its default gateway, so a command takes the one that its speaker reports, or a placeholder.
import { type Address, address, addressOf } from '../net/address.ts'
import type { GatewayQuery } from '../net/default-routes.ts'
import type { Peer } from './config.ts'
import type { OwnNode } from './objects.ts'
import { compareProblems, type Problem, printProblem } from './problem.ts'
import { resolveConfig } from './resolve.ts'
import type { World } from './world.ts'

export const hasNodeValues = ({ config }: Pick<World, 'config'>): boolean =>
  config.peers.some(({ fromNode }) => fromNode)

export const ADDRESS_PATH = 'spec.fromNode.peerAddress'

/** Returns the same world if no BGPPeer has `fromNode`. */
export function worldOfNode<Given extends World>(world: Given, name: string): Given {
  if (!world.secrets || !hasNodeValues(world)) return world
  const { namespace, frrk8sNamespace, accepted } = world
  const node = world.nodes.get(name)
  const reportOf = (peer: string) => world.reportedNeighbors?.get(`${name} ${peer}`)
  const placeholders = new Placeholders()
  const gatewaysOf: OwnNode['gatewaysOf'] = (query, peer) => {
    const found = reportOf(peer) ?? placeholders.addressFor(query)
    const link = query.interface || '<interface>'
    return typeof found === 'string' ? [] : [{ address: found, interface: link }]
  }
  // The other kinds are the same on all nodes, and would cost their time for each of them.
  const { config, problems } = resolveConfig({
    namespace,
    frrk8sNamespace,
    ownNode: { name, gatewaysOf },
    Node: node ? [node] : [],
    Secret: world.secrets(),
    BFDProfile: objectsIn(accepted.objects.BFDProfile),
    BGPPeer: objectsIn(accepted.objects.BGPPeer),
    FRRConfiguration: objectsIn(accepted.objects.FRRConfiguration),
  })
  const own = problems.map((problem) => {
    const report = problem.path === ADDRESS_PATH && reportOf(problem.name)
    const message = typeof report === 'string' ? report : placeholders.inText(problem.message)
    return { ...problem, message }
  })
  const peers = config.peers.map((peer) => placeholders.inPeer(peer))
  return {
    ...world,
    secrets: undefined,
    config: { ...world.config, peers, frrConfigurations: config.frrConfigurations },
    problems: distinct([...own, ...world.problems]),
  }
}

/** The problems of the world, and those that the values of each node add. */
export function problemsWithNodes(world: World, nodes: Iterable<string>): readonly Problem[] {
  if (!hasNodeValues(world)) return world.problems
  const ofNodes = [...nodes].flatMap((node) => worldOfNode(world, node).problems)
  return distinct([...ofNodes, ...world.problems])
}

const objectsIn = <T>(accepted: ReadonlyMap<string, { readonly object: T }>): T[] =>
  [...accepted.values()].map(({ object }) => object)

/** Keeps the last of equal problems. */
const distinct = (problems: readonly Problem[]): Problem[] =>
  [...new Map(problems.map((problem) => [printProblem(problem), problem])).values()].sort(
    compareProblems,
  )

/** No router has an address of these ranges (RFC 1112 §4, RFC 6666). */
const UNUSED = { 4: address('240.0.0.100'), 6: address('100::100') }

/** The rules need an address, so each unknown gateway has an unused one until they have run. */
class Placeholders {
  readonly #addresses = new Map<string, Address>()

  addressFor({ family, interface: link }: GatewayQuery): Address {
    const text = `<IPv${family}-gateway${link ? `-on-${link}` : ''}>`
    const next = addressOf(family, UNUSED[family].bits + BigInt(this.#addresses.size))
    if (!this.#addresses.has(text)) this.#addresses.set(text, next)
    return this.#addresses.get(text)!
  }

  inText(text: string): string {
    return [...this.#addresses].reduce((all, [name, at]) => all.replaceAll(at.text, name), text)
  }

  inPeer(peer: Peer): Peer {
    const { peerAddress, filledFor } = peer
    if (!peerAddress || !filledFor) return peer
    return { ...peer, peerAddress: { ...peerAddress, text: this.inText(peerAddress.text) } }
  }
}
