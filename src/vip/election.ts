// Pure. Decides whether this member claims the address of the API server, from its own health and the metadata of the others.
// Layer 2 has the last word: a claim makes a holder only if no machine with a better rank answers on the LAN.
import { type L2Address, RANK_BYTES } from '../l2/layer2.ts'
import type { MemberRow } from '../membership/members.ts'
import { type Address, type Family, parseAddress } from '../net/address.ts'
import { digestHeadOf } from '../reconciler/speaker/election/elect.ts'

export const VIP_REASONS = {
  elected: 'this node knows no holder, and probes for the address',
  holding: 'this node holds the address',
  noHealthyMember:
    'this node keeps the address, because no API server is ready, and none is better',
  waitingForOthers:
    'this node keeps the address for a moment, because all members may have the same failure',
  otherHolder: 'another member holds the address',
  otherElected: 'another member is elected for the address',
  unhealthy: 'this node does not take the address, because its API server is not healthy',
  noLink:
    'this node does not take the address, because its interface cannot answer, or has just returned',
  stopping: 'this member stops, and hands the address over',
} as const

export type VipReason = keyof typeof VIP_REASONS

/**
 * The best comes first. An `answering` server is unready or slow, or a certificate does not fit: it may well serve clients.
 * A `silent` one hangs, or is slower still. A `dead` one rejects connections.
 */
export const API_LEVELS = ['ready', 'answering', 'silent', 'dead'] as const
export type ApiLevel = (typeof API_LEVELS)[number]

export interface VipMember {
  /** The address of its gossip. Cloned machines often have the same host name. */
  readonly name: string
  readonly addresses: readonly Address[]
  readonly mac: string
  readonly server: ApiLevel
  /** It cannot serve its addresses of these IP families. */
  readonly lacks: readonly Family[]
  readonly isHolder: boolean
  /** Counts the holders, so that a former one takes nothing back when it returns. 0 for other members. */
  readonly term: number
  /** Another member has followed this term. A member that is cut off takes the address, too, but none follows it. */
  readonly isConfirmed: boolean
  /** `NAME/TERM` of the best other holder that it knows, or empty. */
  readonly follows: string
}

export interface OwnVipFacts extends Omit<VipMember, 'term' | 'isConfirmed' | 'follows'> {
  readonly isLinkDown: boolean
  readonly isStopping: boolean
}

export interface VipDecision {
  readonly because: VipReason
  /** This member as the others shall see it. */
  readonly self: VipMember
  /** A member has begun to follow this one. It may have held the address unseen, so clients need an announcement. */
  readonly hasNewFollower?: boolean
  /** The kernel shall go on serving clients until a successor has the address. */
  readonly awaitsSuccessor: boolean
  /** For each of its addresses. Undefined: this member leaves them alone. */
  readonly claim: Omit<L2Address, 'address' | 'interfaces'> | undefined
}

/** Two more checks. All members lose etcd or get a prefix together, but do not notice it at the same moment. */
const PATIENCE_MS = 750
/** A successor needs a tenth of this. */
const SUCCESSOR_MS = 2_000
/** Covers the lifetime of the address in the kernel of a holder that has crashed. */
const FORMER_HOLDER_MS = 10_000
/** A switch forwards later than it gives a carrier. Until then probes get no answer, and the gossip has only old news. */
const LINK_RETURN_MS = 3_000
const TERM_MAX = 0xff_ffff

const CLAIMING: readonly VipReason[] = ['elected', 'holding', 'noHealthyMember', 'waitingForOthers']

export class VipElection {
  #term = 0
  #isConfirmed = false
  #followers: ReadonlySet<string> = new Set()
  #highestTerm = 0
  #linkReadyAt = 0
  #heldAt = -Infinity
  /** Since then another member would serve better than this one. */
  #behindSince: number | undefined
  /** Hardware address → when its member held the address last. */
  readonly #holders = new Map<string, number>()

  /** Call it after each change, and twice a second. `others` are the living members. */
  decide(facts: OwnVipFacts, others: readonly VipMember[], now: number): VipDecision {
    const followersBefore = this.#followers
    this.#noteHolders(facts, others, now)
    const [best] = others.filter(({ isHolder }) => isHolder).sort(byRank)
    const follows = best && !facts.isHolder ? `${best.name}/${best.term}` : ''
    const lacks = this.#lacksOf(facts, now)
    const self = { ...facts, lacks, term: this.#term, isConfirmed: this.#isConfirmed, follows }
    const isBehind = others.some((other) => handicapOf(other) < handicapOf(self))
    this.#behindSince = isBehind ? (this.#behindSince ?? now) : undefined
    const awaitsSuccessor = now < this.#heldAt + SUCCESSOR_MS && others.some(canServe)
    const because = facts.isStopping ? 'stopping' : this.#reasonOf(self, others, now)
    if (!CLAIMING.includes(because)) {
      return { because, self: { ...self, isHolder: false }, awaitsSuccessor, claim: undefined }
    }
    const kernelMacs = [...this.#holders.keys()]
    // One short probe is enough if the former holder itself says that it has let go.
    const hasLetGo = kernelMacs.every((mac) => others.some((other) => other.mac === mac))
    const lastOwner = kernelMacs.length === 0 ? 'none' : hasLetGo ? 'dead' : 'lost'
    const claim = {
      rank: rankOf(self),
      lastOwner,
      kernelMacs,
      isAlone: others.length === 0,
    } as const
    const hasNewFollower = !this.#followers.isSubsetOf(followersBefore)
    return { because, self, hasNewFollower, awaitsSuccessor, claim }
  }

  #lacksOf(facts: OwnVipFacts, now: number): readonly Family[] {
    if (facts.isLinkDown) this.#linkReadyAt = now + LINK_RETURN_MS
    if (facts.isStopping || now < this.#linkReadyAt) return facts.addresses.map((at) => at.family)
    return facts.lacks
  }

  #reasonOf(self: VipMember, others: readonly VipMember[], now: number): VipReason {
    const isBetter = (other: VipMember): boolean => byRank(other, self) < 0
    const holders = others.filter(({ isHolder }) => isHolder)
    const isReady = self.server === 'ready'
    if (!hasLink(self)) return 'noLink'
    if (!self.isHolder) {
      if (canServe(self) && holders.length === 0 && !others.some(isBetter)) return 'elected'
      if (!isReady) return 'unhealthy'
      return holders.length > 0 ? 'otherHolder' : 'otherElected'
    }
    if (holders.some(isBetter)) return 'otherHolder'
    if (this.#behindSince === undefined) return isReady ? 'holding' : 'noHealthyMember'
    if (canServe(self) && now < this.#behindSince + PATIENCE_MS) return 'waitingForOthers'
    return isReady ? 'otherElected' : 'unhealthy'
  }

  #noteHolders({ name, isHolder }: OwnVipFacts, others: readonly VipMember[], now: number): void {
    const holders = others.filter((other) => other.isHolder)
    if (isHolder) this.#heldAt = now
    for (const { mac } of holders) this.#holders.set(mac, now)
    for (const [mac, at] of this.#holders)
      if (now >= at + FORMER_HOLDER_MS) this.#holders.delete(mac)
    this.#highestTerm = Math.max(this.#highestTerm, this.#term, ...others.map(({ term }) => term))
    this.#term = isHolder ? this.#term || Math.min(this.#highestTerm + 1, TERM_MAX) : 0
    const followers = others.filter(({ follows }) => follows === `${name}/${this.#term}`)
    this.#followers = new Set(followers.map((follower) => follower.name))
    this.#isConfirmed = isHolder && (this.#isConfirmed || followers.length > 0)
  }
}

const hasLink = (own: OwnVipFacts | VipMember): boolean => own.lacks.length < own.addresses.length
const canServe = (member: VipMember): boolean => hasLink(member) && member.server !== 'dead'
export const isHealthyMember = (member: VipMember): boolean =>
  hasLink(member) && member.server === 'ready'

/** 0 for a ready server on a node that has all families. The server counts more than a family. */
const handicapOf = (member: VipMember): number =>
  canServe(member) ? 2 * API_LEVELS.indexOf(member.server) + member.lacks.length : 0xff

/** The lower one wins. No speaker's rank begins with 0, so no Service takes the address on the LAN. */
function rankOf(member: VipMember): Uint8Array {
  const { name, addresses, isHolder, isConfirmed, term } = member
  const rank = Buffer.alloc(RANK_BYTES)
  rank[3] = handicapOf(member)
  rank[4] = Number(!isHolder)
  rank.writeUIntBE(TERM_MAX - (isConfirmed ? term : 0), 5, 3)
  rank.set(digestHeadOf(name, addresses[0]!).subarray(0, 4), 8)
  return rank
}

const byRank = (a: VipMember, b: VipMember): number => Buffer.compare(rankOf(a), rankOf(b))

/** Such as `vip=192.0.2.10 mac=02:00:00:00:00:01 server=ready holder=3 confirmed`. */
export function printVipMetadata(member: VipMember): string {
  const words = [`vip=${member.addresses.map(({ text }) => text).join()}`, `mac=${member.mac}`]
  words.push(`server=${member.server}`)
  if (member.lacks.length > 0) words.push(`lacks=${member.lacks.join()}`)
  if (member.isHolder) words.push(`holder=${member.term}`)
  if (member.isHolder && member.isConfirmed) words.push('confirmed')
  if (member.follows) words.push(`follows=${member.follows}`)
  return words.join(' ')
}

/** Ignores unknown words, so that a later version may add some. */
export function parseVipMember({ name, meta }: Pick<MemberRow, 'name' | 'meta'>): VipMember {
  const words = new Map(meta.split(' ').map((word) => word.split('=', 2) as [string, string]))
  return {
    name,
    addresses: (words.get('vip') ?? '').split(',').flatMap((text) => parseAddress(text) ?? []),
    mac: words.get('mac') ?? '',
    server: API_LEVELS.find((level) => level === words.get('server')) ?? 'dead',
    lacks: ([4, 6] as const).filter((family) => words.get('lacks')?.includes(`${family}`)),
    isHolder: words.has('holder'),
    term: Number(words.get('holder')) & TERM_MAX,
    isConfirmed: words.has('confirmed'),
    follows: words.get('follows') ?? '',
  }
}
