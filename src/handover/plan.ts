// Pure. Plans the hand-over of one node from its machine, the other nodes and the results of its tests: the rules, its own offer,
// and what it may claim.
import { type Address, addressOf } from '../net/address.ts'
import { lastBits, type Prefix } from '../net/prefix.ts'
import type { HandoverOffer } from './offer.ts'
import type { PathTest } from './packets.ts'
import type { PathHealth } from './path-tests.ts'
import { type HandoverNode, type HandoverPath, type OwnMachine, pathsTo } from './paths.ts'
import { type HandoverRules, HOLD_MS } from './rules/words.ts'
import { silentAmong } from './silent-nodes.ts'
import { planTunnel, USUAL_MTU } from './tunnel.ts'

export interface HandoverWorld {
  /** Of the gossip. */
  readonly address: Address
  readonly port: number
  readonly secret: string
  readonly machine: OwnMachine
  readonly prefixes: readonly Prefix[]
  readonly udpPrefixes: readonly Prefix[]
  readonly nodes: readonly HandoverNode[]
  /** False until the gossip knows the other speakers. */
  readonly hasMet: boolean
  /** The kernel had no rules when the speaker started, and the first tests have not ended. */
  readonly isBooting: boolean
  readonly healthOf: (id: number) => PathHealth
  /** False if the kernel has rejected the device. */
  readonly canTunnel: boolean
}

export interface HandoverFacts {
  /** The other nodes that get packets from this one. */
  readonly passesTo: readonly string[]
  /** Some node has not answered its first test yet. */
  readonly isTesting: boolean
  /** The nodes whose speaker runs, and which answer on no path. */
  readonly unreached: readonly string[]
  /** Only if a pool keeps UDP flows, and the tunnel cannot carry packets of the usual size. */
  readonly udpBytesMax: number | undefined
}

export interface HandoverPlan {
  readonly rules: HandoverRules
  readonly offer: HandoverOffer
  readonly tests: readonly (PathTest & { readonly node: HandoverNode })[]
  readonly facts: HandoverFacts
}

export function planHandover(world: HandoverWorld): HandoverPlan {
  const { address, port, secret, machine, prefixes, udpPrefixes, nodes, healthOf } = world
  const { link, isStrict } = machine
  const pools = machine.families.flatMap((family) => {
    const first = prefixes.find((prefix) => prefix.family === family)
    // The first address of a prefix may be that of a subnet, and the last one its broadcast address.
    return first ? addressOf(family, (first.bits + lastBits(first)) / 2n) : []
  })
  const choices = pools.flatMap(({ family }) =>
    nodes.map((node) => choose(pathsTo(node, family, machine), node, world)),
  )
  const needsTunnel = choices.some(({ tried }) => tried.some(({ via }) => via === 'tunnel'))
  const hasTunnel = world.canTunnel && (needsTunnel || nodes.some((node) => node.needsTunnel))
  const isOpen = ({ via }: HandoverPath) => hasTunnel || via === 'direct'
  const paths = choices.flatMap(({ all }) => all).filter(isOpen)
  const chosen = choices.flatMap(({ path }) => path ?? [])
  const tunnel = hasTunnel
    ? planTunnel({ address, secret, port, mtu: machine.mtu }, paths)
    : undefined
  const isNarrow = udpPrefixes.length > 0 && tunnel && tunnel.mtu < USUAL_MTU
  const own = { mac: link.mac, second: link.second, isStrict, secret }
  const isTesting = !world.hasMet || chosen.some(({ id }) => healthOf(id) === 'untested')
  const namesOf = (some: readonly { readonly name: string }[]) =>
    [...new Set(some.map(({ name }) => name))].sort()
  return {
    rules: {
      families: machine.families,
      prefixes,
      udpPrefixes,
      testAddresses: pools,
      linkIndex: machine.linkIndex,
      self: { ...own, address, number: 0 },
      others: nodes.map(({ number, address, mac, second, isStrict, secret }) => {
        return { number, address, mac, second, isStrict, secret }
      }),
      paths: paths.map(({ node: _, ...path }) => path),
      chosen: chosen.map(({ id }) => id),
      silentHops: pools.flatMap(({ family }) => silentAmong(nodes, family, machine)),
      tunnel,
      port,
      holdMs: world.isBooting && isTesting ? HOLD_MS.booted : HOLD_MS.usual,
      timeouts: machine.timeouts,
    },
    offer: { ...own, isUntracked: machine.isUntracked, needsTunnel },
    tests: choices
      .flatMap(({ tried }) => tried.filter(isOpen))
      .map(({ id, node, family, via }) => {
        const to = pools.find((pool) => pool.family === family)!
        const bytes = Math.min(machine.mtu, via === 'tunnel' ? tunnel!.mtu : 0xffff)
        return { id, node, to, bytes }
      }),
    facts: {
      passesTo: namesOf(chosen.map(({ node }) => node)),
      isTesting,
      unreached: namesOf(
        choices.filter(({ node, isFailed }) => isFailed && !node.isAbsent).map(({ node }) => node),
      ),
      udpBytesMax: isNarrow ? tunnel.mtu : undefined,
    },
  }
}

/**
 * Takes the first path that has not failed, and goes on testing those before it. If all have failed, the questions take the
 * first one all the same: small packets may come through, and silence costs only the hold.
 */
function choose(
  all: readonly HandoverPath[],
  node: HandoverNode,
  { healthOf, canTunnel }: HandoverWorld,
) {
  const usable = all.filter(({ via }) => canTunnel || via === 'direct')
  const good = usable.find(({ id }) => healthOf(id) !== 'failed')
  const tried = good ? all.slice(0, all.indexOf(good) + 1) : all
  return { node, all, tried, path: good ?? usable[0], isFailed: all.length > 0 && !good }
}
