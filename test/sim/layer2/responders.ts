// For chosen cases: a responder whose election a test plays by hand, and a client that watches one address.
import { type L2Conflict, type LastOwner, RANK_BYTES } from '../../../src/l2/layer2.ts'
import type { WorkerOrder, WorkerReport, WorkerSettings } from '../../../src/l2/thread.ts'
import type { Mac } from '../../../src/l2/wire/bytes.ts'
import { address } from '../../../src/net/address.ts'
import { Host } from './host.ts'
import { Client, type Lan } from './lan.ts'
import { TODAY } from './product.ts'

export interface NodeFacts extends Partial<WorkerSettings> {
  readonly id: number
  /** Left out: a node without a rank, as older speakers are. */
  readonly rank?: number
  readonly cluster?: number
}

export class LanNode extends Host {
  rank: number | undefined
  /** Only a member of `ferrule vip` has them. */
  kernelMacs: readonly string[] | undefined
  /** The conflicts that users of this node see. */
  readonly news: string[] = []
  readonly conflicts: L2Conflict[] = []
  readonly counters = new TODAY.FrameCounters()
  silent: readonly string[] = []
  splits = 0
  readonly #order: (order: WorkerOrder) => void

  constructor(lan: Lan, { id, rank, cluster = 0, ...settings }: NodeFacts) {
    super(lan, id)
    this.rank = rank
    const all = { counters: this.counters.shared, excluded: [], ...settings } as WorkerSettings
    const worker = this.worker.run(
      () => new TODAY.Layer2Worker(all, (report) => this.#note(report)),
    )
    this.#order = (order) => this.worker.run(() => worker.handle(order))
    this.#order({ kind: 'cluster', cluster: { mark: cluster, nodeAddresses: [] } })
    lan.clock.runUntil(lan.clock.now)
  }

  /** The node's election says that it owns these addresses. */
  own(texts: readonly string[], lastOwner: LastOwner = 'living'): void {
    const rank = this.rank === undefined ? undefined : new Uint8Array(RANK_BYTES).fill(this.rank, 6)
    const { kernelMacs } = this
    const fields = { interfaces: [], slot: 0, rank, lastOwner, ...(kernelMacs && { kernelMacs }) }
    const put = texts.map((text) => ({ address: address(text), ...fields }))
    this.#order({ kind: 'change', generation: 1, put, removed: [] })
  }

  disown(removed: readonly string[]): void {
    this.#order({ kind: 'change', generation: 1, put: [], removed })
  }

  #note(report: WorkerReport): void {
    if (report.kind === 'split') this.splits += 1
    if (report.kind === 'silent') this.silent = report.addresses
    if (!('conflict' in report)) return
    const { isSilent, address, mac } = report.conflict
    const id = Number.parseInt(mac.slice(-2), 16)
    this.conflicts.push(report.conflict)
    this.news.push(`${report.kind} ${isSilent ? 'yielded' : 'defending'} ${address} ${id}`)
  }
}

const ASK_EVERY_MS = 500
const ANSWER_MS = 50

/** It asks only while it has no entry. Beside it, another client asks twice a second and counts the answers. */
export class LanClient {
  readonly #listener: Client
  readonly #address: string
  /** Times at which no machine, and at which several machines, answered. */
  readonly unanswered: number[] = []
  readonly doubled: number[] = []

  constructor(lan: Lan, address: string, id = 200) {
    const asker = new Client(lan, id + 1)
    this.#listener = new Client(lan, id)
    this.#address = address
    const ask = () => {
      const askedAt = lan.clock.now
      if (this.owner === undefined) this.#listener.ask(address)
      asker.ask(address)
      lan.clock.after(ANSWER_MS, () => {
        const { size } = asker.answers.get(address)!
        if (size === 0) this.unanswered.push(askedAt)
        if (size > 1) this.doubled.push(askedAt)
      })
      lan.clock.after(ASK_EVERY_MS, ask)
    }
    lan.clock.after(lan.random.between(1, 20), ask)
  }

  get owner(): Mac | undefined {
    return this.#listener.cache.get(this.#address)
  }

  get changes(): Client['changes'] {
    return this.#listener.changes.filter(({ address }) => address === this.#address)
  }

  changesAfter(at: number): number {
    return this.changes.filter((change) => change.at > at).length
  }
}
