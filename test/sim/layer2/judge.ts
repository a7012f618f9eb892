// The rules of layer 2, judged from the caches of clients and from the wire. No rule asks a speaker what it has decided.
import { type Mac, macText } from '../../../src/l2/wire/bytes.ts'
import { Client } from './lan.ts'
import { Limits } from './limits.ts'
import { type SimNode, serviceKeyOf } from './node.ts'
import type { Site } from './site.ts'

/** The rules hold from this time after a fault was detectable. */
export const GRACE_MS = 10_000
export const LOOK_MS = 250
/** The first two claims of a deaf node look like a move, so the owner needs up to 0.7 s to correct each. */
const WRONG_LOOKS_MAX = 3
const REPORT_MS = 2_000
/** One machine may send so many frames about one address in FLOOD_MS, besides answers. */
const FLOOD = { frames: 100, ms: 10_000 }

export interface Violation {
  readonly rule: 'served' | 'first keeps' | 'reported' | 'status' | 'nothing moves' | 'no flood'
  readonly address: string
  readonly seen: string
}

export class Judge {
  /** A wrong report does not end the run, and gives way to a violation that clients notice. */
  violation: Violation | undefined
  /** How often an address was judged, and how often each limit excused a broken rule. */
  readonly counts = new Map<string, number>()
  readonly #site: Site
  readonly #limits: Limits
  /** It never asks again. */
  readonly #listener: Client
  /** It asks before each look. */
  readonly #asker: Client
  /** By address: the looks at which a rule was broken, since the last fault. */
  readonly #wrongLooks = new Map<string, number>()
  readonly #announcers = new Map<string, Set<Mac>>()
  readonly #frames = new Map<string, number>()

  constructor(site: Site) {
    this.#site = site
    this.#limits = new Limits(site)
    this.#listener = new Client(site.lan, 98)
    this.#asker = new Client(site.lan, 99)
    site.lan.onSend = ({ kind, address, from, to }) => {
      if (from === this.#asker.mac || to === this.#asker.mac) return
      if (site.options.trace)
        site.trace(`  ${address} ${kind} ${this.#nameOf(from)} → ${to ? this.#nameOf(to) : 'all'}`)
      if (kind === 'announcement')
        this.#announcers.set(address, (this.#announcers.get(address) ?? new Set<Mac>()).add(from))
      if (kind !== 'answer') this.#countFrame(from, address)
    }
  }

  get isOver(): boolean {
    return this.violation !== undefined && !['reported', 'status'].includes(this.violation.rule)
  }

  /** Call it every LOOK_MS. */
  look(): void {
    const { lan, cluster, detectableAt } = this.#site
    const dueInMs = detectableAt + GRACE_MS - lan.clock.now
    for (const address of cluster.objects.services.keys()) {
      this.#limits.observe(address, this.#announcers.get(address))
      if (dueInMs <= 0) this.#judge(address)
      else this.#wrongLooks.delete(address)
      if (dueInMs <= LOOK_MS) this.#asker.ask(address)
    }
  }

  expectNoMoveSince(time: number): void {
    const move = this.#listener.changes.find(({ at }) => at > time)
    if (!move) return
    const seen = `moved to ${this.#nameOf(move.owner)}`
    this.#note({ rule: 'nothing moves', address: move.address, seen })
  }

  #note(violation: Violation): void {
    this.#site.trace(`VIOLATION ${Object.values(violation).join(', ')}`)
    if (!this.isOver) this.violation = violation
  }

  #judge(address: string): void {
    const broken =
      this.#checkClients(address) ?? this.#checkReports(address) ?? this.#checkStatus(address)
    const view = {
      cached: this.#listener.cache.get(address),
      answers: this.#asker.answers.get(address)!,
    }
    const limit =
      broken && (this.#limits.excuse(address, view) ?? this.#excuseReport(address, broken))
    this.counts.set(limit ?? 'judged', (this.counts.get(limit ?? 'judged') ?? 0) + 1)
    if (!broken || limit) return
    const looks = (this.#wrongLooks.get(address) ?? 0) + 1
    this.#wrongLooks.set(address, looks)
    if (looks > WRONG_LOOKS_MAX * Math.max(1, 2 * this.#site.lan.deaf.size))
      this.#note({ ...broken, address })
  }

  /** The other cluster must find a new owner before that one can report it. */
  #excuseReport(address: string, { rule, seen }: Omit<Violation, 'address'>): string | undefined {
    if (rule !== 'reported' || !seen.startsWith('no conflict')) return undefined
    const move = this.#listener.changes.findLast((change) => change.address === address)
    const isRecent = move && this.#site.lan.clock.now < move.at + REPORT_MS
    return isRecent ? 'the owner has just changed' : undefined
  }

  #checkClients(address: string): Omit<Violation, 'address'> | undefined {
    const { cluster, machines, second } = this.#site
    const { machine, isFirst } = machines.get(address) ?? {}
    const cached = this.#listener.cache.get(address)
    const answers = [...this.#asker.answers.get(address)!]
    const seen = `cache: ${this.#nameOf(cached)}, answers: ${answers.map(this.#nameOf)}`
    const macs = [cached, ...answers]
    if (machine && isFirst && !machine.hasLeft) {
      return macs.every((mac) => mac === machine.mac) ? undefined : { rule: 'first keeps', seen }
    }
    const able = cluster.nodes.filter((node) => canServe(node, address))
    if (!able.some(({ isRunning }) => isRunning)) return undefined
    if (second?.nodes.some(({ mac }) => macs.includes(mac))) return { rule: 'first keeps', seen }
    // No protocol can keep a foreign machine from answering.
    const ofNodes = answers.filter((mac) => mac !== machine?.mac)
    const isRight = [cached, ...ofNodes].every((mac) => able.some((node) => node.mac === mac))
    return isRight && ofNodes.length > 0 ? undefined : { rule: 'served', seen }
  }

  /** Each conflict names the other side as what it is, and both of two clusters have one. */
  #checkReports(address: string): Omit<Violation, 'address'> | undefined {
    const { nodes, second, cluster, machines } = this.#site
    const conflictsOf = (node: SimNode) =>
      node.state?.conflicts.filter((conflict) => conflict.address === address) ?? []
    const judged = nodes.filter((node) => node.version !== 'metallb' && node.isRunning)
    for (const node of judged) {
      for (const { mac, isSpeaker, cause } of conflictsOf(node)) {
        const other = nodes.find((some) => macText(some.mac) === mac)
        const isRight = cause?.endsWith('Cluster')
          ? other && other.cluster !== node.cluster
          : !isSpeaker || cause === 'deafSpeaker' || other?.cluster === node.cluster
        if (!isRight) return { rule: 'reported', seen: `${node.name} misnames ${mac}` }
      }
    }
    const { machine, isFirst } = machines.get(address) ?? {}
    const owner = cluster.nodes.find(({ mac }) => this.#asker.answers.get(address)!.has(mac))
    const sides: (readonly SimNode[])[] = []
    if (owner?.isRunning && second?.objects.services.has(address) && second.nodes[0]!.isRunning)
      sides.push([owner], second.nodes)
    const isWanted = cluster.nodes.some((node) => node.isRunning && canServe(node, address))
    if (isFirst && !machine!.hasLeft && isWanted) sides.push(cluster.nodes)
    const quiet = sides.find((side) => side.flatMap(conflictsOf).length === 0)
    return quiet && { rule: 'reported', seen: `no conflict on ${quiet.map(({ name }) => name)}` }
  }

  #checkStatus(address: string): Omit<Violation, 'address'> | undefined {
    const { nodes, lan } = this.#site
    // The answer of a switch does not show which nodes answer.
    if (lan.suppresses !== 'none') return undefined
    const wrong = nodes.find(({ name, mac, version, isRunning, reachesApi, cluster }) => {
      const hasStatus = cluster.objects.holders.get(serviceKeyOf(address))?.has(name) === true
      const answers = this.#asker.answers.get(address)!.has(mac)
      return version !== 'metallb' && isRunning && reachesApi && hasStatus !== answers
    })
    return wrong && { rule: 'status', seen: `the status of ${wrong.name} contradicts the wire` }
  }

  #countFrame(from: Mac, address: string): void {
    const key = `${from} ${address} ${Math.floor(this.#site.lan.clock.now / FLOOD.ms)}`
    const frames = (this.#frames.get(key) ?? 0) + 1
    this.#frames.set(key, frames)
    const isSpeaker = () => this.#site.nodes.some(({ mac }) => mac === from)
    if (frames > FLOOD.frames && isSpeaker())
      this.#note({ rule: 'no flood', address, seen: `from ${this.#nameOf(from)}` })
  }

  readonly #nameOf = (mac: Mac | undefined): string =>
    this.#site.nodes.find((node) => node.mac === mac)?.name ?? (mac ? macText(mac) : 'none')
}

/** kube-proxy forwards without a speaker, but only by the objects that it knows. */
function canServe({ name, hasLink, objects, cluster }: SimNode, address: string): boolean {
  const copies = [objects, cluster.objects].map(({ services }) => services.get(address))
  return (
    hasLink &&
    copies.every((service) => service && (!service.isLocal || service.pods.includes(name)))
  )
}
