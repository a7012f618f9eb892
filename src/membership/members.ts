// The running member: the contract that the speaker uses, and behind it sockets, a timer and randomness around
// the protocol. Every event goes through `#dispatch`, one after the other, which also runs the effects. The
// protocol alone (swim.ts) decides who is alive.
import { EventEmitter } from 'node:events'
import type { Log, ProcessRole } from '../program/log.ts'
import { steadyNow as now } from '../tasks/repeat.ts'
import { type Acceptor, openAcceptor } from './acceptor.ts'
import { GossipLog } from './gossip-log.ts'
import { GossipKeys } from './keys.ts'
import { LineKeeper } from './line-keeper.ts'
import { OutgoingStreams } from './outgoing-streams.ts'
import { type GossipSettings, openCodec } from './settings.ts'
import type { SwimEffect, SwimEvent } from './swim/event.ts'
import { ackFor, isAddressedTo } from './swim/relay.ts'
import { type GossipRing, isMember, membersOf, openRing } from './swim/ring.ts'
import { isPresent, nextTickAt, stepSwim } from './swim/swim.ts'
import { TickTimer } from './tick-timer.ts'
import { type GossipSocket, openGossipSocket } from './udp.ts'
import { wireAddress, wireAddressText } from './wire/endpoint.ts'
import {
  electsByHosts,
  isFerrule,
  type NodeState,
  type PushPull,
  type WireAddress,
} from './wire/message.ts'
import type { GossipCodec } from './wire/packet.ts'
import type { KeyBytes } from './wire/seal.ts'

export interface MembersOptions {
  /** The name of this node's Node object. */
  readonly name: string
  /** The address at which other members reach this one; not a wildcard. */
  readonly bindAddress: string
  /** For TCP and UDP, of this member and of all others. */
  readonly port: number
  /** The content of the Secret's file. Empty: the gossip is not encrypted. */
  readonly secret: Uint8Array
  readonly keyBytes?: KeyBytes
  /** This member's metadata, which all others receive. */
  readonly meta?: Uint8Array | undefined
  readonly settings: GossipSettings
  /** Open the sockets, but be no member before `enter` is called. */
  readonly entersLater?: boolean
  readonly fastDetector?: boolean
  /** Limits the growing pause between two joins of one address. */
  readonly joinPauseMaxMs?: number
  readonly log: Log
  readonly role?: ProcessRole
}

export interface MemberRow {
  readonly name: string
  readonly address: string
  readonly port: number
  readonly state: NodeState
  /** The time in this state. */
  readonly sinceMs: number
  /** The node's metadata, one letter for each byte. */
  readonly meta: string
  /** See the functions of these names in message.ts. */
  readonly isFerrule: boolean
  readonly electsByHosts: boolean
}

/** Disposing waits for a `leave` under way. Without one it closes the sockets silently, as a crash would. */
export interface Members extends AsyncDisposable {
  /**
   * Alive and suspect nodes, this one included unless the others reject it. Returns the same set until it changes.
   */
  alive(): ReadonlySet<string>
  /** True if the members hold the node dead. False if it said that it leaves. */
  isDead(name: string): boolean
  /**
   * True if this member answers for layer 2 addresses and has lost most others, so that they replace it. `alive` still
   * holds them for some seconds.
   */
  isCutOff(): boolean
  /** All nodes, dead ones included, by name. */
  list(): readonly MemberRow[]
  /** Replaces the addresses that this member joins, again and again while they are no members. */
  join(addresses: readonly string[]): void
  /** Accepts joins at one more address of this machine. The caller closes the result. */
  listenAt(address: string): Promise<Acceptor>
  /** The network seems to be back: joins at once. */
  hurry(): void
  /** Whether this member answers for layer 2 addresses. The others notice the death of such a member sooner. */
  setOwner(isOwner: boolean): void
  /**
   * Whether the fast detector watches other members, as it does at first. An owner must watch. A member that does not still
   * answers the fast detectors of others, and learns of a death from them or from memberlist's probes.
   */
  setWatching(isWatching: boolean): void
  /** `revived`: others were told that this member is dead, and may have taken over its addresses. */
  on(event: 'change' | 'revived', listener: () => void): unknown
  /**
   * Replaces this member's metadata (up to 512 bytes) for all members, and tells them directly. Emits `change`
   * here, too. Before `enter` it only sets what the others will receive.
   */
  setMeta(meta: Uint8Array): void
  /**
   * Replaces the keys of the gossip, the newest first. While there are several, this member accepts all of them. It
   * uses the newest for every member that says in its metadata that it has that key.
   */
  setSecrets(secrets: readonly Uint8Array[]): void
  /**
   * Becomes a member: with `entersLater`, and again after `leave`. Joins the addresses of `join`. As after a
   * start of the process, `alive` holds only this member until one of them has answered; the others accept it
   * at once.
   */
  enter(): void
  /**
   * Tells all members that this one leaves. Resolves when they know, or after a second. Until `enter` is called,
   * this member tells whoever pings it that it is none, `alive` does not hold it, and both lists stay as they
   * were at the end.
   */
  leave(): Promise<void>
  counters(): GossipCounters
}

export interface GossipCounters {
  /** How badly this member's own probes go. 0 is healthy. */
  readonly health: number
  /** The neighbors that this member watches over a line. */
  readonly lines: number
  readonly packetsIn: number
  readonly packetsOut: number
  /** TCP connections that other members opened. */
  readonly streamsIn: number
  /** Received data that could not be decoded, by drop reason. */
  readonly dropped: Readonly<Record<string, number>>
  /** Everything else that happened in the ring, by name. */
  readonly happened: Readonly<Record<string, number>>
}

export async function openMembers(options: MembersOptions): Promise<Members> {
  const running = new RunningMember(options)
  await running.open()
  return running
}

/** As long as MetalLB waits. */
const LEAVE_MS = 1_000

/** Only spreads the work, so it need not be secret. */
const random = (): number => Math.random()

/** One letter for each byte. */
const textOf = (meta: Uint8Array | null | undefined): string =>
  Buffer.from(meta ?? []).toString('latin1')

/** The set of members or a member's metadata changed. */
type MemberChange = Extract<SwimEffect, { readonly node: string }>

class RunningMember extends EventEmitter<{ change: []; revived: [] }> implements Members {
  readonly #options: MembersOptions
  readonly #ring: GossipRing
  readonly #log: GossipLog
  readonly #keys: GossipKeys
  readonly #codec: GossipCodec
  readonly #streams: OutgoingStreams
  readonly #lines: LineKeeper
  readonly #timer: TickTimer
  #gone = Promise.withResolvers<void>()
  #udp: GossipSocket | undefined
  #acceptor: Acceptor | undefined
  #alive: ReadonlySet<string> | undefined
  #leaving: Promise<void> | undefined
  /** Without the word about keys. */
  #meta: Uint8Array
  #isClosed = false

  constructor(options: MembersOptions) {
    super()
    const { name, bindAddress, port, meta, settings, fastDetector = true } = options
    this.#options = options
    this.#log = new GossipLog(options.log, options.role)
    this.#meta = meta ?? new Uint8Array()
    this.#keys = new GossipKeys(options.keyBytes)
    this.#keys.replace([options.secret])
    this.#codec = openCodec(this.#keys, settings)
    this.#ring = openRing({
      name,
      addr: reachableAddress(bindAddress),
      port,
      meta,
      timing: settings.timing,
      random,
      fastDetector,
      // Higher than that of an earlier process, so that others accept this one at once.
      incarnation: Math.floor(Date.now() / 1000),
    })
    this.#streams = new OutgoingStreams({
      codec: this.#codec,
      port,
      timeoutMs: settings.tcpTimeoutMs,
      joinPauseMaxMs: options.joinPauseMaxMs,
      ring: this.#ring,
      log: this.#log,
      random,
      onJoinAtChange: () => this.#setTimer(),
      dispatch: (event) => this.#dispatch(event),
    })
    this.#lines = new LineKeeper({
      ring: this.#ring,
      streams: this.#streams,
      log: this.#log,
      dispatch: (event) => this.#dispatch(event),
    })
    this.#timer = new TickTimer({
      onDue: () => this.#onDue(),
      received: () => this.#udp?.received ?? 0,
    })
  }

  async open(): Promise<void> {
    const { bindAddress: address, port } = this.#options
    await using opening = new AsyncDisposableStack()
    const udp = await openGossipSocket({
      ...this.#codec,
      address,
      port,
      onPacket: (from, messages) => this.#dispatch({ kind: 'packet', from, messages }),
      onDrop: (reason, from) => this.#log.dropped(reason, now(), from),
      onError: (error) => this.#log.trouble('notSent', now(), error),
    })
    opening.defer(() => udp.close())
    this.#udp = udp
    this.#acceptor = await this.listenAt(address)
    opening.move()
    if (!this.#options.entersLater) this.enter()
  }

  listenAt(address: string): Promise<Acceptor> {
    const { port, settings } = this.#options
    return openAcceptor({
      ...this.#codec,
      address,
      port,
      timeoutMs: settings.tcpTimeoutMs,
      onTable: (table) => this.#dispatch({ kind: 'asked', table }),
      onPing: (ping) =>
        isPresent(this.#ring) && isAddressedTo(this.#ring.name, ping) ? ackFor(ping) : undefined,
      onLine: (ping, from) => this.#lines.accept(ping, from),
      onDrop: (reason) => this.#log.dropped(reason, now()),
      onEvicted: () => this.#log.trouble('evicted', now()),
    })
  }

  alive(): ReadonlySet<string> {
    this.#alive ??= new Set(
      membersOf(this.#ring)
        .map(({ name }) => name)
        .sort(),
    )
    return this.#alive
  }

  isDead(name: string): boolean {
    return this.#ring.table.get(name)?.state === 'dead'
  }

  isCutOff(): boolean {
    return this.#ring.detector?.isCutOff ?? false
  }

  list(): readonly MemberRow[] {
    const at = now()
    return [...this.#ring.table.values()]
      .map(({ name, addr, port, state, since, meta, vsn }) => ({
        name,
        address: wireAddressText(addr),
        port,
        state,
        sinceMs: at - since,
        meta: textOf(meta),
        isFerrule: isFerrule(vsn),
        electsByHosts: electsByHosts(vsn),
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  join(addresses: readonly string[]): void {
    this.#streams.setSeeds(addresses, now())
  }

  hurry(): void {
    this.#streams.hurry(now())
  }

  setMeta(meta: Uint8Array): void {
    this.#meta = meta
    this.#publish()
  }

  setSecrets(secrets: readonly Uint8Array[]): void {
    const isAlone = this.alive().size < 2
    const isUnfinished = this.#keys.isChanging && !this.#keys.areAllUpdated && !isAlone
    if (!this.#keys.replace(secrets)) return
    if (isUnfinished && !this.#keys.isChanging) this.#log.keyChangeUnfinished()
    this.#publish()
  }

  /** Tells the others the metadata, and during a change of the key also which keys this member has. */
  #publish(): void {
    const others = this.list().filter((row) => row.name !== this.#ring.name && isMember(row))
    if (this.#keys.noteMembers(others)) this.#log.keyChanged()
    const texts = [textOf(this.#meta), this.#keys.word].filter((text) => text !== '')
    this.#dispatch({ kind: 'meta', meta: Buffer.from(texts.join(' '), 'latin1') })
  }

  enter(): void {
    if (this.#ring.phase === 'up') return
    // Ends a `leave` under way.
    this.#gone.resolve()
    this.#gone = Promise.withResolvers()
    this.#leaving = undefined
    this.#streams.startJoining(now())
    this.#dispatch({ kind: 'start' })
  }

  setOwner(isOwner: boolean): void {
    this.#dispatch({ kind: 'owner', isOwner })
  }

  setWatching(isWatching: boolean): void {
    this.#dispatch({ kind: 'watch', isWatching })
  }

  leave(): Promise<void> {
    this.#leaving ??= this.#leave()
    return this.#leaving
  }

  async #leave(): Promise<void> {
    const { promise, resolve } = this.#gone
    this.#streams.stopJoining()
    this.#dispatch({ kind: 'leave' })
    const timer = setTimeout(resolve, LEAVE_MS)
    await promise
    clearTimeout(timer)
  }

  counters(): GossipCounters {
    return {
      health: this.#ring.health,
      lines: this.#ring.detector?.watched.filter(({ hasLine }) => hasLine).length ?? 0,
      packetsIn: this.#udp?.received ?? 0,
      packetsOut: this.#udp?.sent ?? 0,
      streamsIn: this.#acceptor?.accepted ?? 0,
      ...this.#log.counts(),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#leaving
    if (this.#isClosed) return
    this.#isClosed = true
    this.#timer[Symbol.dispose]()
    this.#lines[Symbol.dispose]()
    await Promise.all([
      this.#udp?.close(),
      this.#acceptor?.close(),
      this.#streams[Symbol.asyncDispose](),
    ])
  }

  /** Runs one step and its effects. Returns the table to answer with, if there is one. */
  #dispatch(event: SwimEvent): PushPull | undefined {
    if (this.#isClosed) return undefined
    let answer: PushPull | undefined
    const changes: MemberChange[] = []
    for (const effect of stepSwim(this.#ring, event, now())) {
      if (effect.kind === 'answer') answer = effect.table
      else if ('node' in effect) changes.push(effect)
      else this.#run(effect)
    }
    if (changes.length > 0) {
      this.#noteChanges(changes)
      if (this.#keys.isChanging) this.#publish()
      this.#streams.join(now())
      this.emit('change')
    }
    this.#setTimer()
    return answer
  }

  /** Counts the members once for all changes: the first table of a large ring brings thousands. */
  #noteChanges(changes: readonly MemberChange[]): void {
    if (changes.some(({ kind }) => kind !== 'changed')) this.#alive = undefined
    const { size } = this.alive()
    for (const { kind, node } of changes) {
      const metadata = kind === 'changed' ? textOf(this.#ring.table.get(node)?.meta) : undefined
      this.#log.member(kind, node, size, metadata)
    }
  }

  #run(effect: Exclude<SwimEffect, MemberChange | { kind: 'answer' }>): void {
    switch (effect.kind) {
      case 'send':
        this.#udp!.send(effect.to, effect.messages)
        return
      case 'exchange':
        this.#streams.exchange(effect.to, effect.table)
        return
      case 'streamPing':
        this.#streams.ping(effect.to, effect.ping, effect.timeoutMs)
        return
      case 'revived':
        this.#log.revived()
        this.emit('revived')
        return
      case 'cutOff':
        this.#log.cutOff(effect.isCutOff)
        this.emit('change')
        return
      case 'gone':
        this.#gone.resolve()
        return
      case 'noted':
        this.#log.fact(effect.fact, now())
        return
    }
  }

  #onDue(): void {
    this.#lines.review()
    this.#dispatch({ kind: 'tick' })
    if (now() >= this.#streams.joinAt) this.#streams.join(now())
  }

  #setTimer(): void {
    this.#timer.set(Math.min(nextTickAt(this.#ring), this.#streams.joinAt))
  }
}

function reachableAddress(address: string): WireAddress {
  const addr = wireAddress(address)
  if (!addr) throw new Error(`cannot gossip from "${address}": it is not an IP address`)
  if (addr.some((byte) => byte !== 0)) return addr
  // Other members would learn the wildcard, and each would ping itself there.
  throw new Error(
    `cannot gossip from ${address}: it has to be the address at which others reach this node`,
  )
}
