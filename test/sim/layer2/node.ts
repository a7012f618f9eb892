// A simulated node and its speaker: the product's loop for layer 2 with its gossip and its responder, or a speaker that
// behaves as MetalLB's does.
import { EventEmitter } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { ETHERTYPE } from '../../../src/l2/wire/frame.ts'
import { GOSSIP_PROFILES } from '../../../src/membership/settings.ts'
import type { Metrics } from '../../../src/metrics/record.ts'
import { address } from '../../../src/net/address.ts'
import { parseFlags } from '../../../src/program/flags.ts'
import type { Log } from '../../../src/program/log.ts'
import type { Layer2State } from '../../../src/speaker/layer2/layer2-loop.ts'
import type { TakeoversOptions } from '../../../src/speaker/layer2/takeovers.ts'
import { Loop } from '../../../src/tasks/loop.ts'
import { NAMESPACE, PLAN_FLAGS } from '../../support/objects/build.ts'
import { elect } from '../../support/objects/hash-election.ts'
import { LAST_RELEASE } from '../../support/repository/release.ts'
import type { ObjectsCopy, SimCluster } from './cluster.ts'
import { isArpRequest, readMessage } from './frames.ts'
import { Host, notePromise } from './host.ts'
import type { Lan } from './lan.ts'
import { loadLastRelease, type Product, TODAY } from './product.ts'

const PRODUCTS = { today: TODAY, [LAST_RELEASE]: await loadLastRelease() }

export type SpeakerVersion = keyof typeof PRODUCTS | 'metallb'

interface SimNodeOptions {
  readonly cluster: SimCluster
  readonly id: number
  readonly name: string
  readonly version: SpeakerVersion
}

export const serviceKeyOf = (address: string): string =>
  `default/s-${address.replaceAll(/\W+/g, '-')}`

const METRICS = { timePass: (pass: () => unknown) => pass() } as unknown as Metrics

export class SimNode extends Host {
  readonly cluster: SimCluster
  readonly name: string
  readonly version: SpeakerVersion
  /** The objects as this node's speaker and kube-proxy know them. */
  objects: ObjectsCopy
  /** A firewall is between this node and the API server. */
  isApiBlocked = false
  /** The watches have noticed that the API server is gone, and have not started again. */
  hasOutage = false
  /** The watches deliver nothing before this time. */
  watchResumesAt = 0
  state: Layer2State | undefined
  onLog: (fields: unknown, message?: string) => void = () => {}
  /** Address → the end of its announcements. */
  readonly #ownedByMetalLb = new Map<string, number>()
  #speaker: { wake(): void; leave(): void } | undefined

  constructor(lan: Lan, { cluster, id, name, version }: SimNodeOptions) {
    super(lan, id)
    this.cluster = cluster
    this.name = name
    this.version = version
    this.objects = cluster.objects
  }

  get hasLink(): boolean {
    return !this.lan.deaf.has(this.mac) && !this.lan.mute.has(this.mac)
  }

  get reachesApi(): boolean {
    return this.hasLink && !this.isApiBlocked
  }

  get isRunning(): boolean {
    return this.#speaker !== undefined && this.main.resumesAt <= this.lan.clock.now
  }

  /** By the speaker's own word. */
  answersFor(address: string): boolean {
    const statuses = this.state?.plan.l2?.statuses ?? []
    const key = serviceKeyOf(address)
    return this.#ownedByMetalLb.has(address) || statuses.some(({ service }) => service === key)
  }

  /** Call it when the objects have changed. */
  watch(): void {
    const { clock, random } = this.lan
    clock.at(Math.max(clock.now + random.between(1, 30), this.watchResumesAt), () => {
      if (!this.reachesApi || this.hasOutage) return
      this.objects = this.cluster.objects
      this.main.whenRunning(() => this.#speaker?.wake())
    })
  }

  /** Call it when `reachesApi` may have changed. The watches notice it so much later. */
  noticeApiAfter(ms: number): void {
    this.lan.clock.after(ms, () => {
      this.hasOutage = !this.reachesApi
      this.watch()
    })
  }

  /** A speaker does nothing before it has listed the objects. */
  start(): void {
    this.main.after(0, async () => {
      notePromise()
      while (!this.reachesApi) await delay(500)
      this.objects = this.cluster.objects
      this.hasOutage = false
      const { version } = this
      this.#speaker = await (version === 'metallb'
        ? this.#metalLb()
        : this.#ferrule(PRODUCTS[version]))
    })
  }

  leave(): void {
    this.main.whenRunning(() => this.#speaker?.leave())
  }

  override kill(): void {
    super.kill()
    this.#ownedByMetalLb.clear()
    this.#speaker = undefined
    this.state = undefined
  }

  get #log(): Log {
    const { onLog } = this
    const log = { debug: onLog, info: onLog, warn: onLog, error: onLog, child: () => log }
    return log as unknown as Log
  }

  async #ferrule(product: Product) {
    const { name: node, cluster } = this
    const { mode } = cluster
    const log = this.#log
    const stop = new AbortController()
    this.Worker = product.Layer2Worker
    const flags = {
      ...parseFlags(product.gossipFlags, [], {}).flags,
      mlBindaddr: this.ip,
      mlJoin: this.peers.map(({ ip }) => ip),
      mlConfigFile: '',
      namespace: NAMESPACE,
      once: false,
    }
    const metadata = product.ownershipMetadata(mode)
    const gossip = (await product.openGossip({ flags, node, metadata, log, signal: stop.signal }))!
    const holders = Object.assign(new EventEmitter(), {
      known: () => this.objects.holders,
      refresh: () => this.noticeApiAfter(0),
      [Symbol.asyncDispose]: async () => {},
    })
    const ownership =
      mode === 'hash' ? undefined : new product.AgreedOwnership({ mode, gossip, holders, log })
    const isLost = () => {
      notePromise()
      return this.hasOutage
    }
    const api = { isLost, answers: () => this.#askApi() }
    const edges = { l2: await product.openL2({ log }), gossip, ownership, api, metrics: METRICS }
    const wake = () => {
      notePromise()
      loop.markDirty()
    }
    const layer2 = new product.Layer2Loop(edges, wake)
    const takeovers = new product.Takeovers(
      { node, log, source: this.#source(), areDecisive: mode !== 'hash' },
      () => this.state?.plan,
    )
    const pass = async () => {
      await layer2.pass({ ...this.objects.world, ...PLAN_FLAGS, node, hostname: node }, () => false)
      const before = this.state
      this.state = layer2.state!
      this.#writeStatuses()
      if (this.state !== before) takeovers.note(this.state.plan, before?.plan)
    }
    const onFailure = ({ error }: { error: unknown }) => {
      throw error
    }
    const loop = new Loop({ pass, onFailure, signal: stop.signal })
    void loop.run()
    return { wake, leave: () => stop.abort() }
  }

  /** An answer makes the watches start again at once. */
  async #askApi(): Promise<boolean> {
    const answers = this.reachesApi
    await delay(answers ? 5 : this.lan.random.oneOf([5, 2_000]))
    if (answers && this.hasOutage) this.noticeApiAfter(1_000)
    return answers
  }

  #writeStatuses(): void {
    const services = this.state?.plan.l2?.statuses.map(({ service }) => service) ?? []
    if (this.reachesApi) this.cluster.setStatuses(this.name, services)
  }

  #source(): TakeoversOptions['source'] {
    const writes: TakeoversOptions['source']['writes'] = {
      flush: async () => {
        do await delay(this.reachesApi ? 10 : 1_000)
        while (!this.reachesApi)
      },
      removeRivals: async (_, { node, services }) =>
        this.cluster.removeStatuses((claim) => claim.node !== node && services.has(claim.service)),
    }
    return { writes }
  }

  /** It answers for the addresses that the hash gives it. After each change, it announces them for five seconds. */
  async #metalLb() {
    const { name, lan, mac: from } = this
    const members = await TODAY.openMembers({
      name,
      bindAddress: this.ip,
      port: 7946,
      secret: new Uint8Array(),
      settings: GOSSIP_PROFILES.LAN,
      fastDetector: false,
      log: this.#log,
    })
    const owned = this.#ownedByMetalLb
    const announce = (address: string) => lan.say({ kind: 'announcement', address, from })
    let seen: ObjectsCopy['services'] = new Map()
    const wake = (hasRingChanged = false) => {
      for (const [text, service] of this.objects.services) {
        if (!hasRingChanged && seen.get(text) === service) continue
        const nodes = [...members.alive()].filter(
          (node) => !service.isLocal || service.pods.includes(node),
        )
        const isOwner = elect(nodes, address(text))[0] === name
        if (isOwner && !owned.has(text)) announce(text)
        if (isOwner) owned.set(text, lan.clock.now + 5_000)
        else owned.delete(text)
      }
      seen = this.objects.services
    }
    setInterval(() => {
      for (const [text, until] of owned) if (lan.clock.now < until) announce(text)
    }, 1_100)
    for (const protocol of Object.values(ETHERTYPE)) {
      this.sockets.set(protocol, ({ bytes }) => {
        const { kind, address, from: to } = readMessage(bytes)
        const isRequest = kind === 'question' || isArpRequest(bytes)
        if (isRequest && owned.has(address)) lan.say({ kind: 'answer', address, from, to })
      })
    }
    members.on('change', () => wake(true))
    members.join(this.peers.map(({ ip }) => ip))
    setTimeout(wake, 100)
    return { wake, leave: () => void members.leave() }
  }
}
