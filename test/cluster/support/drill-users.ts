// The users of the drill. They create, move and delete Services, make mistakes in the configuration, and repair
// them. Knows the state that their objects ask for.
import assert from 'node:assert/strict'
import type { Random } from '../../sim/random.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { Cluster } from './cluster.ts'
import { type Mistake, ORIGINALS, type Original, originalsText } from './drill-objects.ts'
import { endpointsText, NAMES, NAMESPACE, type NodeName, webText } from './objects.ts'

/** A busy machine restarts four processes, and each may wait for CPU time. */
export const PATIENCE_MS = 180_000

export interface Site {
  readonly policy: 'Cluster' | 'Local'
  readonly address: string
  /** The node of its only Pod. */
  readonly node: NodeName
}

export const prefixOf = ({ address }: Pick<Site, 'address'>): string => `${address}/32`

export class DrillUsers {
  readonly sites = new Map<string, Site>()
  readonly #cluster: Cluster
  readonly #random: Random
  #mistake: Mistake | undefined
  #created = 0

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster
    this.#random = random
  }

  /** The mistake that the configuration has at the moment. */
  get mistake(): Mistake | undefined {
    return this.#mistake
  }

  /** The prefixes that each node should announce. */
  wanted(): ReadonlyMap<NodeName, ReadonlySet<string>> {
    const sites = [...this.sites.values()]
    return new Map(
      NAMES.map((node) => {
        const served = sites.filter((site) => site.policy === 'Cluster' || site.node === node)
        return [node, new Set(served.map(prefixOf))]
      }),
    )
  }

  async create(): Promise<void> {
    const name = `web-${this.#created++}`
    const policy = this.#random.oneOf(['Cluster', 'Local'] as const)
    const node = this.#random.oneOf(NAMES)
    const address = await this.createNamed(name, node, policy)
    this.sites.set(name, { policy, address, node })
  }

  /** Resolves with the address. */
  async createNamed(name: string, node: NodeName, policy: Site['policy']): Promise<string> {
    await this.apply(webText(name, node, { policy }))
    const address = await this.#cluster.addressOf(name)
    const others = [...this.sites.values()].map((site) => site.address)
    assert(!others.includes(address), `${name} got ${address}, which another Service has`)
    return address
  }

  async delete(name: string): Promise<void> {
    await eventually(() => this.#cluster.remove('Service', name), PATIENCE_MS)
    await eventually(() => this.#cluster.remove('EndpointSlice', `${name}-1`), PATIENCE_MS)
    this.sites.delete(name)
  }

  async movePod(service: string, node: NodeName): Promise<void> {
    await this.apply(endpointsText(service, node))
    this.sites.set(service, { ...this.sites.get(service)!, node })
  }

  /** Objects that are there, with the mistake if one of them has it. */
  get configuration(): readonly Original[] {
    const mistake = this.#mistake
    return ORIGINALS.flatMap((one) => {
      if (one.kind !== mistake?.kind) return one
      return mistake.text === undefined ? [] : { ...one, text: mistake.text }
    })
  }

  /** Deletes and creates, as `kubectl replace --force` and some GitOps tools do. */
  async replace({ kind, name, text }: Original): Promise<void> {
    await eventually(() => this.#cluster.remove(kind, name, NAMESPACE), PATIENCE_MS)
    await this.apply(text)
  }

  async makeMistake(mistake: Mistake): Promise<void> {
    const { kind, text } = mistake
    const { name } = ORIGINALS.find((one) => one.kind === kind)!
    if (text !== undefined) await this.apply(text)
    else await eventually(() => this.#cluster.remove(kind, name, NAMESPACE), PATIENCE_MS)
    this.#mistake = mistake
  }

  async repair(): Promise<void> {
    await this.apply(originalsText())
    this.#mistake = undefined
  }

  /** A restarted API server rejects some requests for a moment. */
  async apply(yaml: string): Promise<void> {
    await eventually(() => this.#cluster.apply(yaml), PATIENCE_MS)
  }
}
