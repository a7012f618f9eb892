// Starts the speaker on a folder of objects, with a fake FRR and a fake layer 2 that record what
// they receive.

import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { openFolder } from '../../../src/folder/folder.ts'
import type { ApplyResult } from '../../../src/frr/apply/apply.ts'
import {
  type FrrCounters,
  NOTHING_OBSERVED,
  type Observed,
} from '../../../src/frr/sessions/observer.ts'
import type { PeerSession, SentPrefixes } from '../../../src/frr/sessions/sessions.ts'
import { parseTree } from '../../../src/frr/syntax/tree.ts'
import type { ObjectEvent } from '../../../src/kube/write/event-book.ts'
import type {
  L2Address,
  L2ApplyOptions,
  L2Conflict,
  L2Counters,
  L2Link,
  Layer2,
} from '../../../src/l2/layer2.ts'
import { type FrameOutcome, OUTCOME_NAMES } from '../../../src/l2/wire/frame.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import { openLog } from '../../../src/program/log.ts'
import {
  type MemberFacts,
  NO_MEMBER_FACTS,
} from '../../../src/reconciler/speaker/election/l2-world.ts'
import type { ObserverEdge } from '../../../src/speaker/bgp/session-monitor.ts'
import type {
  OwnershipEdge,
  OwnershipRuling,
} from '../../../src/speaker/layer2/layer2-ownership.ts'
import type { Candidacy } from '../../../src/speaker/layer2/ring-view.ts'
import { Speaker, type SpeakerEdges } from '../../../src/speaker/speaker.ts'
import { rejectionOf } from '../frr/rejection.ts'
import { PLAN_FLAGS } from '../objects/build.ts'
import { link } from '../objects/links.ts'

export class FakeFrr extends EventEmitter {
  readonly texts: string[] = []
  isAway = false
  /** FRR rejects a configuration with a line that matches. */
  rejected: RegExp | undefined
  /** FRR does not finish applying a configuration until this promise resolves. */
  stuck: Promise<void> | undefined
  /** The number of calls that wait for `stuck`. */
  waiting = 0
  readonly #before: string

  constructor(before = '') {
    super()
    this.#before = before
  }

  async apply(text: string): Promise<ApplyResult> {
    if (this.isAway) throw new Error('no FRR')
    this.waiting++
    await this.stuck
    this.waiting--
    const rejection = this.rejected && rejectionOf(text, this.rejected)
    if (rejection) return rejection
    const isSame = this.texts.at(-1) === text
    this.texts.push(text)
    return isSame ? { kind: 'unchanged' } : { kind: 'applied', commands: 1, resets: [], ms: 1 }
  }

  running = async () => parseTree(this.texts.at(-1) ?? this.#before)
  stored = async () => parseTree('')
  startSession = async () => true
  repairSession = async () => true
  storedSessions = async () => []
  storedExtras = async () => ''
  routerIds = async () => new Map()
}

export class FakeObserver extends EventEmitter implements ObserverEdge {
  isStarted = false
  hasPolled = false
  observed: Observed = NOTHING_OBSERVED
  counted: FrrCounters = { sessions: [], bfd: [] }
  /** The prefixes that FRR reports as sent, by the name of the peer. */
  readonly sent = new Map<string, SentPrefixes>()

  start = () => {
    this.isStarted = true
  }

  counters = async () => this.counted
  advertised = async ({ name }: PeerSession) => this.sent.get(name)

  /** Simulates a new observation of FRR. Fields that are not given stay the same. */
  see(seen: Partial<Observed>): void {
    this.hasPolled = true
    this.observed = { ...this.observed, ...seen }
    this.emit('change')
  }
}

const NO_FRAMES = Object.fromEntries(OUTCOME_NAMES.map((name) => [name, 0])) as Record<
  FrameOutcome,
  number
>

export class FakeLayer2 extends EventEmitter implements Layer2 {
  isAway = false
  isStarted = false
  names: readonly string[] = ['eth0']
  openConflicts: L2Conflict[] = []
  counted: L2Counters[] = []
  /**
   * The addresses that layer 2 answers for, with their interfaces: `192.0.2.1`, `192.0.2.2 on eth0
   * eth1`.
   */
  answered: readonly string[] = []
  others: L2ApplyOptions = {}
  /** The addresses at the time of each repeated announcement. */
  readonly repeated: string[] = []

  async start(): Promise<void> {
    if (this.isAway) throw new Error('no packet sockets')
    this.isStarted = true
  }

  async apply(addresses: readonly L2Address[], others: L2ApplyOptions = {}): Promise<void> {
    const { cluster: _, lacksApiServer: __, ...ofNodes } = others
    this.others = ofNodes
    if (addresses.length > 0) await this.start()
    this.answered = addresses.map(({ address, interfaces }) =>
      [address.text, ...(interfaces.length > 0 ? ['on', ...interfaces] : [])].join(' '),
    )
  }

  exclude(): void {}

  announceAgain(): void {
    this.repeated.push(this.answered.join())
  }

  /** By the name of an interface. */
  faults: Record<string, Partial<L2Link>> = {}
  links = () => (this.isStarted ? this.names.map((name) => link(name, this.faults[name])) : [])
  silentAddresses: ReadonlySet<string> = new Set()
  silent = () => this.silentAddresses
  counters = () => this.counted
  frames: Layer2['frames'] = () => ({ ...NO_FRAMES, answered: 3 })
  restarts = () => 0
  conflicts = () => this.openConflicts
  async [Symbol.asyncDispose](): Promise<void> {
    await this.apply([])
  }
}

export class FakeMembers extends EventEmitter implements NonNullable<SpeakerEdges['gossip']> {
  readonly knowledge = () => new Map()
  #alive: ReadonlySet<string> = new Set()
  readonly isEligible = true
  /** The latest argument of `joinElection`. */
  candidacy: Candidacy | undefined
  told: Partial<MemberFacts> = {}

  constructor(...names: string[]) {
    super()
    this.#alive = new Set(names)
  }

  alive = () => this.#alive
  speakers = () => []
  facts = () => ({ ...NO_MEMBER_FACTS, ...this.told })

  joinElection(candidacy: Candidacy | undefined): void {
    this.candidacy = candidacy
  }

  hurries = 0

  hurry(): void {
    this.hurries += 1
  }

  isCutOff = () => false

  readonly dead = new Set<string>()
  isDead = (name: string) => this.dead.has(name)

  isOwner = false

  setOwner(isOwner: boolean): void {
    this.isOwner = isOwner
  }

  become(...names: string[]): void {
    this.#alive = new Set(names)
    this.emit('change')
  }
}

export class FakeOwnership extends EventEmitter implements OwnershipEdge {
  #ruling: OwnershipRuling = 'hash'

  ruling = () => this.#ruling

  become(ruling: OwnershipRuling): void {
    this.#ruling = ruling
    this.emit('change')
  }
}

export interface StartOptions {
  /** The configuration that FRR is already running. */
  readonly text?: string
  readonly members?: FakeMembers
  readonly ownership?: FakeOwnership
  readonly observer?: FakeObserver
  readonly causes?: SpeakerEdges['causes']
  readonly health?: SpeakerEdges['health']
  readonly node?: string
  readonly serviceBgpStatusMax?: number
}

export function startSpeaker(
  dir: string,
  {
    text,
    members,
    ownership,
    observer,
    causes,
    health,
    node = 'n1',
    serviceBgpStatusMax = 100_000,
  }: StartOptions = {},
) {
  const unread: ObjectEvent[] = []
  const all: ObjectEvent[] = []
  const lines: Record<string, unknown>[] = []
  const log = openLog('info', { write: (line) => lines.push(JSON.parse(line)) })
  const source = openFolder({ dir, namespace: 'm', onError: assert.fail, watch: false })
  const frr = new FakeFrr(text)
  const l2 = new FakeLayer2()
  const options = { node, namespace: 'm', serviceBgpStatusMax, ...PLAN_FLAGS }
  const metrics = new Metrics({ speaker: true })
  const component = new Speaker(options, {
    source,
    frr,
    observer,
    causes,
    health,
    l2,
    log,
    metrics,
    gossip: members,
    ownership,
    record: (one) => {
      unread.push(one)
      all.push(one)
    },
  })
  return {
    component,
    frr,
    l2,
    metrics,
    texts: frr.texts,
    /** The object of each event since the start. */
    involved: () => all.map((one) => one.involved),
    /** The Kubernetes events since the last call, as users see them. */
    newEvents: () =>
      unread
        .splice(0)
        .map(({ involved, reason, message }) => `${reason} ${involved.name}: ${message}`),
    /** The log lines about Services since the start. */
    serviceLog: () =>
      lines.flatMap(({ op, event, service: of, protocol, reason }) =>
        event === 'config reloaded' || op === 'session' || op === 'reload-validate'
          ? []
          : [[event, of, protocol, reason].filter(Boolean).join(' ')],
      ),
    /** The log lines about BGP sessions since the start. */
    sessionLog: () =>
      lines.flatMap(({ op, event, name, peer, reason }) =>
        op === 'session' ? [[event, name, peer, reason].filter(Boolean).join(' ')] : [],
      ),
  }
}
