// The gossip of `ferrule vip`. A member is named after the node's own address, so a renumbered node joins as a new member.
import type { Acceptor } from '../membership/acceptor.ts'
import { type Members, type MembersOptions, openMembers } from '../membership/members.ts'
import { GOSSIP_PROFILES, type GossipSettings } from '../membership/settings.ts'
import { isMember } from '../membership/swim/ring.ts'
import { type Address, parseAddress, withoutAddresses } from '../net/address.ts'
import { parseVipMember, printVipMetadata, type VipMember } from './election.ts'
import { VIP_MEMBERS_MAX, type VipFlags } from './flags.ts'

const JOIN_EVERY_MS = 10_000
/** A holder that is called dead by mistake still answers the probe of its successor, and keeps the address. */
const SETTINGS: GossipSettings = {
  ...GOSSIP_PROFILES.LAN,
  timing: { ...GOSSIP_PROFILES.LAN.timing, hasFixedPatience: true },
}

/** Strangers have the same key and port, but other addresses. Lost members have died or left. */
export type VipRing = Readonly<Record<'others' | 'strangers' | 'lost', readonly VipMember[]>>

interface GossipParts extends Pick<MembersOptions, 'secret' | 'log'> {
  readonly flags: VipFlags
  readonly onChange: () => void
}

export class VipGossip implements AsyncDisposable {
  /** Both are undefined until the node has a usable address. */
  own: Address | undefined
  members: Members | undefined
  readonly #parts: GossipParts
  /** Lost members, too: after a split, each half has a holder, and the address leads only to that one. */
  #known: readonly VipMember[] = []
  #published = ''
  #acceptor: Acceptor | undefined

  constructor(parts: GossipParts) {
    this.#parts = parts
  }

  async bind(own: Address): Promise<void> {
    if (own.text === this.own?.text) return
    const { flags, secret, log, onChange } = this.#parts
    await this.#close()
    this.members = await openMembers({
      name: own.text,
      bindAddress: own.text,
      port: flags.gossipPort,
      secret,
      settings: SETTINGS,
      joinPauseMaxMs: JOIN_EVERY_MS,
      log,
      role: 'member',
    }).catch(skipMissingAddress)
    this.members?.on('change', onChange)
    this.own = this.members && own
  }

  /** For a moment, a renumbered node finds itself under its former name. */
  read(self: Pick<VipMember, 'name' | 'mac'>): VipRing {
    const rows = this.members?.list().filter((row) => isMember(row) && row.meta) ?? []
    const all = rows.map(parseVipMember).filter((member) => !isSameNode(member, self))
    const { address: shared } = this.#parts.flags
    const { others = [], strangers = [] } = Object.groupBy(all, ({ addresses }) =>
      withoutAddresses(addresses, shared).length < addresses.length ? 'others' : 'strangers',
    )
    const lost = this.#known.filter((known) => !others.some((other) => isSameNode(other, known)))
    this.#known = [...others, ...lost].slice(0, VIP_MEMBERS_MAX)
    return { others, strangers, lost }
  }

  async publish(self: VipMember, held: readonly Address[]): Promise<void> {
    const { members, own } = this
    if (!members || !own) return
    const { address, join } = this.#parts.flags
    const shared = address.find(({ family }) => family === own.family)!
    // The socket stays open without the address, and works again when that returns.
    if (held.includes(shared))
      this.#acceptor ??= await members.listenAt(shared.text).catch(skipMissingAddress)
    const known = this.#known.flatMap(({ name }) => parseAddress(name) ?? [])
    const seeds = withoutAddresses([...join, ...known], address)
      .concat(self.isHolder || self.follows ? [] : shared)
      .flatMap(({ family, text }) => (family === own.family ? text : []))
    const metadata = printVipMetadata(self)
    if (this.#published === `${metadata} ${seeds}`) return
    this.#published = `${metadata} ${seeds}`
    members.setMeta(Buffer.from(metadata))
    members.join(seeds)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.members?.leave()
    await this.#close()
  }

  async #close(): Promise<void> {
    await Promise.all([this.#acceptor?.close(), this.members?.[Symbol.asyncDispose]()])
    this.#acceptor = undefined
    this.#published = ''
  }
}

const isSameNode = (a: VipMember, b: Pick<VipMember, 'name' | 'mac'>): boolean =>
  a.name === b.name || (a.mac !== '' && a.mac === b.mac)

/** The address has just gone, or IPv6 still checks it for duplicates. The next pass tries again. */
function skipMissingAddress(error: Error): undefined {
  if ((error.cause as NodeJS.ErrnoException | undefined)?.code !== 'EADDRNOTAVAIL') throw error
}
