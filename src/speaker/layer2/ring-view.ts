// The gossip ring as a pass can trust it, and this speaker's place in it. A speaker is a member while it can answer,
// because the others elect every member. One that has just joined knows only itself, and would elect itself for every
// address. One that leaves would see all others go. Both times this file holds the answer back.
import { EventEmitter } from 'node:events'
import type { NodeRank } from '../../reconciler/speaker/avoidance.ts'
import type { MemberFacts } from '../../reconciler/speaker/election/l2-world.ts'
import type { UnableLinks } from '../../reconciler/speaker/election/unable-links.ts'
import { type SpeakerContact, speakerContacts } from '../../report/speaker-contacts.ts'
import {
  type MemberKnowledge,
  printMetadata,
  RingFacts,
  ruleIn,
  type SpeakerKnowledge,
} from './ring-metadata.ts'

/** The part of `Members` that this file uses. */
export interface SpeakerRing {
  alive(): ReadonlySet<string>
  isCutOff(): boolean
  list(): readonly RingRow[]
  join(addresses: readonly string[]): void
  on(event: 'change' | 'revived', listener: () => void): unknown
  setMeta(meta: Uint8Array): void
  setWatching(isWatching: boolean): void
  enter(): void
  leave(): Promise<void>
}

interface RingRow {
  readonly name: string
  readonly address: string
  readonly state: string
  readonly meta: string
  readonly isFerrule: boolean
  readonly electsByHosts: boolean
}

/** The part of layer 2 that this speaker cannot do. */
export interface Candidacy extends SpeakerKnowledge {
  /** The others leave this node out of the elections that need these interfaces. */
  readonly unable: UnableLinks
  /** See `printLanLinks`. */
  readonly lans: string
  /** No interface of this node that may answer for any address can do so. */
  readonly isMute: boolean
  /** Absent: `usual`. */
  readonly rank?: NodeRank
  /** No Service uses an L2Advertisement, so no node answers for an address. */
  readonly isLayer2Unused?: boolean
}

/** A living speaker. */
export interface OfferingSpeaker {
  readonly name: string
  readonly address: string
  /** Undefined if it takes no part in the hand-over. */
  readonly offer: string | undefined
}

const NO_MEMBERS: ReadonlySet<string> = new Set()

/** The time to meet the other speakers after joining. A speaker that is not met by then is dead. */
const MEET_MS = 3_000

/**
 * The time after which a node that can answer for nothing leaves speakers of MetalLB. If it was cut off from them as
 * well, it has noticed by then. It stays, because it returns faster than a node that left.
 */
const MUTE_MS = 2_000

/** A busy node takes itself for cut off for shorter times. */
const CUT_OFF_MS = 1_000

export interface RingViewOptions {
  readonly meetMs?: number
  readonly muteMs?: number
  /** This speaker sends it to all others, followed by what `joinElection` adds. */
  readonly metadata?: string
}

/** See `Gossip` for what each event means. */
type Events = { change: []; regained: []; revived: [] }

interface RingAnswers {
  readonly alive: ReadonlySet<string>
  readonly isUnanimous: boolean
  readonly facts: MemberFacts
}

export class RingView extends EventEmitter<Events> implements Disposable {
  readonly #ring: SpeakerRing
  readonly #meetMs: number
  readonly #muteMs: number
  readonly #metadata: string
  #published: string
  /** Undefined while this speaker is no member. */
  #candidacy: Candidacy | undefined
  #offer = ''
  #knowledge: SpeakerKnowledge = {}
  #isMember = false
  /** The speakers to meet after joining. */
  #expected: readonly string[] | undefined
  #timer: NodeJS.Timeout | undefined
  #muteTimer: NodeJS.Timeout | undefined
  /** No interface could answer for `muteMs`, beside speakers of MetalLB. */
  #isMute = false
  #hasMet = false
  #isCutOff = false
  /** Infinity while this speaker hears other members. */
  #aloneSince = Infinity
  /** Living speakers. Undefined after a change of the ring. */
  #living: readonly RingRow[] | undefined
  #contacts: readonly SpeakerContact[] = []
  #areContactsOld = true
  readonly #facts = new RingFacts()
  /** The answers at the moment when this speaker began to leave for good. They stay until its end. */
  #final: RingAnswers | undefined

  constructor(ring: SpeakerRing, options: RingViewOptions = {}) {
    super()
    const { meetMs = MEET_MS, muteMs = MUTE_MS, metadata = '' } = options
    this.#muteMs = muteMs
    this.#metadata = metadata
    this.#published = metadata
    this.#ring = ring
    this.#meetMs = meetMs
    ring.on('change', () => {
      this.#living = undefined
      this.#areContactsOld = true
      this.#look()
    })
    ring.on('revived', () => {
      if (!this.#final) this.emit('revived')
    })
  }

  /** Empty until the other speakers are met, so that this node answers for nothing before. */
  alive(): ReadonlySet<string> {
    if (this.#final) return this.#final.alive
    return this.#hasMet ? this.#ring.alive() : NO_MEMBERS
  }

  /** True when all living speakers have the same rule for owners as this one. */
  isUnanimous(): boolean {
    if (this.#final) return this.#final.isUnanimous
    return this.#livingRows().every(({ meta }) => ruleIn(meta) === this.#metadata)
  }

  facts(): MemberFacts {
    return this.#final?.facts ?? this.#facts.of(this.#livingRows()).election
  }

  knowledge(): MemberKnowledge {
    return this.#facts.of(this.#livingRows()).knowledge
  }

  /** All living speakers. Undefined beside speakers of MetalLB, which take no part in the hand-over. */
  offers(): readonly OfferingSpeaker[] | undefined {
    if (this.#isBesideMetallb()) return undefined
    const living = this.#livingRows()
    const { offers } = this.#facts.of(living)
    return living.map(({ name, address }) => ({ name, address, offer: offers.get(name) }))
  }

  /** Empty: this speaker takes no part in the hand-over. */
  setOffer(offer: string): void {
    this.#offer = offer
    if (!this.#final) this.#publish()
  }

  /**
   * All speakers that this one hears or should hear. The same list until it changes. Empty until their addresses are known.
   */
  speakers(): readonly SpeakerContact[] {
    const expected = this.#expected
    if (this.#areContactsOld && expected) {
      const ring = { members: this.#livingRows(), expected, now: Date.now() }
      this.#contacts = speakerContacts(ring, this.#contacts)
      this.#areContactsOld = false
    }
    return this.#contacts
  }

  /** Takes the addresses of all speakers, this one included. Call it again when they change. */
  meet(addresses: readonly string[]): void {
    this.#expected = addresses
    this.#areContactsOld = true
    this.#ring.join(addresses)
    this.#startMeeting()
  }

  /** Makes this speaker a member, or changes what the others know of it. Undefined: it cannot answer, and leaves. */
  joinElection(candidacy: Candidacy | undefined): void {
    if (this.#final) return
    this.#candidacy = candidacy
    this.#publish()
    this.#ring.setWatching(this.#isDeathUrgent())
    this.#watchMuteness()
    const isFit = candidacy !== undefined && !this.#isMute
    if (isFit === this.#isMember) return
    this.#isMember = isFit
    if (isFit) {
      this.#ring.enter()
      this.#startMeeting()
      return
    }
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#hasMet = false
    void this.#ring.leave()
    this.emit('change')
  }

  /** This node goes on with what it has while the others take over. */
  async leave(): Promise<void> {
    this.#final ??= { alive: this.alive(), isUnanimous: this.isUnanimous(), facts: this.facts() }
    this[Symbol.dispose]()
    if (this.#isMember) await this.#ring.leave()
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#muteTimer)
    clearTimeout(this.#timer)
  }

  /** Layer 2 and the hand-over wait for the news of a death. Routers do not: they have BFD and the hold time. */
  #isDeathUrgent(): boolean {
    return !this.#candidacy?.isLayer2Unused || this.#facts.of(this.#livingRows()).offers.size > 0
  }

  /** Speakers of MetalLB elect any member, whatever its interfaces can do. */
  #watchMuteness(): void {
    if (this.#candidacy?.isMute && this.#isBesideMetallb()) {
      this.#muteTimer ??= setTimeout(() => {
        this.#isMute = true
        this.joinElection(this.#candidacy)
      }, this.#muteMs)
      return
    }
    clearTimeout(this.#muteTimer)
    this.#muteTimer = undefined
    this.#isMute = false
  }

  /** Beside speakers of MetalLB this one tells only its rule. They read none of the facts, so no speaker may act on them. */
  #publish(): void {
    const candidacy = this.#isBesideMetallb() ? undefined : this.#candidacy
    // New metadata refutes a death. A node that sends but does not receive would get its addresses back by that.
    if (!this.#ring.isCutOff()) {
      const { api } = this.#livingRows().length > 1 ? (candidacy ?? {}) : this.#knowledge
      this.#knowledge = { api, taken: candidacy?.taken }
    }
    const text = printMetadata({
      rule: this.#metadata,
      unable: candidacy?.unable ?? new Set(),
      rank: candidacy?.rank,
      ...(candidacy && this.#knowledge),
      lans: candidacy?.lans ?? '',
      offer: candidacy ? this.#offer : '',
    })
    if (text === this.#published) return
    this.#published = text
    this.#ring.setMeta(Buffer.from(text))
  }

  #startMeeting(): void {
    if (!this.#isMember || !this.#expected) return
    this.#timer ??= setTimeout(() => this.#endMeeting(), this.#meetMs)
    this.#look()
  }

  #look(): void {
    if (this.#final || !this.#isMember) return
    // Other speakers came or went, which may change what this one publishes, and whether it is a member.
    this.joinElection(this.#candidacy)
    if (!this.#isMember) return
    if (this.#hasMet) this.#reportChange()
    else if (this.#expected && this.#areMembers(this.#expected)) this.#endMeeting()
  }

  #endMeeting(): void {
    clearTimeout(this.#timer)
    if (this.#hasMet) return
    this.#hasMet = true
    this.#isCutOff = this.#reachesFew()
    this.#noteContact()
    this.#publish()
    this.emit('change')
  }

  #reportChange(): void {
    const wasCutOff = this.#isCutOff
    this.#isCutOff = this.#reachesFew()
    this.emit('change')
    this.#noteContact()
    if (wasCutOff && !this.#isCutOff) this.emit('regained')
  }

  /** The LAN may have missed the announcements of a node that was cut off, and no member has to tell it so. */
  #noteContact(): void {
    const now = performance.now()
    const isAlone = this.#ring.isCutOff() || this.#livingRows().length <= 1
    const hasReturned = !isAlone && now >= this.#aloneSince + CUT_OFF_MS
    this.#aloneSince = isAlone ? Math.min(this.#aloneSince, now) : Infinity
    if (hasReturned) this.emit('revived')
  }

  /** True when at most half of the other speakers are alive. Speakers that left on purpose do not count. */
  #reachesFew(): boolean {
    const present = this.#ring.list().filter(({ state }) => state !== 'left')
    return (this.#livingRows().length - 1) * 2 <= present.length - 1
  }

  #areMembers(addresses: readonly string[]): boolean {
    const members = new Set(this.#livingRows().map(({ address }) => address))
    return addresses.every((address) => members.has(address))
  }

  #isBesideMetallb(): boolean {
    return this.#livingRows().some(({ isFerrule }) => !isFerrule)
  }

  #livingRows(): readonly RingRow[] {
    this.#living ??= this.#ring
      .list()
      .filter(({ state }) => state === 'alive' || state === 'suspect')
    return this.#living
  }
}
