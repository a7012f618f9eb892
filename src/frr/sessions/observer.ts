// Watches the BGP and BFD sessions of FRR. Polls a short summary, and reads all details when it changed or they are
// old. Uses connections of its own, because a change that apply.ts sends would delay the next poll.

import { EventEmitter } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from 'pino'
import { describe } from '../../net/describe.ts'
import { repeatEvery } from '../../tasks/repeat.ts'
import { DaemonLink } from '../daemons/daemon-links.ts'
import { isDaemonGone } from '../daemons/vty.ts'
import { DAEMONS, type Daemon } from '../syntax/grammar.ts'
import { isOlderThan } from '../syntax/old-versions.ts'
import { bgpIn, SessionAgreements } from './agreements.ts'
import { readAttempt, type SessionAttempt } from './attempts.ts'
import {
  readAdvertised,
  readBfdCounters,
  readBfdSessions,
  readCounters,
  readOriginated,
  readSessions,
} from './parse.ts'
import type {
  BfdCounters,
  BgpSession,
  ObservedSessions,
  SentPrefixes,
  SessionCounters,
  SessionPlace,
} from './sessions.ts'

/** `FRRouting 10.3 (n1) on Linux(6.12.0).` */
const readVersion = (text: string): string[] => text.match(/(?<=^FRRouting )\S+/m) ?? []

export interface ObserverOptions {
  readonly runDir: string
  readonly log: Pick<Logger, 'info' | 'warn'>
  readonly everyMs?: number
  readonly silenceMs?: number
}

/** Sorted by VRF and peer. Has no sessions of a daemon that does not answer. */
export interface Observed extends ObservedSessions {
  /** Why each daemon that does not answer is silent. */
  readonly silent: ReadonlyMap<Daemon, string>
  /** Only while a daemon is silent: the same with its last answer. A daemon that has ended has lost its sessions. */
  readonly lastSeen?: ObservedSessions
  /** Such as `10.3`; absent until bgpd has answered. */
  readonly version?: string
}

/** Counters change all the time, so they are read only for a scrape or a report. */
export interface FrrCounters {
  readonly sessions: readonly SessionCounters[]
  readonly bfd: readonly BfdCounters[]
}

export const NOTHING_OBSERVED: Observed = { sessions: [], bfd: [], silent: new Map() }

interface Pace {
  /** A poll costs bgpd and bfdd less than 0.1 ms each, even with 100 neighbors. */
  readonly everyMs: number
  /** The summary does not show the numbers of prefixes, nor that one session replaced another. */
  readonly fullMs: number
}

const ALERT: Pace = { everyMs: 250, fullMs: 1_000 }
/** Polls are most of the work of an idle speaker. They delay only reports: FRR itself reacts to a failure. */
const CALM: Pace = { everyMs: 1_000, fullMs: 5_000 }
/** The pace is calm when all sessions are up, and neither they nor the plan have changed for so long. */
const CALM_AFTER_MS = 5_000
/** bgpd may need seconds to reply while it loads all routes. */
const SILENCE_MS = 5_000
/** Not as JSON: since FRR 10.7 the JSON also lists every network. */
const QUICK = { bgpd: 'show bgp vrfs', bfdd: 'show bfd peers brief' } as const
const FULL = { bgpd: 'show bgp vrf all summary json', bfdd: 'show bfd peers json' } as const

type Sending = SessionPlace & Pick<BgpSession, 'sent'>

interface Watched {
  readonly link: DaemonLink
  quick: string
  fullAt: number
  /** Why the last poll failed. */
  error?: unknown
}

export class Observer extends EventEmitter<{ change: [] }> implements AsyncDisposable {
  readonly #log: ObserverOptions['log']
  readonly #watched: ReadonlyMap<Daemon, Watched>
  readonly #everyMs: number | undefined
  #pace: Pace | undefined
  #changedAt = 0
  #timer: Disposable | undefined
  #observed = NOTHING_OBSERVED
  #hasPolled = false
  #look: Promise<void> | undefined
  readonly #agreements = new SessionAgreements()
  #disposed = false

  constructor({ runDir, log, everyMs, silenceMs = SILENCE_MS }: ObserverOptions) {
    super()
    this.#log = log
    // Report a daemon that has gone at once, not at the next poll.
    const onLost = () => this.look()
    this.#watched = new Map(
      DAEMONS.map((daemon) => {
        const link = new DaemonLink({ runDir, daemon, onLost, silenceMs })
        return [daemon, { link, quick: '', fullAt: Number.NEGATIVE_INFINITY }]
      }),
    )
    this.#everyMs = everyMs
  }

  /** Call this with each new plan. A node without BGP never polls, because it may have no FRR. */
  start(): void {
    if (this.#disposed) return
    const isFirst = this.#pace === undefined
    this.#changedAt = performance.now()
    this.#setPace(ALERT)
    if (isFirst) this.look()
  }

  #setPace(pace: Pace): void {
    if (pace === this.#pace) return
    this.#pace = pace
    this.#timer?.[Symbol.dispose]()
    this.#timer = repeatEvery(this.#everyMs ?? pace.everyMs, () => this.look())
  }

  /** The sessions at the last poll. The same object as long as nothing changes. */
  get observed(): Observed {
    return this.#observed
  }

  /** False until FRR was polled once; until then `observed` is empty. */
  get hasPolled(): boolean {
    return this.#hasPolled
  }

  /** Polls now, unless a poll is running. */
  look(): void {
    if (this.#disposed) return
    this.#look ??= this.#lookOnce().finally(() => {
      this.#look = undefined
    })
  }

  /** Without the counters of a daemon that does not answer. */
  async counters(): Promise<FrrCounters> {
    const [sessions, bfd] = await Promise.all([
      this.#read('bgpd', 'show bgp vrf all neighbors json', readCounters),
      this.#read('bfdd', 'show bfd peers counters json', readBfdCounters),
    ])
    return { sessions: sessions ?? [], bfd: bfd ?? [] }
  }

  /** Undefined when bgpd does not answer, or has lost the neighbor. */
  async attempt(place: SessionPlace): Promise<SessionAttempt | undefined> {
    return await this.#unlessSilent('bgpd', `neighbor ${place.peer}`, (link) =>
      readAttempt(place, (command) => link.show(command)),
    )
  }

  /**
   * The prefixes that bgpd announces to this neighbor; undefined when they cannot be read. Their origins may cost a second long
   * answer, so they are right only `withOrigins`.
   */
  async advertised(
    session: Sending,
    { withOrigins = false } = {},
  ): Promise<SentPrefixes | undefined> {
    const readAll = async <T>(what: string, read: (text: string) => T[]) => {
      // bgpd answers "no such neighbor" for a family that the session does not carry.
      const families = ([4, 6] as const).filter((family) => session.sent[family] > 0)
      const answers = families.map((family) =>
        this.#read('bgpd', `show ${bgpIn(session)} ipv${family} unicast ${what} json`, read),
      )
      const lists = await Promise.all(answers)
      return lists.every((list) => list !== undefined) ? lists.flat() : undefined
    }
    const sent = await readAll(`neighbors ${session.peer} advertised-routes`, readAdvertised)
    // FRR 8 lacks the next command.
    if (!sent || !withOrigins || isOlderThan(this.#observed.version, '10'))
      return sent && new Map(sent)
    const originated = await readAll('self-originate', readOriginated)
    const local = new Set(originated)
    return (
      originated &&
      new Map(sent.map(([prefix]) => [prefix, local.has(prefix) ? 'local' : 'learned']))
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed = true
    this.#timer?.[Symbol.dispose]()
    for (const { link } of this.#watched.values()) await link[Symbol.asyncDispose]()
    await this.#look
  }

  #read<T>(daemon: Daemon, command: string, read: (text: string) => T[]): Promise<T[] | undefined> {
    return this.#unlessSilent(daemon, command, async (link) => read(await link.show(command)))
  }

  /** Returns undefined, and logs why, when the answer cannot be read. */
  async #unlessSilent<T>(
    daemon: Daemon,
    command: string,
    ask: (link: DaemonLink) => Promise<T>,
  ): Promise<T | undefined> {
    // A silent daemon is logged already, and would make a scrape wait for the timeout.
    if (this.#observed.silent.has(daemon)) return undefined
    try {
      return await ask(this.#watched.get(daemon)!.link)
    } catch (error) {
      if (!this.#disposed)
        this.#log.warn({ op: 'frr', daemon, command, error }, 'cannot read from FRR')
      return undefined
    }
  }

  async #lookOnce(): Promise<void> {
    const silent = new Map<Daemon, string>()
    const { sessions, bfd } = this.#observed
    const show = (command: string) => this.#watched.get('bgpd')!.link.show(command)
    const readAll = (text: string) => this.#agreements.addTo(readSessions(text), show)
    const [seen, seenBfd] = await Promise.all([
      this.#ask('bgpd', sessions, readAll, silent),
      this.#ask('bfdd', bfd, readBfdSessions, silent),
    ])
    const version = silent.has('bgpd') ? undefined : await this.#version()
    if (this.#disposed) return
    this.#logSilence(silent)
    const last = this.#observed.lastSeen ?? this.#observed
    const hangs = (daemon: Daemon) =>
      silent.has(daemon) && !isDaemonGone(this.#watched.get(daemon)!.error)
    const lastSeen = silent.size > 0 && {
      sessions: hangs('bgpd') ? last.sessions : seen,
      bfd: hangs('bfdd') ? last.bfd : seenBfd,
    }
    const next = {
      sessions: seen,
      bfd: seenBfd,
      silent,
      ...(lastSeen && { lastSeen }),
      ...(version ? { version } : {}),
    }
    const isFirst = !this.#hasPolled
    this.#hasPolled = true
    const isSame = isDeepStrictEqual(next, this.#observed) && !isFirst
    const now = performance.now()
    if (!isSame || silent.has('bgpd') || seen.some(({ isUp }) => !isUp)) this.#changedAt = now
    if (this.#pace) this.#setPace(now - this.#changedAt < CALM_AFTER_MS ? ALERT : CALM)
    if (isSame) return
    this.#observed = next
    this.emit('change')
  }

  /** Asks once. A daemon that was silent may be another version, so it is asked again. */
  async #version(): Promise<string | undefined> {
    const { version } = this.#observed
    return version ?? (await this.#read('bgpd', 'show version', readVersion))?.[0]
  }

  /** Returns `before` when the summary shows no change. */
  async #ask<T>(
    daemon: Daemon,
    before: readonly T[],
    read: (text: string) => T[] | Promise<T[]>,
    silent: Map<Daemon, string>,
  ): Promise<readonly T[]> {
    const watched = this.#watched.get(daemon)!
    const now = performance.now()
    const isRecent = now - watched.fullAt < (this.#pace ?? ALERT).fullMs
    // Many nodes have no BFD.
    const isUnused = daemon === 'bfdd' && before.length === 0 && watched.quick !== ''
    if (isUnused && isRecent && watched.link.isOpen) return before
    try {
      const quick = await watched.link.show(QUICK[daemon])
      if (quick === watched.quick && isRecent) return before
      const isStillUnused = isUnused && quick === watched.quick
      const found = isStillUnused ? before : await read(await watched.link.show(FULL[daemon]))
      watched.quick = quick
      watched.fullAt = now
      return found
    } catch (error) {
      watched.quick = ''
      watched.error = error
      silent.set(daemon, describe(error))
      return []
    }
  }

  #logSilence(silent: ReadonlyMap<Daemon, string>): void {
    const before = this.#observed.silent
    for (const [daemon, error] of silent) {
      if (!before.has(daemon)) {
        this.#log.warn({ op: 'frr', daemon, error }, 'cannot read the sessions of this daemon')
      }
    }
    for (const daemon of before.keys()) {
      if (!silent.has(daemon)) {
        this.#log.info({ op: 'frr', daemon }, 'the sessions of this daemon can be read again')
      }
    }
  }
}
