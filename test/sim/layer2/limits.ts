// The cases in which a rule does not hold: no speaker knows enough, or the machine at fault is not Ferrule.
// docs/design.md#limits-of-the-rules names them. The judge counts each use, and layer2.test.ts pins each count.
import type { Mac } from '../../../src/l2/wire/bytes.ts'
import type { SimNode } from './node.ts'
import type { Site } from './site.ts'

/** With only these faults, the rules hold beside MetalLB, too. */
const EVERYDAY = /restart|crash|movingPods|newService/
const WITH_TWO_OWNERS = /Gossip|twoKeys|secondCluster|Api/
const OF_THE_RING = /Gossip|twoKeys|Node|Cable|pause|busy|crash/
/** memberlist's own probes give up a member within this time. */
const SLOW_DEATH_MS = 45_000

export interface ClientsView {
  /** The entry of the client that never asks again. */
  readonly cached: Mac | undefined
  readonly answers: ReadonlySet<Mac>
}

export class Limits {
  readonly #site: Site
  /** By address: why the first machine or cluster has lost it for good. */
  readonly #lost = new Map<string, string>()
  /** Addresses for which the later cluster was silent while all its speakers heard each other. */
  readonly #known = new Set<string>()
  /** Nodes that lost their link, and have heard no member since. */
  readonly #unaware = new Set<SimNode>()

  constructor(site: Site) {
    this.#site = site
  }

  /** Call it at each look, with all machines that have announced the address so far. */
  observe(address: string, announcers: ReadonlySet<Mac> | undefined): void {
    const { machines, cluster, second } = this.#site
    for (const node of cluster.nodes) {
      if (!node.hasLink) this.#unaware.add(node)
      else if (
        this.#unaware.has(node) &&
        cluster.nodes.some((other) => other !== node && hears(node, other))
      )
        this.#unaware.delete(node)
    }
    const later = (machines.get(address)?.isFirst ? cluster : second)?.nodes ?? []
    const isSilent = ({ state }: SimNode) =>
      state?.conflicts.some((some) => some.address === address && some.isSilent)
    if (later.some((node) => isSilent(node) && later.every((other) => hears(other, node))))
      this.#known.add(address)
    const hasTaken = (node: SimNode) =>
      node.hasLink ? announcers?.has(node.mac) : node.answersFor(address)
    const takers = later.filter(hasTaken)
    if (takers.length === 0 || this.#lost.has(address)) return
    if (takers.some(({ hasLink }) => !hasLink))
      this.#lost.set(address, 'a node cannot hear the first machine')
    else if (this.#known.has(address)) return
    else if (later === cluster.nodes) {
      if (this.#site.faults.some((name) => name !== 'earlierMachine'))
        this.#lost.set(address, 'the next owner cannot know of the conflict')
    } else if (!cluster.nodes.some((node) => works(node) && node.answersFor(address))) {
      this.#lost.set(address, 'the second cluster found the address free')
    }
  }

  excuse(address: string, view: ClientsView): string | undefined {
    return (
      this.#ofStrangers(address, view) ??
      this.#ofKnowledge(address) ??
      this.#ofMetalLb(address, view)
    )
  }

  #ofStrangers(address: string, { cached }: ClientsView): string | undefined {
    const { machines, lan, faults, cluster } = this.#site
    const { machine, isFirst } = machines.get(address) ?? {}
    if (machine && !machine.hasLeft && !isFirst) {
      if (machine.reaction === 'announcement') return 'a later machine always defends'
      const hasRestarted =
        faults.some((name) => /restart|crash/.test(name)) &&
        faults.filter((name) => /restart/.test(name) || OF_THE_RING.test(name)).length > 1
      if (hasRestarted && !cluster.nodes.some((node) => works(node) && node.answersFor(address)))
        return 'no speaker remembers who was first'
      if (lan.suppresses !== 'none' && cached !== machine.mac)
        return 'the switch learns from a later machine'
    }
    return this.#hasStranger(address) ? this.#lost.get(address) : undefined
  }

  #ofKnowledge(address: string): string | undefined {
    const { lan, cluster, faults, detectableAt } = this.#site
    const working = cluster.nodes.filter(works)
    const isOld = ({ objects }: SimNode) =>
      objects.services.get(address) !== cluster.objects.services.get(address)
    if (working.every((node) => !node.reachesApi) && working.some(isOld))
      return 'all objects are old'
    if (working.some((node) => this.#unaware.has(node) && node.answersFor(address)))
      return 'a lone node cannot see its link return'
    if (
      lan.stripsPadding &&
      address.includes('.') &&
      faults.some((name) => WITH_TWO_OWNERS.test(name))
    )
      return 'the switch removes ranks'
    const hasGhost = working.some((node) =>
      cluster.nodes.some((other) => node.state?.members?.has(other.name) && !hears(node, other)),
    )
    const isSlow =
      faults.filter((name) => OF_THE_RING.test(name) || name === 'nodeWithoutApi').length > 1 &&
      lan.clock.now < detectableAt + SLOW_DEATH_MS
    return hasGhost && isSlow ? 'the gossip is slow after several faults' : undefined
  }

  #ofMetalLb(address: string, { cached, answers }: ClientsView): string | undefined {
    const { cluster, faults } = this.#site
    const metalLb = cluster.nodes.find(({ version }) => version === 'metallb')
    if (!metalLb || faults.every((name) => EVERYDAY.test(name))) return undefined
    const lacksApi = cluster.nodes.some((node) => works(node) && !node.reachesApi)
    const { isLocal, pods } = cluster.objects.services.get(address)!
    const hasOnlyPod =
      isLocal &&
      cluster.nodes.every(
        (node) => (works(node) && pods.includes(node.name)) === (node === metalLb),
      )
    const isInvolved =
      hasOnlyPod ||
      (cached === metalLb.mac && metalLb.isRunning) ||
      answers.has(metalLb.mac) ||
      metalLb.answersFor(address) ||
      this.#hasStranger(address) ||
      lacksApi
    return isInvolved ? 'a speaker of MetalLB takes part' : undefined
  }

  #hasStranger(address: string): boolean {
    const { machines, second } = this.#site
    return machines.get(address)?.machine.hasLeft === false || (second?.nodes.some(works) ?? false)
  }
}

const works = ({ isRunning, hasLink }: SimNode): boolean => isRunning && hasLink

const hears = (node: SimNode, other: SimNode): boolean =>
  works(other) && other.reach(node.ip) === node && node.state?.members?.has(other.name) === true
