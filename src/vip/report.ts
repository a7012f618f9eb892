// The log, the metrics and the pages of `ferrule vip`. An address counts as held only when the kernel has confirmed it.
import type { HttpAnswer, HttpRoute } from '../http/routes.ts'
import { openServer } from '../http/server.ts'
import type { Layer2 } from '../l2/layer2.ts'
import type { Members } from '../membership/members.ts'
import { openVipMetrics, type VipFigures } from '../metrics/record-vip.ts'
import type { Address } from '../net/address.ts'
import type { Log } from '../program/log.ts'
import { VIP_REASONS, type VipDecision, type VipMember } from './election.ts'
import type { VipFlags } from './flags.ts'
import type { ApiCheck, ApiHealth } from './health.ts'
import type { VipPlace } from './place.ts'

export interface VipState extends Pick<VipDecision, 'because' | 'self'> {
  readonly others: readonly VipMember[]
  readonly strangers: readonly VipMember[]
  readonly health: ApiHealth
  readonly held: readonly Address[]
  readonly whyNoLink: string | undefined
}

interface ReportedParts {
  readonly flags: VipFlags
  readonly place: VipPlace
  readonly members: Members
  readonly layer2: Layer2
  readonly log: Log
}

/** Passes come twice a second. After so long without one, the kernel has dropped the address. */
const STALE_MS = 3_000

export class VipReport {
  readonly #parts: ReportedParts
  readonly #checks = { passed: 0, failed: 0, refused: 0 }
  /** The last line about each subject. */
  readonly #logged = new Map<string, string>()
  #takeovers = 0
  #state: VipState | undefined
  #notedAt = 0

  constructor(parts: ReportedParts) {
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
    const { why } = health.last
    if (health.isHealthy)
      this.#logChange('health', 'info', { event: 'apiHealthy', url }, 'the API server is healthy')
    else if (why && health.streak > 0) {
      this.#logChange(
        'health',
        'warn',
        { event: 'apiUnhealthy', url },
        `the API server is not healthy: ${why}`,
      )
    }
    // The first checks are under way.
    if (!this.#logged.has('health')) return
    const { reason, message, held, holders } = this.#statusOf(state)
    this.#logChange(
      'address',
      self.isHealthy ? 'info' : 'warn',
      { event: reason, held, holders },
      message,
    )
    if (strangers.length === 0) return
    const fields = { event: 'otherAddress', members: strangers.map(({ name }) => name) }
    this.#logChange(
      'strangers',
      'warn',
      fields,
      'members with another --address take no part in the election',
    )
  }

  /** Undefined without a port. */
  async serve(): Promise<AsyncDisposable | undefined> {
    const { flags, log } = this.#parts
    if (flags.metricsPort === 0) return undefined
    const registry = openVipMetrics(() => this.#figuresOf(this.#state!), this.#parts)
    const ifFresh = (answer: (state: VipState) => HttpAnswer | Promise<HttpAnswer>) => ({
      answer: () =>
        this.#state && performance.now() < this.#notedAt + STALE_MS
          ? answer(this.#state)
          : { status: 503, text: 'the election does not run\n' },
    })
    const printStatus = (state: VipState): string =>
      `${JSON.stringify(this.#statusOf(state), null, 2)}\n`
    const routes = new Map<string, HttpRoute>([
      ['/livez', { ...ifFresh(() => ({ text: 'ok\n' })), isOpen: true }],
      [
        '/metrics',
        ifFresh(async () => ({ type: registry.contentType, text: await registry.metrics() })),
      ],
      [
        '/status.json',
        ifFresh((state) => ({ type: 'application/json', text: printStatus(state) })),
      ],
    ])
    const onError = (error: unknown): void => log.error({ error }, 'a page failed')
    return await openServer({ host: flags.metricsHost, port: flags.metricsPort, routes, onError })
  }

  #statusOf({ because, self, others, health, held, whyNoLink }: VipState) {
    const { place, layer2, flags } = this.#parts
    const all = [self, ...others]
    const lacksLink = because === 'noLink' || (self.isHolder && held.length < flags.address.length)
    const details = [
      ...(lacksLink && whyNoLink ? [`${place.interface}: ${whyNoLink}`] : []),
      ...layer2
        .conflicts()
        .slice(0, 4)
        .map(({ address, mac }) => `${mac} answers for ${address}`),
    ]
    return {
      member: self.name,
      interface: place.interface,
      reason: because,
      message: [VIP_REASONS[because], ...details].join('; '),
      held: held.map(({ text }) => text),
      holders: all.filter(({ isHolder }) => isHolder).map(({ name }) => name),
      lastCheck: health.last,
      members: all.map(({ name, mac, isHealthy }) => ({ name, mac, isHealthy })),
    }
  }

  #logChange(subject: string, level: 'info' | 'warn', fields: object, message: string): void {
    const line = JSON.stringify([fields, message])
    if (this.#logged.get(subject) !== line) this.#parts.log[level](fields, message)
    this.#logged.set(subject, line)
  }

  #figuresOf({ held, health, others }: VipState): VipFigures {
    const { address: all } = this.#parts.flags
    return {
      held: Object.fromEntries(
        all.map((address) => [address.text, Number(held.includes(address))]),
      ),
      checks: this.#checks,
      takeovers: this.#takeovers,
      isHealthy: health.isHealthy,
      healthyOthers: others.filter(({ isHealthy }) => isHealthy).length,
    }
  }
}

/** The lines of the gossip and of layer 2 name speakers and their Secret, which would send a reader to the wrong Pod. */
export function logForMembers(log: Log): Log {
  const inOwnWords = (text: string): string =>
    text.replaceAll(/speaker(?: of node)?/g, 'member').replace('Secret', 'key file')
  return log.child({}, { serializers: { msg: inOwnWords } })
}
