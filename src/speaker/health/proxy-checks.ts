// Holds back a Service with policy Local until kube-proxy confirms its first Pod on this node. kube-proxy updates the answer
// on `healthCheckNodePort` after its rules. Its own health port answers before it has written any.
import { setTimeout as delay } from 'node:timers/promises'
import { isLocalOnly, type Service } from '../../api/core.ts'
import { listChange } from '../../config/incremental/sorted-lists.ts'
import { hasServedClass } from '../../config/world.ts'
import type { Address } from '../../net/address.ts'
import { contains, type Prefix } from '../../net/prefix.ts'
import {
  allocatedAddresses,
  type ProxyWait,
  type SpeakerWorld,
  usableEndpoints,
} from '../../reconciler/speaker/announce.ts'
import { DecisionTable, type ServiceInput } from '../../reconciler/speaker/decision-table.ts'
import { addressesOfNode } from '../../reconciler/speaker/plan-bgp.ts'
import { type HealthEdge, hostInUrl } from './health-edge.ts'

export interface ProxyChecksOptions extends Pick<HealthEdge, 'ask' | 'waitMs'> {
  readonly onChange: () => void
  readonly onTimeout: (service: Service) => void
}

export const PROXY_WAIT_MS = { both: 1_000, bgp: 5_000 } as const
const ASK_EVERY_MS = 100
const AT_ONCE = 32

type CheckContext = Pick<SpeakerWorld, 'node' | 'lbClass' | 'config'>

/** `port` is 0 unless the Service has a Pod on this node that needs the check. */
const rowOf = (context: CheckContext, { key, service, slices }: ServiceInput) => {
  const isChecked = isLocalOnly(service.spec) && hasServedClass(context, service)
  const isHere = isChecked && usableEndpoints(slices, context.node).onThisNode
  return { key, port: (isHere && service.spec.healthCheckNodePort) || 0 }
}

interface Check {
  readonly service: Service
  readonly urls: readonly string[]
  readonly since: number
}

export class ProxyChecks implements Disposable {
  readonly #options: ProxyChecksOptions
  readonly #table = new DecisionTable(rowOf)
  #rows: readonly ReturnType<typeof rowOf>[] = []
  readonly #checks = new Map<string, Check>()
  #asking = 0
  #unconfirmed = new Map<string, ProxyWait>()
  /** The map has been given out, so a change needs a copy. */
  #isShared = false

  constructor(options: ProxyChecksOptions) {
    this.#options = options
  }

  /** The same map until it changes. */
  unconfirmed(): ReadonlyMap<string, ProxyWait> {
    this.#isShared = true
    return this.#unconfirmed
  }

  /** `routes` are those that FRR has from an earlier speaker. They stay. */
  follow(world: SpeakerWorld, routes: readonly Prefix[] = []): void {
    const { node, lbClass, config, nodes, services } = world
    const rows = this.#table.of({ node, lbClass, config }, world)
    const { gone, fresh } = listChange(this.#rows, rows)
    this.#rows = rows
    const [were, are] = [gone, fresh].map(
      (some) => new Map(some.filter(({ port }) => port > 0).map(({ key, port }) => [key, port])),
    )
    for (const key of were!.keys()) if (!are!.has(key)) this.#set(key, undefined)
    for (const [key, port] of are!) {
      const service = services.get(key)!
      const addresses = allocatedAddresses(service) ?? []
      if (were!.has(key) || addresses.some((at) => routes.some((route) => contains(route, at))))
        continue
      const urls = urlsOf(service, port, addressesOfNode(nodes.get(node)))
      void this.#check(key, { service, urls, since: performance.now() })
    }
  }

  [Symbol.dispose](): void {
    this.#checks.clear()
  }

  async #check(key: string, check: Check): Promise<void> {
    const { onChange, onTimeout, waitMs = PROXY_WAIT_MS } = this.#options
    this.#checks.set(key, check)
    this.#set(key, 'both')
    for (;;) {
      const isConfirmed = await this.#isConfirmed(check)
      if (this.#checks.get(key) !== check) return
      const ms = performance.now() - check.since
      const wait = isConfirmed
        ? undefined
        : (['both', 'bgp'] as const).find((step) => ms < waitMs[step])
      if (this.#set(key, wait)) onChange()
      if (!wait) return isConfirmed ? undefined : onTimeout(check.service)
      await delay(ASK_EVERY_MS, undefined, { ref: false })
    }
  }

  /** A check that finds no room asks in its next round. */
  async #isConfirmed({ urls }: Check): Promise<boolean> {
    if (this.#asking >= AT_ONCE) return false
    this.#asking++
    const statuses = await Promise.all(urls.map(this.#options.ask))
    this.#asking--
    return statuses.every((status) => status === 200)
  }

  /** Returns whether that is a change. */
  #set(key: string, wait: ProxyWait | undefined): boolean {
    if (!wait) this.#checks.delete(key)
    if (this.#unconfirmed.get(key) === wait) return false
    if (this.#isShared) this.#unconfirmed = new Map(this.#unconfirmed)
    this.#isShared = false
    if (wait) this.#unconfirmed.set(key, wait)
    else this.#unconfirmed.delete(key)
    return true
  }
}

/** kube-proxy has rules for each IP family. In the mode nftables it does not listen on loopback. */
function urlsOf({ spec }: Service, port: number, own: readonly Address[]): string[] {
  const hosts = spec.ipFamilies.flatMap(
    (name) => own.find(({ family }) => name === `IPv${family}`) ?? [],
  )
  return (hosts.length > 0 ? hosts : [own[0]]).map(
    (host) => `http://${hostInUrl(host)}:${port}/healthz`,
  )
}
