// The log, the metrics and the pages of `ferrule vip`. An address counts as held only when the kernel has confirmed it.
import type { HttpAnswer, HttpRoute } from '../http/routes.ts'
import { openServer } from '../http/server.ts'
import type { L2Link, Layer2 } from '../l2/layer2.ts'
import { openVipMetrics, type VipFigures } from '../metrics/record-vip.ts'
import type { Address } from '../net/address.ts'
import type { Log } from '../program/log.ts'
import { textTable } from '../program/table.ts'
import { isHealthyMember, VIP_REASONS, type VipDecision } from './election.ts'
import type { VipFlags } from './flags.ts'
import type { VipGossip, VipRing } from './gossip.ts'
import type { ApiCheck, ApiHealth } from './health.ts'
import type { KernelAddresses } from './kernel-addresses.ts'
import type { VipPlace } from './place.ts'

export interface VipState extends Pick<VipDecision, 'because' | 'self'>, VipRing {
  readonly health: ApiHealth
  readonly held: readonly Address[]
  readonly place: VipPlace
  readonly link: L2Link | undefined
}

export interface VipParts {
  readonly flags: VipFlags
  readonly gossip: VipGossip
  readonly layer2: Layer2
  readonly kernel: KernelAddresses
  readonly log: Log
}

/** Passes come twice a second. After so long without one, the kernel has dropped the address. */
const STALE_MS = 3_000

export class VipReport {
  readonly #parts: VipParts
  readonly #checks = { passed: 0, failed: 0, refused: 0 }
  /** The last line about each subject. */
  readonly #logged = new Map<string, string>()
  #takeovers = 0
  #state: VipState | undefined
  #notedAt = 0

  constructor(parts: VipParts) {
    this.#parts = parts
  }

  count({ result }: ApiCheck): void {
    this.#checks[result]++
  }

  note(state: VipState): void {
    const { self, health, strangers } = state
    if (self.isHolder && !this.#state?.self.isHolder) this.#takeovers++
    this.#state = state
    this.#notedAt = performance.now()
    const url = this.#parts.flags.healthUrl.href
    const [{ why }] = health.checks
    if (health.level === 'ready')
      this.#logChange('health', 'info', { event: 'apiHealthy', url }, 'the API server is healthy')
    else if (why && health.checks.length > 1) {
      const message = `the API server is not healthy: ${why}`
      this.#logChange('health', 'warn', { event: 'apiUnhealthy', url }, message)
    }
    // The first checks are under way.
    if (!this.#logged.has('health')) return
    const { reason, message, held, holders } = this.#statusOf(state)
    const isWell = reason === 'stopping' || (self.server === 'ready' && self.lacks.length === 0)
    this.#logChange('address', isWell ? 'info' : 'warn', { event: reason, held, holders }, message)
    if (strangers.length === 0) return
    const fields = { event: 'otherAddress', members: strangers.map(({ name }) => name) }
    const warning = 'members with another --address take no part in the election'
    this.#logChange('strangers', 'warn', fields, warning)
  }

  /** Undefined without a port. */
  async serve(): Promise<AsyncDisposable | undefined> {
    const { flags, log, layer2, gossip } = this.#parts
    if (flags.metricsPort === 0) return undefined
    const registry = openVipMetrics(() => this.#figuresOf(this.#state!), { layer2, gossip })
    const ifFresh = (answer: (state: VipState) => HttpAnswer | Promise<HttpAnswer>) => ({
      answer: () =>
        this.#state && performance.now() < this.#notedAt + STALE_MS
          ? answer(this.#state)
          : { status: 503, text: 'the election does not run\n' },
    })
    const metrics = async () => ({ type: registry.contentType, text: await registry.metrics() })
    const json = (state: VipState): string => `${JSON.stringify(this.#statusOf(state), null, 2)}\n`
    const routes = new Map<string, HttpRoute>([
      ['/livez', { ...ifFresh(() => ({ text: 'ok\n' })), isOpen: true }],
      ['/metrics', ifFresh(metrics)],
      ['/status', ifFresh((state) => ({ text: this.#print(state) }))],
      ['/status.json', ifFresh((state) => ({ type: 'application/json', text: json(state) }))],
    ])
    const onError = (error: unknown): void => log.error({ error }, 'a page failed')
    return await openServer({ host: flags.metricsHost, port: flags.metricsPort, routes, onError })
  }

  #statusOf({ because, self, others, health, held, place, link }: VipState) {
    const all = [self, ...others]
    const conflicts = this.#parts.layer2.conflicts().slice(0, 4)
    const details = [
      self.lacks.length > 0 && link?.why && `${link.name}: ${link.why}`,
      // An interface without a carrier shows no subnet either.
      link?.arp !== false && place.why,
      ...conflicts.map(({ address, mac }) => `${mac} answers for ${address}`),
    ]
    return {
      member: self.name,
      interface: link?.name ?? '',
      reason: because,
      message: [VIP_REASONS[because], ...details].filter(Boolean).join('; '),
      held: held.map(({ text }) => text),
      holders: all.filter(({ isHolder }) => isHolder).map(({ name }) => name),
      lastCheck: health.checks[0],
      members: all.map((member) => {
        const { name, mac, server, lacks } = member
        return { name, mac, isHealthy: isHealthyMember(member), server, lacks }
      }),
    }
  }

  #print(state: VipState): string {
    const { self, others, lost } = state
    const { message, lastCheck } = this.#statusOf(state)
    const rows = [self, ...others].map((member) => [
      member === self ? `${member.name} (this node)` : member.name,
      member.isHolder ? 'holder' : 'standby',
      member.server,
      member.lacks.map((family) => `IPv${family}`).join(', '),
    ])
    rows.push(...lost.map(({ name }) => [name, 'lost', 'unknown', '']))
    const lines = [textTable(['MEMBER', 'ROLE', 'API SERVER', 'CANNOT SERVE'], rows), '', message]
    if (lastCheck.why) lines.push(`the last check of its API server failed: ${lastCheck.why}`)
    for (const at of self.addresses)
      if (countStandbys(state, at) === 0) lines.push(`warning: ${at.text} has no healthy standby`)
    return `${lines.join('\n')}\n`
  }

  #logChange(subject: string, level: 'info' | 'warn', fields: object, message: string): void {
    const line = JSON.stringify([fields, message])
    if (this.#logged.get(subject) !== line) this.#parts.log[level](fields, message)
    this.#logged.set(subject, line)
  }

  #figuresOf(state: VipState): VipFigures {
    const byAddress = (count: (address: Address) => number): Record<string, number> =>
      Object.fromEntries(state.self.addresses.map((address) => [address.text, count(address)]))
    return {
      held: byAddress((address) => Number(state.held.includes(address))),
      standbys: byAddress((address) => countStandbys(state, address)),
      checks: this.#checks,
      takeovers: this.#takeovers,
      isHealthy: state.health.level === 'ready',
      healthyOthers: state.others.filter(isHealthyMember).length,
    }
  }
}

function countStandbys({ self, others }: VipState, { text, family }: Address): number {
  return [self, ...others]
    .filter(({ addresses }) => addresses.some((address) => address.text === text))
    .filter(({ server, lacks }) => server === 'ready' && !lacks.includes(family))
    .filter(({ isHolder }) => !isHolder).length
}
