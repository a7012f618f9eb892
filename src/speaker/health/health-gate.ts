// `--health-gate`: a node attracts traffic only when it can forward it. Adds to the world why this node is avoided, and which
// Services wait for kube-proxy. The gate withdraws nothing, so traffic goes on if every node fails it.
import { setTimeout as delay } from 'node:timers/promises'
import type { Service } from '../../api/core.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { observePrefixes } from '../../frr/syntax/running-config.ts'
import { involvedOf, type ObjectEvent } from '../../kube/write/event-book.ts'
import { type Prefix, parseCidr } from '../../net/prefix.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import type { KnownCauses } from '../../reconciler/speaker/avoidance.ts'
import type { FrrEdge } from '../bgp/conf-sender.ts'
import { BootWatch } from './boot-watch.ts'
import { askProxy, type HealthEdge } from './health-edge.ts'
import { type NodeHealth, PROXY_FAILURES_MAX, stepHealth } from './node-health.ts'
import { PROXY_WAIT_MS, ProxyChecks } from './proxy-checks.ts'

/** Layer 2 must start although FRR hangs. */
const FRR_WAIT_MS = 3_000

export interface HealthGateOptions extends HealthEdge {
  readonly node: string
  readonly frr: Pick<FrrEdge, 'running'>
  readonly log: Log
  readonly record?: ((event: ObjectEvent) => void) | undefined
}

export type GateVerdict = Pick<SpeakerWorld, 'knownCauses' | 'unconfirmed'>

export class HealthGate implements Disposable {
  readonly #options: HealthGateOptions
  readonly #onChange: () => void
  readonly #checks: ProxyChecks
  readonly #boot: BootWatch
  #health: NodeHealth | undefined
  #causes: KnownCauses | undefined
  #proxyFailures = 0
  /** Undefined until `start` has ended. Then the routes of the last speaker, until the first verdict. */
  #routes: readonly Prefix[] | undefined
  #timer: NodeJS.Timeout | undefined
  #stepTimer: NodeJS.Timeout | undefined

  constructor(options: HealthGateOptions, onChange: () => void) {
    this.#options = options
    this.#onChange = onChange
    const onTimeout = (service: Service) => this.#reportTimeout(service)
    this.#checks = new ProxyChecks({ ...options, onChange, onTimeout })
    this.#boot = new BootWatch({ ...options, onChange })
  }

  /** Await this before the first plan, so that a restarted speaker changes no route before it has asked. */
  async start(): Promise<void> {
    const { ask, everyMs } = this.#options
    const known = Promise.race([this.#readRoutes(), delay(FRR_WAIT_MS, [], { ref: false })])
    const [status, routes] = await Promise.all([askProxy(ask), known, this.#boot.start()])
    // The last speaker may have seen the earlier failures.
    if (status === 503) this.#proxyFailures = PROXY_FAILURES_MAX
    this.#routes = routes
    this.#timer = setInterval(() => void this.#askProxy(), everyMs).unref()
  }

  /** Each field stays the same object until it changes. */
  verdictOn(world: SpeakerWorld): GateVerdict {
    const { node: name, bootId } = this.#options
    this.#boot.follow(world)
    if (!this.#routes) return {}
    this.#checks.follow(world, this.#routes)
    this.#routes = []
    const now = performance.now()
    const news = {
      node: world.nodes.get(name),
      bootId,
      proxyFailures: this.#proxyFailures,
      isBooting: this.#boot.isBooting,
      bootCauses: this.#boot.causes(),
      dateMs: Date.now(),
    }
    this.#health = stepHealth(this.#health, news, now)
    const { causes, returnsAt, failsAt } = this.#health
    const dueAt = returnsAt ?? failsAt
    clearTimeout(this.#stepTimer)
    if (dueAt) this.#stepTimer = setTimeout(this.#onChange, dueAt - now + 1).unref()
    this.#causes = keepIdentity(this.#causes, new Map([[name, causes]]))
    return { knownCauses: this.#causes, unconfirmed: this.#checks.unconfirmed() }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    clearTimeout(this.#stepTimer)
    this.#boot[Symbol.dispose]()
    this.#checks[Symbol.dispose]()
  }

  /** No answer is no failure, because a cluster may have no kube-proxy. */
  async #askProxy(): Promise<void> {
    const status = await askProxy(this.#options.ask)
    const before = this.#proxyFailures
    this.#proxyFailures = status === 503 ? Math.min(before + 1, PROXY_FAILURES_MAX) : 0
    if (this.#proxyFailures !== before) this.#onChange()
  }

  async #readRoutes(): Promise<Prefix[]> {
    const { frr, log } = this.#options
    try {
      return [...observePrefixes(await frr.running())].flatMap((text) => parseCidr(text) ?? [])
    } catch (error) {
      log.debug({ op: 'health', error }, 'FRR does not answer, so it has no routes to keep')
      return []
    }
  }

  #reportTimeout(service: Service): void {
    const { node, log, record } = this.#options
    const involved = involvedOf(service)
    const message = `kube-proxy on node "${node}" has not confirmed the Pod on port ${service.spec.healthCheckNodePort} within ${PROXY_WAIT_MS.bgp / 1000} s; announcing without it`
    const key = `${involved.namespace}/${involved.name}`
    log.warn({ op: 'health', event: 'proxyNotReady', service: key }, message)
    record?.({ involved, type: 'Warning', reason: 'proxyNotReady', message })
  }
}
