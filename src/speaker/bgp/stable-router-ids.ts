// Gives each BGP router an identifier that stays. A new one ends all sessions of the router, so an address of the node that FRR
// uses already is as good as the one that the plan would choose.
import { isOfThisNode, type RouterIdInUse } from '../../frr/apply/router-ids.ts'
import type { Log } from '../../program/log.ts'
import type { BgpRouter, FrrModel } from '../../render/model.ts'

export interface RouterIdSources {
  /** What FRR uses, by VRF. */
  inUse(): Promise<ReadonlyMap<string, RouterIdInUse>>
  /** Whether another node has this address. */
  isTaken(id: string): boolean
}

interface DecidedId {
  /** The identifier of the plan, which the decision was made for. */
  readonly planned: string | undefined
  readonly id: string | undefined
}

export class StableRouterIds {
  readonly #log: Log
  /** By VRF. */
  readonly #decided = new Map<string, DecidedId>()
  /** The last identifiers of BGPPeers. All nodes of a BGPPeer have the same, so it must not outlive the field. */
  readonly #chosenByUser = new Map<string, string | undefined>()
  #last: { readonly model: FrrModel; readonly result: FrrModel } | undefined

  constructor(log: Log) {
    this.#log = log
  }

  /** FRR may have restarted. */
  forget(): void {
    this.#decided.clear()
    this.#last = undefined
  }

  /** Returns the same object for the same model, because much is remembered by it. */
  async giveTo(model: FrrModel, sources: RouterIdSources): Promise<FrrModel> {
    if (this.#last?.model === model) return this.#last.result
    const isOpen = (router: BgpRouter) => !isChosenByUser(router) && !this.#isDecided(router)
    // `forget` may open more routers during the wait.
    const inUse = model.routers.some(isOpen) ? await sources.inUse() : undefined
    for (const { vrf, routerId: planned } of model.routers.filter(isOpen)) {
      const used = inUse?.get(vrf)
      const isFree = used && used.id !== this.#chosenByUser.get(vrf) && !sources.isTaken(used.id)
      this.#decided.set(vrf, { planned, id: this.#decide(planned, used, isFree === true) })
    }
    for (const router of model.routers.filter(isChosenByUser)) {
      this.#chosenByUser.set(router.vrf, router.routerId)
    }
    const routers = model.routers.map((router) => {
      if (isChosenByUser(router)) return router
      const { id } = this.#decided.get(router.vrf)!
      return id === router.routerId ? router : { ...router, routerId: id }
    })
    const isSame = routers.every((router, at) => router === model.routers[at])
    const result = isSame ? model : { ...model, routers }
    this.#last = { model, result }
    return result
  }

  #isDecided({ vrf, routerId }: BgpRouter): boolean {
    const decided = this.#decided.get(vrf)
    return decided !== undefined && decided.planned === routerId
  }

  #decide(
    planned: string | undefined,
    inUse: RouterIdInUse | undefined,
    isFree: boolean,
  ): string | undefined {
    // While the node has no known address, an FRR without an identifier in frr.conf chooses one.
    if (!inUse || (planned === undefined && !inUse.isWritten)) return planned
    // A node that got another address keeps the identifier that Ferrule wrote for the old one.
    const isFormerAddress = inUse.isWritten && inUse.interface === undefined && isFree
    if (isOfThisNode(inUse) || isFormerAddress) return inUse.id
    if (planned !== undefined && planned !== inUse.id) {
      const fields = { op: 'frr', before: inUse.id, interface: inUse.interface, routerId: planned }
      const sentence =
        'another machine may have the same BGP identifier, so it changes, and BGP sessions restart'
      this.#log.warn(fields, sentence)
    }
    return planned
  }
}

const isChosenByUser = ({ hasChosenId }: BgpRouter): boolean => hasChosenId
