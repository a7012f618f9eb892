// One LAN as a seed draws it: a cluster with its Services, and whatever the faults add.
import { OWNERSHIP_MODES } from '../../../src/reconciler/speaker/election/l2-world.ts'
import { LAST_RELEASE } from '../../support/repository/release.ts'
import { type Random, seededRandom } from '../random.ts'
import { SimCluster } from './cluster.ts'
import { type ForeignMachine, Lan } from './lan.ts'
import type { SimNode, SpeakerVersion } from './node.ts'
import type { DecisionRow } from './rows.ts'

export interface SiteOptions {
  readonly seed: number
  /** Today's speakers run without this row of their decision. */
  readonly without?: DecisionRow | undefined
  readonly trace?: ((line: string) => void) | undefined
}

export class Site {
  readonly options: SiteOptions
  /** The speakers draw from the LAN's numbers, so that a broken product meets the same faults. */
  readonly random: Random
  /** The names of all faults so far. */
  readonly faults: string[] = []
  readonly lan: Lan
  readonly cluster: SimCluster
  /** It has a copy of the first cluster's pool. */
  second: SimCluster | undefined
  /** By address. `isFirst`: the machine had it before the cluster. */
  readonly machines = new Map<string, { machine: ForeignMachine; isFirst: boolean }>()
  readonly story: string[] = []
  /** From this time on, a speaker could know of every fault so far. */
  detectableAt = 0
  #addresses: number

  constructor(options: SiteOptions) {
    const random = seededRandom(options.seed)
    this.options = options
    this.random = random
    this.#addresses = random.whole(0, 90)
    this.lan = new Lan(seededRandom(~options.seed))
    if (random.chance(0.15)) this.lan.suppresses = random.oneOf(['broadcasts', 'all'] as const)
    else this.lan.stripsPadding = random.chance(0.08)
    const versions = Array<SpeakerVersion>(random.oneOf([2, 3, 3, 3, 4, 5])).fill('today')
    if (random.chance(0.25)) versions[0] = random.oneOf([LAST_RELEASE, 'metallb'] as const)
    this.note(`switch: answers ${this.lan.suppresses}, strips padding: ${this.lan.stripsPadding}`)
    this.cluster = this.startCluster('n', versions)
    for (let i = 0; i < 4; i++) this.createService(this.freeAddress())
  }

  get nodes(): readonly SimNode[] {
    return [...this.cluster.nodes, ...(this.second?.nodes ?? [])]
  }

  startCluster(name: 'n' | 't', versions: readonly SpeakerVersion[]): SimCluster {
    const mode = this.random.oneOf(OWNERSHIP_MODES)
    const cluster = new SimCluster(this.lan, {
      name,
      firstId: name === 'n' ? 1 : 11,
      mode,
      versions,
    })
    this.note(`cluster ${name}: ${mode}, ${versions.join(' ')}`)
    for (const node of cluster.nodes) {
      if (this.options.trace)
        node.onLog = (...line) => this.trace(`  ${node.name} ${JSON.stringify(line)}`)
      node.main.after(this.random.between(0, 500), () => node.start())
    }
    return cluster
  }

  freeAddress(): string {
    const nth = ++this.#addresses
    return this.random.chance(0.6) ? `192.0.2.${nth}` : `2001:db8::${nth.toString(16)}`
  }

  createService(address: string): void {
    const service = { address, isLocal: this.random.chance(0.7), pods: this.drawPods() }
    this.note(
      `Service ${address}, ${service.isLocal ? 'Local' : 'Cluster'}, Pods on ${service.pods}`,
    )
    this.cluster.put(service)
  }

  drawPods(): string[] {
    const draw = () => this.random.oneOf(this.cluster.nodes).name
    return [...new Set(this.random.chance(0.5) ? [draw()] : [draw(), draw()])]
  }

  /** Something has happened, and speakers can notice it so much later. */
  note(line: string, detectableInMs = 0): void {
    const { now } = this.lan.clock
    this.detectableAt = Math.max(this.detectableAt, now + detectableInMs)
    this.story.push(`${(now / 1000).toFixed(1)} s: ${line}`)
    this.trace(line)
  }

  trace(line: string): void {
    this.options.trace?.(`${(this.lan.clock.now / 1000).toFixed(3)} ${line}`)
  }
}
