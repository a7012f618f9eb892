// Removes the ServiceL2Status of other nodes for Services that this node has taken over on layer 2. A dead node cannot
// remove its own.
import { setTimeout as pause } from 'node:timers/promises'
import { listChange } from '../../config/sorted-lists.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { L2Address, LastOwner } from '../../l2/layer2.ts'
import type { Layer2Plan } from '../../reconciler/speaker/election/announce-l2.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import type { ServiceAnnouncement } from '../../reconciler/speaker/route-table.ts'

/** A reachable API server answers within this time. */
const PROMPT_MS = 1_000
/** After this time, the gossip has told this node who is alive. */
const REUNION_MS = 2_000

export interface TakeoversOptions {
  readonly node: string
  readonly source: Pick<ObjectSource, 'removeRivals'>
  /** True with `--l2-ownership=sticky` and `spread`, where speakers choose owners by these statuses. */
  readonly areDecisive: boolean
  readonly delay?: (ms: number) => Promise<unknown>
  readonly clock?: () => number
}

type PlannedServices = Pick<SpeakerPlan, 'l2' | 'services'>

export class Takeovers {
  readonly #options: TakeoversOptions
  /** Services that may still have a status of another node. */
  readonly #taken = new Set<string>()
  /** The time of the first takeover that is not written yet. */
  #since: number | undefined

  constructor(options: TakeoversOptions) {
    this.#options = options
  }

  /** Call this when layer 2 answers for `plan`, instead of `before`. */
  note(plan: PlannedServices, before: PlannedServices | undefined): void {
    for (const key of takenOverIn(plan, before)) {
      this.#taken.add(key)
      this.#since ??= this.#now()
    }
  }

  /** Call this when the statuses of this node are written. `plan` returns the latest plan, because this may wait. */
  async settle(kind: string, plan: () => PlannedServices | undefined): Promise<void> {
    const { areDecisive, delay = pause, source, node } = this.#options
    const lateMs = this.#now() - (this.#since ?? Number.POSITIVE_INFINITY)
    this.#since = undefined
    // A late write means that this node may have been cut off, and that the others are alive. The gossip gets time to
    // find out, before this node removes statuses that decide about owners.
    if (areDecisive && lateMs > PROMPT_MS) await delay(REUNION_MS)
    const taken = [...this.#taken]
    const own = new Set(plan()?.l2?.statuses.map(({ service }) => service))
    const services = new Set(taken.filter((key) => own.has(key)))
    if (services.size > 0) await source.removeRivals(kind, { node, services })
    for (const key of taken) this.#taken.delete(key)
  }

  #now(): number {
    const { clock = performance.now.bind(performance) } = this.#options
    return clock()
  }
}

export interface LastElection {
  /** The Services at the last election. Undefined: this node has just joined. */
  readonly before: readonly ServiceAnnouncement[] | undefined
  /** Whether there are other candidates. */
  readonly hasOthers: boolean
  readonly isDead: (node: string) => boolean
}

/** Says of each address who answered for it until now. After joining, this node assumes that one of the others did. */
export function addLastOwners(
  { addresses }: Layer2Plan,
  services: readonly ServiceAnnouncement[],
  { before, hasOthers, isDead }: LastElection,
): L2Address[] {
  if (!before) {
    return addresses.map((address) => ({ ...address, lastOwner: hasOthers ? 'living' : 'none' }))
  }
  const taken = new Map<string, LastOwner>()
  for (const { addresses, owner, because } of takeoversIn(before, services)) {
    // The node itself was elected, but lacked an interface.
    if (because === 'noInterface') continue
    for (const { text } of addresses) taken.set(text, isDead(owner) ? 'dead' : 'living')
  }
  return addresses.map((address) => ({
    ...address,
    lastOwner: taken.get(address.address.text) ?? 'none',
  }))
}

/** The Services that another node answered for before. After a start of the speaker this can be any of them. */
function takenOverIn(plan: PlannedServices, before: PlannedServices | undefined): string[] {
  if (!before) return (plan.l2?.statuses ?? []).map(({ service }) => service)
  return takeoversIn(before.services, plan.services).map(({ key }) => key)
}

/** The Services that this node answers for now and did not before, with their last owner and this node's last reason. */
function takeoversIn(before: readonly ServiceAnnouncement[], now: readonly ServiceAnnouncement[]) {
  const { gone, fresh } = listChange(before, now)
  const last = new Map(gone.map(({ key, l2 }) => [key, l2]))
  return fresh.flatMap(({ key, l2 }) => {
    const was = last.get(key)
    if (!l2?.announce || !was || was.announce || was.owner === undefined) return []
    return [{ key, addresses: l2.addresses, owner: was.owner, because: was.because }]
  })
}
