// The speaker's loop for `--answer-ping`: gives nftables the addresses that the other loops announce. A failure is a state, not
// a failed pass, because the speaker must announce and be ready without the rules.
import { networkInterfaces } from 'node:os'
import { PING_CONDITION } from '../../api/status-kinds.ts'
import { rowOf } from '../../config/incremental/sorted-lists.ts'
import { type Address, type Family, parseAddress } from '../../net/address.ts'
import { describe } from '../../net/describe.ts'
import type { Log } from '../../program/log.ts'
import type { NodeCondition } from '../../report/node-conditions.ts'
import { repeatEvery } from '../../tasks/repeat.ts'
import type { BgpState } from '../bgp/bgp-loop.ts'
import type { Layer2State } from '../layer2/layer2-loop.ts'
import type { LoopStates } from '../report/report-loop.ts'
import { PING_LEASE_SECONDS, renderPingTable } from './ping-rules.ts'

export interface PingEdge {
  /** Gives the text to `nft --file`. */
  readonly load: (text: string) => Promise<unknown>
}

/** A renewal also repairs a flushed ruleset, and repeats a load that has failed. */
const RENEWAL_MS = (PING_LEASE_SECONDS * 1_000) / 3

export class PingLoop {
  readonly #options: PingEdge & { readonly log: Log }
  readonly #renewal: Disposable
  /** The last text for each family since the last renewal, with the reason if the kernel has rejected it. */
  readonly #loads = new Map<Family, { readonly text: string; readonly failure?: string }>()
  #condition: NodeCondition | undefined

  /** Calls `wake` when a pass is needed although no state changed. */
  constructor(options: PingEdge & { log: Log }, wake: () => void) {
    this.#options = options
    this.#renewal = repeatEvery(RENEWAL_MS, () => {
      this.#loads.clear()
      wake()
    })
  }

  /** Undefined unless a load has failed. The same object until it changes. */
  get condition(): NodeCondition | undefined {
    return this.#condition
  }

  async pass({ bgp, layer2 }: LoopStates): Promise<void> {
    // Until both loops have a state, the rules of the last speaker answer.
    if (!bgp || !layer2) return
    const announced = announcedAddresses(bgp, layer2)
    this.#publish([await this.#load(4, announced), await this.#load(6, announced)])
  }

  /** The rules stay, so that a restart interrupts no ping. Without a next speaker, their addresses expire. */
  finish(): void {
    this.#renewal[Symbol.dispose]()
  }

  /** Returns the reason of a failure. */
  async #load(family: Family, announced: readonly Address[]): Promise<string | undefined> {
    let text = ''
    try {
      text = renderPingTable(family, announced, networkInterfaces())
      const last = this.#loads.get(family)
      if (text === last?.text) return last.failure
      await this.#options.load(text)
      this.#loads.set(family, { text })
      return undefined
    } catch (error) {
      // The error of nft says only this about a missing kernel option.
      const failure = describe(error).replace(
        /^nft: .*(?:No such file or directory|not supported)$/,
        `the kernel lacks NAT or conntrack zones in nftables for IPv${family}`,
      )
      this.#loads.set(family, { text, failure })
      return failure
    }
  }

  #publish(failures: readonly (string | undefined)[]): void {
    const { log } = this.#options
    const why = [...new Set(failures)].filter(Boolean).join('; ')
    const message = why ? `The speaker cannot load the rules that answer ping: ${why}` : undefined
    if (message === this.#condition?.message) return
    if (message) {
      this.#condition = { type: PING_CONDITION, status: 'False', reason: 'NoRules', message }
      log.warn({ op: 'ping', event: 'pingFailed' }, message)
    } else {
      this.#condition = undefined
      log.info(
        { op: 'ping', event: 'pingReady' },
        'The speaker has loaded the rules that answer ping',
      )
    }
  }
}

/** On layer 2, a Service has a status only while the responder answers for it. */
function announcedAddresses(bgp: BgpState, { plan, isTaken }: Layer2State): Address[] {
  const routed = bgp.plan.services.flatMap((row) => (row.bgp.announce ? row.addresses : []))
  const statuses = (isTaken && plan.l2?.statuses) || []
  const answered = statuses.flatMap(
    ({ service, addresses }) => addresses ?? rowOf(plan.services, service)?.addresses ?? [],
  )
  return [...new Set([...routed, ...answered])].flatMap((text) => parseAddress(text) ?? [])
}
