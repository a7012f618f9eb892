// The running `ferrule vip`: one loop that takes the health and the gossip, decides, and drives layer 2 and the kernel. An
// error ends the process, so that another member takes over.
import { hash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import type { L2Link, Layer2 } from '../l2/layer2.ts'
import { openL2 } from '../l2/responder.ts'
import type { Acceptor } from '../membership/acceptor.ts'
import { type Members, openMembers } from '../membership/members.ts'
import { GOSSIP_PROFILES, type GossipSettings } from '../membership/settings.ts'
import { isMember } from '../membership/swim/ring.ts'
import { withoutAddresses } from '../net/address.ts'
import { readMachine } from '../net/interfaces.ts'
import type { Log } from '../program/log.ts'
import { answersFor } from '../reconciler/speaker/election/unable-links.ts'
import { Loop } from '../tasks/loop.ts'
import { repeatEvery } from '../tasks/repeat.ts'
import { abortWith } from '../tasks/time-limit.ts'
import { parseVipMember, printVipMetadata, VipElection, type VipMember } from './election.ts'
import { VIP_MEMBERS_MAX, type VipFlags } from './flags.ts'
import { ApiChecker, type ApiHealth, stepApiHealth, UNCHECKED } from './health.ts'
import { KernelAddresses } from './kernel-addresses.ts'
import { findVipPlace, type VipPlace } from './place.ts'
import { logForMembers, VipReport, type VipState } from './report.ts'

const CHECK_EVERY_MS = 500
const JOIN_EVERY_MS = 10_000
/** Two holders without gossip between them notice each other by these announcements. */
const REFRESH_EVERY_MS = 3_000
/** A holder that is called dead by mistake still answers the probe of its successor, and keeps the address. */
const GOSSIP: GossipSettings = {
  ...GOSSIP_PROFILES.LAN,
  timing: { ...GOSSIP_PROFILES.LAN.timing, hasFixedPatience: true },
}
const KEY_BYTES = { min: 16, max: 4096 }

export async function runVip(flags: VipFlags, log: Log, signal: AbortSignal): Promise<void> {
  const secret = await readKey(flags.keyFile)
  const place = findVipPlace(readMachine(), flags.address, flags.interface)
  if (typeof place === 'string') throw new Error(place)
  const stop = new AbortController()
  using _following = abortWith(stop, signal)
  let health = UNCHECKED
  let answered: readonly string[] = []
  const loop = new Loop({
    pass: async () => report.note(await driver.pass(health, answered)),
    onFailure: ({ error }) => stop.abort(error),
    signal: stop.signal,
  })
  await using members = await openMembers({
    name: place.own.text,
    bindAddress: place.own.text,
    port: flags.gossipPort,
    secret,
    settings: GOSSIP,
    joinPauseMaxMs: JOIN_EVERY_MS,
    log: logForMembers(log),
  })
  // The others take over when this member leaves, so that comes after layer 2 and the kernel have let go.
  await using _leaving = { [Symbol.asyncDispose]: () => members.leave() }
  await using layer2 = await openL2({
    excluded: [`^(?!${place.interface.replaceAll(/\W/g, '\\$&')}$)`],
    refreshEveryMs: REFRESH_EVERY_MS,
    skipsProbe: flags.l2SkipProbe,
    log: logForMembers(log),
    onAnswered: (addresses) => {
      answered = addresses
      loop.markDirty()
    },
  })
  layer2.on('error', (error) => stop.abort(error))
  await layer2.start()
  using kernel = new KernelAddresses(usableLink(layer2, place))
  await kernel.prepare(flags.address)
  await using driver = new VipDriver({ flags, place, members, layer2, kernel })
  const report = new VipReport({ flags, place, members, layer2, log })
  await using _server = await report.serve()
  members.on('change', loop.markDirty)
  layer2.on('change', loop.markDirty)
  for (const event of ['back', 'split'] as const) layer2.on(event, () => members.hurry())
  using checker = new ApiChecker(flags)
  // Checks overlap, so a server that hangs fails three of them in 3 s, not in 6.
  using _checks = repeatEvery(CHECK_EVERY_MS, async () => {
    loop.markDirty()
    const check = await checker.check()
    const before = health
    health = stepApiHealth(before, check)
    report.count(check)
    if (health.isHealthy !== before.isHealthy || health.streak === 1) loop.markDirty()
  })
  await loop.run()
  if (!signal.aborted) throw stop.signal.reason
}

function usableLink(layer2: Layer2, place: VipPlace): L2Link {
  const [link] = layer2.links()
  if (link?.lan) return link
  throw new Error(
    `--interface: ${place.interface} cannot answer ARP or NDP: ${link?.why ?? 'it is gone'}`,
  )
}

/** Editors add a line end or a byte order mark, so neither is part of the key. */
async function readKey(path: string): Promise<Uint8Array> {
  const { min, max } = KEY_BYTES
  const bytes = await buffer(createReadStream(path, { end: max })).catch((cause: unknown) => {
    throw new Error(`--key-file: cannot read ${path}`, { cause })
  })
  const key = bytes
    .toString('latin1')
    .replace(/^\xef\xbb\xbf/, '')
    .trim()
  if (key.length >= min && bytes.length <= max) return hash('sha256', key, 'buffer')
  throw new Error(
    `--key-file: ${path} must have ${min} to ${max} bytes, as from "openssl rand -base64 32"`,
  )
}

interface VipParts {
  readonly flags: VipFlags
  readonly place: VipPlace
  readonly members: Members
  readonly layer2: Layer2
  readonly kernel: KernelAddresses
}

class VipDriver implements AsyncDisposable {
  readonly #parts: VipParts
  readonly #election = new VipElection()
  /** Former members, too: after a split, each half has a holder, and the address leads only to that one. */
  #known: readonly string[] = []
  #seeds = ''
  #metadata = ''
  #acceptor: Acceptor | undefined

  constructor(parts: VipParts) {
    this.#parts = parts
  }

  /** Layer 2 has found the addresses in `answered` free, and answers for them. */
  async pass(health: ApiHealth, answered: readonly string[]): Promise<VipState> {
    const { flags, place, members, layer2, kernel } = this.#parts
    const addresses = flags.address
    const [link] = layer2.links()
    const hasLink = link !== undefined && answersFor(link, place.own.family, { isSteady: false })
    const { others = [], strangers = [] } = this.#readMembers()
    const own = {
      name: place.own.text,
      addresses,
      mac: link?.mac ?? '',
      isHealthy: health.isHealthy,
      isHolder: answered.length > 0,
      hasLink,
      isRefused: health.last.result === 'refused',
    }
    const { because, self, claim, hasNewFollower } = this.#election.decide(
      own,
      others,
      performance.now(),
    )
    kernel.set(claim ? addresses.filter(({ text }) => answered.includes(text)) : [], link)
    const claimed = claim ? addresses.map((address) => ({ address, interfaces: [], ...claim })) : []
    await layer2.apply(claimed, { allNodesAlive: others.length > 0, hasOtherCandidates: true })
    if (hasNewFollower) layer2.announceAgain()
    // The socket stays open without the address, and works again when that returns.
    if (kernel.held[0] === addresses[0])
      this.#acceptor ??= await members.listenAt(addresses[0]!.text)
    this.#gossip(self, others)
    return {
      because,
      self,
      others,
      strangers,
      health,
      held: kernel.held,
      whyNoLink: link ? link.why : 'it is gone',
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#acceptor?.close()
  }

  /** Strangers have the same key and port, but other addresses. */
  #readMembers(): Partial<Record<'others' | 'strangers', VipMember[]>> {
    const { members, place, flags } = this.#parts
    const rows = members
      .list()
      .filter((row) => isMember(row) && row.meta && row.name !== place.own.text)
    return Object.groupBy(rows.map(parseVipMember), ({ addresses }) =>
      withoutAddresses(addresses, flags.address).length < addresses.length ? 'others' : 'strangers',
    )
  }

  #gossip(self: VipMember, others: readonly VipMember[]): void {
    const { members, flags } = this.#parts
    const metadata = printVipMetadata(self)
    if (metadata !== this.#metadata) members.setMeta(Buffer.from(metadata))
    this.#metadata = metadata
    this.#known = [...new Set([...others.map(({ name }) => name), ...this.#known])].slice(
      0,
      VIP_MEMBERS_MAX,
    )
    const knowsHolder = [self, ...others].some(({ isHolder }) => isHolder)
    const named = [
      ...withoutAddresses(flags.join, flags.address),
      ...(knowsHolder ? [] : [flags.address[0]!]),
    ]
    const seeds = [...named.map(({ text }) => text), ...this.#known]
    if (seeds.join() !== this.#seeds) members.join(seeds)
    this.#seeds = seeds.join()
  }
}
