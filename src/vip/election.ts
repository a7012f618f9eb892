// Pure. Decides whether this member claims the address of the API server, from its own health and the metadata of the others.
// Layer 2 has the last word: a claim makes a holder only if no machine with a better rank answers on the LAN.
import { type L2Address, RANK_BYTES } from '../l2/layer2.ts'
import type { MemberRow } from '../membership/members.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { digestHeadOf } from '../reconciler/speaker/election/elect.ts'

export const VIP_REASONS = {
  elected: 'this node knows no holder, and probes for the address',
  holding: 'this node holds the address',
  noHealthyMember: 'this node keeps the address, because no API server is healthy',
  waitingForOthers:
    'this node keeps the address for a moment, because all API servers may have the same failure',
  otherHolder: 'another member holds the address',
  otherElected: 'another member is elected for the address',
  unhealthy: 'this node does not hold the address, because its API server is not healthy',
  noLink:
    'this node does not hold the address, because its interface cannot answer, or has just returned',
} as const

export type VipReason = keyof typeof VIP_REASONS

export interface VipMember {
  /** The address of its gossip. Cloned machines often have the same host name. */
  readonly name: string
  readonly addresses: readonly Address[]
  readonly mac: string
  /** Its API server and its interface work. */
  readonly isHealthy: boolean
  readonly isHolder: boolean
  /** Counts the holders, so that a former one takes nothing back when it returns. 0 for other members. */
  readonly term: number
  /** Another member has followed this term. A member that is cut off takes the address, too, but none follows it. */
  readonly isConfirmed: boolean
  /** `NAME/TERM` of the best other holder that it knows, or empty. */
  readonly follows: string
}

export interface OwnVipFacts extends Omit<VipMember, 'term' | 'isConfirmed' | 'follows'> {
  readonly hasLink: boolean
  /** Nothing listens on the port of the API server. */
  readonly isRefused: boolean
}

export interface VipDecision {
  readonly because: VipReason
  /** This member as the others shall see it. */
  readonly self: VipMember
  /** A member has begun to follow this one. It may have held the address unseen, so clients need an announcement. */
  readonly hasNewFollower?: boolean
  /** For each of its addresses. Undefined: this member leaves them alone. */
  readonly claim: Omit<L2Address, 'address' | 'interfaces'> | undefined
}

/**
 * Without etcd, all API servers fail, but not at the same moment. So an unhealthy holder waits for the others to fail, too.
 * Nor do they recover together: their pauses between two attempts to connect grow with the outage, and so does this patience.
 */
const PATIENCE_MS = { min: 3_000, max: 60_000 }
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
  #healthyAt = 0
  /** Since then another member is healthy, and this one is not. */
  #behindSince: number | undefined
  /** Hardware address → when its member held the address last. */
  readonly #holders = new Map<string, number>()

  /** Call it after each change, and twice a second. `others` are the living members. */
  decide(facts: OwnVipFacts, others: readonly VipMember[], now: number): VipDecision {
    if (!facts.hasLink) this.#linkReadyAt = now + LINK_RETURN_MS
    const hasLink = now >= this.#linkReadyAt
    const own = { ...facts, hasLink, isHealthy: facts.isHealthy && hasLink }
    const followersBefore = this.#followers
    this.#noteHolders(own, others, now)
    this.#noteHealth(own, others, now)
    const [best] = others.filter(({ isHolder }) => isHolder).sort(byRank)
    const follows = best && !own.isHolder ? `${best.name}/${best.term}` : ''
    const self = { ...own, term: this.#term, isConfirmed: this.#isConfirmed, follows }
    const because = this.#reasonOf(self, others, now)
    if (!CLAIMING.includes(because)) {
      return { because, self: { ...self, isHolder: false }, claim: undefined }
    }
    const kernelMacs = [...this.#holders.keys()]
    const lastOwner = kernelMacs.length > 0 ? 'lost' : 'none'
    const hasNewFollower = !this.#followers.isSubsetOf(followersBefore)
    return { because, self, hasNewFollower, claim: { rank: rankOf(self), lastOwner, kernelMacs } }
  }

  #reasonOf(self: OwnVipFacts & VipMember, others: readonly VipMember[], now: number): VipReason {
    const isBetter = (other: VipMember): boolean => byRank(other, self) < 0
    const holders = others.filter(({ isHolder }) => isHolder)
    if (!self.hasLink) return 'noLink'
    if (!self.isHolder) {
      if (!self.isHealthy) return 'unhealthy'
      if (holders.length > 0) return 'otherHolder'
      return others.some(isBetter) ? 'otherElected' : 'elected'
    }
    if (holders.some(isBetter)) return 'otherHolder'
    if (self.isHealthy) return 'holding'
    if (this.#behindSince === undefined) return 'noHealthyMember'
    const outageMs = this.#behindSince - this.#healthyAt
    const patienceMs = Math.min(PATIENCE_MS.min + outageMs, PATIENCE_MS.max)
    const isOwnFailure = self.isRefused || now >= this.#behindSince + patienceMs
    return isOwnFailure ? 'unhealthy' : 'waitingForOthers'
  }

  #noteHolders({ name, isHolder }: OwnVipFacts, others: readonly VipMember[], now: number): void {
    const holders = others.filter((other) => other.isHolder)
    for (const { mac } of holders) this.#holders.set(mac, now)
    for (const [mac, at] of this.#holders)
      if (now >= at + FORMER_HOLDER_MS) this.#holders.delete(mac)
    this.#highestTerm = Math.max(this.#highestTerm, this.#term, ...others.map(({ term }) => term))
    this.#term = isHolder ? this.#term || Math.min(this.#highestTerm + 1, TERM_MAX) : 0
    const followers = others.filter(({ follows }) => follows === `${name}/${this.#term}`)
    this.#followers = new Set(followers.map((follower) => follower.name))
    this.#isConfirmed = isHolder && (this.#isConfirmed || followers.length > 0)
  }

  #noteHealth({ isHealthy }: OwnVipFacts, others: readonly VipMember[], now: number): void {
    const hasHealthyOther = others.some((other) => other.isHealthy)
    if (isHealthy) this.#healthyAt = now
    this.#behindSince = !isHealthy && hasHealthyOther ? (this.#behindSince ?? now) : undefined
  }
}

/** The lower one wins. No speaker's rank begins with 0, so no Service takes the address on the LAN. */
function rankOf({
  name,
  addresses,
  isHealthy,
  isHolder,
  isConfirmed,
  term,
}: VipMember): Uint8Array {
  const rank = Buffer.alloc(RANK_BYTES)
  rank[3] = Number(!isHealthy)
  rank[4] = Number(!isHolder)
  rank.writeUIntBE(TERM_MAX - (isConfirmed ? term : 0), 5, 3)
  rank.set(digestHeadOf(name, addresses[0]!).subarray(0, 4), 8)
  return rank
}

const byRank = (a: VipMember, b: VipMember): number => Buffer.compare(rankOf(a), rankOf(b))

/** Such as `vip=192.0.2.10 mac=02:00:00:00:00:01 healthy holder=3 confirmed`. */
export function printVipMetadata(member: VipMember): string {
  const words = [`vip=${member.addresses.map(({ text }) => text).join()}`, `mac=${member.mac}`]
  if (member.isHealthy) words.push('healthy')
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
    isHealthy: words.has('healthy'),
    isHolder: words.has('holder'),
    term: Number(words.get('holder')) & TERM_MAX,
    isConfirmed: words.has('confirmed'),
    follows: words.get('follows') ?? '',
  }
}
